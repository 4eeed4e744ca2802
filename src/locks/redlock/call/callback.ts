/** Runs a callback while its lock is renewed. */
import { isError } from '../../../base/error.ts';
import type { Timer } from '../../../base/world.ts';
import type { Lock } from '../api/lock.ts';
import { LockLost } from '../error.ts';
import { walkCauseChain } from '../failure/cause-chain.ts';
import { extendLock } from '../hold/extension.ts';
import type { HeldLock } from '../hold/held-lock.ts';
import { nestedScopes } from '../hold/nested-turns.ts';
import { lockScopes } from '../hold/scope.ts';
import { LOCK_LOSS_GRACE_MS } from '../hold/supervisor.ts';

/** A function that runs while you hold a lock. Watch `lock.signal` to stop if the lock is lost. */
export type LockCallback<T> = (lock: Lock) => Promise<T> | T;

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

/**
 * Runs a callback while a lock is held. A callback that doesn't stop soon after the lock is lost is not waited for.
 * @throws LockLost if the lock was lost before the callback finished; if the callback throws, its own error, with the
 * loss as the cause
 */
export function runWhileHeld<T>(lock: Lock, callback: (lock: Lock) => Promise<T>): Promise<T> {
  const { held } = lock;
  const { world } = held.context.settings;
  // One promise instead of a race, because this runs for every call of `using`.
  return new Promise((resolve, reject) => {
    let timer: Timer | undefined;
    let isGivenUp = false;
    const giveUp = () => {
      isGivenUp = true;
      reject(held.lossRecord?.loss);
    };
    const forgetEnd = held.upkeep.ensureNotifier().addListener(() => {
      if (held.state !== 'transferred')
        timer = world.setTimer(giveUp, LOCK_LOSS_GRACE_MS, { keepsAlive: true });
    });
    const stopWatching = () => {
      forgetEnd();
      timer?.cancel();
    };
    const onResult = (result: T) => {
      try {
        // If the holder hasn't asked, the release decides about a lock that is merely unconfirmed.
        if (held.state !== 'transferred')
          (lock.isNested || held.doubt !== undefined ? lock : held).ensureValid();
        resolve(result);
      } catch (loss) {
        reject(loss);
      }
      stopWatching();
    };
    const onError = (error: unknown) => {
      if (isGivenUp && held.lossRecord !== undefined) addLateCause(held.lossRecord.loss, error);
      else if (lock.signal.aborted && held.state !== 'transferred') addCause(error, lock.signal.reason);
      reject(error);
      stopWatching();
    };
    callback(lock).then(onResult, onError);
  });
}

/** Wraps a user's callback, so that calls from inside it can be recognised (see hold/scope.ts). */
export function withLockScope<T>(callback: LockCallback<T>): (lock: Lock) => Promise<T> {
  return (lock) => {
    const { held, nestedTurn } = lock;
    if (nestedTurn === undefined) return lockScopes.run(held, () => callback(lock));
    return lockScopes.run(held, () => nestedScopes.run(nestedTurn, () => callback(lock)));
  };
}

/** Keeps the error of a callback that has outlasted its call, unless that is the loss itself or wraps it. */
function addLateCause(loss: Error, error: unknown): void {
  if (![...walkCauseChain(error)].includes(loss)) loss.cause ??= error;
}

/**
 * Appends `loss`, the error that reports the lost lock, to the end of `error`'s `cause` chain, so that the caller sees
 * both errors.
 */
export function addCause(error: unknown, loss: unknown): void {
  for (const each of walkCauseChain(error)) {
    if (!isError(each) || each === loss) return;
    if (each.cause !== undefined) continue;
    Reflect.set(each, 'cause', loss);
    return;
  }
}
