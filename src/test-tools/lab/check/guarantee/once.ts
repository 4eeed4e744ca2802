/**
 * The guarantees `once-per-period` and `one-adopter`. Both rest on a record in Redis, so neither is expected to survive
 * the loss of data.
 */
import type { EventOf } from '../../history/event.ts';
import { formatDuration, formatInstant } from '../../history/format-time.ts';
import type { GrantedLock } from '../facts/claim.ts';
import { formatCallId, type RunFacts } from '../facts/run-facts.ts';
import { type Checker, CLOCK_ASSUMPTIONS, LEASE_ASSUMPTIONS } from './violation.ts';

/** The resolution of the servers' clocks. */
const CLOCK_RESOLUTION_US = 2_000;

export const oncePerPeriodChecker: Checker = {
  guarantee: 'once-per-period',
  description: 'Runs of a periodic job are at least half a period apart.',
  appliesTo: ({ events }) => events.some(({ kind }) => kind === 'ran'),
  *findViolations(facts) {
    const rate = 1 - facts.header.assumptions.clockRateBound;
    for (const { event, earlier, later } of pairWithPreviousHold(
      facts,
      'ran',
      (_, { acquireEvent }) => acquireEvent.resource,
    )) {
      // The schedule is advanced some time between a call and its run.
      const apartUs = event.at - earlier.acquireEvent.at;
      if (apartUs >= (event.periodUs / 2) * rate - CLOCK_RESOLUTION_US) continue;
      const sentence = `${event.client} runs the job ${later.acquireEvent.resource} at ${formatInstant(event.at)}, at most ${formatDuration(apartUs)} after ${earlier.acquireEvent.client} did, although its period is ${formatDuration(event.periodUs)}.`;
      yield {
        promise: 'once-per-period',
        ...violationFieldsOf(earlier, later),
        sentence,
        reliesOn: LEASE_ASSUMPTIONS,
      };
    }
  },
};

export const oneAdopterChecker: Checker = {
  guarantee: 'one-adopter',
  description: 'A transferred lock is adopted only once.',
  appliesTo: ({ events }) => events.some(({ kind }) => kind === 'adopted'),
  *findViolations(facts) {
    for (const { event, earlier, later } of pairWithPreviousHold(facts, 'adopted', ({ ticket }) => ticket)) {
      const sentence = `${event.client} adopts a ticket for ${later.acquireEvent.resource} at ${formatInstant(event.at)}, which ${earlier.acquireEvent.client} has adopted at ${formatInstant(earlier.grantEvent.at)}.`;
      yield {
        promise: 'one-adopter',
        ...violationFieldsOf(earlier, later),
        sentence,
        reliesOn: CLOCK_ASSUMPTIONS,
      };
    }
  },
};

/** Yields each event with the previous lock that has the same subject, unless data may have been lost in between. */
function* pairWithPreviousHold<Kind extends 'ran' | 'adopted'>(
  { events, holds }: RunFacts,
  kind: Kind,
  subjectOf: (event: EventOf<Kind>, hold: GrantedLock) => string,
) {
  const byName = new Map(holds.map((hold) => [hold.name, hold]));
  const previous = new Map<string, GrantedLock>();
  let lostAtUs = Number.NEGATIVE_INFINITY;
  for (const each of events) {
    if ('memory' in each && each.memory !== 'kept') lostAtUs = each.at;
    const later =
      each.kind === kind && 'lock' in each ? byName.get(formatCallId(each.client, each.lock)) : undefined;
    if (later === undefined) continue;
    const event = each as EventOf<Kind>;
    const earlier = previous.get(subjectOf(event, later));
    previous.set(subjectOf(event, later), later);
    if (earlier !== undefined && lostAtUs < earlier.acquireEvent.at) yield { event, earlier, later };
  }
}

function violationFieldsOf(earlier: GrantedLock, later: GrantedLock) {
  const { at } = later.grantEvent;
  return {
    sinceUs: earlier.acquireEvent.at,
    atUs: at,
    untilUs: at,
    locks: [earlier.name, later.name],
    resource: later.acquireEvent.resource,
  };
}
