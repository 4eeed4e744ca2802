/**
 * Releases a lock at every instance that was asked for it, whether it is believed to hold the lock or not. Never
 * rejects. Each instance hands the lock to the first waiter in its queue. If there is none, one of the instances, the
 * notifier, publishes the release to other waiting clients; notifications from the
 * others would only repeat it. If the notifier did not hold the lock, or does not answer, the others publish it.
 */

import { type Claim, type Request, releaseRequest, unlockRequest } from '../instance/request.ts';
import type { Listener, RequestBatcher } from '../instance/request-batcher.ts';
import type { Timed } from '../instance/shared-timer.ts';
import { instanceTimeoutOf, patienceOf } from '../quorum/option.ts';
import type { PendingReleases } from '../quorum/pending-releases.ts';
import type { QuorumContext } from '../quorum/quorum-context.ts';
import { listenersOf, type ReleaseVerdict, readRelease, releasedIn } from '../round/release-vote.ts';

/** The result of {@link Lock.release}. Releasing an expired lock isn't an error: `wasHeld` is then false. */
export interface Release {
  /** Whether a quorum of servers still had the lock. If so, nobody else can have held it before the release. */
  readonly wasHeld: boolean;
  /** Each server's reply. */
  readonly verdicts: readonly ReleaseVerdict[];
}

/** How long the notifier has to answer. */
const NOTIFIER_TIMEOUT_MS = 10;

/** The lock that is released. */
export interface EndedLock {
  readonly claim: Claim;
  /** Called with the number of clients that the notifier has reached. */
  notified(listeners: number): void;
}

/** What is released, and how. */
export interface ReleaseTerms {
  readonly lock: EndedLock;
  readonly ttlMs: number;
  /** The instances that were asked for the lock; the others cannot hold it. */
  readonly asked: readonly number[];
  /** One of them, which holds the lock as far as is known. */
  readonly notifier: number;
  /** Undefined if none of the instances can still grant the claim. */
  readonly pendingReleases: PendingReleases | undefined;
  /** An exclusive lock on one resource that was free when it was requested, and has only been held for a moment. */
  readonly isUncontended: boolean;
  /** False for a lock that has expired or was lost: its result is not worth waiting for. */
  readonly isValid: boolean;
  /** When the release begins, by the monotonic clock. */
  readonly nowMs: number;
}

/**
 * Resolves when a quorum has released the lock, when that has become impossible, or when the instances' time is over.
 */
export function releaseClaim(context: QuorumContext, terms: ReleaseTerms): Promise<Release> {
  return new Promise((resolve) => new ClaimRelease(context, terms, resolve).send());
}

class ClaimRelease implements Timed {
  /** First the time of the notifier, then that of all instances. */
  dueAtMs: number;
  readonly #context: QuorumContext;
  readonly #terms: ReleaseTerms;
  readonly #resolve: (release: Release) => void;
  /** What each instance has answered. */
  readonly #answers: unknown[] = [];
  readonly #endMs: number;
  readonly #resources: number;
  /** How many more instances must have released all resources, so that a quorum has held them. */
  #missing: number;
  #others: number;
  #isDecided = false;
  #hasNotified = false;

  constructor(context: QuorumContext, terms: ReleaseTerms, resolve: (release: Release) => void) {
    this.#context = context;
    this.#terms = terms;
    this.#resolve = resolve;
    this.#resources = terms.lock.claim.resources.length;
    this.#missing = context.quorum.votes;
    this.#others = context.batchers.length - terms.asked.length;
    this.#endMs = terms.nowMs + instanceTimeoutOf(context.settings, terms.ttlMs);
    this.dueAtMs = Math.min(terms.nowMs + NOTIFIER_TIMEOUT_MS, this.#endMs);
  }

  /** The notifier comes last, so that the clients that it wakes find the lock free at the others. */
  send(): void {
    const { lock, notifier, ttlMs, isUncontended } = this.#terms;
    const requestOf = isUncontended ? unlockRequest : releaseRequest;
    const { claim } = lock;
    this.#sendToOthers(requestOf(claim, 'queue', ttlMs), this.#hear);
    this.#send(notifier, requestOf(claim, 'if-held', ttlMs), (answer, index) =>
      this.#hearNotifier(answer, index),
    );
    this.#context.sharedTimer.add(this);
  }

  /** The time of the notifier is over, or that of all instances. */
  onDue(): void {
    if (!this.#hasNotified) {
      this.#hasNotified = true;
      this.#notifyAgain();
      this.#terms.lock.notified(0);
    }
    if (this.#isDecided) return;
    const endMs = this.dueAtMs < this.#endMs ? this.#endMs : this.#patientEndMs();
    if (this.dueAtMs >= endMs || this.#context.sharedTimer.isClosing) this.#decide();
    else {
      this.dueAtMs = endMs;
      this.#context.sharedTimer.add(this);
    }
  }

  /** Slow answers are waited for, unless the clients of so many instances know that they are disconnected. */
  #patientEndMs(): number {
    const { batchers, settings } = this.#context;
    const { asked, nowMs, ttlMs, isValid } = this.#terms;
    if (!isValid) return this.#endMs;
    const expected = asked.filter(
      (index) =>
        this.#answers[index] === undefined && batchers[index]?.instance.connectionError?.() === undefined,
    );
    return expected.length < this.#missing ? this.#endMs : nowMs + Math.min(patienceOf(settings, 0), ttlMs);
  }

  /** Most answers: an instance has released all resources, which does not decide it yet. */
  readonly #hear = (answer: unknown, index: number): void => {
    if (answer === this.#resources && this.#missing > 1) {
      this.#missing--;
      this.#answers[index] = answer;
    } else this.#weigh(answer, index);
  };

  #hearNotifier(answer: unknown, index: number): void {
    this.#hasNotified = true;
    if (this.#isDecided) this.#context.sharedTimer.delete(this);
    this.#terms.lock.notified(listenersOf(answer));
    if (releasedIn(answer) !== this.#resources) this.#notifyAgain();
    this.#hear(answer, index);
  }

  #weigh(answer: unknown, index: number): void {
    if (this.#isDecided) return;
    const { instances, votes } = this.#context.quorum;
    this.#answers[index] = answer;
    if (releasedIn(answer) === this.#resources) this.#missing--;
    else this.#others++;
    if (this.#missing === 0 || this.#others > instances - votes) this.#decide();
  }

  #decide(): void {
    const { batchers, sharedTimer } = this.#context;
    const { asked } = this.#terms;
    this.#isDecided = true;
    if (this.#hasNotified) sharedTimer.delete(this);
    const verdicts: ReleaseVerdict[] = [];
    for (let index = 0; index < batchers.length; index++) {
      const { name } = (batchers[index] as RequestBatcher).instance;
      const answer = this.#answers[index];
      if (answer !== undefined) verdicts.push(readRelease(name, answer, this.#resources));
      else verdicts.push({ instance: name, kind: asked.includes(index) ? 'unanswered' : 'not-asked' });
    }
    this.#resolve({ wasHeld: this.#missing === 0, verdicts });
  }

  /** The notifier has failed: the others publish the release. */
  #notifyAgain(): void {
    this.#sendToOthers(releaseRequest(this.#terms.lock.claim, 'always', 0), () => {});
  }

  #sendToOthers(request: Request, listener: Listener): void {
    const { asked, notifier } = this.#terms;
    for (let i = 0; i < asked.length; i++)
      if (asked[i] !== notifier) this.#send(asked[i] as number, request, listener);
  }

  #send(index: number, request: Request, listener: Listener): void {
    const { pendingReleases } = this.#terms;
    if (pendingReleases !== undefined) pendingReleases.send(index, request, listener);
    else this.#context.batchers[index]?.send(request, listener);
  }
}
