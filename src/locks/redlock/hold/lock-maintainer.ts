/**
 * Keeps a held lock on all instances, without extending it or keeping the process alive.
 *
 * It copies the lock to the instances that weren't needed to win it, and asks all of them to confirm it, either
 * periodically or when the LockWatcher says so. On a server that is in its grace period, that request reclaims the lock,
 * which is how a lock whose TTL exceeds the grace period survives data loss. The replies also tell a holder if its lock was
 * removed. Without replies, it relies on the TTL.
 */

import type { Link } from '../../../base/structs/linked-list.ts';
import type { Timer } from '../../../base/world.ts';
import type { Holder } from '../core/holder.ts';
import { instancesWithoutLock, type Round } from '../core/round.ts';
import { graceEndIn, parseExtensionVote, parseVote, type Vote } from '../core/vote.ts';
import type { Verdict } from '../error.ts';
import type { AnswerListener, GrantOwner } from '../instance/request-batcher.ts';
import type { AsyncContext } from '../scheduling/async-context.ts';
import type { QuorumContext } from '../voting/quorum-context.ts';
import type { LockWatcher, RecordWatch, WatchedLock } from './lock-watcher.ts';

const MAX_CONFIRMATION_INTERVAL_MS = 2_000;
/** A holder confirms its lock at least this many times within one grace period. */
const CONFIRMATIONS_PER_GRACE_PERIOD = 4;
/** A poll skips an instance that has left this many requests unanswered, so that they don't pile up in its client. */
const MAX_UNANSWERED_POLLS = 8;

/** A copy that a contender's grant has blocked is sent again after this delay, which doubles up to the limit. */
const FIRST_COPY_RETRY_MS = 5;
const MAX_COPY_RETRY_MS = 1_000;
/** However many callers in this process wait for a lock, they make it ask the servers at most this often. */
export const MIN_VERIFY_INTERVAL_MS = 50;

/** The lock to keep. */
export interface MaintainedLock extends GrantOwner {
  readonly holder: Holder;
  readonly winningRound: { readonly round: Round };
  readonly asyncContext: AsyncContext;
  readonly isHeld: boolean;
  /** When the lock was requested, on the monotonic clock. */
  readonly askedAtMs: number;
  /** Whether somebody is waiting to hear of the lock's loss. */
  readonly isWatched: boolean;
  markLost(verdicts: readonly Verdict[]): void;
}

/** A polling lock confirms itself periodically. A resting one relies on another lock's polls (see lock-watcher.ts). */
type Role =
  | { readonly kind: 'polling'; readonly watch: RecordWatch }
  | { readonly kind: 'resting'; readonly watch: RecordWatch; readonly link: Link<WatchedLock> };

export class LockMaintainer implements WatchedLock {
  /** Only this class sets it. */
  hasCopiedToSpares = false;
  readonly #context: QuorumContext;
  readonly #watcher: LockWatcher;
  readonly #lock: MaintainedLock;
  #unansweredCounts: number[] | undefined;
  #timer: Timer | undefined;
  #verifiedAtMs = Number.NEGATIVE_INFINITY;
  /** The pending retry of each instance's copy. */
  #copyTimers: (Timer | undefined)[] | undefined;
  /** Undefined until the first poll is due, and again after `stop`. */
  #role: Role | undefined;

  constructor(context: QuorumContext, watcher: LockWatcher, lock: MaintainedLock) {
    this.#context = context;
    this.#watcher = watcher;
    this.#lock = lock;
  }

  /** Copies the lock to the instances that weren't needed to win it. Only the first call has an effect. */
  copyToSpares(): void {
    if (this.hasCopiedToSpares) return;
    this.hasCopiedToSpares = true;
    if (this.#context.batchers.length > 1)
      this.copyToInstances(instancesWithoutLock(this.#lock.winningRound.round));
  }

  /** Copies the lock to these instances, so that it survives the loss of one that granted it. */
  copyToInstances(missing: readonly number[], retryMs = FIRST_COPY_RETRY_MS): void {
    const request = missing.length > 0 ? this.#lock.holder.copy() : undefined;
    if (request === undefined) return;
    const { batchers } = this.#context;
    const onAnswer: AnswerListener = (answer, index) => {
      const vote = parseVote(answer);
      batchers[index]?.health.onVote(vote);
      if (vote.kind === 'held' && this.#lock.isHeld) this.#retryCopy(index, retryMs);
    };
    for (const index of missing) batchers[index]?.send(request, onAnswer, this.#lock);
  }

  #retryCopy(instance: number, delayMs: number): void {
    const timers = (this.#copyTimers ??= []);
    timers[instance] ??= this.#context.settings.world.setTimer(() => {
      timers[instance] = undefined;
      this.copyToInstances([instance], Math.min(2 * delayMs, MAX_COPY_RETRY_MS));
    }, delayMs);
  }

  /** Schedules the next poll, unless there is one. Call it again when the lock becomes watched. */
  schedulePoll(): void {
    const { settings, restartPolicy } = this.#context;
    if (this.#timer !== undefined || !this.#needsConfirmations()) return;
    const intervalMs = Math.min(
      MAX_CONFIRMATION_INTERVAL_MS,
      restartPolicy.graceMs / CONFIRMATIONS_PER_GRACE_PERIOD,
    );
    this.#timer = settings.world.setTimer(() => this.#onPollDue(), intervalMs);
  }

  startPolling(watch: RecordWatch): void {
    if (this.#role?.kind === 'resting') watch.resting.remove(this.#role.link);
    this.#role = { kind: 'polling', watch };
    this.#watcher.addPoller(watch);
    // This lock may be taking over from one that another caller has released.
    this.#lock.asyncContext.runInAsyncScope(() => this.#poll());
  }

  confirm(onAnswer?: (instance: number) => void): boolean {
    return this.#needsConfirmations() && this.#sendConfirmation(Number.POSITIVE_INFINITY, onAnswer);
  }

  /** Confirms the lock even if it needs no polls, because another caller is waiting for it. */
  verifyForWaiter(): void {
    const nowMs = this.#context.settings.world.monotonicMs();
    if (nowMs - this.#verifiedAtMs < MIN_VERIFY_INTERVAL_MS) return;
    this.#verifiedAtMs = nowMs;
    this.copyToSpares();
    this.#verify();
  }

  #verify(): void {
    if (this.#context.safeguards.reasserts) this.#sendConfirmation(MAX_UNANSWERED_POLLS);
  }

  #sendConfirmation(maxUnanswered: number, onAnswer?: (instance: number) => void): boolean {
    const { batchers, quorum } = this.#context;
    const request = this.#lock.holder.confirmation();
    if (request === undefined) return false;
    const { deadline } = this.#lock.holder;
    const polledLease = deadline.lease;
    const verdicts = batchers.map(
      ({ instance }): Verdict => ({ instance: instance.name, kind: 'unanswered' }),
    );
    const unanswered = (this.#unansweredCounts ??= batchers.map(() => 0));
    batchers.forEach((batcher, index) => {
      if (unanswered[index]! >= maxUnanswered) return;
      unanswered[index]!++;
      const countAnswer: AnswerListener = (answer) => {
        const vote = parseExtensionVote(answer);
        unanswered[index] = 0;
        verdicts[index] = { instance: batcher.instance.name, ...vote };
        this.#notifyWatcher(index, vote, graceEndIn(answer));
        // Until a quorum of instances reports that they no longer have the lock, no other client can acquire it.
        const isLost = verdicts.filter(({ kind }) => kind === 'lost').length >= quorum.votes;
        // A renewal outdates the earlier answers, because those instances may have got a copy since.
        if (isLost && deadline.lease === polledLease) this.#lock.markLost(verdicts);
        onAnswer?.(index);
      };
      batcher.send(request, countAnswer, this.#lock);
    });
    return true;
  }

  #notifyWatcher(instance: number, vote: Vote, graceEnd: string | undefined): void {
    if (this.#role === undefined) return;
    if (vote.kind === 'down') this.#watcher.onFailure(this.#role.watch, instance);
    else if (graceEnd !== undefined) this.#watcher.onGracePeriod(this.#role.watch, instance, graceEnd);
  }

  stop(): void {
    const role = this.#role;
    this.#timer?.cancel();
    if (this.#copyTimers !== undefined) for (const timer of this.#copyTimers) timer?.cancel();
    if (role?.kind === 'resting') role.watch.resting.remove(role.link);
    else if (role?.kind === 'polling') this.#watcher.removePoller(role.watch);
    this.#role = undefined;
  }

  /** With `restart: 'nothing'` there is nothing to reclaim, so only a holder that is listening needs to ask. */
  #needsConfirmations(): boolean {
    const { safeguards, restartPolicy } = this.#context;
    const { isHeld, isWatched } = this.#lock;
    return isHeld && safeguards.reasserts && (isWatched || restartPolicy.mode !== 'nothing');
  }

  #onPollDue(): void {
    this.#timer = undefined;
    if (!this.#lock.isHeld) return;
    if (this.#role?.kind === 'polling') this.#poll();
    else this.#pollOrRest();
  }

  #pollOrRest(): void {
    const { holder, isWatched, askedAtMs } = this.#lock;
    const watch = this.#role?.watch ?? this.#watcher.watchOf(holder.deadline.claim);
    if (isWatched || this.#watcher.needsPoller(watch)) {
      this.startPolling(watch);
      return;
    }
    this.#role ??= { kind: 'resting', watch, link: watch.resting.add(this) };
    // A grace period that was found before this lock began to rest may still concern it.
    if (watch.graceFoundAtMs >= askedAtMs) this.confirm();
  }

  #poll(): void {
    this.schedulePoll();
    if (this.#needsConfirmations()) this.#verify();
  }
}
