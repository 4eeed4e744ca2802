/** The length of a run as pictures show it, and a short format for times. */
import type { Verdict } from '../check/judge.ts';
import type { History } from '../history/history.ts';

/** Adds 5% after the last event, so that it isn't drawn at the very edge. */
const MARGIN = 1.05;

/**
 * Returns the time at which a picture ends, in µs (at least 1). After the last event, the lab keeps running to see
 * whether anything is left behind. That wait is cut off unless something happens during it.
 */
export function lengthOf({ events }: History, { violations }: Verdict): number {
  const endUs = events.at(-1)?.at ?? 0;
  const last = events.findLast(({ kind }) => kind !== 'healed' && kind !== 'end');
  const brokenUntilUs = violations.map(({ atUs, untilUs }) => Math.max(atUs, untilUs));
  return Math.max(1, Math.min(endUs, Math.ceil(MARGIN * Math.max(last?.at ?? 0, ...brokenUntilUs))));
}

/** Formats a time in seconds, rounded to milliseconds, such as `1.078 s`. */
export function formatSeconds(us: number): string {
  return `${(us / 1e6).toFixed(3)} s`;
}
