/**
 * Limits the trust in a lock whose TTL exceeds the grace period. A server that loses such a lock grants it again one grace period
 * later. So the holder only relies on it for that long after sending the last request that a quorum has confirmed.
 */
import { driftAllowanceMs } from '../core/ballot.ts';
import { type ClockReading, elapsedMs, readClocks } from '../core/validity.ts';
import type { QuorumContext } from '../voting/quorum-context.ts';

type Collaborators = Pick<QuorumContext, 'settings' | 'quorum' | 'safeguards' | 'restartPolicy'>;

/** Whether a lock with this TTL needs confirmations to stay trusted. */
export function isLongTtl({ safeguards, restartPolicy }: Collaborators, ttlMs: number): boolean {
  return ttlMs > safeguards.protectedTtlMs && restartPolicy.mode !== 'nothing';
}

/** Returns how long a confirmation can be trusted, from when it was sent. */
export function trustPeriodMs(context: Collaborators): number {
  const { protectedTtlMs } = context.safeguards;
  return protectedTtlMs - driftAllowanceMs(context, protectedTtlMs);
}

/**
 * A series of polls of one record that all servers have confirmed without a grace period, each within the trust period of the one
 * before. A loss in that time would have shown as a grace period, so these polls also vouch for the record's other locks.
 */
export class CleanPolls {
  readonly #context: Collaborators;
  #series: { readonly firstAnsweredAt: ClockReading; lastSentAt: ClockReading } | undefined;

  constructor(context: Collaborators) {
    this.#context = context;
  }

  add(sentAt: ClockReading): void {
    const now = readClocks(this.#context.settings.world);
    if (this.#series === undefined || !this.#isWithinTrust(this.#series.lastSentAt, now))
      this.#series = { firstAnsweredAt: now, lastSentAt: sentAt };
    else this.#series.lastSentAt = laterOf(this.#series.lastSentAt, sentAt);
  }

  /** Returns the latest time at which a lock that was confirmed at `confirmedAt` is known to have been on its servers. */
  vouchFor(confirmedAt: ClockReading): ClockReading {
    return laterOf(confirmedAt, this.lastPollCovering(confirmedAt));
  }

  /** Returns when the last poll was sent, unless there is a gap between the series and that confirmation. */
  lastPollCovering(confirmedAt: ClockReading): ClockReading | undefined {
    const series = this.#series;
    return series && this.#isWithinTrust(confirmedAt, series.firstAnsweredAt) ? series.lastSentAt : undefined;
  }

  #isWithinTrust(from: ClockReading, to: ClockReading): boolean {
    return elapsedMs(from, to) < trustPeriodMs(this.#context);
  }
}

export function laterOf(a: ClockReading, b: ClockReading | undefined): ClockReading {
  return b !== undefined && b.monotonicMs > a.monotonicMs ? b : a;
}
