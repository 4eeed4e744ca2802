/**
 * Decides what it means that a release hasn't found its lock. A lock that is held briefly is never confirmed, so nothing else
 * can tell its holder of a loss.
 *
 * A healthy lock is missing too if its release arrives after the TTL, or runs twice. So an answer is only evidence if it comes
 * before the holder's deadline, from a checked server, and without a reconnect or another release in between.
 *
 * In a quorum, a release reaches the servers one after another. The caller that gets the lock through it can reclaim the lock on a
 * server in a grace period before the release arrives there. So a server proves nothing if it has reported one since the last renewal.
 */

import type { Holder } from '../core/holder-requests.ts';
import { isQuorum } from '../core/quorum.ts';
import { readClocks, remainingMs } from '../core/validity.ts';
import type { Verdict } from '../error.ts';
import type { MissingLock } from '../message/release-reply.ts';
import type { Grant } from '../voting/grant.ts';
import { countReconnects, type QuorumContext } from '../voting/quorum-context.ts';

/** The lock that is being released. Each method is called at most once, possibly after the release has resolved. */
export interface LossListener {
  readonly holder: Holder;
  readonly grant: Grant;
  /** Called when enough servers lack the lock that another client could have acquired it. */
  onFoundLost(verdicts: readonly Verdict[]): void;
  /** Called afterwards, if enough of them also show that another client has. */
  onFoundTaken(verdicts: readonly Verdict[]): void;
}

interface ReleaseFacts {
  /** The result of `countReconnects` when the release began. */
  readonly reconnectCount: number;
  /** How many servers were never asked for the lock. They are free to grant it to anyone. */
  readonly spareCount: number;
}

export class ReleaseEvidence {
  readonly #context: QuorumContext;
  readonly #lock: LossListener;
  readonly #facts: ReleaseFacts;
  /** The servers that lacked the lock while they could grant it. */
  readonly #verdicts: Verdict[] = [];
  /** How many of those have granted it to a later holder. */
  #successorCount = 0;

  constructor(context: QuorumContext, lock: LossListener, facts: ReleaseFacts) {
    this.#context = context;
    this.#lock = lock;
    this.#facts = facts;
  }

  /** Whether this many further answers could still show a later holder. */
  mayFindSuccessor(answerCount: number): boolean {
    const count = this.#successorCount;
    return this.#verdicts.length > 0 && !this.#isQuorum(count) && this.#isQuorum(count + answerCount);
  }

  add(missing: MissingLock | undefined, index: number): void {
    if (missing === undefined || !this.#isTrustworthy(index)) return;
    const { batchers, hasCluster } = this.#context;
    const { token, deadline } = this.#lock.holder;
    // A renewal on a cluster doesn't report a grace period.
    const { since } = (hasCluster ? this.#lock.grant : deadline).lease;
    // Readers raise the counter too, so it proves nothing to another reader.
    const counter = deadline.claim.mode === 'shared' ? 0 : missing.counter;
    const hasSuccessor = Math.max(missing.holderToken, counter) > token;
    const isLoss =
      batchers.length === 1
        ? missing.server !== 'paused' || hasSuccessor
        : missing.server === 'open' && batchers[index]!.graceSeenAtMs < since.monotonicMs;
    if (!isLoss) return;
    const verdicts = this.#verdicts;
    verdicts.push({ instance: batchers[index]!.instance.name, kind: 'lost' });
    if (this.#completesQuorum(verdicts.length)) this.#lock.onFoundLost([...verdicts]);
    if (hasSuccessor && this.#completesQuorum(++this.#successorCount)) this.#lock.onFoundTaken([...verdicts]);
  }

  #isTrustworthy(index: number): boolean {
    const { batchers, settings } = this.#context;
    const { lease, claim } = this.#lock.holder.deadline;
    const batcher = batchers[index]!;
    return (
      batcher.instance.showsResends?.() === true &&
      countReconnects(this.#context) === this.#facts.reconnectCount &&
      !this.#lock.grant.pendingReleases.extraReleases.includes(index) &&
      batcher.hasChecked(claim.resources[0]!.lock) &&
      remainingMs(lease, readClocks(settings.world)) > 0
    );
  }

  #completesQuorum(count: number): boolean {
    return this.#isQuorum(count) && !this.#isQuorum(count - 1);
  }

  #isQuorum(count: number): boolean {
    return count > 0 && isQuorum(this.#context.quorum, count + this.#facts.spareCount);
  }
}
