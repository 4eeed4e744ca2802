/**
 * A mutex, and the writer's side of a read/write lock. The callers in a process take turns, and the one whose turn it is waits
 * in Redis. All other kinds override a part of this.
 */

import type { Verdict } from '../error.ts';
import type { NewValue } from '../message/lock-value.ts';
import type { NewClaim } from '../message/request.ts';
import { sleep, type Waker, wakerOf } from '../scheduling/sleep.ts';
import { acquireRequest } from '../script/acquire.ts';
import { writerWaitingRequest } from '../script/want.ts';
import { areClientsClosed, areClientsReconnecting, type QuorumContext } from '../voting/quorum-context.ts';
import { type RoundParams, RoundRunner, type RoundTerms } from '../voting/round-runner.ts';
import { askForBlocker, inferBlocker } from '../wait/blocker.ts';
import type { Caller } from '../wait/caller.ts';
import { NO_TURN, type Turn, type TurnHolder } from '../wait/local-queue.ts';
import type { LockQueue } from '../wait/queue-entry.ts';
import { MAX_POLL_INTERVAL_MS } from '../wait/retry.ts';
import { Waiter } from '../wait/waiter.ts';
import type { LockKind } from './lock-kind.ts';

/** A caller that waits for its turn first doubts the local holder after this time, or half of its `waitMs`. */
const FIRST_VERIFY_AFTER_MS = 100;
/**
 * Readers are kept out for this much longer than the last reader's remaining time, to cover the jitter and network
 * delay of the writer's next round.
 */
const READER_BLOCK_MARGIN_MS = 100;

/** The request of one round. By default, a quorum of instances is asked first. */
export type RoundRequest = Pick<RoundParams, 'request' | 'undo'> &
  Partial<Pick<RoundParams, 'instancesToAsk'>>;

export interface ExclusiveParams {
  /** The queue in Redis that a waiting caller joins, so that a release can hand the lock over to it. */
  readonly queue?: LockQueue | undefined;
  /** Channels to listen on besides those of the resources. */
  readonly otherChannels?: readonly string[];
  /** The names of the queues in this process in which the caller waits for its turn. By default, those of its resources. */
  readonly localQueueNames?: readonly string[] | undefined;
  /** The turn that the fast path has already taken. */
  readonly turn?: Turn | undefined;
}

export class ExclusiveKind implements LockKind {
  readonly channels: readonly string[];
  protected readonly caller: Caller;
  protected readonly context: QuorumContext;
  protected readonly waiter: Waiter;
  protected readonly localQueueNames: readonly string[];
  /** Whether the next caller in this process must wait until this lock has ended, and not only until it is acquired. */
  protected readonly keepsTurnWhileHeld: boolean = true;
  /** See `RetryWait.retryDelayMs`. */
  protected retryDelayMs: number | undefined;
  /** Whether `waitMs` has passed, so that the caller gets one more round at most. */
  protected isOutOfTime = false;
  #turn: Turn | undefined;
  #hasBlockedReaders = false;

  constructor(caller: Caller, { queue, otherChannels = [], localQueueNames, turn }: ExclusiveParams = {}) {
    const { services, keys, options } = caller;
    this.caller = caller;
    this.context = caller.context;
    this.channels = [...keys.map(({ channel }) => channel), ...otherChannels];
    this.localQueueNames = localQueueNames ?? keys.map(({ resource }) => resource);
    this.waiter = new Waiter(services, { ttlMs: options.ttlMs, channels: this.channels, queue });
    this.setTurn(turn ?? (options.waitMs === 0 ? NO_TURN : undefined));
  }

  get turn(): Turn {
    return this.#turn ?? NO_TURN;
  }

  awaitTurn(): boolean | Promise<boolean> {
    if (this.#turn !== undefined) return true;
    this.setTurn(this.caller.services.localQueue.tryTakeTurn(this.localQueueNames));
    return this.#turn === undefined ? this.#waitForTurn() : this.#startTurn();
  }

  createRound(value: NewValue, given: RoundTerms): RoundRunner {
    const terms = { hasSuccessor: () => this.#hasSuccessor(), ...given };
    const { queueEntry } = this.waiter;
    this.waiter.forgetWakeUps();
    if (queueEntry !== undefined) return queueEntry.createRound(this.claimOf(value), terms);
    const built = this.buildRequest(value);
    const { instancesToAsk = this.context.instanceSelector.selectFor(this.caller.keys[0]!.lock) } = built;
    return new RoundRunner(this.context, { ...terms, ...built, instancesToAsk });
  }

  /** Asks the instances to admit no new readers, which could otherwise starve the writer. */
  onRefused(verdicts: readonly Verdict[]): void {
    const readersMs = verdicts.flatMap((one) =>
      one.kind === 'held' && one.by === 'readers' ? [one.pttlMs] : [],
    );
    if (readersMs.length === 0 || this.caller.options.waitMs === 0) return;
    this.#hasBlockedReaders = true;
    this.#blockReaders(Math.min(Math.max(...readersMs), MAX_POLL_INTERVAL_MS) + READER_BLOCK_MARGIN_MS);
  }

  async awaitRetry(): Promise<boolean> {
    const { caller } = this;
    if (caller.mustRepeatSplitVote) {
      await caller.sleep(caller.backoffMs());
      return true;
    }
    if (this.#turn !== undefined && caller.remainingWaitMs() > 0) await this.#awaitRelease();
    if (caller.remainingWaitMs() > 0) return true;
    if (this.isOutOfTime || areClientsClosed(this.context)) return false;
    this.isOutOfTime = true;
    return this.waiter.queueEntry?.withdraw(caller, this.waiter.wakeFlag) ?? false;
  }

  takeHandedOverLock(): RoundRunner | undefined {
    const won = this.waiter.queueEntry?.takeHandedOverLock();
    if (won !== undefined) this.caller.recordRound(won);
    return won;
  }

  findBlocker(): ReturnType<LockKind['findBlocker']> {
    const { caller, context } = this;
    const asksServers = caller.options.waitMs > 0 && this.needsHolderQuery && !areClientsClosed(context);
    return asksServers ? askForBlocker(caller, this.findLocalBlocker()) : this.inferBlocker();
  }

  inferBlocker(): ReturnType<LockKind['inferBlocker']> {
    return inferBlocker(this.caller, this.findLocalBlocker());
  }

  onFinished(acquired: RoundRunner | undefined): void {
    this.waiter.close(acquired !== undefined);
    this.cleanUp(acquired !== undefined);
    if (acquired === undefined || !this.keepsTurnWhileHeld) this.turn.leave();
  }

  /** Whether a caller that gives up must ask who holds the lock. A sharded server's health says little about one hash slot. */
  protected get needsHolderQuery(): boolean {
    return this.context.batchers.some(({ isSharded }) => isSharded);
  }

  /** Returns whoever is ahead of the caller in this process. */
  protected findLocalBlocker(): TurnHolder | undefined {
    return this.#turn === undefined
      ? this.caller.services.localQueue.findBlocker(this.localQueueNames)
      : undefined;
  }

  /** The longest wait before the next round, even if the holder's lock lasts longer. */
  protected get maxRetryDelayMs(): number {
    return MAX_POLL_INTERVAL_MS;
  }

  protected claimOf(value: NewValue): NewClaim {
    return { resources: this.caller.keys, value };
  }

  protected buildRequest(value: NewValue): RoundRequest {
    return {
      request: acquireRequest(
        this.claimOf(value),
        this.caller.options.ttlMs,
        this.context.tokenHints.highest,
      ),
    };
  }

  /** Removes what the caller has left in Redis. A grant has already removed the mark that keeps readers out. */
  protected cleanUp(isAcquired: boolean): void {
    if (this.#hasBlockedReaders && !isAcquired) this.#blockReaders(0);
  }

  protected setTurn(turn: Turn | undefined): void {
    this.#turn = turn;
    turn?.setHolder(this.caller);
  }

  /** Waits for the callers that are ahead in this process, until the wait times out or is cancelled. Never throws. */
  protected async waitInProcess(
    mayProceed: () => boolean,
    waker: Waker,
    maxMs = Number.POSITIVE_INFINITY,
  ): Promise<void> {
    const { caller } = this;
    const endMs = caller.waitedMs + maxMs;
    const remainingMs = () => Math.min(caller.remainingWaitMs(), endMs - caller.waitedMs);
    const isWaiting = () => !mayProceed() && remainingMs() > 0 && !caller.cancellation.isCancelled;
    let pauseMs = Math.min(FIRST_VERIFY_AFTER_MS, caller.remainingWaitMs() / 2);
    for (; isWaiting(); pauseMs = MAX_POLL_INTERVAL_MS) {
      const sleepMs = Math.min(pauseMs, remainingMs());
      await sleep(this.context.settings.world, sleepMs, caller.cancellation, waker);
      if (isWaiting()) caller.services.localQueue.verifyHolders(this.localQueueNames);
    }
  }

  #hasSuccessor(): boolean {
    if (this.turn === NO_TURN || this.context.cancellations.isClosed) return false;
    return (
      this.caller.services.localQueue.countWaiting(this.localQueueNames) > 0 && !this.turn.yieldsToOthers()
    );
  }

  async #waitForTurn(): Promise<boolean> {
    let giveUp = () => {};
    const entered = this.caller.services.localQueue
      .waitForTurn(this.localQueueNames, new Promise((resolve) => (giveUp = resolve)))
      .then((turn) => this.setTurn(turn));
    await this.waitInProcess(() => this.#turn !== undefined, wakerOf(entered));
    giveUp();
    await entered;
    this.caller.cancellation.throwIfCancelled();
    return this.#turn !== undefined && this.#startTurn();
  }

  /** If this process has just released the lock, waiters in other processes get a head start. */
  #startTurn(): true | Promise<true> {
    const { caller } = this;
    this.waiter.reuseSubscription();
    const yieldMs = caller.services.releaseFeed.remainingYieldMs(this.channels);
    return yieldMs <= 0 || caller.sleep(Math.min(yieldMs, caller.remainingWaitMs())).then(() => true);
  }

  async #awaitRelease(): Promise<void> {
    const { caller, waiter, retryDelayMs, maxRetryDelayMs } = this;
    // A caller that counts its retries must make them.
    if (retryDelayMs === undefined && areClientsReconnecting(this.context))
      return caller.awaitReconnect(() => inferBlocker(caller, undefined));
    const { verdicts, unavailableReason } = caller;
    const isSplit = caller.splitVotes.count > 0;
    const isTaken =
      !isSplit && (unavailableReason === 'behind' || verdicts.some(({ kind }) => kind === 'held'));
    if (isTaken && (await waiter.subscribeToReleases(verdicts))) return;
    if (caller.isRefusedWithoutHolder(waiter.lastReleasedValue)) waiter.wakeOnDuplicateRelease();
    const heldMs = verdicts.flatMap((one) => (one.kind === 'held' && one.pttlMs >= 0 ? [one.pttlMs] : []));
    await caller.awaitRetry({
      waker: !isSplit || waiter.queueEntry !== undefined ? waiter.wakeFlag : undefined,
      expiriesMs: isTaken && waiter.isSubscribedToReleases ? heldMs : undefined,
      maxMs: maxRetryDelayMs,
      retryDelayMs,
    });
  }

  #blockReaders(ms: number): void {
    const request = writerWaitingRequest(this.caller.keys, ms, this.context.values.nextName());
    for (const batcher of this.context.batchers) batcher.send(request, () => {});
  }
}
