/**
 * Acquires a lock for one caller. The steps are the same for every kind of lock (see kind/):
 *
 * 1. Wait for the caller's turn among the callers in this process. Readers and callers of a semaphore share turns.
 * 2. Ask the instances in a round. If some have lost data, help them recover and ask again.
 * 3. If the lock is held, wait until it is released or expires; after any other refusal, back off. Then repeat from
 *    step 2 until `waitMs` has passed.
 */

import type { ResourceKeys } from './core/key.ts';
import type { LockValues, NewValue } from './core/lock-value.ts';
import { buildAdvice, graceLeftMs } from './failure/advice.ts';
import { isContended, LockUnavailable, type UnavailableReason, type Verdict } from './failure/error.ts';
import { type BlockingHolder, parseHolder } from './failure/holder.ts';
import type { LockKind } from './kind/lock-kind.ts';
import type { Cancellation } from './quorum/cancellation.ts';
import { findPossibleHolders } from './quorum/holder-query.ts';
import { type ResolvedLockOptions, replyTimeoutMs } from './quorum/option.ts';
import { areClientsClosed, areClientsReconnecting, closedVerdicts } from './quorum/quorum-context.ts';
import type { Recovery } from './quorum/recovery.ts';
import { type RoundParams, RoundRunner } from './quorum/round-runner.ts';
import type { GroupMember } from './wait/caller-group.ts';
import { type LocalQueue, NO_TURN, type Turn, type TurnHolder } from './wait/local-queue.ts';
import type { Outage, WaitLimits } from './wait/outage.ts';
import { MAX_POLL_INTERVAL_MS, retryDelayMs } from './wait/retry.ts';
import { sleep, type Waker, wakerOf } from './wait/sleep.ts';
import { Waiter, type WaiterServices } from './wait/waiter.ts';

/**
 * How many times a round is retried immediately after instances have rejoined the quorum. The very first lock on new
 * servers needs one such retry, because it initialises them.
 */
const MAX_RECOVERIES = 3;
/** How many times a non-waiting call retries after a split vote, in which no contender may have reached a quorum. */
const MAX_SPLIT_VOTE_RETRIES = 3;
/**
 * The maximum random delay added when waiting for a lock to expire, so that waiting clients don't all retry at once.
 */
const EXPIRY_WAIT_JITTER_MS = 10;
/**
 * The default `waitMs` is extended to outlast a restarted server's grace period, but only if that period has at most
 * this much time left.
 */
const MAX_GRACE_WAIT_MS = 30_000;

/** A caller that waits for its turn first doubts the local holder after this time, or half of its `waitMs`. */
const FIRST_VERIFY_AFTER_MS = 100;

/** The services that all acquisitions of one quorum share. */
export interface SharedServices extends WaiterServices {
  readonly recovery: Recovery;
  readonly localQueue: LocalQueue;
  readonly outage: Outage;
  readonly values: LockValues;
  /** The end of the latest grace period that blocked a caller, on the monotonic clock. */
  graceEndsAtMs: number;
}

export interface AcquisitionParams {
  readonly resources: readonly string[];
  readonly keys: readonly ResourceKeys[];
  readonly options: ResolvedLockOptions;
  readonly lockKind: LockKind;
  /** See `LockRequest.isCampaign`. */
  readonly isCampaign: boolean;
  /**
   * Set if the fast path in QuorumLocks has already put the caller in the LocalQueue and run a first round, which was
   * lost.
   */
  readonly fastPathAttempt: { readonly turn: Turn; readonly lost: RoundRunner } | undefined;
}

/** A lock that has been granted. */
export interface AcquisitionResult {
  readonly winningRound: RoundRunner;
  readonly turn: Turn;
  readonly attempts: number;
  readonly waitedMs: number;
  /** Whether this is a mutex on one resource that nobody else held or waited for. */
  readonly wasUncontended: boolean;
}

export class Acquisition implements TurnHolder {
  attempts = 0;
  readonly #services: SharedServices;
  readonly #params: AcquisitionParams;
  readonly #options: ResolvedLockOptions;
  readonly #startMs: number;
  readonly #cancellation: Cancellation;
  readonly #waiter: Waiter;
  #unavailableReason: UnavailableReason = 'queued';
  #lastRound: RoundRunner | undefined;
  /** How many rounds in a row ended with split votes. */
  #splitVoteCount = 0;

  constructor(services: SharedServices, params: AcquisitionParams) {
    const { options, lockKind, fastPathAttempt } = params;
    this.#services = services;
    this.#params = params;
    this.#options = options;
    this.#startMs = fastPathAttempt?.lost.lease.since.monotonicMs ?? this.#nowMs();
    this.#cancellation = services.context.cancellations.forSignal(options.signal);
    this.#waiter = new Waiter(services, {
      ttlMs: options.ttlMs,
      channels: lockKind.channels,
      queueKeys: lockKind.queued,
      queueTicket: lockKind.queueTicket,
    });
  }

  /**
   * Acquires the lock. If that fails, the next caller in this process's LocalQueue may proceed immediately. If it
   * succeeds, that caller usually has to wait until the lock is released (see `LockKind.keepsTurnWhileHeld`).
   * @throws LockUnavailable if `waitMs` runs out, or the signal's reason if it aborts
   */
  async run(): Promise<AcquisitionResult> {
    const { lockKind, fastPathAttempt } = this.#params;
    const { localQueue } = this.#services;
    const waits = this.#options.waitMs > 0;
    const member = waits ? lockKind.joinGroup?.(localQueue) : undefined;
    let turn =
      fastPathAttempt?.turn ?? member ?? (waits ? localQueue.tryTakeTurn(lockKind.localQueueNames) : NO_TURN);
    let winningRound: RoundRunner | undefined;
    try {
      turn ??= await this.#awaitTurn();
      turn.setHolder(this);
      if (member !== undefined && !(member.isAdmitted && member.isLeader))
        winningRound = await this.#askBesideLeader(member);
      // The leader is woken when a younger caller wins a permit that it could take.
      member?.onWake(this.#waiter.wakeUp);
      winningRound ??= await this.#retryUntilWon(fastPathAttempt?.lost);
      return {
        winningRound,
        turn,
        attempts: this.attempts,
        waitedMs: this.#nowMs() - this.#startMs,
        wasUncontended: false,
      };
    } catch (error) {
      this.#reportRefusal(error);
      throw error;
    } finally {
      // A permit that another caller has passed on leaves this caller's own request in the queue.
      this.#waiter.close(winningRound !== undefined && winningRound === this.#lastRound);
      if (turn !== undefined) lockKind.onFinished(winningRound !== undefined);
      if (winningRound === undefined || !lockKind.keepsTurnWhileHeld) turn?.leave();
    }
  }

  describeHolder(): BlockingHolder | undefined {
    return this.#lastRound?.rival;
  }

  async #awaitTurn(): Promise<Turn> {
    let giveUp = () => {};
    let turn: Turn | undefined;
    const entered = this.#services.localQueue.waitForTurn(
      this.#params.lockKind.localQueueNames,
      new Promise((resolve) => (giveUp = resolve)),
    );
    await this.#waitInProcess(() => turn !== undefined, wakerOf(entered.then((mine) => (turn = mine))));
    giveUp();
    turn ??= await entered;
    if (this.#cancellation.isCancelled) turn?.leave();
    this.#cancellation.throwIfCancelled();
    if (turn === undefined) throw this.#createQueuedError();
    return turn;
  }

  /** Makes an attempt whenever the caller's group admits it. Resolves to undefined once the caller leads the group. */
  async #askBesideLeader(member: GroupMember): Promise<RoundRunner | undefined> {
    do {
      if (!member.isAdmitted) await this.#waitInProcess(() => member.isAdmitted, member);
      this.#cancellation.throwIfCancelled();
      // An older caller may have taken the permit that this one was admitted with.
      if (!member.isAdmitted) continue;
      if (member.isLeader) return undefined;
      const won = await this.#attempt(undefined);
      if (won !== undefined) {
        const kept = await this.#awaitOlderCallers(member, won);
        if (kept !== undefined) return kept;
      } else if (this.#remainingWaitMs() > 0) {
        member.stepBack();
        member.group.admitWaiting();
      }
    } while (this.#remainingWaitMs() > 0);
    throw this.#createQueuedError();
  }

  /** Holds a permit back for the older callers of the group. Resolves to undefined if the caller has lost it meanwhile. */
  async #awaitOlderCallers(member: GroupMember, won: RoundRunner): Promise<RoundRunner | undefined> {
    const { heldBack } = this.#params.lockKind;
    if (heldBack === undefined) return won;
    const maxMs = heldBack.holdBack(won);
    await this.#waitInProcess(() => member.isLeader || heldBack.grant !== won, member, maxMs);
    this.#cancellation.throwIfCancelled();
    const kept = heldBack.grant === won ? heldBack.claim() : undefined;
    if (kept === undefined) [this.#unavailableReason, this.#lastRound] = ['queued', undefined];
    return kept;
  }

  /** Waits for the callers that are ahead in this process, until the wait times out, is cancelled or has lasted `maxMs`. */
  async #waitInProcess(
    mayProceed: () => boolean,
    waker: Waker,
    maxMs = Number.POSITIVE_INFINITY,
  ): Promise<void> {
    const { localQueue, context } = this.#services;
    const endMs = this.#nowMs() + maxMs;
    const remainingMs = () => Math.min(this.#remainingWaitMs(), endMs - this.#nowMs());
    const isWaiting = () => !mayProceed() && remainingMs() > 0 && !this.#cancellation.isCancelled;
    let pauseMs = Math.min(FIRST_VERIFY_AFTER_MS, this.#remainingWaitMs() / 2);
    for (; isWaiting(); pauseMs = MAX_POLL_INTERVAL_MS) {
      const sleepMs = Math.min(pauseMs, remainingMs());
      await sleep(context.settings.world, sleepMs, this.#cancellation, waker);
      if (isWaiting()) localQueue.verifyHolders(this.#params.lockKind.localQueueNames);
    }
  }

  #createQueuedError(): LockUnavailable {
    const holder = this.#services.localQueue.findHolder(this.#params.lockKind.localQueueNames);
    return this.#createUnavailableError(holder ?? this.describeHolder());
  }

  /**
   * Retries until a round is won or the wait times out.
   * @param lost a round that the fast path has already lost, which counts as the first attempt
   */
  async #retryUntilWon(lost: RoundRunner | undefined): Promise<RoundRunner> {
    const { releaseFeed } = this.#services;
    if (lost === undefined && this.#options.waitMs > 0 && releaseFeed.isActive) {
      this.#waiter.reuseSubscription();
      // If this process has just released the lock, give waiters in other processes a head start. Readers don't compete
      // with each other, and fair locks have their own queue, so neither needs to.
      const { isFair, isShared } = this.#options;
      const yieldMs = isFair || isShared ? 0 : releaseFeed.remainingYieldMs(this.#params.lockKind.channels);
      if (yieldMs > 0) await this.#sleep(Math.min(yieldMs, this.#remainingWaitMs()), false);
    }
    for (let first = lost; ; first = undefined) {
      const won = await this.#attempt(first);
      if (won !== undefined) return won;
      // Contenders can split the votes so that nobody wins. Giving up then would report a free lock as taken.
      const mustRepeat =
        this.#options.waitMs === 0 &&
        this.#splitVoteCount > 0 &&
        this.#splitVoteCount <= MAX_SPLIT_VOTE_RETRIES;
      if (mustRepeat) await this.#sleep(this.#backoffMs(), false);
      else if (this.#remainingWaitMs() > 0) await this.#awaitRelease();
      const handedOver = this.#waiter.queueEntry?.takeHandedOverLock();
      if (handedOver !== undefined) return this.#onRoundDecided(handedOver);
      if (mustRepeat || this.#remainingWaitMs() > 0) continue;
      const isBehind = this.#unavailableReason === 'behind' && this.#options.waitMs > 0;
      throw this.#createUnavailableError(isBehind ? await this.#lookUpHolder() : this.describeHolder());
    }
  }

  /** Asks who holds the lock, for a caller that has waited in a fair lock's queue without ever requesting it. */
  async #lookUpHolder(): Promise<BlockingHolder | undefined> {
    const [holder] = await findPossibleHolders(this.#services.context, this.#params.keys[0]!).catch(() => []);
    return holder && parseHolder(holder.value, holder.remainingMs);
  }

  /**
   * Makes one attempt to acquire the lock, without waiting for a release. The attempt takes several rounds if instances
   * rejoin the quorum, or if a semaphore has other permits to try.
   */
  async #attempt(lost: RoundRunner | undefined): Promise<RoundRunner | undefined> {
    const { lockKind } = this.#params;
    if (lost === undefined && lockKind.mayRequest !== undefined && !(await this.#isFirstInLine()))
      return undefined;
    for (let [runner, recoveries] = [lost, 0]; ; runner = undefined) {
      const passedOn = lockKind.heldBack?.claim();
      if (passedOn !== undefined) return passedOn;
      runner = this.#onRoundDecided(runner ?? (await this.#runRound()));
      if (runner.isWon) return runner;
      this.#recordRefusal(runner);
      this.#cancellation.throwIfCancelled();
      // A process's first call may be too slow just because it connects and loads the scripts, so retry it.
      const wasCold = runner.round.hasExceededBudget && this.attempts === 1 && this.#options.waitMs === 0;
      const isChanged = wasCold
        ? await this.#awaitGrantsReleased(runner)
        : await this.#services.recovery.recover(runner.verdicts, this.#firstKey());
      this.#cancellation.throwIfCancelled();
      if (isChanged && recoveries++ < MAX_RECOVERIES) continue;
      recoveries = 0;
      const again = await lockKind.onRefused(runner.verdicts);
      this.#cancellation.throwIfCancelled();
      if (!again) return undefined;
    }
  }

  /**
   * Waits until a lost round's grants have been released, and returns whether that happened in time. Otherwise the next
   * round could overtake a release that gets NOSCRIPT, and mistake the caller's own grant for another client's.
   */
  async #awaitGrantsReleased({ pendingReleases }: RoundRunner): Promise<boolean> {
    const { settings } = this.#services.context;
    const waitMs = pendingReleases.isAnsweredByQuorum
      ? 0
      : Math.min(replyTimeoutMs(settings, 0), this.#options.ttlMs);
    await sleep(settings.world, waitMs, this.#cancellation, pendingReleases);
    return pendingReleases.isAnsweredByQuorum;
  }

  /** Runs one round, and resolves when it is won or lost. */
  async #runRound(): Promise<RoundRunner> {
    const { context, values } = this.#services;
    const { minValidityMs, label, awaitsSlowReplies } = this.#options;
    const { resources, lockKind } = this.#params;
    const cancellation = this.#cancellation;
    cancellation.throwIfCancelled();
    this.#waiter.clearWakeFlag();
    const waitMs = awaitsSlowReplies ? undefined : this.#remainingWaitMs();
    const terms = { minValidityMs, cancellation, maxReplyWaitMs: replyTimeoutMs(context.settings, waitMs) };
    const value = values.next(label);
    const runner =
      this.#waiter.queueEntry?.createRound(value, terms, lockKind.slot) ?? this.#createRound(value, terms);
    const describe = () => ({ outcome: runner.round.phase, attempt: this.attempts + 1, token: runner.token });
    const decided = context.reporter.span({ operation: 'round', resources, describe }, () => runner.run());
    if (lockKind.afterRequest !== undefined && this.#waiter.isSubscribedToReleases) lockKind.afterRequest();
    await decided;
    return runner;
  }

  #createRound(value: NewValue, terms: Omit<RoundParams, 'request' | 'instancesToAsk'>): RoundRunner {
    const { context } = this.#services;
    const { request, undoRequest: undo, ...chosen } = this.#params.lockKind.buildRequest(value);
    const { instancesToAsk = context.instanceSelector.selectFor(request.claim.resources[0]?.lock ?? '') } =
      chosen;
    return new RoundRunner(context, { ...terms, request, undo, instancesToAsk });
  }

  #onRoundDecided(runner: RoundRunner): RoundRunner {
    this.#lastRound = runner;
    this.#services.outage.recordAttempt(runner.isWon ? [] : runner.verdicts);
    runner.reportRound(this.#params.resources, ++this.attempts);
    return runner;
  }

  #recordRefusal({ round, verdicts }: RoundRunner): void {
    const has = (kind: Verdict['kind']) => verdicts.some((verdict) => verdict.kind === kind);
    this.#unavailableReason = round.hasExceededBudget && !has('held') ? 'too-late' : 'refused';
    this.#splitVoteCount = has('granted') && (has('held') || has('lost')) ? this.#splitVoteCount + 1 : 0;
    const graceMs = graceLeftMs(verdicts, this.#services.context.quorum);
    if (graceMs > 0 && graceMs <= MAX_GRACE_WAIT_MS) this.#services.graceEndsAtMs = this.#nowMs() + graceMs;
  }

  /** Whether the caller is first in a fair lock's queue. */
  async #isFirstInLine(): Promise<boolean> {
    // Reset the wake-up flag first, so that a release published while the queue position is being read still wakes the
    // caller.
    this.#waiter.clearWakeFlag();
    const isFirst = (await this.#params.lockKind.mayRequest?.()) !== false;
    this.#cancellation.throwIfCancelled();
    if (!isFirst) [this.#unavailableReason, this.#splitVoteCount] = ['behind', 0];
    return isFirst;
  }

  /** Waits for an event that may change the result of the next round. */
  async #awaitRelease(): Promise<void> {
    const { context, outage } = this.#services;
    const { settings, quorum } = context;
    const { maxRetryDelayMs, retryDelayMs: ownRetryDelayMs } = this.#params.lockKind;
    // A caller that counts its retries must make them.
    if (ownRetryDelayMs === undefined && areClientsReconnecting(context)) {
      await outage.untilReconnected(this.#waitLimits());
      return this.#cancellation.throwIfCancelled();
    }
    // A caller that isn't first in a fair lock's queue didn't ask for the lock this time, so the instances' answers
    // from its last round are out of date.
    const verdicts = this.#unavailableReason === 'behind' ? [] : (this.#lastRound?.verdicts ?? []);
    const heldMs = verdicts.flatMap((one) => (one.kind === 'held' && one.pttlMs >= 0 ? [one.pttlMs] : []));
    const isTaken = this.#unavailableReason === 'behind' || verdicts.some(({ kind }) => kind === 'held');
    const isSplit = verdicts.some(({ kind }) => kind === 'granted');
    // A spare instance often grants a permit that a quorum refuses. Backing off then would keep the caller out of the queue.
    const isPermitTaken = this.#params.lockKind.slot !== undefined && heldMs.length >= quorum.votes;
    if (((isTaken && !isSplit) || isPermitTaken) && (await this.#waiter.subscribeToReleases(verdicts)))
      return;
    const graceMs = graceLeftMs(verdicts, quorum);
    const knownMs =
      isTaken && !isSplit && this.#waiter.isSubscribedToReleases
        ? heldMs
        : graceMs > 0
          ? [graceMs]
          : undefined;
    const delayMs =
      knownMs === undefined
        ? this.#backoffMs()
        : Math.min(...knownMs, maxRetryDelayMs) + settings.world.random() * EXPIRY_WAIT_JITTER_MS;
    await this.#sleep(
      Math.min(delayMs, this.#remainingWaitMs()),
      !isSplit || this.#waiter.queueEntry !== undefined,
    );
    if (graceMs > 0) await outage.untilGracePoll(this.#waitLimits());
    this.#cancellation.throwIfCancelled();
  }

  #waitLimits(): WaitLimits {
    return { cancellation: this.#cancellation, remainingMs: () => this.#remainingWaitMs() };
  }

  /**
   * Returns the delay before the next round. After a split vote, it grows with the number of splits rather than of all
   * attempts, because attempts that found the lock held say nothing about how many contenders there are.
   */
  #backoffMs(): number {
    const { world } = this.#services.context.settings;
    const ownMs = this.#splitVoteCount === 0 ? this.#params.lockKind.retryDelayMs?.() : undefined;
    return (
      ownMs ?? retryDelayMs(this.#options.retry, this.#splitVoteCount || this.attempts, () => world.random())
    );
  }

  async #sleep(ms: number, wakesAtRelease: boolean): Promise<void> {
    const { world } = this.#services.context.settings;
    await sleep(world, ms, this.#cancellation, wakesAtRelease ? this.#waiter : undefined);
    this.#cancellation.throwIfCancelled();
  }

  /**
   * Returns how much longer the caller may wait for the lock. With the default `waitMs`, time spent waiting for a
   * restarted server's grace period to end doesn't count.
   */
  #remainingWaitMs(): number {
    if (areClientsClosed(this.#services.context)) return 0;
    const { waitMs, waitsOutGrace } = this.#options;
    const graceMs = waitsOutGrace ? this.#services.graceEndsAtMs - this.#startMs : 0;
    return (
      this.#startMs + Math.min(Math.max(graceMs, 0), MAX_GRACE_WAIT_MS + waitMs) + waitMs - this.#nowMs()
    );
  }

  #nowMs(): number {
    return this.#services.context.settings.world.monotonicMs();
  }

  #firstKey(): string {
    return this.#lastRound?.claim.resources[0]?.lock ?? '';
  }

  /** Builds the error from the replies so far. A round may be decided before all instances have replied. */
  #createUnavailableError(holder: BlockingHolder | undefined): LockUnavailable {
    const { context, recovery } = this.#services;
    const isClosed = areClientsClosed(context);
    const verdicts = this.#lastRound?.verdicts ?? [];
    const evidence = {
      reason: isClosed ? 'refused' : this.#unavailableReason,
      verdicts: isClosed ? closedVerdicts(context, verdicts) : verdicts,
      quorum: context.quorum.votes,
    };
    const outage = !isContended(evidence) && {
      advice: buildAdvice(evidence.verdicts, context.quorum),
      missing: recovery.listMissingInstances(this.#firstKey()),
    };
    return new LockUnavailable({
      ...evidence,
      resources: this.#params.resources,
      attempts: this.attempts,
      holder,
      ...outage,
    });
  }

  #reportRefusal(error: unknown): void {
    if (this.#params.isCampaign && error instanceof LockUnavailable && error.isContention) return;
    this.#services.context.reporter.refusals.report(() => ({
      kind: 'refusal',
      resources: this.#params.resources,
      reason: error instanceof LockUnavailable ? error.reason : 'aborted',
      attempts: this.attempts,
      waitedMs: this.#nowMs() - this.#startMs,
      verdicts: this.#lastRound?.verdicts ?? [],
    }));
  }
}
