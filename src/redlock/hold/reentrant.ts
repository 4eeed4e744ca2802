/**
 * Tracks which reentrant locks the running code holds, using AsyncLocalStorage so that it works across `await`. `using`
 * with `reentrant: true` opens a scope. If its callback asks for the same lock again, it re-enters the held lock with
 * the same token, instead of waiting for itself.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { HeldLock } from './held-lock.ts';

/** The resources that a lock covers, and its kind. */
export interface Coverage {
  readonly resources: readonly string[];
  /** Permits of a semaphore; 0 for a mutex. */
  readonly permits: number;
  readonly isShared: boolean;
}

interface Scope {
  readonly heldLock: HeldLock;
  readonly coverage: Coverage;
  readonly outer: Scope | undefined;
}

export class Scopes {
  readonly #storage = new AsyncLocalStorage<Scope>();

  /**
   * Finds the lock of an enclosing scope that covers the request.
   * @throws RangeError if a scope covers only part of the request, or holds a read lock where a write lock is
   * requested, because the caller would wait for itself
   */
  find(wanted: Coverage): HeldLock | undefined {
    for (let scope = this.#storage.getStore(); scope !== undefined; scope = scope.outer) {
      const { coverage, heldLock } = scope;
      if (coverage.permits !== wanted.permits || !heldLock.isHeld) continue;
      const covered = wanted.resources.filter((resource) => coverage.resources.includes(resource));
      if (covered.length === 0) continue;
      if (covered.length < wanted.resources.length) throw new RangeError(partly(covered, wanted));
      if (coverage.isShared && !wanted.isShared)
        throw new RangeError(
          `cannot upgrade the read lock on ${covered.join(', ')} to a write lock, because the call would wait for itself: acquire the write lock in the outer call`,
        );
      return heldLock;
    }
    return undefined;
  }

  /** Runs a callback in a new scope that holds this lock. */
  run<T>(heldLock: HeldLock, coverage: Coverage, routine: () => Promise<T>): Promise<T> {
    return this.#storage.run({ heldLock, coverage, outer: this.#storage.getStore() }, routine);
  }
}

function partly(covered: readonly string[], wanted: Coverage): string {
  const others = wanted.resources.filter((resource) => !covered.includes(resource));
  return `the outer call holds ${covered.join(', ')} but not ${others.join(', ')}, so this call would wait for itself: lock all of them in the outer call`;
}
