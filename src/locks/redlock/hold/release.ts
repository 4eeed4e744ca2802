/**
 * Releases a lock on every instance that was asked for it, whether or not that instance is believed to hold it. Each
 * instance hands the lock to the first waiter in its queue, or publishes the release if there is none.
 */

import { isQuorum } from '../core/quorum.ts';
import type { ReleaseVerdict } from '../failure/verdict.ts';
import type { ServerHealth } from '../instance/server-health.ts';
import type { Failure } from '../message/answer.ts';
import { countReleased, type MissingLock, type ReleaseReply } from '../message/release-reply.ts';
import type { Request } from '../message/request.ts';
import { instanceTimeoutOf, replyTimeoutMs } from '../option.ts';
import type { TimedOperation } from '../scheduling/shared-timer.ts';
import type { PendingReleases } from '../voting/pending-releases.ts';
import { countReconnects, type QuorumContext } from '../voting/quorum-context.ts';
import { type LossListener, ReleaseEvidence } from './release-evidence.ts';

/** The result of {@link Lock.release}. Releasing an expired lock isn't an error: `wasHeld` is then false. */
export interface Release {
  /**
   * Whether a quorum of servers still had the lock. If so, nobody else has held it meanwhile, unless servers lost it
   * and granted it again without a grace period. It is also false if only a server that isn't answering could have confirmed that.
   */
  readonly wasHeld: boolean;
  /** Each server's reply. */
  readonly verdicts: readonly ReleaseVerdict[];
}

/** The parameters of one release. */
export interface ReleaseParams {
  readonly request: Request<ReleaseReply>;
  readonly resourceCount: number;
  readonly ttlMs: number;
  /** The instances that were asked for the lock; the others cannot hold it. */
  readonly askedInstances: readonly number[];
  /** When the release begins, by the monotonic clock. */
  readonly nowMs: number;
  /** False if the lock has expired or was lost, in which case slow replies aren't worth waiting for. */
  readonly isLockValid: boolean;
  /** Repeats the release if an instance grants the lock afterwards. Omit it if no request for the lock is in flight. */
  readonly pendingReleases?: PendingReleases | undefined;
  /** The lock to notify of how many subscribers received the published release, and of a loss that the release reveals. */
  readonly lock?: LossListener & { reportReleasePublished(listeners: number): void };
}

/**
 * Resolves when a quorum has released the lock, when that has become impossible, or on timeout. Once the lock is free on a
 * quorum, it doesn't wait for an unresponsive instance just to find out `wasHeld`. Never rejects.
 */
export function releaseClaim(context: QuorumContext, params: ReleaseParams): Promise<Release> {
  return new Promise((resolve) => new ClaimRelease(context, params, resolve).send());
}

class ClaimRelease implements TimedOperation {
  dueAtMs: number;
  timerLink: TimedOperation['timerLink'];
  readonly #context: QuorumContext;
  readonly #params: ReleaseParams;
  readonly #resolve: (release: Release) => void;
  /** The reply of each instance, by index. */
  readonly #answers: (ReleaseReply | Failure | undefined)[] = [];
  /** How many more instances must confirm the release before `wasHeld` is true. */
  #confirmationsNeeded: number;
  /** How many more instances must be known not to have the lock before another client can get it. */
  #freeInstancesNeeded: number;
  #unansweredCount: number;
  #isDecided = false;
  readonly #reconnectCount: number;
  /** Only created if an instance doesn't confirm the release of a valid lock. */
  #evidence: ReleaseEvidence | undefined;

  constructor(context: QuorumContext, params: ReleaseParams, resolve: (release: Release) => void) {
    this.#context = context;
    this.#params = params;
    this.#resolve = resolve;
    this.#confirmationsNeeded = context.quorum.votes;
    this.#freeInstancesNeeded = params.askedInstances.length - context.quorum.mayBeSilent;
    this.#unansweredCount = params.askedInstances.length;
    this.#reconnectCount = countReconnects(context);
    this.dueAtMs = params.nowMs + instanceTimeoutOf(context.settings, params.ttlMs);
  }

  send(): void {
    const { request, askedInstances, pendingReleases } = this.#params;
    const hear = (answer: ReleaseReply | Failure, index: number) => this.#onAnswer(answer, index);
    for (let i = 0; i < askedInstances.length; i++)
      if (pendingReleases !== undefined) pendingReleases.send(askedInstances[i]!, request, hear);
      else this.#context.batchers[askedInstances[i]!]?.send(request, hear);
    this.#context.sharedTimer.add(this);
  }

  onDue(): void {
    const { settings, sharedTimer } = this.#context;
    const { nowMs: startMs, ttlMs } = this.#params;
    const nowMs = settings.world.monotonicMs();
    const endMs = startMs + Math.min(this.#maxWaitMs(), ttlMs);
    if (Math.max(this.dueAtMs, nowMs) >= endMs || sharedTimer.isClosing) this.#decide();
    else {
      this.dueAtMs = Math.min(endMs, nowMs + replyTimeoutMs(settings, 0));
      sharedTimer.add(this);
    }
  }

  #maxWaitMs(): number {
    const { settings, profile } = this.#context;
    const { isLockValid, nowMs } = this.#params;
    const isFree = this.#freeInstancesNeeded <= 0;
    const expected = this.#awaitedHealth().filter((health) => health.mayAnswer());
    if (!isLockValid || expected.length < (isFree ? this.#confirmationsNeeded : this.#freeInstancesNeeded))
      return 0;
    if (expected.some((health) => health.isBusyAheadOf(nowMs))) return Number.POSITIVE_INFINITY;
    return replyTimeoutMs(settings, profile.failsFast || isFree ? 0 : undefined);
  }

  #onAnswer(answer: ReleaseReply | Failure, index: number): void {
    const released = countReleased(answer);
    const isConfirmed = released === this.#params.resourceCount;
    if (!isConfirmed) this.#addEvidence(answer.kind === 'released' ? answer.missing : undefined, index);
    if (this.#isDecided) return;
    this.#answers[index] = answer;
    this.#unansweredCount--;
    if (isConfirmed) this.#confirmationsNeeded--;
    if (released !== undefined) this.#freeInstancesNeeded--;
    if (this.#confirmationsNeeded === 0 || !this.#isWorthWaiting()) this.#decide();
  }

  #addEvidence(missing: MissingLock | undefined, index: number): void {
    const { lock, isLockValid, askedInstances } = this.#params;
    if (lock === undefined || !isLockValid) return;
    this.#evidence ??= new ReleaseEvidence(this.#context, lock, {
      reconnectCount: this.#reconnectCount,
      spareCount: this.#context.batchers.length - askedInstances.length,
    });
    this.#evidence.add(missing, index);
  }

  #isWorthWaiting(): boolean {
    if (this.#evidence?.mayFindSuccessor(this.#countExpectedAnswers()) === true) return true;
    if (this.#freeInstancesNeeded > 0) return this.#unansweredCount >= this.#freeInstancesNeeded;
    if (this.#unansweredCount < this.#confirmationsNeeded) return false;
    // Only `wasHeld` is still open. If most instances are slow, that is the normal state, and no reason to leave it open.
    const { batchers, quorum } = this.#context;
    return (
      this.#countExpectedAnswers() >= this.#confirmationsNeeded ||
      !isQuorum(quorum, batchers.filter(({ health }) => health.isResponsive).length)
    );
  }

  #countExpectedAnswers(): number {
    return this.#awaitedHealth().filter((health) => !health.wasUnresponsiveAt(this.#params.nowMs)).length;
  }

  #awaitedHealth(): readonly ServerHealth[] {
    const awaited = this.#params.askedInstances.filter((index) => this.#answers[index] === undefined);
    return awaited.map((index) => this.#context.batchers[index]!.health);
  }

  #decide(): void {
    const { batchers, sharedTimer } = this.#context;
    const { askedInstances, resourceCount, lock } = this.#params;
    this.#isDecided = true;
    sharedTimer.delete(this);
    const verdicts: ReleaseVerdict[] = [];
    let listeners = 0;
    for (let index = 0; index < batchers.length; index++) {
      const instance = batchers[index]!.instance.name;
      const answer = this.#answers[index];
      if (answer?.kind === 'released') listeners = Math.max(listeners, answer.subscribers);
      if (answer === undefined)
        verdicts.push({ instance, kind: askedInstances.includes(index) ? 'unanswered' : 'not-asked' });
      else if (answer.kind === 'down') verdicts.push({ instance, kind: 'down', cause: answer.cause });
      else verdicts.push({ instance, kind: countReleased(answer) === resourceCount ? 'released' : 'gone' });
    }
    lock?.reportReleasePublished(listeners);
    this.#resolve({ wasHeld: this.#confirmationsNeeded === 0, verdicts });
  }
}
