/**
 * Tracks the unanswered release requests of one claim (a lock that is requested or held), per instance.
 *
 * If an instance grants the lock too late to be used, that grant must be released too. If a release is already in
 * flight to that instance, a new one is sent only if the one in flight fails or times out.
 */
import { type Claim, type Request, releaseRequest } from '../core/request.ts';
import { countReleased } from '../failure/release-vote.ts';
import type { TimedOperation } from '../instance/shared-timer.ts';
import { instanceTimeoutOf } from './option.ts';
import type { QuorumContext } from './quorum-context.ts';

export class PendingReleases {
  /** Whether the request to acquire the lock was sent twice, in which case the duplicate may arrive after a release. */
  wasAcquireResent = false;
  /** The request that undoes an unused grant, if that isn't a plain release. */
  undoRequest: Request | undefined;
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

  constructor(context: QuorumContext, claim: Claim, ttlMs: number, undo?: Request) {
    this.undoRequest = undo;
    this.#context = context;
    this.#claim = claim;
    this.#ttlMs = ttlMs;
  }

  /** Whether a quorum of instances has no release in flight, which a new request for the lock could overtake. */
  get isAnsweredByQuorum(): boolean {
    const { instances, votes } = this.#context.quorum;
    return instances - this.#sentAtMs.filter((atMs) => atMs !== undefined).length >= votes;
  }

  /** Calls `wake` when a reply makes `isAnsweredByQuorum` true. Returns a function that unregisters it. */
  onWake(wake: () => void): () => void {
    this.#onQuorumAnswered = wake;
    return () => {
      this.#onQuorumAnswered = undefined;
    };
  }

  /** Sends a release of the claim to one instance. */
  send(instance: number, request: Request, listener?: (answer: unknown, instance: number) => void): void {
    this.#sentAtMs[instance] = this.#context.settings.world.monotonicMs();
    this.#context.batchers[instance]?.send(request, (answer) => {
      this.#sentAtMs[instance] = undefined;
      if (this.#retryTimeouts[instance] !== undefined) this.#retryIfFailed(instance, answer);
      // The request to acquire the lock was sent twice, and the duplicate may still arrive and take the lock again. To
      // block it, release once more: a release that doesn't find the lock leaves a tombstone, but this one found the
      // lock and left none.
      else if (this.wasAcquireResent && (countReleased(answer) ?? 0) > 0) this.releaseUnusedGrant(instance);
      if (this.#onQuorumAnswered !== undefined && this.isAnsweredByQuorum) this.#onQuorumAnswered();
      listener?.(answer, instance);
    });
  }

  /**
   * Handles the reply to a release that was still in flight when a late grant arrived from the same instance. If that
   * release failed, sends another one.
   */
  #retryIfFailed(instance: number, answer: unknown): void {
    this.#context.sharedTimer.delete(this.#retryTimeouts[instance] as TimedOperation);
    this.#retryTimeouts[instance] = undefined;
    if (countReleased(answer) === undefined) this.releaseUnusedGrant(instance);
  }

  /**
   * Releases an instance's grant for a claim that never became a held lock. The release isn't published, because nobody
   * needs to be notified.
   */
  releaseUnusedGrant(instance: number): void {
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
