/** The `told` guarantee: a holder that hasn't released its lock is notified promptly when the lock expires. */
import { formatDuration, formatInstant } from '../../history/format-time.ts';
import type { GrantedLock } from '../facts/claim.ts';
import { findQuorumSpans, keyLifetimesOf } from '../facts/key-lifetime.ts';
import { quorumOf, type RunFacts } from '../facts/run-facts.ts';
import { addTimeExcludingPauses } from '../facts/span.ts';
import { type Checker, CLOCK_ASSUMPTIONS, type Violation } from './violation.ts';

export const lossNotificationChecker: Checker = {
  guarantee: 'told',
  description: 'A holder is notified promptly when its lock expires.',
  appliesTo: ({ header, holds, watchedKeys }) =>
    header.promises.tellUs !== undefined &&
    holds.some(
      ({ deadlineUs, acquireEvent }) => Number.isFinite(deadlineUs) || watchedKeys.includes(acquireEvent),
    ),
  *findViolations(facts) {
    for (const hold of facts.holds) {
      const deadlineUs = effectiveDeadlineUs(hold, facts);
      if (deadlineUs === undefined || stoppedRelyingAtUs(hold) <= deadlineUs) continue;
      const dueUs = notificationDueUs(hold, deadlineUs, facts);
      if (dueUs < facts.endAtUs && stoppedRelyingAtUs(hold) > dueUs)
        yield createViolation(hold, deadlineUs, facts.endAtUs);
    }
  },
};

/**
 * Returns the lock's deadline as the library reported it. If the library reports none, returns when the key stopped
 * existing on a majority of instances.
 */
function effectiveDeadlineUs(hold: GrantedLock, facts: RunFacts): number | undefined {
  if (Number.isFinite(hold.deadlineUs)) return Math.max(hold.deadlineUs, hold.grantEvent.at);
  const standing = findQuorumSpans(keyLifetimesOf(facts.keyLifetimes, hold), quorumOf(facts));
  const untilUs = standing.findLast(({ fromUs }) => fromUs <= hold.grantEvent.at)?.untilUs;
  return untilUs !== undefined && Number.isFinite(untilUs)
    ? Math.max(untilUs, hold.grantEvent.at)
    : undefined;
}

/** Returns when the holder stopped relying on the lock, because it was notified, released the lock or died. */
function stoppedRelyingAtUs({ lossNotification, releasedOrKilledAtUs }: GrantedLock): number {
  return Math.min(
    lossNotification?.at ?? Number.POSITIVE_INFINITY,
    releasedOrKilledAtUs ?? Number.POSITIVE_INFINITY,
  );
}

/**
 * Returns the latest acceptable time for the notification. This allows for clock drift since the grant, and for pauses,
 * during which the client can't be notified.
 */
function notificationDueUs(
  { acquireEvent, grantEvent }: GrantedLock,
  deadlineUs: number,
  { header, pauses }: RunFacts,
): number {
  const driftUs = 2 * header.assumptions.clockRateBound * (deadlineUs - grantEvent.at);
  const limitUs = (header.promises.tellUs ?? 0) + driftUs;
  return addTimeExcludingPauses(deadlineUs, limitUs, pauses.get(acquireEvent.client) ?? []);
}

function createViolation(hold: GrantedLock, deadlineUs: number, endAt: number): Violation {
  const { client, resource, at } = hold.acquireEvent;
  const untilUs = Math.min(stoppedRelyingAtUs(hold), endAt);
  const word = hold.lossNotification === undefined ? 'has still not been notified' : 'is only notified';
  return {
    promise: 'told',
    sinceUs: at,
    atUs: deadlineUs,
    untilUs,
    locks: [hold.name],
    resource,
    sentence: `${client}'s lock on ${resource} expires at ${formatInstant(deadlineUs)}, but ${client} ${word} at ${formatInstant(untilUs)}, ${formatDuration(untilUs - deadlineUs)} later.`,
    reliesOn: CLOCK_ASSUMPTIONS,
  };
}
