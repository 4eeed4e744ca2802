/** Gives `fence.using` the parts of a Redlock that its public methods don't offer. */

import type { Lock } from '../api/lock.ts';
import type { LockCallback } from '../call/callback.ts';
import { type Supervision, Supervisor } from '../hold/supervisor.ts';
import type { Backoff, LockOptions } from '../option.ts';
import { sleep } from '../scheduling/sleep.ts';
import { retryDelayMs } from '../wait/retry.ts';
import type { QuorumLocks } from './quorum-locks.ts';

/** The key of the Redlock's method that provides its `FenceServices`. It is global, because the fence may come from another copy of this package. */
export const WITH_SERVICES: unique symbol = Symbol.for('tidelock.withHost');

/** A {@link Redlock}, from any copy of tidelock. */
export interface LockProvider {
  /** See {@link Redlock.using}. */
  using<T>(
    resources: string | readonly string[],
    options: LockOptions,
    callback: LockCallback<T>,
  ): Promise<T>;
  /** @internal */
  [WITH_SERVICES]<T>(call: (services: FenceServices) => Promise<T>): Promise<T>;
}

/** A fence from another version of the package may use this interface, so only add to it. */
export interface FenceServices {
  /** The Redlock's default TTL. */
  readonly ttlMs: number;
  /** Starts to supervise the work under a lock. `close` waits for that work, even after the lock is lost. */
  supervise(lock: Lock, signal: AbortSignal | undefined): Supervision;
  /** Waits for a random time after a failed attempt, or until the signal aborts or the locks are closed. */
  backOff(backoff: Backoff, attempt: number, signal: AbortSignal | undefined): Promise<void>;
}

export function createFenceServices({ context, work }: QuorumLocks): FenceServices {
  const { world, ttlMs } = context.settings;
  return {
    ttlMs,
    supervise({ held, isNested }, signal) {
      const link = work.addCallback(held);
      return new Supervisor(held, { signal, isNested, onFinish: () => work.removeCallback(link) });
    },
    backOff(backoff, attempt, signal) {
      const delayMs = retryDelayMs(backoff, attempt, world);
      return sleep(world, delayMs, context.cancellations.forSignal(signal));
    },
  };
}
