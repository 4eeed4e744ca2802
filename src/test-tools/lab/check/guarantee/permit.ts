/** The `permits` guarantee: a semaphore never has more holders than permits. */
import { formatInstant } from '../../history/format-time.ts';
import { type ClaimWithLock, iterateClaimStarts } from '../facts/overlap.ts';
import { assumptionsForLocks } from './exclusion.ts';
import type { Checker, Violation } from './violation.ts';

export const permitsChecker: Checker = {
  guarantee: 'permits',
  description: 'A semaphore never has more holders than permits.',
  appliesTo: ({ holds }) => holds.some(({ acquireEvent }) => acquireEvent.limit > 1),
  *findViolations({ holds }) {
    const semaphores = holds.filter(
      ({ acquireEvent }) => acquireEvent.mode === 'exclusive' && acquireEvent.limit > 1,
    );
    for (const { entering, present } of iterateClaimStarts(semaphores)) {
      const others = [...present.exclusive].filter(({ hold }) => hold !== entering.hold);
      if (others.length >= entering.hold.acquireEvent.limit)
        yield createTooManyHoldersViolation(entering, others);
    }
  },
};

function createTooManyHoldersViolation(entering: ClaimWithLock, others: readonly ClaimWithLock[]): Violation {
  const all = [...others, entering];
  const { client, resource, limit } = entering.hold.acquireEvent;
  const names = others.map(({ hold }) => hold.acquireEvent.client).join(', ');
  return {
    promise: 'permits',
    sinceUs: Math.min(...all.map(({ hold }) => hold.acquireEvent.at)),
    atUs: entering.fromUs,
    untilUs: Math.min(...all.map(({ untilUs }) => untilUs)),
    locks: all.map(({ hold }) => hold.name),
    resource,
    sentence: `${client} acquires a permit for ${resource} at ${formatInstant(entering.fromUs)} while all are taken (by ${names}), so there are ${all.length} holders for ${limit} permits.`,
    reliesOn: assumptionsForLocks(all.map(({ hold }) => hold)),
  };
}
