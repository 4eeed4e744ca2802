/**
 * Tracks the locks that were acquired with `reentrant: true`. If the callback of such a lock asks for the same lock
 * again, it re-enters the held lock with the same token, instead of waiting for itself.
 */
import type { HeldLock } from './held-lock.ts';
import { lockScopes } from './scope.ts';

/** The resources that a lock covers, and its kind. */
export interface LockCoverage {
  readonly resources: readonly string[];
  /** Permits of a semaphore; 0 for a mutex. */
  readonly permits: number;
  readonly isShared: boolean;
}

export class ReentrantLocks {
  readonly #coverage = new WeakMap<HeldLock, LockCoverage>();

  add(held: HeldLock, coverage: LockCoverage): void {
    this.#coverage.set(held, coverage);
  }

  /**
   * Finds the lock of an enclosing callback that covers the request.
   * @throws RangeError if such a lock covers only part of the request, or is a read lock where a write lock is
   * requested, because the caller would wait for itself
   */
  find(wanted: LockCoverage): HeldLock | undefined {
    for (const held of lockScopes.enclosing()) {
      const coverage = this.#coverage.get(held);
      if (coverage?.permits !== wanted.permits || !held.isHeld) continue;
      const covered = wanted.resources.filter((resource) => coverage.resources.includes(resource));
      if (covered.length === 0) continue;
      if (covered.length < wanted.resources.length)
        throw new RangeError(describePartialOverlap(covered, wanted));
      if (coverage.isShared && !wanted.isShared)
        throw new RangeError(
          `cannot upgrade the read lock on ${covered.join(', ')} to a write lock, because the call would wait for itself: acquire the write lock in the outer call`,
        );
      return held;
    }
    return undefined;
  }
}

function describePartialOverlap(covered: readonly string[], wanted: LockCoverage): string {
  const others = wanted.resources.filter((resource) => !covered.includes(resource));
  return `the outer call holds ${covered.join(', ')} but not ${others.join(', ')}, so this call would wait for itself: lock all of them in the outer call`;
}
