/** Renews a lock in the background. */

import type { Timer } from '../../../base/world.ts';
import { LockLost } from '../error.ts';
import { extendLock } from './extension.ts';
import type { HeldLock } from './held-lock.ts';

/** A lock is renewed when this fraction of its remaining time has passed, which leaves time for several retries. */
const EXTEND_AFTER_FRACTION = 0.5;
/**
 * It is renewed earlier if that leaves this much time, as with the default TTL. The reserve covers a restart of 4 s and
 * the longest back-off of node-redis, 2.2 s.
 */
const RESTART_RESERVE_MS = 6_500;
/** A shorter lock does without the reserve, instead of being renewed before this fraction has passed. */
const MIN_EXTEND_AFTER_FRACTION = 0.25;
const MIN_RENEWAL_DELAY_MS = 5;

/** Renews a lock until it is lost or the returned function is called. */
export function startRenewal(held: HeldLock): () => void {
  const { world } = held.context.settings;
  let stopping: AbortController | undefined;
  let timer: Timer | undefined;
  let isStopped = false;
  const scheduleIn = (delayMs: number) => {
    if (!isStopped && held.checkHeld() && held.mayExtend)
      timer = world.setTimer(() => void extend(), delayMs);
  };
  const extend = async () => {
    stopping ??= new AbortController();
    try {
      await extendLock(held, { signal: stopping.signal });
    } catch (error) {
      // Stop renewing if the lock is lost; `lock.signal` already reports that. After any other error, try again within
      // the lock's remaining time.
      if (error instanceof LockLost) return;
    }
    scheduleIn(renewalDelayMs(held.checkDeadline()));
  };
  const firstAtMs = world.monotonicMs() + renewalDelayMs(held.checkDeadline());
  // Most locks are released within milliseconds, and never need the timer.
  held.upkeep.callBefore(firstAtMs, () => scheduleIn(firstAtMs - world.monotonicMs()));
  return () => {
    isStopped = true;
    timer?.cancel();
    stopping?.abort();
  };
}

function renewalDelayMs(remainingMs: number): number {
  const usualMs = Math.max(remainingMs * EXTEND_AFTER_FRACTION, MIN_RENEWAL_DELAY_MS);
  const earlyMs = remainingMs - RESTART_RESERVE_MS;
  return earlyMs >= remainingMs * MIN_EXTEND_AFTER_FRACTION ? Math.min(usualMs, earlyMs) : usualMs;
}
