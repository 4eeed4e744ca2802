/**
 * Builds the marks in a client's lane: when it waits, when it believes it holds the lock, when its keys really exist,
 * when it works or is paused, and what its library tells it.
 */
import type { GrantedLock } from '../../check/facts/claim.ts';
import { findQuorumSpans, keyLifetimesOf } from '../../check/facts/key-lifetime.ts';
import type { RunFacts } from '../../check/facts/run-facts.ts';
import type { LabEvent } from '../../history/event.ts';
import { formatDuration } from '../../history/format-time.ts';
import { describeEvent } from '../../story/describe-event.ts';
import { capitalize, displayName } from '../../story/display-name.ts';
import { formatSeconds } from '../../story/duration.ts';
import type { LaneLookup, Mark } from './mark.ts';
import { pairEventsIntoSpans } from './span-between.ts';

/** Events that are drawn as symbols. Other events are drawn as bars. */
const POINT_EVENT_KINDS: ReadonlySet<LabEvent['kind']> = new Set([
  'told',
  'abort',
  'kill',
  'restart',
  'write',
  'refused',
  'failed',
]);
const FAULT_EVENT_KINDS: ReadonlySet<LabEvent['kind']> = new Set(['kill']);

export function createClientMarks(facts: RunFacts, index: LaneLookup): readonly Mark[] {
  return [
    ...createWaitMarks(facts, index),
    ...facts.holds.flatMap((hold) => createLockMarks(facts, hold, index)),
    ...createWorkMarks(facts, index),
    ...createPauseMarks(facts, index),
    ...createPointMarks(facts, index),
  ];
}

function locateClient(
  index: LaneLookup,
  client: string,
): { laneIndex: number; clientIndex: number } | undefined {
  const laneIndex = index.byClient.get(client);
  return laneIndex === undefined ? undefined : { laneIndex, clientIndex: index.clientIndexOf(client) };
}

function createWaitMarks({ events, endAtUs }: RunFacts, index: LaneLookup): readonly Mark[] {
  const spans = pairEventsIntoSpans(events, endAtUs, {
    openingKey: (event) => (event.kind === 'acquire' ? `${event.client}/${event.op}` : undefined),
    closingKey: (event) =>
      event.kind === 'granted' || event.kind === 'refused' || event.kind === 'failed'
        ? `${event.client}/${event.op}`
        : undefined,
  });
  return spans.flatMap(({ openingEvent, fromUs, untilUs }) => {
    const place = openingEvent.kind === 'acquire' ? locateClient(index, openingEvent.client) : undefined;
    if (place === undefined || openingEvent.kind !== 'acquire') return [];
    const text = capitalize(
      `${displayName(openingEvent.client)} waits ${formatDuration(untilUs - fromUs)} for the lock on ${displayName(openingEvent.resource)}.`,
    );
    return [{ kind: 'wait', ...place, fromUs, untilUs, text } as const];
  });
}

function createLockMarks(facts: RunFacts, hold: GrantedLock, index: LaneLookup): readonly Mark[] {
  const [client, resource] = [hold.acquireEvent.client, hold.acquireEvent.resource].map(displayName);
  const place = locateClient(index, hold.acquireEvent.client);
  if (place === undefined) return [];
  const quorum = Math.floor(facts.header.instances.length / 2) + 1;
  const token = hold.grantEvent.token === undefined ? '' : `, with fencing token ${hold.grantEvent.token}`;
  const label = `holds ${resource}`;
  const claims = hold.claims.map(({ fromUs, untilUs }): Mark => {
    const text = capitalize(
      `${client} believes it holds ${resource} from ${formatSeconds(fromUs)} to ${formatSeconds(Math.min(untilUs, facts.endAtUs))}${token}.`,
    );
    return { kind: 'claim', ...place, fromUs, untilUs: Math.min(untilUs, facts.endAtUs), text, label };
  });
  const real = findQuorumSpans(keyLifetimesOf(facts.keyLifetimes, hold), quorum).map((span): Mark => {
    const untilUs = Math.min(span.untilUs, facts.endAtUs);
    const text = capitalize(
      `${client}'s key for ${resource} exists on a majority of servers from ${formatSeconds(span.fromUs)} to ${formatSeconds(untilUs)}.`,
    );
    return { kind: 'real', ...place, fromUs: span.fromUs, untilUs, text };
  });
  return [...claims, ...real];
}

function createWorkMarks({ events, endAtUs }: RunFacts, index: LaneLookup): readonly Mark[] {
  const spans = pairEventsIntoSpans(events, endAtUs, {
    openingKey: (event) => (event.kind === 'enter' ? `${event.client}/${event.lock}` : undefined),
    closingKey: (event) => (event.kind === 'leave' ? `${event.client}/${event.lock}` : undefined),
  });
  return spans.flatMap(({ openingEvent, fromUs, untilUs }) => {
    const place = openingEvent.kind === 'enter' ? locateClient(index, openingEvent.client) : undefined;
    if (place === undefined || openingEvent.kind !== 'enter') return [];
    const text = capitalize(
      `${displayName(openingEvent.client)} works under the lock for ${formatDuration(untilUs - fromUs)}.`,
    );
    return [{ kind: 'work', ...place, fromUs, untilUs, text } as const];
  });
}

function createPauseMarks({ pauses: byClient, endAtUs }: RunFacts, index: LaneLookup): readonly Mark[] {
  return [...byClient].flatMap(([client, spans]) => {
    const place = locateClient(index, client);
    if (place === undefined) return [];
    return spans.map(({ fromUs, untilUs: end }): Mark => {
      const untilUs = Math.min(end, endAtUs);
      const text = capitalize(`${displayName(client)} is paused for ${formatDuration(untilUs - fromUs)}.`);
      return { kind: 'pause', ...place, fromUs, untilUs, text, label: 'paused' };
    });
  });
}

function createPointMarks({ events }: RunFacts, index: LaneLookup): readonly Mark[] {
  return events.flatMap((event) => {
    if (!POINT_EVENT_KINDS.has(event.kind) || !('client' in event)) return [];
    const place = locateClient(index, event.client);
    if (place === undefined) return [];
    const kind = FAULT_EVENT_KINDS.has(event.kind) ? 'fault' : 'point';
    return [
      {
        kind,
        ...place,
        fromUs: event.at,
        untilUs: event.at,
        text: describeEvent(event),
        label: event.kind,
      } as const,
    ];
  });
}
