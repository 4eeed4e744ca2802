/**
 * Keeps a held lock on all instances, without extending it or keeping the process alive.
 *
 * It copies the lock to the instances that weren't needed to win it, and periodically asks all of them to confirm it. On a
 * server that is in its grace period, that request reclaims the lock, which is how a lock whose TTL exceeds the grace
 * period survives data loss. The replies also tell a holder if its lock was removed. Without replies, it relies on the TTL.
 */
import type { Timer } from '../../../base/world.ts';
import type { Holder } from '../core/holder.ts';
import { isUnavailableVote, parseExtensionVote, parseVote } from '../core/vote.ts';
import type { Verdict } from '../failure/error.ts';
import type { QuorumContext } from '../quorum/quorum-context.ts';

const MAX_CONFIRMATION_INTERVAL_MS = 2_000;
/** A holder confirms its lock at least this many times within one grace period. */
const CONFIRMATIONS_PER_GRACE_PERIOD = 4;
/** An instance that has left this many requests unanswered is skipped, so that they don't pile up in its client. */
const MAX_UNANSWERED_CONFIRMATIONS = 8;

/** The lock to keep. */
export interface MaintainedLock {
  readonly holder: Holder;
  readonly isHeld: boolean;
  /** Called when an instance has stored the lock, or confirms that it has it. */
  onStoredAtInstance(instance: number): void;
  markLost(verdicts: readonly Verdict[]): void;
}

export class LockMaintainer {
  readonly #context: QuorumContext;
  readonly #lock: MaintainedLock;
  readonly #unansweredCountByInstance: number[] = [];
  #timer: Timer | undefined;

  constructor(context: QuorumContext, lock: MaintainedLock) {
    this.#context = context;
    this.#lock = lock;
  }

  /** Copies the lock to these instances, so that more than a bare quorum holds it. */
  copyToInstances(missing: readonly number[]): void {
    const request = missing.length > 0 ? this.#lock.holder.copy() : undefined;
    if (request === undefined) return;
    for (const index of missing)
      this.#context.batchers[index]?.send(request, (answer) => {
        const vote = parseVote(answer);
        if (isUnavailableVote(vote)) this.#context.batchers[index]?.markSuspected();
        if (vote.kind === 'granted') this.#lock.onStoredAtInstance(index);
      });
  }

  /** Schedules the next confirmation. */
  scheduleConfirmation(): void {
    const { settings, restartPolicy, safeguards } = this.#context;
    this.#timer?.cancel();
    if (!this.#lock.isHeld || !safeguards.reasserts) return;
    const intervalMs = Math.min(
      MAX_CONFIRMATION_INTERVAL_MS,
      restartPolicy.graceMs / CONFIRMATIONS_PER_GRACE_PERIOD,
    );
    this.#timer = settings.world.setTimer(
      () => this.confirmLockHeld(MAX_UNANSWERED_CONFIRMATIONS),
      intervalMs,
    );
  }

  /** Asks the instances to confirm that they still have the lock, and schedules the next confirmation. */
  confirmLockHeld(maxUnanswered = Number.POSITIVE_INFINITY): void {
    const { batchers, quorum, safeguards } = this.#context;
    const request = this.#lock.isHeld && safeguards.reasserts ? this.#lock.holder.confirmation() : undefined;
    if (request === undefined) return;
    const verdicts = batchers.map(
      ({ instance }): Verdict => ({ instance: instance.name, kind: 'unanswered' }),
    );
    this.scheduleConfirmation();
    batchers.forEach((batcher, index) => {
      const unanswered = this.#unansweredCountByInstance[index] ?? 0;
      if (unanswered >= maxUnanswered) return;
      this.#unansweredCountByInstance[index] = unanswered + 1;
      batcher.send(request, (answer) => {
        const vote = parseExtensionVote(answer);
        this.#unansweredCountByInstance[index] = 0;
        verdicts[index] = { instance: batcher.instance.name, ...vote };
        if (vote.kind === 'granted') this.#lock.onStoredAtInstance(index);
        // Until a quorum of instances reports that they no longer have the lock, no other client can acquire it.
        if (verdicts.filter(({ kind }) => kind === 'lost').length >= quorum.votes)
          this.#lock.markLost(verdicts);
      });
    });
  }

  stop(): void {
    this.#timer?.cancel();
  }
}
