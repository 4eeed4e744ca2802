/**
 * Host: what locks and fences need from the process that runs them, apart from its `World`. Normally that is the real process
 * (locks/redlock/wiring/host.ts). The lab and the race explorer run many virtual processes in one, and supply their own.
 */
import type { Timer } from '../world.ts';

/**
 * A World can have a `Partial<Host>` under this key, for the locks that use it. A complete Host on the global object takes over
 * all locks and fences for as long as it is there, including those that exist already, and those of tidelock-redlock.
 */
export const HOST_KEY: unique symbol = Symbol.for('tidelock.host');

export interface Host {
  /** Reports a fault, such as an outage or a lost lock. A mistake in the setup is always a process warning instead. */
  warn(code: string, message: string, detail?: string): void;
  /** Like `warn`, unless the same key, by default the message, has been reported before. */
  warnOnce(code: string, message: string, detail?: string, key?: string): void;
  /** Sets a timer that only reports work that is stuck, or gives it up. */
  setWatchdog(callback: () => void, delayMs: number): Timer;
  /** Runs one of tidelock's own checks, which must change no data that the application reads. */
  runCheck<Result>(check: () => Result): Result;
  /**
   * Returns the current async context. It is called for every lock call.
   * @param realWorld the prototype through which the calling copy of the package reads real time
   */
  captureContext(realWorld?: object): AsyncContext;
  /** Receives the name of each typed script that is called, for reports. */
  nameScript?(sha1: string, name: string): void;
  /** Hears that a `MemoryFence` was entered, for reports. Other fences show in their requests. */
  onMemoryFence?(): void;
  /** Returns an object that stands for the running process. */
  identifyProcess(): object;
  /** Returns the reasons why a server without a record may wait less than a grace period (lua/locks/check/client.lua). */
  listNewServerFlags(address: string): readonly ('is_local' | 'is_test')[];
  /** Whether a server may be reset without its connections noticing, so that it forgets what they have sent. */
  readonly resetsServers?: true;
}

/**
 * A caller's async context (AsyncLocalStorage). A timer or a batch inherits the context of whichever caller started it, so without
 * this, one request's listeners, logs and spans would carry another request's data.
 *
 * Shared work must stay in some caller's context, because a wrapper may look up its Redis client there.
 */
export interface AsyncContext {
  runInAsyncScope(callback: () => void): void;
  /** Returns true if the host takes over the call's `LockRequest`, to pass it to its `LockCalls` when it chooses. */
  deferCall?(calls: object, request: object, resolve: object): boolean;
  /** Receives the call's `HeldLock`. */
  onGrant?(lock: object): void;
}

export function findInstalledHost(): Host | undefined {
  return (globalThis as { [HOST_KEY]?: Host })[HOST_KEY];
}

/** Returns a function that gives each of the host's processes its own value. */
export function createPerProcess<Value>(host: Host, create: () => Value): () => Value {
  const values = new WeakMap<object, Value>();
  return () => {
    const owner = host.identifyProcess();
    if (!values.has(owner)) values.set(owner, create());
    return values.get(owner) as Value;
  };
}
