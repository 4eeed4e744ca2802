/** Reads the TTLs that a library really sends. Many locks ignore the one that they are asked for. */

import { MS_PER_S } from '../../../base/clock/time-units.ts';
import { type LabEvent, NO_EXPIRY_US } from './event.ts';

/** Two TTLs are the same if they differ by at most this fraction, which allows for clock drift and rounding. */
const TTL_TOLERANCE = 0.1;

export function isSameTtl(one: number, other: number): boolean {
  return Math.abs(one - other) <= other * TTL_TOLERANCE;
}

/** Returns the distinct TTLs that clients gave their own keys, in microseconds. */
export function listSentTtlsUs(events: readonly LabEvent[]): readonly number[] {
  const ttls = new Set<number>();
  for (const event of events) {
    if (event.kind !== 'key-granted' && event.kind !== 'key-extended') continue;
    const { at, by, untilUs = NO_EXPIRY_US } = event;
    if (by === undefined && untilUs < NO_EXPIRY_US) ttls.add(untilUs - at);
  }
  return [...ttls];
}

/**
 * Returns the longest TTL that the library has chosen itself, if it exceeds the requested ones. Passing milliseconds
 * where Redis expects seconds is a mistake, not a choice.
 */
export function findOwnTtlUs(events: readonly LabEvent[]): number | undefined {
  const asked = [...new Set(events.flatMap((event) => ('ttlUs' in event ? event.ttlUs : [])))];
  const askedUs = Math.max(0, ...asked);
  const longestUs = listSentTtlsUs(events)
    .filter((sentUs) => !asked.some((us) => isSameTtl(sentUs, us * MS_PER_S)))
    .reduce((one, other) => Math.max(one, other), 0);
  return longestUs > askedUs && !isSameTtl(longestUs, askedUs) ? longestUs : undefined;
}
