/** Runs a user's callback under a lock, and reports a loss of the lock together with the callback's own error. */

import { isError } from '../../../base/error.ts';
import type { Timer } from '../../../base/world.ts';
import type { Lock } from '../api/lock.ts';
import { ensureHeldAtEnd } from '../api/work-end.ts';
import { walkCauseChain } from '../failure/cause-chain.ts';
import { nestedScopes } from '../hold/nested-turns.ts';
import { lockScopes } from '../hold/scope.ts';
import { LOCK_LOSS_GRACE_MS } from '../hold/supervisor.ts';

/** A function that runs while you hold a lock. Watch `lock.signal` to stop if the lock is lost. */
export type LockCallback<T> = (lock: Lock) => Promise<T> | T;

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
        ensureHeldAtEnd(lock);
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
