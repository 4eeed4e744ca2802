/**
 * Tracks the locks that were acquired with `reentrant: true`. If the callback of such a lock asks for the same lock
 * again, it re-enters the held lock with the same token, instead of waiting for itself.
 *
 * It never gets a new lock because the old one was lost. A new token would carry the callback's stale reads past a fence.
 */

import { driftAllowanceMs } from './core/ballot.ts';
import { extendLock } from './hold/extension.ts';
import type { HeldLock } from './hold/held-lock.ts';
import { lockScopes } from './hold/scope.ts';
import { Lock } from './lock.ts';
import type { LockRequest } from './lock-request.ts';
import type { LockOptions } from './option.ts';

/** The resources that a lock covers, and its kind. */
interface LockCoverage {
  readonly resources: readonly string[];
  /** Permits of a semaphore; 0 for a mutex. */
  readonly permits: number;
  readonly isShared: boolean;
}

export class ReentrantLocks {
  readonly #outerLocks = new WeakMap<HeldLock, { readonly outer: Lock; readonly coverage: LockCoverage }>();

  add(outer: Lock, { permits = 0, shared = false }: LockOptions): void {
    this.#outerLocks.set(outer.held, {
      outer,
      coverage: { resources: outer.resources, permits, isShared: shared },
    });
  }

  /** Resolves to a new handle on an enclosing callback's lock, after extending it if necessary. Returns undefined if there is none. */
  reenter({ resources, options }: LockRequest): Promise<Lock> | undefined {
    const { reentrant, permits, shared: isShared, ttlMs, minValidityMs, signal } = options;
    const held = reentrant ? this.#find({ resources, permits, isShared }) : undefined;
    if (held === undefined) return undefined;
    const lock = new Lock(held, { isNested: true });
    if (held.checkDeadline() >= ttlMs - driftAllowanceMs(held.context, ttlMs)) return Promise.resolve(lock);
    return extendLock(held, { ttlMs, minValidityMs, ...(signal !== undefined && { signal }) }).then(
      () => lock,
    );
  }

  /**
   * Finds the lock of a running, enclosing callback that covers the request, unless the application has released or transferred it.
   * @throws LockLost if that lock is no longer held
   * @throws RangeError if it covers only part of the request, or is a read lock where a write lock is requested, because the
   * caller would wait for itself
   */
  #find(wanted: LockCoverage): HeldLock | undefined {
    for (const held of lockScopes.enclosing()) {
      const entry = this.#outerLocks.get(held);
      if (entry?.coverage.permits !== wanted.permits || entry.outer.isGivenUp) continue;
      const { coverage } = entry;
      const covered = wanted.resources.filter((resource) => coverage.resources.includes(resource));
      if (covered.length === 0) continue;
      if (covered.length < wanted.resources.length)
        throw new RangeError(describePartialOverlap(covered, wanted));
      if (coverage.isShared && !wanted.isShared)
        throw new RangeError(
          `cannot upgrade the read lock on ${covered.join(', ')} to a write lock, because the call would wait for itself: acquire the write lock in the outer call`,
        );
      held.ensureValid();
      return held;
    }
    return undefined;
  }
}

function describePartialOverlap(covered: readonly string[], wanted: LockCoverage): string {
  const others = wanted.resources.filter((resource) => !covered.includes(resource));
  return `the outer call holds ${covered.join(', ')} but not ${others.join(', ')}, so this call would wait for itself: lock all of them in the outer call`;
}
