/**
 * Finds a process that never gets a lock again after the faults have ended, such as one that keeps calling a script that a
 * restart has removed. Its calls fail at once, so they add up to no waiting time.
 */
import { formatDuration, formatInstant } from '../../history/format-time.ts';
import type { Call, RunFacts } from '../facts/run-facts.ts';
import type { Span } from '../facts/span.ts';
import { CLOCK_ASSUMPTIONS, type Violation } from './violation.ts';

/** Fewer failed calls than this may be bad luck. */
const MIN_FUTILE_CALLS = 5;
/** A correct lock may reject all calls for this long, as a circuit breaker does. */
const MAX_RECOVERY_US = 600_000_000;

/** Returns how long a lock may keep rejecting calls after the faults have ended. */
export function recoveryLimitUs(progressUs: number): number {
  return Math.max(MAX_RECOVERY_US, progressUs);
}

/** Yields a violation if, after its last grant, the client keeps failing to get a free lock. */
export function* findDeadClient(facts: RunFacts, client: string, healedAtUs: number): Iterable<Violation> {
  const calls = facts.calls.filter(
    ({ requestEvent }) =>
      requestEvent.kind === 'acquire' && requestEvent.client === client && requestEvent.at >= healedAtUs,
  );
  const futile = calls
    .slice(calls.findLastIndex(({ outcome }) => outcome?.kind === 'granted') + 1)
    .filter((call) => hasFailedForFreeLock(call, facts));
  const [first, last] = [futile[0], futile.at(-1)];
  if (futile.length < MIN_FUTILE_CALLS || first === undefined || last?.outcome === undefined) return;
  const [fromUs, atUs] = [first.requestEvent.at, last.outcome.at];
  if (last.requestEvent.at - fromUs <= recoveryLimitUs(facts.header.promises.progressUs)) return;
  const error = 'error' in last.outcome ? ` The last error was "${last.outcome.error}".` : '';
  yield {
    promise: 'progress',
    sinceUs: healedAtUs,
    atUs,
    untilUs: atUs,
    locks: [`${client}/${last.requestEvent.op}`],
    resource: last.resource,
    sentence: `All faults end at ${formatInstant(healedAtUs)}, but from ${formatInstant(fromUs)}, ${client} never acquires a lock again: ${futile.length} calls for a free lock fail in ${formatDuration(atUs - fromUs)}.${error}`,
    reliesOn: CLOCK_ASSUMPTIONS,
  };
}

function hasFailedForFreeLock({ requestEvent, outcome, abortedAtUs }: Call, facts: RunFacts): boolean {
  if (requestEvent.kind !== 'acquire' || outcome === undefined || abortedAtUs !== undefined) return false;
  const resources = requestEvent.resources ?? [requestEvent.resource];
  const overlaps = ({ fromUs, untilUs }: Span) => fromUs <= outcome.at && requestEvent.at <= untilUs;
  const holds = facts.holds.filter(({ acquireEvent }) => resources.includes(acquireEvent.resource));
  const keys = [...facts.keyLifetimes.values()].flat().filter(({ key }) => resources.includes(key));
  if (keys.some(overlaps) || holds.some(({ claims }) => claims.some(overlaps))) return false;
  // A key that the lab can't see may outlast its claim, and an abandoned lock's heartbeat may still renew it.
  const unseen = holds.filter(({ acquireEvent }) => !facts.watchedKeys.includes(acquireEvent));
  if (outcome.kind === 'refused') return unseen.length === 0 && keys.length > 0;
  return unseen.every(({ releasedOrKilledAtUs }) => releasedOrKilledAtUs !== undefined);
}
