/** Computes how much of a run a picture shows, and formats times in seconds. */
import type { Verdict } from '../check/check-run.ts';
import type { History } from '../history/history.ts';

/** Adds 5% after the last event, so that it isn't drawn at the very edge. */
const END_PADDING_FACTOR = 1.05;

/**
 * Returns the time at which a picture ends, in µs (at least 1). After the clients finish, the lab keeps running to
 * detect leftover keys and timers. The picture omits that period unless something happens in it.
 */
export function pictureEndUs({ events }: History, { violations }: Verdict): number {
  const endUs = events.at(-1)?.at ?? 0;
  const last = events.findLast(({ kind }) => kind !== 'healed' && kind !== 'end');
  const brokenUntilUs = violations.map(({ atUs, untilUs }) => Math.max(atUs, untilUs));
  return Math.max(
    1,
    Math.min(endUs, Math.ceil(END_PADDING_FACTOR * Math.max(last?.at ?? 0, ...brokenUntilUs))),
  );
}

/** Formats a time in seconds, rounded to milliseconds, such as `1.078 s`. */
export function formatSeconds(us: number): string {
  return `${(us / 1e6).toFixed(3)} s`;
}
