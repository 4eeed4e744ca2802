/**
 * Limits the trust in a lock whose TTL exceeds the grace period. A server that loses such a lock grants it again one grace period
 * later. So the holder only relies on it for that long after the last time at which a quorum is known to have stored it.
 */
import { driftAllowanceMs } from '../core/ballot.ts';
import type { Deadline } from '../core/deadline.ts';
import { type ClockReading, elapsedMs, type Lease } from '../core/validity.ts';
import type { Verdict } from '../error.ts';
import type { QuorumContext } from '../voting/quorum-context.ts';

/** Whether a lock with this TTL needs confirmations to stay trusted. */
export function isLongTtl({ safeguards, restartPolicy }: QuorumContext, ttlMs: number): boolean {
  return ttlMs > safeguards.protectedTtlMs && restartPolicy.mode !== 'nothing';
}

/** Returns how long a confirmation can be trusted, from when it was sent. */
export function trustPeriodMs(context: QuorumContext): number {
  const { protectedTtlMs } = context.safeguards;
  return protectedTtlMs - driftAllowanceMs(context, protectedTtlMs);
}

/**
 * A series of polls that one server has confirmed for one record without naming a grace period, each within the trust period of
 * the one before. Data loss in that time would have shown as a grace period, so the server has kept all locks of that record.
 */
export class CleanPolls {
  readonly #context: QuorumContext;
  #series: { readonly firstAnsweredAt: ClockReading; lastSentAt: ClockReading } | undefined;

  constructor(context: QuorumContext) {
    this.#context = context;
  }

  /** Identifies the series. Undefined if there is none that a poll could still continue. */
  findRunningSeries(now: ClockReading): object | undefined {
    const series = this.#series;
    return series && isWithinTrust(this.#context, series.lastSentAt, now) ? series : undefined;
  }

  add(sentAt: ClockReading, now: ClockReading): void {
    if (this.#series !== undefined && isWithinTrust(this.#context, this.#series.lastSentAt, now))
      this.#series.lastSentAt = laterOf(this.#series.lastSentAt, sentAt);
    else this.#series = { firstAnsweredAt: now, lastSentAt: sentAt };
  }

  /** Whether the polls vouch for a lock that the server stored at `storedAt`, because no grace period fits in between. */
  covers(storedAt: ClockReading): boolean {
    return this.#series !== undefined && isWithinTrust(this.#context, storedAt, this.#series.firstAnsweredAt);
  }

  /** Returns the latest time at which the server is known to have kept a lock that it stored at `storedAt`. */
  vouchFor(storedAt: ClockReading): ClockReading {
    return this.covers(storedAt) ? laterOf(storedAt, this.#series?.lastSentAt) : storedAt;
  }
}

/** A grant or an extension. */
export interface WonRound {
  readonly lease: Lease;
  readonly verdicts: readonly Verdict[];
}

/**
 * Tracks the servers that are known to store a lock until the end of its current lease. Polls only vouch for the lock on those.
 * Only a request that writes the TTL is evidence: a server that merely has the lock may have missed its last extension.
 */
export class KnownCopies {
  readonly #deadline: Deadline;
  #lease: Lease | undefined;
  /** For each server, when the last request was sent that has stored the lock there under `#lease`. */
  #storedAt: (ClockReading | undefined)[] = [];
  #countedRound: WonRound | undefined;

  constructor(deadline: Deadline) {
    this.#deadline = deadline;
  }

  storedAt(instance: number): ClockReading | undefined {
    return this.#lease === this.#deadline.lease ? this.#storedAt[instance] : undefined;
  }

  /** Counts the votes of a round, once. */
  addRound(round: WonRound): void {
    if (round === this.#countedRound) return;
    this.#countedRound = round;
    for (const [instance, { kind }] of round.verdicts.entries())
      if (kind === 'granted') this.add(instance, round.lease, round.lease.since);
  }

  /** @param lease the lease whose TTL the request has carried */
  add(instance: number, lease: Lease, sentAt: ClockReading): void {
    if (lease !== this.#deadline.lease) return;
    if (lease !== this.#lease) [this.#lease, this.#storedAt] = [lease, []];
    this.#storedAt[instance] = laterOf(sentAt, this.#storedAt[instance]);
  }

  /** Forgets a copy that a request has found missing, unless a later one has stored it again. */
  remove(instance: number, sentAt: ClockReading): void {
    if (laterOf(sentAt, this.#storedAt[instance]) === sentAt) this.#storedAt[instance] = undefined;
  }
}

export function isWithinTrust(context: QuorumContext, from: ClockReading, to: ClockReading): boolean {
  return elapsedMs(from, to) < trustPeriodMs(context);
}

export function laterOf(a: ClockReading, b: ClockReading | undefined): ClockReading {
  return b !== undefined && b.monotonicMs > a.monotonicMs ? b : a;
}
