/** Runs a callback while its lock is renewed, and detects calls that come from inside such a callback. */
import { isError } from '../base/error.ts';
import type { Timer, World } from '../base/world.ts';
import type { HeldLock } from './hold/held-lock.ts';
import type { Lock } from './lock.ts';
import { LockLost } from './round/error.ts';

/** A function that runs while you hold a lock. Watch `lock.signal` to stop if the lock is lost. */
export type LockCallback<T> = (lock: Lock) => Promise<T> | T;

/** A lock is renewed when this fraction of its remaining time has passed, which leaves time for several retries. */
const EXTEND_AFTER_SHARE = 0.5;
const SHORTEST_DELAY_MS = 5;
/** When its lock is lost, a callback has this long to stop by itself, so that its own error can be reported. */
const LOSS_GRACE_MS = 1_000;
/** How many levels of `error.cause` are followed to find the end of the chain. */
const MAX_CAUSES = 16;
/** How many async frames `isAwaitedByCallback` looks at. */
const MAX_FRAMES = 200;

/** Renews a lock until it is lost or the returned function is called. */
export function keepAlive(held: HeldLock, world: World): () => void {
  let stopping: AbortController | undefined;
  let timer: Timer | undefined;
  const schedule = () => {
    const delayMs = Math.max(held.remainingMs * EXTEND_AFTER_SHARE, SHORTEST_DELAY_MS);
    if (held.isHeld && held.mayExtend) timer = world.setTimer(() => void extend(), delayMs);
  };
  const extend = async () => {
    stopping ??= new AbortController();
    try {
      await held.extend({ signal: stopping.signal });
    } catch (error) {
      // Stop renewing if the lock is lost; `lock.signal` already reports that. After any other error, try again within
      // the lock's remaining time.
      if (error instanceof LockLost) return;
    }
    if (!stopping.signal.aborted) schedule();
  };
  schedule();
  return () => {
    timer?.cancel();
    stopping?.abort();
  };
}

/**
 * Runs a callback while a lock is held. A callback that doesn't stop soon after the lock is lost is not waited for.
 * @throws LockLost if the lock was lost before the callback finished; if the callback throws, its own error, with the
 * loss as the cause
 */
export async function runWhileHeld<T>(lock: Lock, world: World, callback: LockCallback<T>): Promise<T> {
  const { held, signal } = lock;
  let timer: Timer | undefined;
  let isGivenUp = false;
  let forgetEnd = () => {};
  const loss = new Promise<never>((_, reject) => {
    const giveUp = () => {
      isGivenUp = true;
      reject(held.loss);
    };
    forgetEnd = held.onEnd(() => {
      if (!held.isTransferred) timer = world.setTimer(giveUp, LOSS_GRACE_MS, { keepsAlive: true });
    });
  });
  const running = runCallback(lock, callback);
  running.catch((error: unknown) => {
    if (isGivenUp && held.loss !== undefined) held.loss.cause ??= error;
    else if (signal.aborted && !held.isTransferred) addCause(error, signal.reason);
  });
  try {
    const result = await Promise.race([running, loss]);
    if (!held.isTransferred) lock.ensureValid();
    return result;
  } finally {
    forgetEnd();
    timer?.cancel();
  }
}

/**
 * Wraps the call of a user's callback in a frame with a known name, which `isAwaitedByCallback` looks for in the stack
 * trace. It is a method, because minifiers preserve method names.
 */
const marked = {
  async tidelockCallback<T>(lock: Lock, callback: LockCallback<T>): Promise<T> {
    return await callback(lock);
  },
};

/** Calls a user's callback in a way that `isAwaitedByCallback` recognises. */
export const runCallback = marked.tidelockCallback;

/**
 * Whether a lock's callback is awaiting the current function, which must then not wait for that callback, or both would
 * deadlock. It checks V8's async stack trace. AsyncLocalStorage could tell too, but before Node 24 it slows down every
 * promise in the process. Without an async stack trace the result is false, so callers also need a timeout.
 */
export async function isAwaitedByCallback(): Promise<boolean> {
  // Yield once, because the async stack trace only shows the awaiting functions after they have been suspended.
  await undefined;
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = MAX_FRAMES;
  const { stack = '' } = new Error();
  Error.stackTraceLimit = limit;
  return stack.includes(marked.tidelockCallback.name);
}

/**
 * Appends `loss`, the error that reports the lost lock, to the end of `error`'s `cause` chain, so that the caller sees
 * both errors.
 */
function addCause(error: unknown, loss: unknown): void {
  let last = error;
  for (let depth = 0; depth < MAX_CAUSES && isError(last); depth++) {
    if (last === loss) return;
    if (last.cause !== undefined) {
      last = last.cause;
      continue;
    }
    if (Object.isExtensible(last)) last.cause = loss;
    return;
  }
}
