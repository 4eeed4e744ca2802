/**
 * Compares the TTLs that a lock sends with those that it is asked for, over all runs of a search. The checks take a
 * lock's own TTL on trust, so a wrong one would otherwise pass without a word.
 */

import { MS_PER_S, US_PER_MS } from '../../../base/clock/time-units.ts';
import { formatDuration } from '../history/format-time.ts';
import type { History } from '../history/history.ts';

/** Late calls last up to this many requested TTLs, so they never outlast a key that lives longer. */
const MAX_TTL_RATIO = 1.5;

interface SentTtl {
  readonly sentUs: number;
  readonly askedUs: number;
}

export class TtlValidator {
  readonly #library: string;
  /** The first TTL that was too long for the run's faults. */
  #longTtl: SentTtl | undefined;
  /** The first renewal that looked like a number of seconds, and whether any other didn't. */
  #shortRenewal: SentTtl | undefined;
  #hasFullRenewal = false;
  #hasExtendSucceeded = false;

  constructor(library: string) {
    this.#library = library;
  }

  addRun({ header, events }: History): void {
    const askedUs = events.find((event) => event.kind === 'acquire')?.ttlUs;
    if (askedUs === undefined) return;
    const { ownTtlUs = 0 } = header.promises;
    if (ownTtlUs > askedUs * MAX_TTL_RATIO) this.#longTtl ??= { sentUs: ownTtlUs, askedUs };
    this.#addRenewals(events, askedUs);
  }

  /** Only looks at locks with only a TTL, and only while they are in use: a release may shorten the TTL on purpose. */
  #addRenewals(events: History['events'], askedUs: number): void {
    const inUse = new Set<string>();
    const extendCalls = new Set<number>();
    for (const event of events) {
      if (event.kind === 'extend') extendCalls.add(event.op);
      else if (event.kind === 'leave') inUse.delete(`${event.client}/${event.lock}`);
      else if (event.kind === 'granted' && event.isTtlOnly) {
        if (extendCalls.has(event.op)) this.#hasExtendSucceeded = true;
        else inUse.add(`${event.client}/${event.op}`);
      } else if (event.kind === 'key-extended' && event.by === undefined && inUse.has(event.owner))
        this.#addRenewal({ sentUs: (event.untilUs ?? Number.POSITIVE_INFINITY) - event.at, askedUs });
    }
  }

  #addRenewal({ sentUs, askedUs }: SentTtl): void {
    // Redis keeps a key throughout the millisecond in which it expires.
    const sentMs = Math.max(1, Math.floor(sentUs / US_PER_MS));
    const askedSeconds = Math.ceil(askedUs / US_PER_MS / MS_PER_S);
    if (sentMs > askedSeconds + 1) this.#hasFullRenewal = true;
    else this.#shortRenewal ??= { sentUs: Math.min(sentMs, askedSeconds) * US_PER_MS, askedUs };
  }

  /** Explains why a pass would mean nothing. Work is assumed to end within the TTL, so each renewal would end it. */
  get problemDescription(): string | undefined {
    if (this.#shortRenewal === undefined || this.#hasFullRenewal) return undefined;
    const { sentUs, askedUs } = this.#shortRenewal;
    return `${this.#library} acquired a lock for ${formatDuration(askedUs)}, but renewed it with a TTL of only ${formatDuration(sentUs)}. Check that it doesn't pass seconds where Redis expects milliseconds.`;
  }

  get gaps(): readonly string[] {
    const library = this.#library;
    const gaps: string[] = [];
    if (this.#longTtl !== undefined) {
      const { sentUs, askedUs } = this.#longTtl;
      gaps.push(
        `${library} set a TTL of about ${formatDuration(sentUs)} when it was asked for ${formatDuration(askedUs)}. Check its unit. Faults are sized by the requested TTL, so none outlasted the key. Make your lock use the ttlMs that it is given. If it adds a margin on purpose, pass a TTL of at least twice that margin, as in space: { ttlMs: [30_000] }.`,
      );
    }
    if (this.#hasExtendSucceeded && !this.#hasFullRenewal && this.#shortRenewal === undefined)
      gaps.push(
        `Calls to extend succeeded for ${library}, but none changed its key's TTL. Check that it renews the key.`,
      );
    return gaps;
  }
}
