/**
 * Tracks which lock callbacks the running code is inside of, across `await`. A reentrant call finds its lock that way,
 * and `close` and `resign` find the callbacks that they must not wait for.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { isCloudflareWorker } from '../../../base/platform/runtime.ts';
import type { HeldLock } from './held-lock.ts';

/** One running callback, and the callbacks around it. */
interface LockScope {
  readonly heldLock: HeldLock;
  readonly outer: LockScope | undefined;
  /** Timers and sockets that a callback creates inherit its scope, and can outlive it. */
  isOpen: boolean;
}

class LockScopes {
  readonly #storage = new AsyncLocalStorage<LockScope>();
  #openCount = 0;

  /** Runs a callback in a new scope for this lock. */
  async run<T>(heldLock: HeldLock, callback: () => Promise<T> | T): Promise<T> {
    // Skip closed scopes, or a job that schedules its own next run would build an endless chain.
    let outer = this.#storage.getStore();
    while (outer?.isOpen === false) outer = outer.outer;
    const scope: LockScope = { heldLock, outer, isOpen: true };
    this.#openCount++;
    try {
      return await this.#storage.run(scope, callback);
    } finally {
      scope.isOpen = false;
      // Before Node 24, an enabled AsyncLocalStorage slows down every promise in the process. Workers can't disable it.
      if (--this.#openCount === 0 && !isCloudflareWorker()) this.#storage.disable();
    }
  }

  /** The locks whose callbacks the caller is inside of, innermost first. */
  enclosingLocks(): readonly HeldLock[] {
    const locks: HeldLock[] = [];
    for (let scope = this.#storage.getStore(); scope !== undefined; scope = scope.outer)
      if (scope.isOpen) locks.push(scope.heldLock);
    return locks;
  }
}

/** All Redlock objects share one, because before Node 24 each AsyncLocalStorage adds to the cost of every promise. */
export const lockScopes = new LockScopes();
