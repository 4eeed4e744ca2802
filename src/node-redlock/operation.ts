/**
 * Acquires, extends and releases locks with the retries, events and errors of the `redlock` package. Whether a lock is
 * held is decided by tidelock's locks alone.
 */
import type { HeldLock } from '../redlock/hold/held-lock.ts';
import { SHORTEST_TTL_MS } from '../redlock/quorum/option.ts';
import { driftOf } from '../redlock/quorum/quorum-context.ts';
import { LockLost, LockUnavailable } from '../redlock/round/error.ts';
import { NO_TURN, type Turn } from '../redlock/wait/local-queue.ts';
import { sleep, wakerOf } from '../redlock/wait/sleep.ts';
import {
  alreadyExpired,
  ExecutionError,
  type ExecutionResult,
  type ExecutionStats,
  noQuorum,
  type Reply,
  ResourceLockedError,
  statsOf,
} from './error.ts';
import { GRANT, Lock, type LockOwner, parseValue } from './lock.ts';
import type { PlainQuorum } from './plain-quorum.ts';
import { delayAfter, type FullSettings, type Settings } from './settings.ts';

/** An attempt that is this much longer than its delay has waited for Redis, for example for a grace period to end. */
const STALLED_MS = 1_000;

/** One call of `acquire`, `extend` or `release`. */
export class Operation {
  readonly #redlock: LockOwner;
  readonly #quorum: PlainQuorum;
  readonly #settings: FullSettings;
  /** The resources as the caller passed them. */
  readonly #resources: string[];
  /** The resources, sorted and without duplicates. */
  readonly #names: readonly string[];
  /** The failed attempts. An entry is undefined if the caller waited behind others in this process. */
  readonly #failed: (ExecutionStats | undefined)[] = [];
  /** How many attempts would have been made while the caller waited for its turn. */
  #skipped = 0;

  constructor(redlock: LockOwner, quorum: PlainQuorum, settings: FullSettings, resources: string[]) {
    this.#redlock = redlock;
    this.#quorum = quorum;
    this.#settings = settings;
    this.#resources = resources;
    this.#names =
      resources.length === 1 ? [String(resources[0])] : [...new Set(resources.map(String))].sort();
  }

  async acquire(duration: number, given: Settings | undefined): Promise<Lock> {
    checkDuration(duration);
    if (this.#names.length === 0) return this.#rebuilt('', this.#nowMs(), duration, given);
    if (this.#quorum.isCrossSlot(this.#names))
      throw noQuorum(
        [],
        new RangeError('the resources are in different hash slots: give them the same {hash tag}'),
      );
    const line = [JSON.stringify(this.#names)];
    const turn = this.#quorum.callers.enterNow(line) ?? (await this.#awaitTurn(line));
    try {
      return await this.#acquire(duration, given);
    } finally {
      turn.leave();
    }
  }

  /**
   * Waits behind the callers in this process that want the same resources, until only one retry is left. If they all
   * retried, they would lose their order, and hundreds of them would keep the process too busy to pass the lock on.
   */
  async #awaitTurn(line: readonly string[]): Promise<Turn> {
    const { retryCount, retryDelay } = this.#settings;
    const spare = retryCount === -1 ? Number.POSITIVE_INFINITY : retryCount - 1;
    if (!(spare > 0 && retryDelay > 0)) return NO_TURN;
    const { world } = this.#quorum.locks.context.settings;
    const startMs = world.monotonicMs();
    let giveUp = () => {};
    const entered = this.#quorum.callers.enter(line, new Promise((resolve) => (giveUp = resolve)));
    await sleep(world, spare * retryDelay, undefined, wakerOf(entered));
    giveUp();
    const turn = await entered;
    const due = turn === undefined ? spare : Math.min((world.monotonicMs() - startMs) / retryDelay, spare);
    if (retryCount !== -1) this.#skipped = Math.floor(due);
    return turn ?? NO_TURN;
  }

  /** Each attempt but the last waits until the next one is due, and succeeds as soon as the lock is released. */
  async #acquire(duration: number, given: Settings | undefined): Promise<Lock> {
    const { world } = this.#quorum.locks.context.settings;
    for (let attempt = 0; ; attempt++) {
      const waitMs = this.#delayAfter(this.#skipped + attempt);
      const startMs = world.monotonicMs();
      try {
        const { held } = await this.#quorum.acquire(this.#names, duration, waitMs ?? 0, waitMs !== undefined);
        // Let the next caller in this process queue in Redis, because any process can release a rebuilt lock.
        held.terms.turn.leave();
        if (held.won.hasRefusal) this.#report(held.verdicts);
        return this.#granted(held, given);
      } catch (error) {
        if (!(error instanceof LockUnavailable)) throw error;
        this.#fail(error.verdicts);
        if (waitMs !== undefined) {
          // The callers ahead were stalled too, so the wait behind them doesn't use up retries.
          if (world.monotonicMs() - startMs > waitMs + STALLED_MS) this.#skipped = 0;
          continue;
        }
        if (error.isContention && this.#quorum.clients.length > 1)
          await this.#quorum.settle(this.#names, duration);
        throw this.#noQuorum(error);
      }
    }
  }

  async extend(lock: Lock, duration: number): Promise<Lock> {
    checkDuration(duration);
    const held = this.#heldOf(lock);
    for (let attempt = 0; ; attempt++) {
      if (lock.expiration < this.#nowMs()) throw alreadyExpired(held?.loss);
      try {
        const replacement = await this.#extendOnce(lock, held, duration);
        lock.expiration = 0;
        return replacement;
      } catch (error) {
        if (!(error instanceof LockUnavailable || error instanceof LockLost)) throw error;
        this.#fail(error.verdicts);
        const delayMs = error instanceof LockLost ? undefined : this.#delayAfter(attempt);
        if (delayMs === undefined) throw this.#noQuorum(error);
        await sleep(this.#quorum.locks.context.settings.world, delayMs);
      }
    }
  }

  /** A release that fails is repeated in the background, so it isn't retried here. */
  async release(lock: Lock): Promise<ExecutionResult> {
    const start = this.#nowMs();
    const held = this.#heldOf(lock);
    lock.expiration = 0;
    let replies: readonly Reply[];
    if (held === undefined || held.isReleased)
      replies = await this.#changeRebuilt(lock, 0).catch((error: unknown) => {
        if (error instanceof LockUnavailable) this.#fail(error.verdicts);
        throw error instanceof LockUnavailable ? this.#noQuorum(error) : error;
      });
    else {
      const { wasHeld, verdicts } = await held.release();
      replies = verdicts;
      if (!wasHeld) {
        this.#fail(verdicts);
        throw this.#noQuorum();
      }
    }
    return { attempts: [Promise.resolve(this.#report(replies))], start };
  }

  async #extendOnce(lock: Lock, held: HeldLock | undefined, duration: number): Promise<Lock> {
    if (held !== undefined) {
      await held.extendTo(duration);
      return this.#granted(held, lock.settings);
    }
    const startMs = this.#nowMs();
    await this.#changeRebuilt(lock, duration);
    const replacement = this.#rebuilt(lock.value, startMs, duration, lock.settings);
    if (replacement.expiration <= this.#nowMs()) throw alreadyExpired();
    return replacement;
  }

  /** @throws ExecutionError if a quorum of servers doesn't have the lock, LockUnavailable if too few reply */
  async #changeRebuilt({ value }: Lock, ttlMs: number): Promise<readonly Reply[]> {
    if (this.#names.length === 0) return [];
    const replies = await this.#quorum.changeRebuilt(this.#names, parseValue(value).value, ttlMs);
    if (replies.filter(({ kind }) => kind === 'granted').length >= this.#quorum.locks.quorum.votes)
      return replies;
    this.#fail(replies);
    throw this.#noQuorum();
  }

  /** Finds the lock if this process has acquired it. One that was rebuilt with other resources is not the same. */
  #heldOf(lock: Lock): HeldLock | undefined {
    const own = lock[GRANT]?.held;
    if (own !== undefined) return own;
    const held = this.#quorum.locks.findHeld(parseValue(lock.value).value);
    return JSON.stringify(held?.resources) === JSON.stringify(this.#names) ? held : undefined;
  }

  #granted(held: HeldLock, settings: Settings | undefined): Lock {
    const attemptsOf = () => {
      const last = statsOf(this.#quorum.clients, held.verdicts, this.#names.length);
      return [...this.#attempts(), last].map((stats) => Promise.resolve(stats));
    };
    const grant = { held, attemptsOf, expiration: Math.floor(held.nowMs + held.remainingMs) };
    return new Lock(this.#redlock, this.#resources, `${held.value}|${held.token}`, [], 0, settings, grant);
  }

  #rebuilt(value: string, startMs: number, duration: number, settings: Settings | undefined): Lock {
    const expiration = Math.floor(startMs + duration - driftOf(this.#quorum.locks.context, duration));
    return new Lock(this.#redlock, this.#resources, value, [], expiration, settings);
  }

  #fail(replies: readonly Reply[]): void {
    const stats = replies.length === 0 ? undefined : this.#report(replies);
    if (this.#settings.retryCount !== -1) this.#failed.push(stats);
  }

  /** Emits an event for each vote against. */
  #report(replies: readonly Reply[]): ExecutionStats {
    const stats = statsOf(this.#quorum.clients, replies, this.#names.length);
    for (const error of stats.votesAgainst.values()) {
      if (this.#redlock.listenerCount('error') > 0) this.#redlock.emit('error', error);
      if (!(error instanceof ResourceLockedError)) this.#redlock.emit('clientError', error);
    }
    return stats;
  }

  /** An attempt that never reached Redis shows the votes of the last one that did, or else that the lock was held. */
  #attempts(): readonly ExecutionStats[] {
    if (this.#skipped + this.#failed.length === 0) return [];
    const { clients, locks } = this.#quorum;
    const known =
      this.#failed.findLast((stats) => stats !== undefined) ??
      statsOf(
        clients,
        locks.instances.map((instance) => ({ instance, kind: 'lost' })),
        this.#names.length,
      );
    return [
      ...Array.from({ length: this.#skipped }, () => known),
      ...this.#failed.map((stats) => stats ?? known),
    ];
  }

  #noQuorum(cause?: Error): ExecutionError {
    return noQuorum(this.#attempts(), cause);
  }

  #delayAfter(attempt: number): number | undefined {
    return delayAfter(attempt, this.#settings, this.#quorum.locks.context.settings.world.random());
  }

  #nowMs(): number {
    return this.#quorum.locks.context.settings.world.nowMs();
  }
}

export function checkDuration(duration: number): void {
  if (!Number.isSafeInteger(duration)) throw new Error('Duration must be an integer value in milliseconds.');
  if (duration < SHORTEST_TTL_MS)
    throw new ExecutionError(
      `Duration must be at least ${SHORTEST_TTL_MS} milliseconds, got ${duration}.`,
      [],
    );
}
