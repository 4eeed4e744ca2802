/**
 * Tracks the unanswered releases of one claim, per instance. If an instance grants the claim too late, it is sent
 * another release, unless a release sent after the request is still in flight and succeeds.
 */
import { type Claim, type Request, releaseRequest } from '../instance/request.ts';
import type { Timed } from '../instance/shared-timer.ts';
import { releasedIn } from '../round/release-vote.ts';
import { instanceTimeoutOf } from './option.ts';
import type { QuorumContext } from './quorum-context.ts';

export class PendingReleases {
  /** Whether the request was sent twice, so that the duplicate may arrive after a release. */
  expectsCopies = false;
  readonly #context: QuorumContext;
  readonly #claim: Claim;
  readonly #ttlMs: number;
  readonly #undo: Request | undefined;
  /** When the unanswered release was sent to each instance. */
  readonly #underWay: (number | undefined)[] = [];
  /** Instances that granted the claim while a release was on its way: if that release fails, another one is sent. */
  readonly #retries: (Timed | undefined)[] = [];

  /** @param undo the request that undoes an unused grant, if that isn't a plain release */
  constructor(context: QuorumContext, claim: Claim, ttlMs: number, undo?: Request) {
    this.#undo = undo;
    this.#context = context;
    this.#claim = claim;
    this.#ttlMs = ttlMs;
  }

  /** Sends a release of the claim to one instance. */
  send(instance: number, request: Request, listener?: (answer: unknown, instance: number) => void): void {
    this.#underWay[instance] = this.#context.settings.world.monotonicMs();
    this.#context.batchers[instance]?.send(request, (answer) => {
      this.#underWay[instance] = undefined;
      if (this.#retries[instance] !== undefined) this.#endRetry(instance, answer);
      // The request for the lock was sent twice, and its duplicate may still arrive. A release only leaves a tombstone
      // if it doesn't find the lock, so release again to block the duplicate.
      else if (this.expectsCopies && (releasedIn(answer) ?? 0) > 0) this.releaseUnused(instance);
      listener?.(answer, instance);
    });
  }

  /** Handles the reply to a release that was in flight when the instance granted the claim. */
  #endRetry(instance: number, answer: unknown): void {
    this.#context.sharedTimer.delete(this.#retries[instance] as Timed);
    this.#retries[instance] = undefined;
    if (releasedIn(answer) === undefined) this.releaseUnused(instance);
  }

  /** Releases a claim that did not become a lock, so nobody needs to be notified. */
  releaseUnused(instance: number): void {
    this.send(instance, this.#undo ?? releaseRequest(this.#claim, 'nobody', this.#ttlMs));
  }

  /** Releases a grant that came too late to be used. */
  releaseLate(instance: number): void {
    if (this.#retries[instance] !== undefined) return;
    const sentAtMs = this.#underWay[instance];
    if (sentAtMs === undefined) {
      this.releaseUnused(instance);
      return;
    }
    const retry: Timed = {
      dueAtMs: sentAtMs + instanceTimeoutOf(this.#context.settings, this.#ttlMs),
      onDue: () => {
        this.#retries[instance] = undefined;
        this.releaseUnused(instance);
      },
    };
    this.#retries[instance] = retry;
    this.#context.sharedTimer.add(retry);
  }
}
