/**
 * HeldLock is the state of a held lock. It watches its Deadline, notifies the holder when that passes, and
 * performs extensions. Users get a `Lock`, which is a handle on a HeldLock. A re-entered lock has several handles.
 */

import type { Link } from '../../../base/structs/linked-list.ts';
import type { Timer, World } from '../../../base/world.ts';
import { driftAllowanceMs } from '../core/ballot.ts';
import type { Deadline } from '../core/deadline.ts';
import { Holder } from '../core/holder.ts';
import { recoveryReadCountOf } from '../core/quorum.ts';
import type { Claim } from '../core/request.ts';
import { instancesWithoutLock } from '../core/round.ts';
import { type ClockReading, elapsedMs, readClocks } from '../core/validity.ts';
import { type LockLost, LockUnavailable, type LossReason, type Verdict } from '../error.ts';
import { type BlockingHolder, parseHolder } from '../failure/holder.ts';
import { checkMinValidity, checkSignal, checkTtl, MIN_TTL_MS, replyTimeoutMs } from '../option.ts';
import type { AsyncContext } from '../scheduling/async-context.ts';
import type { TimedOperation } from '../scheduling/shared-timer.ts';
import type { QuorumContext } from '../voting/quorum-context.ts';
import { type RoundParams, RoundRunner } from '../voting/round-runner.ts';
import type { Turn, TurnHolder } from '../wait/local-queue.ts';
import type { ExtendOptions } from './extend-options.ts';
import { reportExtension, reportLoss, reportRelease } from './lock-event.ts';
import { createLossController, LossRecord } from './lock-loss.ts';
import { LockMaintainer } from './lock-maintainer.ts';
import type { LockWatcher } from './lock-watcher.ts';
import { type Release, releaseClaim } from './release.ts';
import { formatTicket } from './ticket.ts';

/** The deadline of a watched lock is checked this often, because a timer does not notice when the wall clock jumps. */
const DEADLINE_CHECK_INTERVAL_MS = 1_000;
const IDLE_DEADLINE_CHECK_INTERVAL_MS = 60_000;
/** After this delay, a lock is copied to the instances that weren't needed to win it. Most are released by then. */
const COPY_TO_SPARES_AFTER_MS = 10;
/** However many callers in this process wait for a lock, they make it ask the servers at most this often. */
const MIN_VERIFY_INTERVAL_MS = 50;
/**
 * An extension is retried if an instance that it needs didn't have the lock, and has been sent a copy. A contender can keep
 * refusing that copy, so each round waits longer for the slow instances, and the last one for as long as it may.
 */
const EXTENSION_PATIENCES_MS = [0, 0, 0, 400, 800, 1_600, Number.POSITIVE_INFINITY];

/** The inputs of a HeldLock, other than the round that won it. */
export interface HeldLockParams {
  /** The resource names, as the caller passed them. */
  readonly resources: readonly string[];
  /** The channels on which waiters for this lock listen. */
  readonly channels: readonly string[];
  /** The caller's place at the head of this process's LocalQueue. Other local callers wait until it is given up. */
  readonly turn: Turn;
  readonly owner: HeldLockOwner;
  /** Whether this lock is a single-resource mutex and was acquired in the first round. */
  readonly wasUncontended: boolean;
  /** Extensions can't keep the lock for longer than this after the grant. */
  readonly maxHoldMs: number;
  /** The context of the call that acquired the lock. */
  readonly asyncContext: AsyncContext;
}

/** The callbacks through which a HeldLock notifies the object that created it. */
export interface HeldLockOwner {
  readonly watcher: LockWatcher;
  /** Called once when the lock is no longer held. */
  onEnd(heldLock: HeldLock, reason: LossReason): void;
  /** Called once the release has been published, with the number of subscribers, or 0 if that is unknown. */
  onReleasePublished(heldLock: HeldLock, listeners: number): void;
}

export class HeldLock implements TimedOperation, TurnHolder {
  readonly resources: readonly string[];
  /** The value that is stored in the lock's keys, which identifies the holder to the instances. */
  readonly value: string;
  readonly token: number;
  readonly params: HeldLockParams;
  /** The round that acquired the lock. */
  readonly winningRound: RoundRunner;
  readonly claim: Claim;
  /** Builds the lock's requests. */
  readonly holder: Holder;
  /**
   * The time at which the shared timer calls `onDue` to start this lock's deadline timer and background work. Most
   * locks are released before then.
   */
  readonly dueAtMs: number;
  timerLink: TimedOperation['timerLink'];
  /** The lock's position in its owner's list of held locks. */
  ownerLink: Link<HeldLock> | undefined;
  readonly #context: QuorumContext;
  /** Whether the lock has been transferred to another process. */
  isTransferred = false;
  #latestRound: RoundRunner;
  /** Created when the lock is first sent to all instances, so that any of them may have it from then on. */
  #maintainer: LockMaintainer | undefined;
  #endListeners: Set<() => void> | undefined;
  readonly #deadline: Deadline;
  #lossRecord: LossRecord | undefined;
  #abortController: AbortController | undefined;
  /** The timer that checks the deadline. */
  #timer: Timer | undefined;
  #hasCopiedToSpares = false;
  #onDue: (() => void) | undefined;
  #verifiedAtMs: number | undefined;
  #isReleasing = false;
  #releasePromise: Promise<Release> | undefined;

  constructor(context: QuorumContext, winningRound: RoundRunner, params: HeldLockParams) {
    this.#context = context;
    this.winningRound = winningRound;
    this.#latestRound = winningRound;
    this.holder = new Holder(context, winningRound.ballot);
    this.#deadline = this.holder.deadline;
    this.params = params;
    this.claim = winningRound.claim;
    this.resources = params.resources;
    this.value = winningRound.claim.value;
    this.token = winningRound.token;
    const { since, ttlMs, driftMs } = winningRound.lease;
    this.dueAtMs =
      since.monotonicMs + Math.min(winningRound.tookMs + COPY_TO_SPARES_AFTER_MS, ttlMs - driftMs);
    context.sharedTimer.add(this);
    params.turn.setHolder(this);
  }

  /**
   * A signal that aborts when the lock is no longer held, which is no later than the lock's deadline. The abort reason
   * is a LockLost error.
   */
  get signal(): AbortSignal {
    this.#checkDeadline();
    if (this.#abortController === undefined) {
      this.#abortController = createLossController(this.#lossRecord, () => this.#checkDeadline());
      if (this.#lossRecord === undefined) this.#scheduleDeadlineCheck();
      this.#maintainer?.schedulePoll();
    }
    return this.#abortController.signal;
  }

  /**
   * The time until the lock expires, after allowing for clock drift. It is measured with both the wall clock and the
   * monotonic clock, and the smaller result is used. It is 0 once the lock is no longer held.
   */
  get remainingMs(): number {
    const leftMs = this.#deadline.remainingMs;
    if (leftMs === 0 && this.#lossRecord === undefined) this.#end(this.#isReleasing ? 'released' : 'expired');
    return leftMs;
  }

  /** Whether the lock is held now, according to the clocks of this process. */
  get isHeld(): boolean {
    return this.remainingMs > 0;
  }

  /**
   * Whether somebody is waiting to hear of the lock's loss: through its signal, or by renewing it. Renewals find a loss
   * by themselves, so with `restart: 'nothing'` they don't count.
   */
  get isWatched(): boolean {
    const isRenewed = this.#endListeners !== undefined && this.#context.restartPolicy.mode !== 'nothing';
    return isRenewed || this.#abortController !== undefined;
  }

  get askedAtMs(): number {
    return this.winningRound.lease.since.monotonicMs;
  }

  /** Confirms the lock with the servers, and reclaims it on any that has lost it in a restart. */
  get maintainer(): LockMaintainer {
    this.#maintainer ??= new LockMaintainer(this.#context, this.params.owner.watcher, this);
    return this.#maintainer;
  }

  /** The current wall-clock time. */
  get nowMs(): number {
    return this.#context.settings.world.nowMs();
  }

  /** When the current lease runs out, by the wall clock as it was when the lease began. */
  get expiresAtMs(): number {
    return this.#deadline.expiresAtMs;
  }

  get world(): World {
    return this.#context.settings.world;
  }

  /** Whether `release` or `transfer` has been called. */
  get isReleased(): boolean {
    return this.#releasePromise !== undefined;
  }

  get asyncContext(): AsyncContext {
    return this.params.asyncContext;
  }

  get slot(): number | undefined {
    return this.claim.slot;
  }

  /** What each instance answered in the round that granted or last extended the lock. */
  get verdicts(): readonly Verdict[] {
    return this.#latestRound.verdicts;
  }

  /** Whether this lock has less time left than a new lock with this TTL would have. */
  hasLessTimeThanNewLock(ttlMs: number): boolean {
    return this.remainingMs < ttlMs - driftAllowanceMs(this.#context, ttlMs);
  }

  /** @throws LockLost if the lock is no longer held */
  ensureValid(): void {
    this.#checkDeadline();
    if (this.#lossRecord !== undefined) throw this.#lossRecord.loss;
  }

  /** Whether `maxHoldMs` allows a longer lease than the current one. */
  get mayExtend(): boolean {
    const { since, ttlMs } = this.#deadline.lease;
    return elapsedMs(this.winningRound.lease.since, since) + ttlMs + MIN_TTL_MS < this.params.maxHoldMs;
  }

  /** Why the lock is no longer held; undefined while it is. */
  get lossError(): LockLost | undefined {
    return this.#lossRecord?.loss;
  }

  /** Calls back when the lock is no longer held. Returns a function that removes the callback. */
  onEnd(callback: () => void): () => void {
    this.#endListeners ??= new Set();
    this.#endListeners.add(callback);
    return () => this.#endListeners?.delete(callback);
  }

  /**
   * Calls back at some time before `atMs`, unless the lock has ended by then. If possible, that is when the lock's other
   * background work starts.
   */
  callBefore(atMs: number, callback: () => void): void {
    const canWait = this.timerLink !== undefined && this.#onDue === undefined && this.dueAtMs < atMs;
    if (canWait) this.#onDue = callback;
    else callback();
  }

  /** Asks the holder to stop, by aborting its signal. The lock is still held, and can be extended. */
  askHolderToStop(detail: string): void {
    const lostAt = readClocks(this.#context.settings.world);
    const controller = (this.#abortController ??= createLossController(this.#lossRecord, () =>
      this.#checkDeadline(),
    ));
    const { loss } = new LossRecord(this.resources, { reason: 'released', verdicts: [], lostAt, detail });
    this.asyncContext.runInAsyncScope(() => controller.abort(loss));
  }

  /** Extends the lock, then gives it up locally while leaving it on the servers. Resolves to the ticket for `adopt`. */
  async transfer(options: ExtendOptions): Promise<string> {
    if (this.claim.mode === 'shared') throw new RangeError("a shared lock can't be transferred");
    await this.extend(options);
    this.ensureValid();
    this.isTransferred = true;
    this.#releasePromise = Promise.resolve({ wasHeld: false, verdicts: [] });
    this.#end('released', [], undefined, 'was transferred');
    this.reportReleasePublished(0);
    const { resources, value, token, slot } = this;
    const { ttlMs } = this.winningRound.lease;
    return formatTicket({ prefix: this.#context.settings.prefix, resources, value, token, ttlMs, slot });
  }

  describeHolder(): BlockingHolder {
    return parseHolder(this.value, this.#deadline.remainingMs);
  }

  verify(): void {
    const nowMs = this.world.monotonicMs();
    if (!this.isHeld || nowMs - (this.#verifiedAtMs ?? this.askedAtMs) < MIN_VERIFY_INTERVAL_MS) return;
    this.#verifiedAtMs = nowMs;
    this.#copyToSpares();
    this.maintainer.verify();
  }

  /** Ends the lock because it has been removed from the servers. */
  markLost(verdicts: readonly Verdict[] = []): void {
    this.#end('lost', verdicts);
  }

  /** Extends the lock, and resolves to its remaining time. */
  async extend(options: ExtendOptions): Promise<number> {
    this.ensureValid();
    return this.extendWithCheckedTtl(
      checkTtl(this.#context.settings, options.ttlMs ?? this.#deadline.lease.ttlMs),
      options,
    );
  }

  /**
   * Like `extend`, for a TTL that has been validated. The round is retried if an instance needed for the quorum didn't
   * have the lock yet.
   */
  async extendWithCheckedTtl(wantedMs: number, options: Omit<ExtendOptions, 'ttlMs'> = {}): Promise<number> {
    this.ensureValid();
    const { settings, renewalCancellations } = this.#context;
    const minValidityMs = checkMinValidity(settings, wantedMs, options.minValidityMs);
    if (!this.mayExtend) return this.remainingMs;
    const heldMs = elapsedMs(this.winningRound.lease.since, readClocks(settings.world));
    const ttlMs = Math.min(wantedMs, Math.floor(this.params.maxHoldMs - heldMs));
    const cancellation = renewalCancellations.forSignal(
      options.signal === undefined ? undefined : checkSignal(options.signal),
    );
    cancellation.throwIfCancelled();
    this.#copyToSpares();
    for (let tries = 1; ; tries++) {
      const patienceMs = EXTENSION_PATIENCES_MS[tries - 1]!;
      const runner = this.#createExtensionRound(ttlMs, { minValidityMs, cancellation, patienceMs });
      await this.#runExtension(runner);
      const { round } = runner;
      if (this.#deadline.extend(runner.ballot)) {
        this.#latestRound = runner;
        this.#scheduleDeadlineCheck();
        this.maintainer.copyToInstances(instancesWithoutLock(round));
        // A server that has restarted since its vote was only asked to reclaim the previous lease.
        this.maintainer.schedulePoll();
        reportExtension(this.#context, this, { runner, outcome: 'extended' });
        return this.remainingMs;
      }
      this.ensureValid();
      cancellation.throwIfCancelled();
      const failure = this.#createExtensionError(runner, round.hasExceededBudget);
      const wasMissing = runner.verdicts.some(({ kind }) => kind === 'lost');
      if (this.#lossRecord !== undefined || !wasMissing || tries === EXTENSION_PATIENCES_MS.length)
        throw failure;
      this.maintainer.copyToInstances(instancesWithoutLock(round));
    }
  }

  #createExtensionRound(
    ttlMs: number,
    terms: Pick<RoundParams, 'minValidityMs' | 'cancellation' | 'patienceMs'>,
  ): RoundRunner {
    return new RoundRunner(this.#context, {
      ...terms,
      request: this.holder.extension(ttlMs, this.#context.hasCluster),
      maxReplyWaitMs: Math.min(replyTimeoutMs(this.#context.settings), this.#deadline.remainingMs),
      instancesToAsk: this.#context.allInstances,
      // A late extension can reclaim a lock that has been released meanwhile.
      onGrant: (instance) => this.onStoredAtInstance(instance),
    });
  }

  #runExtension(runner: RoundRunner): Promise<void> {
    const describe = () => ({
      outcome: runner.isWon ? 'extended' : 'refused',
      token: this.token,
    });
    const span = { operation: 'extend', resources: this.resources, describe } as const;
    return this.#context.reporter.span(span, () => runner.run());
  }

  /**
   * Reports that the release has been published.
   * @param listeners the number of subscribers that received it, or 0 if that is unknown
   */
  reportReleasePublished(listeners: number): void {
    this.params.owner.onReleasePublished(this, listeners);
  }

  /** Releases the lock at every instance, once. Never rejects. */
  release(): Promise<Release> {
    if (this.#releasePromise === undefined) {
      const at = readClocks(this.#context.settings.world);
      this.#isReleasing = true;
      // Send the release requests before updating the local state, so that the instances can process them in the
      // meantime.
      const { releases } = this.#context.reporter;
      if (releases.hasListeners) {
        const run = () => this.#releaseClaim(at);
        this.#releasePromise = reportRelease(this.#context, this, {
          at,
          hadEnded: this.#lossRecord !== undefined,
          run,
        });
      } else {
        releases.count++;
        this.#releasePromise = this.#releaseClaim(at);
      }
      this.#end('released', [], at);
    }
    return this.#releasePromise;
  }

  #releaseClaim({ monotonicMs }: ClockReading): Promise<Release> {
    const { winningRound } = this;
    const { ttlMs } = this.#deadline.lease;
    const hasAskedAll = this.#maintainer !== undefined;
    return releaseClaim(this.#context, {
      request: this.holder.release(this.params.wasUncontended && !this.#hasCopiedToSpares),
      ttlMs,
      askedInstances: hasAskedAll ? this.#context.allInstances : winningRound.askedInstances,
      nowMs: monotonicMs,
      isLockValid: this.#lossRecord === undefined,
      pendingReleases: hasAskedAll || winningRound.mayGrantLate ? winningRound.pendingReleases : undefined,
      lock: this,
    });
  }

  #createExtensionError(runner: RoundRunner, isLate: boolean): Error {
    const { verdicts } = runner;
    const notOurs = verdicts.filter(({ kind }) => kind === 'lost').length;
    if (notOurs >= recoveryReadCountOf(this.#context.quorum)) {
      const loss = this.#end('lost', verdicts).loss;
      reportExtension(this.#context, this, { runner, outcome: 'lost' });
      return loss;
    }
    reportExtension(this.#context, this, { runner, outcome: isLate ? 'too-late' : 'refused' });
    return new LockUnavailable({
      resources: this.resources,
      reason: isLate ? 'too-late' : 'refused',
      verdicts,
      quorum: this.#context.quorum.votes,
      attempts: 1,
      action: 'extend',
    });
  }

  /** Called when an instance has stored the lock. If that was after the release, the lock is released there again. */
  onStoredAtInstance(instance: number): void {
    if (this.#releasePromise !== undefined && !this.isTransferred)
      this.winningRound.pendingReleases.releaseLateGrant(instance);
  }

  /**
   * Called once the lock has been held for longer than most locks are. Copies the lock to all instances, starts the
   * deadline timer, and schedules checks that the instances still have the lock.
   */
  onDue(): void {
    this.asyncContext.runInAsyncScope(() => {
      this.#onDue?.();
      this.#copyToSpares();
      if (this.#timer === undefined) this.#onTimer();
      this.maintainer.schedulePoll();
    });
  }

  #scheduleDeadlineCheck(): void {
    this.#timer?.cancel();
    const hasListeners = this.#abortController !== undefined || this.#endListeners !== undefined;
    const intervalMs = hasListeners ? DEADLINE_CHECK_INTERVAL_MS : IDLE_DEADLINE_CHECK_INTERVAL_MS;
    const delayMs = Math.min(this.#deadline.remainingMs, intervalMs);
    this.#timer = this.#context.settings.world.setTimer(() => this.#onTimer(), delayMs);
  }

  #onTimer(): void {
    if (!this.#checkDeadline()) this.#scheduleDeadlineCheck();
  }

  /** Copies the lock to the instances that weren't needed to win the round. Only the first call has an effect. */
  #copyToSpares(): void {
    if (this.#hasCopiedToSpares) return;
    this.#hasCopiedToSpares = true;
    const isEverywhere = this.#context.batchers.length === 1;
    this.maintainer.copyToInstances(isEverywhere ? [] : instancesWithoutLock(this.winningRound.round));
  }

  /** Ends the lock if its deadline has passed. Returns whether the lock has ended, for any reason. */
  #checkDeadline(): boolean {
    return this.remainingMs === 0;
  }

  /** States the TTL, which reveals one that was meant as seconds. */
  #describeExpiry(): string {
    return this.mayExtend
      ? `has expired (its TTL was ${this.#deadline.lease.ttlMs} ms)`
      : 'has reached its maxHoldMs';
  }

  #end(
    reason: LossReason,
    verdicts: readonly Verdict[] = [],
    lostAt = readClocks(this.#context.settings.world),
    detail = reason === 'expired' ? this.#describeExpiry() : undefined,
  ): LossRecord {
    if (this.#lossRecord !== undefined) return this.#lossRecord;
    const ending = new LossRecord(this.resources, { reason, verdicts, lostAt, detail });
    this.#lossRecord = ending;
    this.#deadline.expire();
    this.#maintainer?.stop();
    this.#timer?.cancel();
    this.#context.sharedTimer.delete(this);
    if (!this.isTransferred) this.winningRound.onLockEnded();
    this.asyncContext.runInAsyncScope(() => {
      this.#abortController?.abort(ending.loss);
      if (this.#endListeners !== undefined) for (const callback of this.#endListeners) callback();
      this.params.owner.onEnd(this, reason);
      reportLoss(this.#context, this, ending);
    });
    return ending;
  }
}
