/** Lock: what the holder of a lock gets. */

import type { ExtendOptions, HeldLock } from './hold/held-lock.ts';
import type { Release } from './hold/release.ts';
import { extendOptionsOf } from './option-check.ts';
import { LockLost, type Verdict } from './round/error.ts';

/**
 * A lock on a quorum of instances. It ends when it is released, when its time is over, or when a quorum answers that
 * this holder no longer has it. Then `signal` aborts, with a LockLost as its reason.
 *
 *
 * @example
 * await using lock = await locks.acquire('orders:42');
 * await fetch(url, { signal: lock.signal });
 * lock.ensureValid(); // throws LockLost when it is too late
 */
export class Lock {
  /** The names of the locked resources, sorted. */
  readonly resources: readonly string[];
  /** Identifies the holder at the instances; unique. */
  readonly value: string;
  /**
   * The fencing token: larger than that of every earlier holder of any of the resources. A resource that stores the
   * largest token it has seen can reject holders that are too late.
   */
  readonly token: number;
  readonly #heldLock: HeldLock;
  readonly #isNested: boolean;
  /** Set when a nested lock was released; the lock around it continues. */
  #left: Release | undefined;

  /**
   * @param isNested the lock was re-entered, so releasing it leaves the outer lock held
   * @internal
   */
  constructor(heldLock: HeldLock, { isNested = false } = {}) {
    this.#heldLock = heldLock;
    this.#isNested = isNested;
    this.resources = heldLock.resources;
    this.value = heldLock.value;
    this.token = heldLock.token;
  }

  /** @internal */
  get held(): HeldLock {
    return this.#heldLock;
  }

  /** @internal */
  get isNested(): boolean {
    return this.#isNested;
  }

  /**
   * The number of a semaphore's permit, from 0; undefined for other locks. Tokens only increase within a permit, so a
   * protected resource must store them for each permit separately.
   */
  get slot(): number | undefined {
    return this.#heldLock.slot;
  }

  /** Aborts when the lock is released or lost, at the latest at its deadline, and on `close()`. The reason is a LockLost. */
  get signal(): AbortSignal {
    return this.#heldLock.signal;
  }

  /** Whether the lock has ended: for routines that were written for the signal of redlock 5. */
  get aborted(): boolean {
    return this.signal.aborted;
  }

  /** Why the lock has ended; undefined while it is held. For the same routines as `aborted`. */
  get error(): LockLost | undefined {
    return this.signal.reason;
  }

  /**
   * The remaining time by the less favourable of both clocks, without the allowance for drift, ms; 0 if the lock has
   * ended.
   */
  get remainingMs(): number {
    return this.#left === undefined ? this.#heldLock.remainingMs : 0;
  }

  /** Whether the lock is held now, according to the clocks of this process. */
  get isHeld(): boolean {
    return this.remainingMs > 0;
  }

  /** What each instance answered in the round that granted or last extended the lock. */
  get verdicts(): readonly Verdict[] {
    return this.#heldLock.verdicts;
  }

  /** Returns if the lock is held. @throws LockLost if it is not */
  ensureValid(): void {
    if (this.#left !== undefined) throw this.#lossOfNested();
    this.#heldLock.ensureValid();
  }

  /**
   * Extends the lock; its token stays the same. Resolves to the remaining time, ms. If too few instances answer, the
   * lock keeps the time that it had.
   * @param options a number is the new TTL, ms
   * @throws LockLost if the lock has ended, or a quorum answers that this holder does not have it
   * @throws LockUnavailable if too few instances answered in time
   */
  async extend(options: ExtendOptions | number = {}): Promise<number> {
    const known = extendOptionsOf(options);
    this.ensureValid();
    return this.#heldLock.extend(known);
  }

  /**
   * Releases the lock at every instance. Resolves to their answers; that the lock had expired is a result, not an
   * error. Further calls return the same result. Never rejects. For a lock that was entered again, only the inner one
   * ends.
   */
  release(): Promise<Release> {
    if (!this.#isNested) return this.#heldLock.release();
    this.#left ??= { wasHeld: this.#heldLock.isHeld, verdicts: [] };
    return Promise.resolve(this.#left);
  }

  /**
   * Hands the lock to another process, such as a background job. Resolves to a ticket for `locks.adopt`. You no longer
   * hold the lock afterwards: `release()` and the end of `using` leave it in place, and it expires unless it is adopted.
   *
   * @param options a number is how long the lock waits to be adopted, ms. Default: its TTL, counted from now
   * @throws as `extend`, in which case you still hold the lock if it isn't lost
   * @throws RangeError for a shared lock, and for one that was entered again with `reentrant`
   * @example
   * await queue.add('export', { ticket: await lock.transfer({ ttlMs: 60_000 }) });
   */
  async transfer(options: ExtendOptions | number = {}): Promise<string> {
    if (this.#isNested)
      throw new RangeError('a reentrant lock can only be transferred by the call that acquired it');
    return this.#heldLock.transfer(extendOptionsOf(options));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.release();
  }

  #lossOfNested(): LockLost {
    return new LockLost({ resources: this.resources, reason: 'released', atMs: this.#heldLock.nowMs });
  }
}
