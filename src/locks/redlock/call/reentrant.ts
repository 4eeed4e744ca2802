/**
 * Tracks the locks that were acquired with `reentrant: true`. If the callback of such a lock asks for the same lock
 * again, it re-enters the held lock with the same token, instead of waiting for itself.
 *
 * It never gets a new lock because the old one was lost. A new token would carry the callback's stale reads past a fence.
 */

import { Lock } from '../api/lock.ts';
import { driftAllowanceMs } from '../core/ballot.ts';
import { createUnavailable, type LockUnavailable } from '../error.ts';
import { extendLock } from '../hold/extension.ts';
import type { HeldLock } from '../hold/held-lock.ts';
import { NestedTurns } from '../hold/nested-turns.ts';
import { lockScopes } from '../hold/scope.ts';
import type { LockOptions } from '../option.ts';
import { sleep, WakeFlag } from '../scheduling/sleep.ts';
import type { LockRequest } from './lock-request.ts';

/** The resources that a lock covers, and its kind. */
interface LockCoverage {
  readonly resources: readonly string[];
  /** Permits of a semaphore; 0 for a mutex. */
  readonly permits: number;
  readonly isShared: boolean;
}

interface OuterLock {
  readonly outer: Lock;
  readonly coverage: LockCoverage;
  turns?: NestedTurns;
}

const SIBLING_ADVICE =
  'Another reentrant call inside the same callback is using it. Let that call finish, or release its lock, before you make this one';

export class ReentrantLocks {
  readonly #outerLocks = new WeakMap<HeldLock, OuterLock>();

  add(outer: Lock, { permits = 0, shared = false }: LockOptions): void {
    this.#outerLocks.set(outer.held, {
      outer,
      coverage: { resources: outer.resources, permits, isShared: shared },
    });
  }

  /**
   * Resolves to a new handle on an enclosing callback's lock, once it is the caller's turn. Returns undefined if there is none.
   * @param acquireOwn is called instead if the enclosing callback returns while the caller waits
   */
  reenter(request: LockRequest, acquireOwn: () => Promise<Lock>): Promise<Lock> | undefined {
    const { reentrant, permits, shared: isShared } = request.options;
    const wanted = { resources: request.resources, permits, isShared };
    const found = reentrant ? this.#find(wanted) : undefined;
    return found && this.#enter(found, wanted, request).then((lock) => lock ?? acquireOwn());
  }

  async #enter(found: OuterLock, wanted: LockCoverage, request: LockRequest): Promise<Lock | undefined> {
    const { held } = found.outer;
    const { settings, cancellations } = held.context;
    const { ttlMs, minValidityMs, signal, waitMs } = request.options;
    const [turns, wakeFlag] = [(found.turns ??= watchTurns(held)), new WakeFlag()];
    const leave = () => turns.leave(wanted);
    turns.request(wanted, wakeFlag.set);
    try {
      if (!turns.isTaken(wanted)) {
        const cancellation = cancellations.forSignal(signal, wanted.resources);
        await sleep(settings.world, waitMs, cancellation, wakeFlag);
        cancellation.throwIfCancelled();
        if (this.#find(wanted) !== found) return void leave();
        if (!turns.isTaken(wanted)) throw createSiblingError(held, wanted);
      }
      if (held.checkDeadline() < ttlMs - driftAllowanceMs(held.context, ttlMs))
        await extendLock(held, { ttlMs, minValidityMs, ...(signal !== undefined && { signal }) });
      return new Lock(held, { turn: wanted, leave });
    } catch (error) {
      leave();
      throw error;
    }
  }

  /**
   * Finds the lock of a running, enclosing callback that covers the request, unless the application has released or transferred it.
   * @throws LockLost if that lock is no longer held
   * @throws RangeError if it covers only part of the request, or is a read lock where a write lock is requested, because the
   * caller would wait for itself
   */
  #find(wanted: LockCoverage): OuterLock | undefined {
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
      if (held.doubt !== undefined) throw held.doubt;
      return entry;
    }
    return undefined;
  }
}

/** Waiting calls also wake when the outer lock ends. */
function watchTurns(held: HeldLock): NestedTurns {
  const turns = new NestedTurns();
  held.upkeep.ensureNotifier().addListener(() => turns.wakeAll());
  return turns;
}

function createSiblingError({ context }: HeldLock, { resources }: LockCoverage): LockUnavailable {
  const evidence = { resources, verdicts: [], attempts: 0 };
  return createUnavailable(context.quorum, { ...evidence, reason: 'queued', advice: [SIBLING_ADVICE] });
}

function describePartialOverlap(covered: readonly string[], wanted: LockCoverage): string {
  const others = wanted.resources.filter((resource) => !covered.includes(resource));
  return `the outer call holds ${covered.join(', ')} but not ${others.join(', ')}, so this call would wait for itself: lock all of them in the outer call`;
}
