/**
 * tidelock/redlock: locks on a quorum of Redis instances, embedded and remote. Only this file connects the locks with
 * the client libraries.
 */
import { type LockClient, toInstance, toInstances } from './client/to-instance.ts';
import { RedisFence, type RedisFenceOptions } from './redlock/fence/redis-fence.ts';
import { worldOfClients } from './redlock/followed-clock.ts';
import { Election, type ElectOptions } from './redlock/job/election.ts';
import {
  type ForceReleaseOptions,
  forceRelease,
  type InspectOptions,
  inspect,
  type LockHolder,
} from './redlock/job/inspect.ts';
import { type RunOnceOptions, runOnce } from './redlock/job/run-once.ts';
import type { Lock } from './redlock/lock.ts';
import { checkedNames, checkedRedlockOptions, lockOptionsOf } from './redlock/option-check.ts';
import { LONGEST_MS, type LockOptions, type RedlockOptions, whole } from './redlock/quorum/option.ts';
import { type Outcome, QuorumLocks } from './redlock/quorum-locks.ts';
import type { Quorum } from './redlock/round/quorum.ts';
import type { LockCounters } from './redlock/telemetry/event-reporter.ts';
import type { LockCallback } from './redlock/using.ts';

export type { EmbeddedEngine } from './client/engine.ts';
export type { Instance, Script, Unsubscribe } from './client/instance.ts';
export type { EvalClient } from './client/ioredis.ts';
export type { NodeRedisClient } from './client/node-redis.ts';
export type { EvaluateFunction, LockClient } from './client/to-instance.ts';
export { type Fenced, type StaleReason, StaleToken } from './redlock/fence/fence.ts';
export { MemoryFence } from './redlock/fence/memory-fence.ts';
export type { RedisFence, RedisFenceOptions } from './redlock/fence/redis-fence.ts';
export {
  type RunSql,
  SqlFence,
  type SqlFenceOptions,
  type SqlPredicate,
  type SqlRow,
  type SqlValue,
} from './redlock/fence/sql-fence.ts';
export type { ExtendOptions } from './redlock/hold/held-lock.ts';
export type { Release } from './redlock/hold/release.ts';
export type { Election, ElectOptions } from './redlock/job/election.ts';
export type { ForceReleaseOptions, InspectOptions, LockHolder } from './redlock/job/inspect.ts';
export type { RunOnceOptions } from './redlock/job/run-once.ts';
export type { Lock } from './redlock/lock.ts';
export type {
  Backoff,
  LockOptions,
  RedlockOptions,
  RestartSign,
  RetryDelay,
} from './redlock/quorum/option.ts';
export type { Outcome } from './redlock/quorum-locks.ts';
export {
  LockLost,
  LockUnavailable,
  type LossReason,
  type UnavailableReason,
  type Verdict,
} from './redlock/round/error.ts';
export { type FaultBudget, type Quorum, quorumOf } from './redlock/round/quorum.ts';
export type { ReleaseVerdict } from './redlock/round/release-vote.ts';
export type { Vote } from './redlock/round/vote.ts';
export {
  type ExtensionEvent,
  type GrantEvent,
  LOCK_CHANNELS,
  type LockEvent,
  type LockEvents,
  type LossEvent,
  type RefusalEvent,
  type ReleaseEvent,
  type RoundEvent,
} from './redlock/telemetry/event.ts';
export type { LockCounters, LockSpan, LockTelemetry } from './redlock/telemetry/event-reporter.ts';
export {
  type OpenTelemetryApi,
  openTelemetry,
  type TelemetryMeter,
  type TelemetrySpan,
  type TelemetryTracer,
  type TelemetryValue,
} from './redlock/telemetry/open-telemetry.ts';
export type { LockCallback } from './redlock/using.ts';

/** Options of the calls that don't wait for a lock. */
export type TryOptions = Omit<LockOptions, 'waitMs' | 'retry'>;

/** Options of `adopt`. `ttlMs` defaults to the TTL with which the sender acquired the lock. */
export type AdoptOptions = Pick<LockOptions, 'ttlMs' | 'waitMs' | 'label' | 'maxHoldMs' | 'signal'>;

/** Options of `close`. */
export interface CloseOptions {
  /** How long running callbacks keep their locks, ms. Default 10,000. */
  readonly timeoutMs?: number;
}

const HOLDING = ['ttlMs', 'label', 'maxHoldMs', 'signal'] as const;

/**
 * Distributed locks on one Redis or on a quorum of several: the Redlock algorithm, with fencing tokens, a grace period
 * after restarts and failovers, and a signal that tells the holder when its lock is lost.
 *
 * No lock can ensure that its holder notices the deadline before its next write, because a process can be paused between a
 * check and a write. Use the fencing token where that matters.
 *
 * @example
 * const locks = new Redlock([new Redis(process.env.REDIS_URL)]);
 * await locks.using('orders:42', async (lock) => { … }); // renews the lock, and releases it
 */
export class Redlock {
  readonly #locks: QuorumLocks;

  /**
   * @param clients each has one vote: embedded engines and remote clients in any combination. `close` does not close
   * them, only what the locks have opened themselves
   * @throws RangeError for options out of bounds, a quorum below a majority, or a duplicate client
   * @throws TypeError for an object that is not a supported client
   */
  constructor(clients: readonly LockClient[], options: RedlockOptions = {}) {
    if (!Array.isArray(clients))
      throw new TypeError('Redlock takes an array of clients: new Redlock([client])');
    if (new Set(clients).size < clients.length)
      throw new RangeError('the same client is given twice: each instance has one vote');
    const world = checkedRedlockOptions(options).world ?? worldOfClients(clients);
    this.#locks = new QuorumLocks(
      toInstances(clients),
      world === undefined ? options : { ...options, world },
    );
  }

  /** The sizes of the quorum. */
  get quorum(): Quorum {
    return this.#locks.quorum;
  }

  /** Counts of rounds, grants, refusals, extensions, losses and releases so far, and of locks that are held now. */
  get counters(): LockCounters {
    return this.#locks.counters;
  }

  /** Names of the instances, as they appear in verdicts. */
  get instances(): readonly string[] {
    return this.#locks.instances;
  }

  /**
   * Acquires a lock on one or several resources, all of them or none; waits for it up to `waitMs`. Callers of the same
   * Redlock object get a resource in the order in which they came. Options select the kind of lock: a mutex by default,
   * `shared` for readers, `permits` for a semaphore, `reentrant` inside of `using`.
   *
   * @example
   * await using lock = await locks.acquire(['account:1', 'account:2'], { ttlMs: 5_000, waitMs: 1_000 });
   * @throws LockUnavailable if the lock cannot be acquired in time, with the answer of each instance
   * @throws the signal's reason when `signal` aborts; the instances then release the request
   * @param options a number is the TTL, ms, as in other libraries; other options may follow it
   * @throws RangeError, TypeError for resources and options out of bounds
   */
  acquire(
    resources: string | readonly string[],
    options?: LockOptions | number,
    more?: LockOptions,
  ): Promise<Lock> {
    // Not async: that would put a second promise around the first.
    try {
      return this.#locks.acquire(resources, lockOptionsOf(options, more));
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /**
   * Acquires a lock without waiting. Resolves to undefined only if someone else holds it.
   *
   * @example
   * const lock = await locks.tryAcquire('nightly-report');
   * if (lock === undefined) return; // another process has it
   * @throws LockUnavailable if Redis is down, refuses the request, or is in its grace period
   */
  async tryAcquire(
    resources: string | readonly string[],
    options?: TryOptions | number,
  ): Promise<Lock | undefined> {
    return this.#locks.tryAcquire(resources, lockOptionsOf(options));
  }

  /**
   * Runs a callback under a lock, which is renewed for as long as the callback takes and then released. Returns the
   * callback's result or throws its error. If the lock is lost, `lock.signal` aborts, and the callback has one second to
   * stop before `using` rejects.
   *
   * @example
   * const sum = await locks.using('orders:42', { ttlMs: 5_000 }, async (lock) => {
   *   const order = await load({ signal: lock.signal });
   *   return charge(order, lock.token);
   * });
   * @throws LockLost if the lock was lost before the callback finished, and as `acquire`
   */
  using<T>(resources: string | readonly string[], callback: LockCallback<T>): Promise<T>;
  using<T>(
    resources: string | readonly string[],
    options: LockOptions | number,
    callback: LockCallback<T>,
  ): Promise<T>;
  using<T>(
    resources: string | readonly string[],
    ttlMs: number,
    options: LockOptions,
    callback: LockCallback<T>,
  ): Promise<T>;
  async using<T>(
    resources: string | readonly string[],
    ...rest: readonly (LockOptions | number | LockCallback<T>)[]
  ): Promise<T> {
    const [options, more] = rest.slice(0, -1) as [(LockOptions | number)?, LockOptions?];
    const callback = callbackOf<T>('using', rest.at(-1));
    return this.#locks.using(resources, lockOptionsOf(options, more), callback);
  }

  /**
   * As `using`, but skips the callback if someone else holds the lock.
   *
   * @example
   * const { ran } = await locks.tryUsing('rebuild-index', rebuildIndex);
   * @throws LockUnavailable for an outage, as `tryAcquire`; LockLost as `using`
   */
  tryUsing<T>(resources: string | readonly string[], callback: LockCallback<T>): Promise<Outcome<T>>;
  tryUsing<T>(
    resources: string | readonly string[],
    options: TryOptions | number,
    callback: LockCallback<T>,
  ): Promise<Outcome<T>>;
  async tryUsing<T>(
    resources: string | readonly string[],
    ...rest: readonly (TryOptions | number | LockCallback<T>)[]
  ): Promise<Outcome<T>> {
    const [options] = rest.slice(0, -1) as [(TryOptions | number)?];
    const callback = callbackOf<T>('tryUsing', rest.at(-1));
    return this.#locks.tryUsing(resources, lockOptionsOf(options), callback);
  }

  /**
   * Runs a periodic job on one process per period. Call it from every process's scheduler: the first call of a period runs
   * the callback under the lock `name`, and the others are skipped. So is a call while the previous run is still going on.
   *
   * A call may be a quarter of a period early or late without losing its turn. A run uses up its period even if the
   * callback throws or its process dies.
   *
   * @example
   * cron.schedule('0 * * * *', () => locks.runOnce('hourly-report', { periodMs: 3_600_000 }, buildReport));
   * @throws LockUnavailable for an outage, as `tryAcquire`; LockLost as `using`
   */
  async runOnce<T>(name: string, options: RunOnceOptions, callback: LockCallback<T>): Promise<Outcome<T>> {
    if (typeof options !== 'object' || options === null)
      throw new TypeError('runOnce needs { periodMs } as its second argument');
    checkedNames(options, ['periodMs', ...HOLDING], 'runOnce');
    return runOnce(this.#locks, nameOf(name), options, callbackOf<T>('runOnce', callback));
  }

  /**
   * Takes part in a leader election until you resign or close the locks. The callback is called whenever this process
   * becomes the leader. When it loses the lead, `lock.signal` aborts; once the callback has stopped, the process campaigns
   * again. A callback that returns stays the leader, and one that throws steps down.
   *
   * @example
   * const election = locks.elect('scheduler', async ({ signal }) => {
   *   while (!signal.aborted) await dispatchDueJobs({ signal });
   * });
   * process.once('SIGTERM', () => election.resign());
   * @throws RangeError, TypeError for invalid arguments
   */
  elect(name: string, callback: LockCallback<unknown>, options: ElectOptions = {}): Election {
    checkedNames(options, ['onError', ...HOLDING], 'elect');
    return new Election(this.#locks, nameOf(name), callbackOf('elect', callback), options);
  }

  /**
   * Takes over a lock that another process has handed on with `lock.transfer()`. It gets a new fencing token. With a
   * callback, the lock is renewed and released as by `using`.
   *
   * @example
   * new Worker('export', (job) => locks.adopt(job.data.ticket, (lock) => runExport(job, lock)));
   * @throws LockLost if the lock has been adopted before, as by a job that is delivered twice, or has expired
   * @throws LockUnavailable for an outage; the ticket is then still valid
   * @throws TypeError for a damaged ticket, or one for locks with another `prefix`
   */
  adopt(ticket: string, options?: AdoptOptions): Promise<Lock>;
  adopt<T>(ticket: string, callback: LockCallback<T>): Promise<T>;
  adopt<T>(ticket: string, options: AdoptOptions, callback: LockCallback<T>): Promise<T>;
  async adopt<T>(
    ticket: string,
    ...rest: readonly (AdoptOptions | LockCallback<T> | undefined)[]
  ): Promise<Lock | T> {
    const [first = {}, second] = rest;
    const options = typeof first === 'function' ? {} : checkedNames(first, ['waitMs', ...HOLDING], 'adopt');
    const callback = typeof first === 'function' ? first : second;
    if (callback === undefined) return this.#locks.adopt(ticket, options);
    return this.#locks.usingAdopted(ticket, options, callbackOf<T>('adopt', callback));
  }

  /**
   * Reports who holds a lock; undefined if it is free. This is an observation: the holder may change at any time.
   *
   * @example
   * await locks.inspect('nightly-report'); // { label: 'web-7:4211', token: 1795706613003, remainingMs: 8120, readers: 0 }
   * @throws LockUnavailable if Redis is down, or is in its grace period and doesn't have the lock
   */
  async inspect(name: string, options: InspectOptions = {}): Promise<LockHolder | undefined> {
    return inspect(this.#locks, nameOf(name), checkedNames(options, ['slot'], 'inspect'));
  }

  /**
   * Removes the holder with this fencing token, and no other. Its signal aborts within about two seconds; until then it
   * may go on working beside the next holder. Resolves to false if that holder no longer has the lock.
   *
   * @example
   * const holder = await locks.inspect('nightly-report');
   * if (holder) await locks.forceRelease('nightly-report', { token: holder.token });
   * @throws LockUnavailable for an outage; RangeError for a lock that readers hold
   */
  async forceRelease(name: string, options: ForceReleaseOptions): Promise<boolean> {
    if (options?.token === undefined)
      throw new TypeError(
        'forceRelease needs { token }, the fencing token of the holder to remove: inspect() reports it',
      );
    return forceRelease(this.#locks, nameOf(name), checkedNames(options, ['token', 'slot'], 'forceRelease'));
  }

  /**
   * Shuts the locks down: rejects waiting calls, ends elections, and aborts the signal of every lock. Callbacks that are
   * running keep their locks until they finish, or until `timeoutMs` has passed. Then all locks are released. Your Redis
   * clients stay open. Inside a callback, `close` resolves at once, and the rest happens when the callback returns.
   *
   * @example
   * process.once('SIGTERM', async () => {
   *   await locks.close();
   *   await redis.quit();
   * });
   */
  async close(options?: CloseOptions): Promise<void> {
    // `close` may be passed as a listener, and then gets the event's arguments.
    const timeoutMs = options?.timeoutMs;
    await this.#locks.close(
      timeoutMs === undefined ? undefined : whole('timeoutMs', timeoutMs, 0, LONGEST_MS),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }
}

/**
 * A fence for data in one Redis, embedded or remote, or in one Cluster: see RedisFence.
 *
 * @example
 * const fence = redisFence(redis);
 * await fence.enter(lock);
 * @throws TypeError for an object that cannot run scripts, and for options of the wrong type
 */
export function redisFence(client: LockClient, options: RedisFenceOptions = {}): RedisFence {
  return new RedisFence(toInstance(client, 'guarded'), options);
}

/** @throws TypeError if it is not a function */
function callbackOf<T>(method: string, callback: unknown): LockCallback<T> {
  if (typeof callback !== 'function')
    throw new TypeError(`${method} needs a callback, got ${typeof callback}`);
  return callback as LockCallback<T>;
}

/** @throws TypeError if it is not a string */
function nameOf(name: string): string {
  if (typeof name !== 'string') throw new TypeError(`the name of a lock is a string, got ${typeof name}`);
  return name;
}
