/** Defines `Lock`, the handle that users get for a held lock. */

import type { Duration } from '../../../base/input/duration.ts';
import { LockLost, type Verdict } from '../error.ts';
import { abandonedCallbacks } from '../hold/abandoned-callbacks.ts';
import { type ExtendOptions, extendLock } from '../hold/extension.ts';
import type { HeldLock } from '../hold/held-lock.ts';
import { LOCK_VIEW, type LockView, viewHeldLock } from '../hold/lock-view.ts';
import type { NestedTurn } from '../hold/nested-turns.ts';
import type { Release } from '../hold/release.ts';
import { lockScopes } from '../hold/scope.ts';
import { formatTicket } from '../hold/ticket.ts';
import { normalizeExtendOptions } from './option-check.ts';
import { ensureHeldAtEnd, findLossAtRelease, isUnconfirmed } from './work-end.ts';

interface Nesting {
  readonly turn: NestedTurn;
  /** Lets the next nested call have its turn. */
  leave(): void;
}

/**
 * A lock that you hold. You get one from {@link Redlock.acquire}, or as the argument of your callback.
 *
 * You hold it until you release it, it expires, or Redis reports that it is gone. Then `signal` aborts, with a
 * {@link LockLost} as its reason.
 *
 * @example
 * ```ts
 * await using lock = await locks.acquire('orders:42', { renew: true }); // released at the end of the block
 * await fetch(url, { signal: lock.signal });
 * lock.ensureValid(); // throws LockLost if the lock has expired meanwhile
 * ```
 */
export class Lock {
  /** The names of the locked resources, sorted. */
  readonly resources: readonly string[];
  /** The unique value that identifies this holder in Redis. */
  readonly value: string;
  /**
   * The fencing token. It is larger than the token of every earlier holder of any of these resources, so a resource
   * that stores the largest token it has seen can reject writes from stale holders. For a semaphore, that only applies
   * to holders of the same permit.
   */
  readonly token: number;
  readonly #heldLock: HeldLock;
  readonly #nesting: Nesting | undefined;
  /** Set once a nested lock has been released. The outer lock is still held. */
  #nestedRelease: Release | undefined;
  #wasReleaseCalled = false;

  /**
   * @param nesting is given if the lock was re-entered, so releasing it leaves the outer lock held
   * @internal
   */
  constructor(heldLock: HeldLock, nesting?: Nesting) {
    this.#heldLock = heldLock;
    this.#nesting = nesting;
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
    return this.#nesting !== undefined;
  }

  /** @internal */
  get nestedTurn(): NestedTurn | undefined {
    return this.#nesting?.turn;
  }

  /** Whether the application has released or transferred the lock. The release at the end of `using` doesn't count. @internal */
  get isGivenUp(): boolean {
    return this.#wasReleaseCalled || this.#heldLock.state === 'transferred';
  }

  /**
   * The number of the semaphore's permit, starting at 0, or `undefined` for other kinds of locks. Fencing tokens only
   * increase within one permit, so a fence must track each permit separately.
   */
  get slot(): number | undefined {
    return this.#heldLock.grant.claim.slot;
  }

  /** The numbers of all permits, of which `slot` is the first. It is empty for other kinds of locks. */
  get slots(): readonly number[] {
    return this.slot === undefined ? [] : [this.slot];
  }

  /**
   * Aborts when the lock expires, is lost or is released, and when `close()` asks your work to stop. Pass it to your I/O, so that the
   * work stops with the lock. Its `reason` is a {@link LockLost}.
   *
   * Reading this property, or the signal's `aborted` or `reason`, checks the deadline. A signal that you derive with
   * `AbortSignal.any` may not, so after a pause it can abort up to a second late.
   */
  get signal(): AbortSignal {
    return this.#heldLock.upkeep.watchSignal();
  }

  /** The same as `signal.aborted`. It exists for callbacks written for the `redlock` package, version 5. */
  get aborted(): boolean {
    return this.signal.aborted;
  }

  /**
   * The same as `signal.reason`: why the signal aborted, or `undefined`. It exists for callbacks written for the
   * `redlock` package, version 5.
   */
  get error(): LockLost | undefined {
    return this.signal.reason;
  }

  /**
   * How long you can still rely on the lock, in milliseconds, or 0 if it is no longer held. It allows for clock drift,
   * and uses the wall clock or the monotonic clock, whichever leaves less time. It is at most 10 seconds, unless you set `maxTtlMs`.
   */
  get remainingMs(): number {
    return this.#nestedRelease === undefined ? this.#heldLock.checkTrust() : 0;
  }

  /** Whether the lock is still held, according to this process's clocks. Reading it doesn't contact Redis. */
  get isHeld(): boolean {
    return this.remainingMs > 0;
  }

  /** Each server's reply to the request that acquired or last extended the lock. */
  get verdicts(): readonly Verdict[] {
    return this.#heldLock.latestRound.verdicts;
  }

  /**
   * Throws unless the lock is still held. It doesn't contact Redis.
   *
   * @throws {@link LockLost} if the lock has expired, was lost or was released.
   * @example
   * ```ts
   * const invoice = await renderInvoice();
   * lock.ensureValid();
   * await sendEmail(invoice);
   * ```
   */
  ensureValid(): void {
    if (this.#nestedRelease !== undefined) throw this.#createNestedLossError();
    const held = this.#heldLock;
    if (held.checkTrust() === 0) throw held.lossRecord?.loss ?? held.doubt;
  }

  /**
   * Extends the lock. Its fencing token stays the same. Inside `using`, tidelock does this for you.
   * A lock is never shortened: if it has more time left than the new TTL, it keeps that time.
   *
   * @param options Options, or the new TTL.
   * @returns The new `remainingMs`.
   * @throws {@link LockLost} if the lock has expired or was released, or Redis no longer has it.
   * @throws {@link LockUnavailable} if too few servers reply in time. You keep the lock until its previous deadline.
   * @example
   * ```ts
   * for (const batch of batches) {
   *   await lock.extend(10_000);
   *   await importBatch(batch);
   * }
   * ```
   */
  async extend(options: ExtendOptions | Duration = {}): Promise<number> {
    const known = normalizeExtendOptions(options);
    // A lock that is merely unconfirmed isn't given up here, because the extension confirms it.
    if (this.#nestedRelease !== undefined || this.#heldLock.doubt !== undefined) this.ensureValid();
    return extendLock(this.#heldLock, known);
  }

  /**
   * Releases the lock on every server. It never rejects, and calling it again returns
   * the same result. If you re-acquired the lock with `reentrant`, the outer lock stays held.
   *
   * If the release finds that another client has acquired the lock, `wasHeld` is false, and your process prints one warning.
   *
   * @example
   * ```ts
   * const { wasHeld } = await lock.release();
   * if (!wasHeld) console.warn('the lock may have expired before the work was done');
   * ```
   */
  release(): Promise<Release> {
    if (this.#nesting === undefined) this.#heldLock.warnsOfTakeover = true;
    return this.#release();
  }

  #release(): Promise<Release> {
    this.#wasReleaseCalled = true;
    if (this.#nesting === undefined) {
      const held = this.#heldLock;
      return held.state === 'abandoned' ? this.#releaseAfterNestedWork() : held.release();
    }
    this.#nesting.leave();
    this.#nestedRelease ??= { wasHeld: this.#heldLock.checkHeld(), verdicts: [] };
    return Promise.resolve(this.#nestedRelease);
  }

  /**
   * Hands the lock over to another process, such as a background job.
   *
   * Afterwards you no longer hold the lock. Neither `release()` nor the end of `using` removes it from Redis, and it
   * expires unless it is adopted.
   *
   * @param options Options, or how long the lock waits to be adopted. By default
   * that is the lock's TTL, counted from now. A lock is never shortened, so it waits longer if it has more time left.
   * @returns A ticket to pass to {@link Redlock.adopt}.
   * @throws {@link LockLost} if you no longer hold the lock.
   * @throws {@link LockUnavailable} if too few servers reply in time. You still hold the lock.
   * @throws RangeError for a read lock, for several permits, and for a lock that was re-acquired with `reentrant`.
   * @example
   * ```ts
   * // The TTL must cover the time in the queue. A restart of Redis can end the lock early, and then `adopt` throws.
   * await queue.add('export', { ticket: await lock.transfer({ ttlMs: 60_000 }) });
   * ```
   */
  async transfer(options: ExtendOptions | Duration = {}): Promise<string> {
    if (this.isNested)
      throw new RangeError('a reentrant lock can only be transferred by the call that acquired it');
    const known = normalizeExtendOptions(options);
    const { resources, value, token, slot, held } = this;
    if (held.grant.claim.mode === 'shared') throw new RangeError("a shared lock can't be transferred");
    if (held.doubt !== undefined) throw held.doubt;
    await extendLock(held, known);
    held.ensureValid();
    held.markTransferred();
    const { prefix } = held.context.settings;
    return formatTicket({ prefix, resources, value, token, ttlMs: held.grant.lease.ttlMs, slot });
  }

  /**
   * Releases the lock at the end of an `await using` block. Acquire it with `renew: true`, or it expires after its TTL.
   *
   * @throws {@link LockLost} if the block has outlasted the lock, or the release finds a later holder, as with {@link Redlock.using}.
   * If your block throws too, JavaScript wraps both in a `SuppressedError`. It never throws once you have released or transferred the lock.
   */
  async [Symbol.asyncDispose](): Promise<void> {
    if (this.isGivenUp) return void (await this.release());
    const held = this.#heldLock;
    // `close()` doesn't wait for a block as it does for a callback, so only Redis can tell whether the block was in time.
    const isAbandoned = held.state === 'abandoned' && !this.isNested && held.doubt === undefined;
    const wasUnconfirmed = isAbandoned || isUnconfirmed(held);
    let release: Release;
    try {
      if (!isAbandoned) ensureHeldAtEnd(this);
    } finally {
      release = await this.#release();
    }
    const loss = findLossAtRelease(held, release, wasUnconfirmed);
    if (loss !== undefined) throw loss;
  }

  /** @internal */
  [LOCK_VIEW](): LockView {
    return { ...viewHeldLock(this.#heldLock), handle: this };
  }

  /** Doesn't make the caller wait, because that work may never stop, or may itself be waiting for the caller. */
  #releaseAfterNestedWork(): Promise<Release> {
    const held = this.#heldLock;
    const enclosingValues = lockScopes.enclosing().map(({ value }) => value);
    const nested = abandonedCallbacks.listStartedAfter(held.sequenceNumber, enclosingValues);
    if (nested.length === 0) return held.release();
    void Promise.all(nested).then(() => held.release());
    return Promise.resolve({ wasHeld: false, verdicts: [] });
  }

  #createNestedLossError(): LockLost {
    const atMs = this.#heldLock.context.settings.world.nowMs();
    return new LockLost({ resources: this.resources, reason: 'released', atMs });
  }
}
