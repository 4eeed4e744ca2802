/**
 * Tracks the unanswered release requests of one claim (a lock that is requested or held), per instance.
 *
 * If an instance grants the lock too late to be used, that grant must be released too. If a release is already in
 * flight to that instance, a new one is sent only if the one in flight fails or times out.
 */

import { blocksQuorum } from '../core/quorum.ts';
import type { ReplyListener } from '../instance/request-batcher.ts';
import type { Failure } from '../message/answer.ts';
import { countReleased, type ReleaseReply } from '../message/release-reply.ts';
import type { Claim, Request } from '../message/request.ts';
import { instanceTimeoutOf } from '../option.ts';
import type { TimedOperation } from '../scheduling/shared-timer.ts';
import { releaseRequest } from '../script/release.ts';
import type { QuorumContext } from './quorum-context.ts';

export class PendingReleases {
  /** Whether the request to acquire the lock was sent twice, in which case the duplicate may arrive after a release. */
  wasAcquireResent = false;
  /** The request that undoes an unused grant, if that isn't a plain release. */
  undoRequest: Request<ReleaseReply> | undefined;
  /** The instances that were sent a release besides the holder's own, which it can overtake. */
  readonly extraReleases: number[] = [];
  readonly #context: QuorumContext;
  readonly #claim: Claim;
  readonly #ttlMs: number;
  /** For each instance, the time at which its unanswered release request was sent, or undefined if there is none. */
  readonly #sentAtMs: (number | undefined)[] = [];
  /**
   * A timeout for each instance whose late grant arrived while a release was in flight. If that release fails or times
   * out, another one is sent.
   */
  readonly #retryTimeouts: (TimedOperation | undefined)[] = [];
  #onQuorumAnswered: (() => void) | undefined;

  constructor(context: QuorumContext, claim: Claim, ttlMs: number, undo?: Request<ReleaseReply>) {
    this.undoRequest = undo;
    this.#context = context;
    this.#claim = claim;
    this.#ttlMs = ttlMs;
  }

  /** Whether a quorum of instances has no release in flight, which a new request for the lock could overtake. */
  get isAnsweredByQuorum(): boolean {
    return !blocksQuorum(this.#context.quorum, this.#sentAtMs.filter((atMs) => atMs !== undefined).length);
  }

  /** Calls `wake` when a reply makes `isAnsweredByQuorum` true. Returns a function that unregisters it. */
  onWake(wake: () => void): () => void {
    this.#onQuorumAnswered = wake;
    return () => {
      this.#onQuorumAnswered = undefined;
    };
  }

  /** Sends a release of the claim to one instance. */
  send(instance: number, request: Request<ReleaseReply>, listener?: ReplyListener<ReleaseReply>): void {
    this.#sentAtMs[instance] = this.#context.settings.world.monotonicMs();
    this.#context.batchers[instance]?.send(request, (reply) => {
      this.#sentAtMs[instance] = undefined;
      const hasLateGrant = this.#cancelRetryTimeout(instance);
      if (this.#needsAnotherRelease(reply, hasLateGrant)) this.releaseUnusedGrant(instance);
      if (this.#onQuorumAnswered !== undefined && this.isAnsweredByQuorum) this.#onQuorumAnswered();
      listener?.(reply, instance);
    });
  }

  /** Returns whether there was a timeout, which means that a late grant arrived while the release was in flight. */
  #cancelRetryTimeout(instance: number): boolean {
    const timeout = this.#retryTimeouts[instance];
    if (timeout === undefined) return false;
    this.#context.sharedTimer.delete(timeout);
    this.#retryTimeouts[instance] = undefined;
    return true;
  }

  #needsAnotherRelease(reply: ReleaseReply | Failure, hasLateGrant: boolean): boolean {
    if (!hasLateGrant && !this.wasAcquireResent) return false;
    const released = countReleased(reply);
    if (released === undefined) return hasLateGrant;
    // A duplicate of the acquire request may still arrive and take the lock again. Only a release that doesn't find the
    // lock leaves a tombstone, which blocks it.
    return this.wasAcquireResent && released > 0;
  }

  /**
   * Releases an instance's grant for a claim that never became a held lock. The release isn't published, because nobody
   * needs to be notified.
   */
  releaseUnusedGrant(instance: number): void {
    this.extraReleases.push(instance);
    this.send(instance, this.undoRequest ?? releaseRequest(this.#claim, 'nobody', this.#ttlMs));
  }

  /** Releases a grant that came too late to be used. */
  releaseLateGrant(instance: number): void {
    if (this.#retryTimeouts[instance] !== undefined) return;
    const sentAtMs = this.#sentAtMs[instance];
    if (sentAtMs === undefined) {
      this.releaseUnusedGrant(instance);
      return;
    }
    const retry: TimedOperation = {
      dueAtMs: sentAtMs + instanceTimeoutOf(this.#context.settings, this.#ttlMs),
      onDue: () => {
        this.#retryTimeouts[instance] = undefined;
        this.releaseUnusedGrant(instance);
      },
    };
    this.#retryTimeouts[instance] = retry;
    this.#context.sharedTimer.add(retry);
  }
}
