/** The `Lock` classes of redlock 5 and 4, as handles on a lock of tidelock. */

import type { EventEmitter } from 'node:events';
import { type Duration, toMs } from '../../base/input/duration.ts';
import type { HeldLock } from '../redlock/hold/held-lock.ts';
import { LOCK_VIEW, type LockView } from '../redlock/hold/lock-view.ts';
import {
  type Client,
  ExecutionError,
  type ExecutionResult,
  type ExecutionStats,
  toLockError,
} from './error.ts';
import type { FullSettings, Settings } from './settings.ts';

/** A callback in the style of Node, which redlock 4 accepts besides returning a promise. */
export type Callback<T> = (error: Error | null, value?: T) => void;

/** The key of the method with which a `Redlock` describes one of its locks to a fence. */
export const VIEW_LOCK_KEY = Symbol('viewLock');

/** The `Redlock` that a lock belongs to. */
export interface LockOwner extends EventEmitter {
  readonly clients: Set<Client>;
  readonly settings: FullSettings;
  acquire(resources: readonly string[], duration: Duration, settings?: Settings): Promise<Lock>;
  extend(existing: Lock, duration: Duration, settings?: Settings): Promise<Lock>;
  release(lock: Lock, settings?: Settings): Promise<ExecutionResult>;
  unlock(lock: Lock | Lock4, callback?: Callback<void>): Promise<void>;
  /** @internal */
  [VIEW_LOCK_KEY]?(lock: Lock): LockView;
}

/** The state of a lock that this process has acquired. Fields that lead to the clients are private, so nothing prints them. */
export class AcquiredLockState {
  expiration: number;
  readonly #heldLock: HeldLock;
  readonly #computeAttempts: () => Lock['attempts'];
  #attempts: Lock['attempts'] | undefined;

  constructor(heldLock: HeldLock, computeAttempts: () => Lock['attempts']) {
    this.expiration = Math.floor(heldLock.holder.deadline.expiresAtMs);
    this.#heldLock = heldLock;
    this.#computeAttempts = computeAttempts;
  }

  get heldLock(): HeldLock {
    return this.#heldLock;
  }

  /** Computed on demand. Few callers read them, and collecting the votes takes longer than the rest of a lock. */
  get attempts(): Lock['attempts'] {
    return (this.#attempts ??= this.#computeAttempts());
  }
}

/** The key of a lock's AcquiredLockState. The class has no private members, because tests use object literals as locks. */
export const ACQUIRED_STATE_KEY = Symbol('grant');

/** A lock. You can also rebuild one from its `resources`, `value` and `expiration`, to extend or release it elsewhere. */
export class Lock {
  /** The object that extends and releases this lock. */
  readonly redlock: LockOwner;
  /** The locked keys. */
  readonly resources: string[];
  /** The value that is stored in those keys. */
  readonly value: string;
  /** The votes in each attempt to acquire or extend the lock. */
  declare readonly attempts: ReadonlyArray<Promise<ExecutionStats>>;
  /**
   * When the lock expires, in milliseconds since the Unix epoch. It is in the past once the lock has been lost,
   * released, or replaced by `extend`.
   */
  declare expiration: number;
  /** The settings of the call that acquired the lock. */
  readonly settings?: Settings | undefined;
  /**
   * The fencing token, which is larger than that of every earlier holder that used tidelock. It is `undefined` for a
   * lock of the `redlock` package.
   */
  readonly token?: number | undefined;
  /** @internal */
  declare [ACQUIRED_STATE_KEY]?: AcquiredLockState;

  /** @param grant internal to tidelock */
  constructor(
    redlock: LockOwner,
    resources: string[],
    value: string,
    attempts: ReadonlyArray<Promise<ExecutionStats>>,
    expiration: number,
    settings?: Settings,
    grant?: object,
  ) {
    this.redlock = redlock;
    this.resources = resources;
    this.value = value;
    this.settings = settings;
    // In CommonJS, `Redlock.Lock` of redlock 4 is this class too. Its fourth argument is the expiration.
    if (typeof attempts === 'number')
      // biome-ignore lint/correctness/noConstructorReturn: one export has to stand for two classes
      return new Lock4(redlock, resources, value, attempts, expiration) as never;
    if (grant === undefined) {
      this.token = parseLockValue(value).token;
      this.attempts = attempts;
      this.expiration = expiration;
      return;
    }
    this.token = (grant as AcquiredLockState).heldLock.token;
    this[ACQUIRED_STATE_KEY] = grant as AcquiredLockState;
    Object.defineProperty(this, 'attempts', ATTEMPTS_DESCRIPTOR);
    Object.defineProperty(this, 'expiration', EXPIRATION_DESCRIPTOR);
  }

  /** Releases the lock. @throws {@link ExecutionError} if it had already expired or been released. */
  release(): Promise<ExecutionResult> {
    return this.redlock.release(this);
  }

  /**
   * Extends the lock, and returns its replacement.
   *
   * @throws {@link ExecutionError} if you no longer hold it.
   * @throws RangeError if `duration` is above `maxTtlMs`.
   */
  extend(duration: Duration): Promise<Lock> {
    return this.redlock.extend(this, duration);
  }

  /** redlock 4's `acquire` takes an array too, so any lock may be asked to unlock. @internal */
  unlock(callback?: Callback<void>): Promise<void> {
    return this.redlock.unlock(this, callback);
  }

  /** Lock4 inherits this method. In tests, `redlock` may be a mock or missing. @internal */
  [LOCK_VIEW]?(): LockView | undefined {
    return this.redlock?.[VIEW_LOCK_KEY]?.(isLock4(this) ? unwrapLock4(this.redlock, this) : this);
  }
}

const ATTEMPTS_DESCRIPTOR: PropertyDescriptor = {
  enumerable: true,
  configurable: true,
  get(this: Lock) {
    return this[ACQUIRED_STATE_KEY]!.attempts;
  },
};

/** The expiration moves back if the lock is lost, or if the wall clock is set back. */
const EXPIRATION_DESCRIPTOR: PropertyDescriptor = {
  enumerable: true,
  configurable: true,
  get(this: Lock) {
    const grant = this[ACQUIRED_STATE_KEY]!;
    const remainingMs = grant.heldLock.checkDeadline();
    const nowMs = grant.heldLock.context.settings.world.nowMs();
    if (remainingMs > 0) return Math.min(grant.expiration, Math.ceil(nowMs + remainingMs) + 1);
    grant.expiration = Math.min(grant.expiration, nowMs - 1);
    return grant.expiration;
  },
  set(this: Lock, expiration: number) {
    this[ACQUIRED_STATE_KEY]!.expiration = expiration;
  },
};

/** Splits a stored value into the holder's value and the fencing token, which a lock of `redlock` doesn't have. */
export function parseLockValue(stored: string): {
  readonly value: string;
  readonly token: number | undefined;
} {
  const [, value, token] = /^(.[^@]*@.*)\|(\d+)$/.exec(stored) ?? [];
  return value === undefined ? { value: stored, token: undefined } : { value, token: Number(token) };
}

/** The lock of redlock 4, which `lock()` returns. `extend` changes it instead of replacing it. */
export class Lock4 {
  /** The object that extends and releases this lock. */
  readonly redlock: LockOwner;
  /** The locked keys. As in redlock 4.2, this is an array, although `@types/redlock` declares a string. */
  resource: string;
  /** The value that is stored in those keys. */
  readonly value: string;
  /** How many attempts it took to acquire the lock. */
  readonly attempts: number;
  /** `retryCount` minus `attempts`. */
  attemptsRemaining?: number;
  /** @internal */
  lock: Lock;

  /** @param lock internal to tidelock */
  constructor(
    redlock: LockOwner,
    resource: string | string[],
    value: string | null,
    expiration: number,
    attempts = 0,
    lock?: Lock,
  ) {
    this.attempts = attempts;
    this.redlock = redlock;
    this.resource = resource as string;
    this.value = value ?? '';
    this.lock = lock ?? new Lock(redlock, [resource].flat(), this.value, [], expiration);
  }

  /** When the lock expires, in milliseconds since the Unix epoch. */
  get expiration(): number {
    return this.lock.expiration;
  }

  set expiration(expiration: number) {
    this.lock.expiration = expiration;
  }

  /** The fencing token. See {@link Lock.token}. */
  get token(): number | undefined {
    return this.lock.token;
  }

  /** Releases the lock. @throws {@link LockError} if it had already expired or been released. */
  unlock(callback?: Callback<void>): Promise<void> {
    return this.redlock.unlock(this, callback);
  }

  /**
   * Extends the lock.
   *
   * @throws {@link LockError} if you no longer hold it.
   * @throws RangeError if `ttl` is above `maxTtlMs`.
   */
  extend(ttl: Duration, callback?: Callback<Lock4>): Promise<Lock4> {
    return extendLock4(this.redlock, this, ttl, callback);
  }
}

// At runtime, `Redlock.Lock` is the class of redlock 5, and code for redlock 4 checks its locks against it.
Object.setPrototypeOf(Lock4.prototype, Lock.prototype);

/** Whether this is a lock of redlock 4, or a copy of its properties, which that version accepts too. */
export function isLock4(lock: Lock | Lock4): lock is Lock4 {
  return 'resource' in lock && !('resources' in lock);
}

/** Returns the lock that the properties of a lock of redlock 4 describe. They may have been copied or changed. */
export function unwrapLock4(redlock: LockOwner, { lock, resource, value, expiration }: Lock4): Lock {
  const resources = [resource].flat();
  const isSame =
    lock instanceof Lock &&
    lock.value === value &&
    JSON.stringify(lock.resources) === JSON.stringify(resources);
  return isSame ? lock : new Lock(redlock, resources, value, [], expiration);
}

/** Extends a lock of redlock 4 in place. */
export function extendLock4(
  redlock: LockOwner,
  old: Lock4,
  ttl: Duration,
  callback: unknown,
): Promise<Lock4> {
  const name = `resource "${old.resource}"`;
  const extended = asLockError(
    redlock.extend(unwrapLock4(redlock, old), Number(toMs('ttl', ttl))),
    (attempts) =>
      attempts === 0
        ? `Cannot extend lock on ${name} because the lock has already expired.`
        : `Exceeded ${attempts - 1} attempts to lock the ${name}.`,
  );
  const replace = (lock: Lock) => Object.assign(old, { lock, expiration: lock.expiration });
  return withCallback(extended.then(replace), callback);
}

/** Replaces an ExecutionError with the LockError of redlock 4. */
export function asLockError<T>(promise: Promise<T>, messageOf: (attempts: number) => string): Promise<T> {
  return promise.catch((cause: unknown) => {
    if (!(cause instanceof ExecutionError)) throw cause;
    throw toLockError(cause, messageOf(cause.attempts.length));
  });
}

/** Also reports a promise's outcome to a callback, if there is one. A rejection then counts as handled. */
export function withCallback<T>(promise: Promise<T>, callback: unknown): Promise<T> {
  if (typeof callback === 'function')
    promise.then(
      (value) => callback(null, value),
      (error: unknown) => callback(error),
    );
  return promise;
}
