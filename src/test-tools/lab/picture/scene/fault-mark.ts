/** Builds the marks for server, network and clock faults. */
import type { LabEvent } from '../../history/event.ts';
import { describeEvent } from '../../story/describe-event.ts';
import type { LaneLookup, Mark, MarkKind } from './mark.ts';
import { pairEventsIntoSpans, type SpanBoundaries } from './span-between.ts';

/** Faults with a duration, and how they are drawn. */
const FAULTS_WITH_DURATION: readonly (SpanBoundaries & {
  readonly kind: MarkKind;
  readonly label: string;
})[] = [
  {
    kind: 'down',
    label: 'down',
    openingKey: (event) => (event.kind === 'crash' ? event.instance : undefined),
    closingKey: (event) => (event.kind === 'back' || event.kind === 'failover' ? event.instance : undefined),
  },
  {
    kind: 'cut',
    label: 'cut',
    openingKey: (event) => (event.kind === 'partition' ? `${event.client} ${event.instance}` : undefined),
    closingKey: (event) => (event.kind === 'heal' ? `${event.client} ${event.instance}` : undefined),
  },
  {
    kind: 'delay',
    label: 'slow',
    openingKey: (event) =>
      event.kind === 'delay' && event.byUs > 0 ? `${event.client} ${event.instance}` : undefined,
    closingKey: (event) =>
      event.kind === 'heal' || (event.kind === 'delay' && event.byUs === 0)
        ? `${event.client} ${event.instance}`
        : undefined,
  },
  {
    kind: 'delay',
    label: 'replica lag',
    openingKey: (event) => (event.kind === 'lag' && event.byUs > 0 ? event.instance : undefined),
    closingKey: (event) => (event.kind === 'lag' ? event.instance : undefined),
  },
  {
    kind: 'cut',
    label: 'isolated',
    openingKey: (event) => (event.kind === 'isolated' ? event.instance : undefined),
    closingKey: (event) => (event.kind === 'rejoined' ? event.instance : undefined),
  },
];

/** Faults without a duration. */
const INSTANT_FAULTS: ReadonlySet<LabEvent['kind']> = new Set([
  'flush',
  'failover',
  'back',
  'reset',
  'unsubscribe',
  'key-evicted',
  'clock-step',
  'clock-rate',
  'leaked-timer',
  'unhandled-rejection',
  'real-time',
  'busy-loop',
  'threw',
  'lost-error',
]);

export function createFaultMarks(
  events: readonly LabEvent[],
  index: LaneLookup,
  endUs: number,
): readonly Mark[] {
  const lasting = FAULTS_WITH_DURATION.flatMap((pairing) =>
    pairEventsIntoSpans(events, endUs, pairing).flatMap(({ openingEvent, fromUs, untilUs }) =>
      createFaultMark(openingEvent, index, { kind: pairing.kind, fromUs, untilUs, label: pairing.label }),
    ),
  );
  const slow = events.flatMap((event) =>
    event.kind === 'slow'
      ? createFaultMark(event, index, {
          kind: 'slow',
          fromUs: event.at,
          untilUs: Math.min(event.at + event.forUs, endUs),
          label: 'busy',
        })
      : [],
  );
  const sudden = events.flatMap((event) =>
    INSTANT_FAULTS.has(event.kind)
      ? createFaultMark(event, index, {
          kind: 'fault',
          fromUs: event.at,
          untilUs: event.at,
          label: event.kind,
        })
      : [],
  );
  return [...lasting, ...slow, ...sudden];
}

function createFaultMark(
  event: LabEvent,
  index: LaneLookup,
  part: Pick<Mark, 'kind' | 'fromUs' | 'untilUs'> & { label: string },
): readonly Mark[] {
  const laneIndex = laneOf(event, index);
  return laneIndex === undefined ? [] : [{ ...part, laneIndex, clientIndex: -1, text: describeEvent(event) }];
}

function laneOf(event: LabEvent, { byClient, byInstance, byLink }: LaneLookup): number | undefined {
  if ('node' in event) return byClient.get(event.node) ?? byInstance.get(event.node);
  if ('client' in event && 'instance' in event) return byLink.get(`${event.client} ${event.instance}`);
  if ('instance' in event) return byInstance.get(event.instance);
  return 'client' in event ? byClient.get(event.client) : undefined;
}
