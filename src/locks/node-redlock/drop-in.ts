/** The drop-in's `Redlock` class, with the methods of redlock 5 and redlock 4. */

import { EventEmitter } from 'node:events';
import { type Duration, toMs } from '../../base/input/duration.ts';
import { RealWorld } from '../../base/world.ts';
import type { LockClient } from '../../client/lock/to-instance.ts';
import { type LockView, viewHeldLock } from '../redlock/hold/lock-view.ts';
import * as errors from './error.ts';
import { hideBehindGetter, hideClients } from './inspect.ts';
import * as locks from './lock.ts';
import { checkDuration, Operation, UnfinishedReleases } from './operation.ts';
import { type CallbackClient, getSharedQuorum } from './plain-quorum.ts';
import { type RedlockAbortSignal, type RedlockUsingContext, Renewal } from './renewal.ts';
import { type FullSettings, initialSettings, type Settings, withSettings } from './settings.ts';

/** The scripts that `redlock` lets you replace. tidelock needs its own, so the constructor throws if you pass any. */
export interface Scripts {
  readonly acquireScript?: string | ((script: string) => string) | undefined;
  readonly extendScript?: string | ((script: string) => string) | undefined;
  readonly releaseScript?: string | ((script: string) => string) | undefined;
}

type UsingCallback<T> = (signal: RedlockAbortSignal, context: RedlockUsingContext) => Promise<T>;

const CUSTOM_SCRIPT_OPTION_NAMES = [
  'acquireScript',
  'extendScript',
  'releaseScript',
  'lockScript',
  'unlockScript',
];
/** `using` requires this much time between acquiring a lock and its first extension. */
const MIN_TIME_BEFORE_EXTENSION_MS = 100;
/** The key of the unfinished releases. A private member would keep a fake from having the type of the class. */
const UNFINISHED_RELEASES_KEY = Symbol('releases');

/**
 * Distributed locks with the API of the `redlock` package. Processes that use that package and processes that use this
 * class exclude each other, so you can switch in one rolling deployment. For new code, use `tidelock/redlock`.
 *
 * It emits `error` for each server that votes against an attempt, and `clientError` if the reason isn't a held lock.
 * You don't need to listen to either.
 *
 * @example
 * ```ts
 * import Redlock from 'tidelock/node-redlock';
 *
 * const redlock = new Redlock([redis], { retryCount: 10, retryDelay: 200 });
 * await redlock.using(['orders:42'], 5_000, (signal) => charge(42, { signal }));
 * ```
 */
export class Redlock extends EventEmitter {
  /** The clients that you passed. */
  readonly clients: Set<errors.Client>;
  /** The settings, with all defaults filled in. */
  readonly settings: FullSettings;
  /** @internal */
  readonly [UNFINISHED_RELEASES_KEY] = new UnfinishedReleases();

  /**
   * @param clients One client for each independent Redis server or cluster.
   * @throws TypeError if you pass scripts of your own.
   */
  constructor(
    clients: Iterable<errors.Client | LockClient | CallbackClient>,
    settings: Settings = {},
    scripts: Scripts = {},
  ) {
    super();
    this.on('error', () => {});
    this.clients = hideClients(new Set(clients as Iterable<errors.Client>));
    if (this.clients.size === 0)
      throw new Error('Redlock must be instantiated with at least one redis client.');
    const given: Record<string, unknown> = { ...settings, ...scripts };
    const script = CUSTOM_SCRIPT_OPTION_NAMES.find((name) => given[name] !== undefined);
    if (script !== undefined)
      throw new TypeError(
        `${script} isn't supported: fencing tokens and restart detection need tidelock's own scripts`,
      );
    this.settings = initialSettings(settings);
    // Not a field, because the name would clash with the types of subclasses written for redlock 5.
    Object.assign(this, { servers: [...this.clients] });
    // Every lock refers to this object, so printing a lock would print the clients' passwords.
    for (const key of ['clients', 'servers', UNFINISHED_RELEASES_KEY])
      hideBehindGetter(this, key, { enumerable: false });
  }

  // The overloads for redlock 4 are generic, so that a subclass can override just the signature of redlock 5.
  /** With a string, this works like {@link Redlock.lock}. */
  acquire<Name extends string, Old extends locks.Lock4 = locks.Lock4>(
    resource: Name,
    ttl: Duration,
  ): Promise<Old>;
  /**
   * Acquires a lock on all resources or none.
   *
   * @param duration How long the lock lasts, in milliseconds.
   * @throws {@link ExecutionError} if the retries are used up.
   * @throws RangeError if `duration` is above `maxTtlMs`.
   */
  acquire(resources: readonly string[], duration: Duration, settings?: Settings): Promise<locks.Lock>;
  acquire(
    resources: string | readonly string[],
    duration: Duration,
    settings?: Settings,
  ): Promise<locks.Lock> {
    // This is how redlock 4 is called.
    if (typeof settings === 'function') return this.lock(resources, duration, settings) as Promise<never>;
    if (typeof resources === 'string')
      return this.lockWithOptions(resources, duration, settings ?? {}) as Promise<never>;
    return startOperation(this, resources, settings, (operation) =>
      operation.acquire(toMs('duration', duration), settings),
    );
  }

  /** Extends a lock of redlock 4, and returns the same lock. */
  extend<Old extends locks.Lock4>(lock: Old, ttl: Duration): Promise<Old>;
  /**
   * Extends a lock to `duration` from now, and returns its replacement. A lock is never shortened.
   *
   * @throws {@link ExecutionError} if you no longer hold the lock, or the retries are used up.
   * @throws RangeError if `duration` is above `maxTtlMs`.
   */
  extend(existing: locks.Lock, duration: Duration, settings?: Settings): Promise<locks.Lock>;
  extend(existing: locks.Lock | locks.Lock4, duration: Duration, settings?: Settings): Promise<unknown> {
    if (locks.isLock4(existing)) return locks.extendLock4(this, existing, duration, settings);
    return startOperation(this, existing.resources, settings ?? existing.settings, (operation) =>
      operation.extend(existing, toMs('duration', duration)),
    );
  }

  /**
   * Releases a lock.
   *
   * @throws {@link ExecutionError} if the lock had already expired or been released, or Redis doesn't reply.
   */
  release(lock: locks.Lock | locks.Lock4, settings?: Settings): Promise<errors.ExecutionResult> {
    if (locks.isLock4(lock)) return this.unlock(lock, settings as undefined) as Promise<never>;
    return startOperation(this, lock.resources, settings ?? lock.settings, (operation) =>
      operation.release(lock, this[UNFINISHED_RELEASES_KEY]),
    );
  }

  /**
   * Acquires a lock, extends it while `callback` runs, and then releases it. The signal aborts if the lock is lost.
   *
   * @throws {@link ExecutionError} if the lock can't be acquired, or was lost before `callback` returned. A release that
   * Redis doesn't confirm isn't an error.
   * @throws RangeError if `duration` is above `maxTtlMs`.
   * @throws The error that `callback` throws.
   */
  using<T>(
    resources: readonly string[],
    duration: Duration,
    settings: Settings,
    callback?: UsingCallback<T>,
  ): Promise<T>;
  using<T>(resources: readonly string[], duration: Duration, callback: UsingCallback<T>): Promise<T>;
  async using<T>(
    resources: readonly string[],
    duration: Duration,
    settingsOrCallback: Settings | UsingCallback<T> | undefined,
    optionalCallback?: UsingCallback<T>,
  ): Promise<T> {
    const ttlMs = toMs('duration', duration);
    checkDuration(ttlMs);
    const settings = withSettings(
      this.settings,
      typeof settingsOrCallback === 'function' ? undefined : settingsOrCallback,
    );
    const callback = optionalCallback ?? settingsOrCallback;
    if (typeof callback !== 'function') throw new Error('INVARIANT: routine is not a function.');
    if (settings.automaticExtensionThreshold > ttlMs - MIN_TIME_BEFORE_EXTENSION_MS)
      throw new Error(
        'A lock `duration` must be at least 100ms greater than the `automaticExtensionThreshold` setting.',
      );
    const context = {
      lock: await this.acquire(typeof resources === 'string' ? [resources] : resources, duration, settings),
      extensions: 0,
    };
    const held = context.lock[locks.ACQUIRED_STATE_KEY]?.heldLock;
    const world = held?.context.settings.world ?? new RealWorld();
    const renewal = new Renewal(context, world, ttlMs, settings.automaticExtensionThreshold);
    let result: T;
    try {
      result = await callback(renewal.signal, context);
    } catch (error) {
      renewal.stop();
      // The callback's own error matters more than a failed release.
      await context.lock.release().catch(() => {});
      throw error;
    }
    const wasTrusted = held === undefined || (held.doubt === undefined && held.trustedMs >= 1);
    renewal.stop();
    try {
      await context.lock.release();
    } catch (error) {
      // The work was done under the lock, and an error would make the caller repeat it.
      if (!wasTrusted || !(Object(error).cause instanceof errors.UnconfirmedReleaseError)) throw error;
    }
    return result;
  }

  /** Finishes any releases, and quits all clients. Locks that you still hold stay in Redis until they expire. */
  quit(callback?: locks.Callback<void>): Promise<void> {
    const quitAll = async (): Promise<unknown> => {
      // A release that the caller hasn't awaited may need a second request, such as after NOSCRIPT.
      if (this[UNFINISHED_RELEASES_KEY].size > 0)
        await Promise.allSettled(this[UNFINISHED_RELEASES_KEY].toArray());
      // redlock 4 resolves to the replies, although the types of all versions say `void`.
      return Promise.all([...this.clients].map((client) => client.quit?.()));
    };
    return locks.withCallback(quitAll() as Promise<void>, callback);
  }

  /**
   * Acquires a lock as redlock 4 does.
   *
   * @throws {@link LockError} if the retries are used up.
   * @throws RangeError if `ttl` is above `maxTtlMs`.
   */
  lock(
    resource: string | readonly string[],
    ttl: Duration,
    callback?: locks.Callback<locks.Lock4>,
  ): Promise<locks.Lock4> {
    return this.lockWithOptions(resource, ttl, {}, callback);
  }

  /** Like {@link Redlock.lock}, with settings for this call. */
  lockWithOptions(
    resource: string | readonly string[],
    ttl: Duration,
    options: Settings,
    callback?: locks.Callback<locks.Lock4>,
  ): Promise<locks.Lock4> {
    const acquired = locks.asLockError(
      startOperation(this, [resource].flat(), options, (operation) =>
        operation.acquire(Number(toMs('ttl', ttl)), options),
      ),
      (attempts) => `Exceeded ${Math.max(attempts - 1, 0)} attempts to lock the resource "${resource}".`,
    );
    const wrap = (lock: locks.Lock) => {
      const { resources, value, expiration, attempts } = lock;
      const attemptsRemaining = withSettings(this.settings, options).retryCount - attempts.length;
      const old = new locks.Lock4(this, [...resources], value, expiration, attempts.length, lock);
      return Object.assign(old, { attemptsRemaining });
    };
    return locks.withCallback(acquired.then(wrap), callback);
  }

  /** Another name for {@link Redlock.lockWithOptions}. */
  acquireWithOptions(...given: Parameters<Redlock['lockWithOptions']>): Promise<locks.Lock4> {
    return this.lockWithOptions(...given);
  }

  /** Releases a lock as redlock 4 does. @throws {@link LockError} if it had already expired or been released. */
  unlock(lock: locks.Lock | locks.Lock4, callback?: locks.Callback<void>): Promise<void> {
    const current = locks.isLock4(lock) ? locks.unwrapLock4(this, lock) : lock;
    const released = locks.asLockError(
      this.release(current),
      () => `Unable to fully release the lock on resource "${current.resources}".`,
    );
    return locks.withCallback(
      released.then(() => {}),
      callback,
    );
  }

  /** @internal */
  [locks.VIEW_LOCK_KEY](lock: locks.Lock): LockView {
    const held = lock[locks.ACQUIRED_STATE_KEY]?.heldLock;
    if (held !== undefined) return viewHeldLock(held);
    return getSharedQuorum(this.clients, withSettings(this.settings, lock.settings)).viewRebuilt(lock);
  }
}

/**
 * Starts an operation, and turns a synchronous error into a rejection. The clients are only looked at now, because
 * tests often construct a `Redlock` with stubs that they never use.
 */
function startOperation<T>(
  redlock: Redlock,
  resources: readonly string[],
  given: Settings | undefined,
  run: (operation: Operation) => Promise<T>,
): Promise<T> {
  try {
    const settings = withSettings(redlock.settings, given);
    const quorum = getSharedQuorum(redlock.clients, settings);
    return run(new Operation(redlock, quorum, settings, resources as string[]));
  } catch (error) {
    return Promise.reject(error);
  }
}

// In the bundled declarations, `type LockError = errors.LockError` would lose its qualifier and refer to itself.
type LegacyLockError = errors.LockError;
type LegacyLockErrorClass = typeof errors.LockError;
type LegacyCallback<T> = locks.Callback<T>;

/** The names that redlock 4 has on its class. */
export declare namespace Redlock {
  type Lock = locks.Lock4;
  const Lock: typeof locks.Lock4;
  type LockError = LegacyLockError;
  const LockError: LegacyLockErrorClass;
  type Options = Settings;
  type Callback<T> = LegacyCallback<T>;
  type CompatibleRedisClient = CallbackClient;
}

// `require` returns the class, as with redlock 4, so the other exports are its properties.
const { ExecutionError, LockError, ResourceLockedError } = errors;
Object.assign(Redlock, {
  default: Redlock,
  Redlock,
  Lock: locks.Lock,
  Lock4: locks.Lock4,
  ExecutionError,
  LockError,
  ResourceLockedError,
});
