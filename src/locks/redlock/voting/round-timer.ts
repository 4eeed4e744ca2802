/**
 * Decides how long a round waits for slow instances, and when it asks the spares or repeats a request.
 *
 * A round waits for a slow reply that it needs, until `maxReplyWaitMs` has passed or the lease expires. But if a quorum has
 * answered without deciding it, another round can do without the slow instance. The round then ends at the instance
 * timeout, or at once if that instance is known to be unresponsive.
 */

import type { Ballot } from '../core/ballot.ts';
import { isQuorum } from '../core/quorum.ts';
import {
  hasGranted,
  hasSpares,
  type InstanceState,
  isHeldByOther,
  isUndecided,
  type Round,
  type RoundEvent,
} from '../core/round.ts';
import type { ServerHealth } from '../instance/server-health.ts';
import type { LeaseRequest } from '../message/request.ts';
import { instanceTimeoutOf } from '../option.ts';
import { TIMER_RESOLUTION_MS, type TimedOperation } from '../scheduling/shared-timer.ts';
import { areClientsReconnecting, type QuorumContext } from './quorum-context.ts';

/** An unanswered request is resent after this many instance timeouts. The threshold then doubles each time. */
const TIMEOUTS_BEFORE_FIRST_RESEND = 3;

export interface TimerParams {
  readonly request: LeaseRequest;
  /** How long to wait for replies that are still needed for a quorum, in milliseconds. */
  readonly maxReplyWaitMs: number;
  /** How long to wait for a slow instance although a quorum has answered, in milliseconds. The default is 0. */
  readonly patienceMs?: number;
}

interface TimedRound {
  readonly ballot: Ballot;
  readonly round: Round;
  step(event: RoundEvent): void;
  resend(): void;
  cancel(): void;
}

export class RoundTimer implements TimedOperation {
  dueAtMs = 0;
  timerLink: TimedOperation['timerLink'];
  readonly #context: QuorumContext;
  readonly #runner: TimedRound;
  readonly #params: TimerParams;
  #timeoutCount = 0;
  #resendAtTimeoutCount = TIMEOUTS_BEFORE_FIRST_RESEND;

  constructor(context: QuorumContext, runner: TimedRound, params: TimerParams) {
    this.#context = context;
    this.#runner = runner;
    this.#params = params;
  }

  get hasResent(): boolean {
    return this.#timeoutCount >= TIMEOUTS_BEFORE_FIRST_RESEND;
  }

  /** Whether an instance that is expected to answer hasn't done so yet. */
  get expectsAnswer(): boolean {
    return this.#awaitedHealth().some(({ isResponsive }) => isResponsive);
  }

  /**
   * Schedules one timeout for all instances that have been asked so far, or the earlier time at which to ask the spares. A
   * second round trip gets a full timeout of its own.
   */
  schedule(sinceMs: number, hasSpares: boolean): void {
    const { settings, sharedTimer } = this.#context;
    const timeoutMs = instanceTimeoutOf(settings, this.#params.request.ttlMs);
    this.dueAtMs = sinceMs + (hasSpares ? Math.min(settings.spareAfterMs, timeoutMs) : timeoutMs);
    sharedTimer.add(this);
  }

  stop(): void {
    this.#context.sharedTimer.delete(this);
  }

  cancel(): void {
    this.#runner.cancel();
  }

  onDue(): void {
    // From now on, any vote may leave the round waiting for unresponsive instances alone.
    this.#runner.ballot.startReducer();
    if (hasSpares(this.#runner.round)) this.#runner.step({ kind: 'ask-spares' });
    else if (this.#isWorthWaiting()) this.#keepWaiting();
    else this.#timeOut();
  }

  /** Goes on at once if the round is only waiting for instances that are known to be unresponsive. */
  skipUnresponsive(): void {
    const isStuck = () => isUndecided(this.#runner.round) && !this.expectsAnswer;
    if (isStuck() && hasSpares(this.#runner.round)) this.#runner.step({ kind: 'ask-spares' });
    if (isStuck() && this.#couldRetryWithoutSlowInstances()) this.#timeOut();
  }

  #timeOut(): void {
    this.#runner.step({ kind: 'time-out', afterMs: Math.round(this.#runner.ballot.elapsedMs), elapsedMs: 0 });
  }

  /**
   * Whether a quorum has answered, and only refuses for a reason that another round may not meet: a contender, a missing
   * copy of the lock, or a token that came too late.
   */
  #couldRetryWithoutSlowInstances(): boolean {
    const { round, ballot } = this.#runner;
    const hasAnswered = (state: InstanceState) =>
      state.kind === 'against'
        ? round.phase === 'voting' && (state.vote.kind === 'held' || state.vote.kind === 'lost')
        : state.kind !== 'spare' && !isUnanswered(state);
    return (
      ballot.elapsedMs >= (this.#params.patienceMs ?? 0) &&
      isQuorum(this.#context.quorum, round.instanceStates.filter(hasAnswered).length)
    );
  }

  /** A round with split votes doesn't keep waiting, because its grants block other clients. */
  #isWorthWaiting(): boolean {
    const { quorum, sharedTimer } = this.#context;
    const { round, ballot } = this.#runner;
    if (this.#remainingWaitMs() < TIMER_RESOLUTION_MS || sharedTimer.isClosing) return false;
    const grantCount = round.instanceStates.filter(hasGranted).length;
    const isSplit = grantCount > 0 && round.instanceStates.some(isHeldByOther);
    if (isSplit || this.#couldRetryWithoutSlowInstances()) return false;
    const mayAnswer = this.#awaitedHealth().filter((health) =>
      health.mayAnswer(ballot.lease.since.monotonicMs),
    );
    return isQuorum(quorum, grantCount + mayAnswer.length);
  }

  #keepWaiting(): void {
    const { settings, sharedTimer } = this.#context;
    const timeoutMs = instanceTimeoutOf(settings, this.#params.request.ttlMs);
    this.dueAtMs = settings.world.monotonicMs() + Math.min(timeoutMs, this.#remainingWaitMs());
    sharedTimer.add(this);
    const { claim, lease } = this.#runner.ballot;
    if (this.#params.request.isAcquisition)
      this.#context.onSilence?.(claim.resources, lease.since.monotonicMs);
    // A copy would only wait behind the original, in a client that is reconnecting or at a busy server.
    if (areClientsReconnecting(this.#context) || this.#isBehindBurst()) return;
    if (++this.#timeoutCount < this.#resendAtTimeoutCount) return;
    this.#resendAtTimeoutCount *= 2;
    this.#runner.resend();
  }

  #remainingWaitMs(): number {
    const { request, maxReplyWaitMs } = this.#params;
    const { ballot } = this.#runner;
    // Extensions aren't throttled, so a burst of them may take longer.
    const maxMs = !request.isAcquisition && this.#isBehindBurst() ? Number.POSITIVE_INFINITY : maxReplyWaitMs;
    return Math.min(maxMs, ballot.budgetMs) - ballot.elapsedMs;
  }

  #isBehindBurst(): boolean {
    const { monotonicMs } = this.#runner.ballot.lease.since;
    return this.#awaitedHealth().some((health) => health.isBusyAheadOf(monotonicMs));
  }

  #awaitedHealth(): readonly ServerHealth[] {
    const { instanceStates } = this.#runner.round;
    return this.#context.batchers
      .filter((_, i) => isUnanswered(instanceStates[i]!))
      .map(({ health }) => health);
  }
}

function isUnanswered({ kind }: InstanceState): boolean {
  return kind === 'asked' || kind === 'raising';
}
