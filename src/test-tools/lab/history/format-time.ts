/** Formats times that are given in microseconds. */
import { US_PER_MS, US_PER_S } from '../../../base/clock/time-units.ts';

/** Formats a timestamp in seconds, such as `15.600 s`, with six decimals if three would lose precision. */
export function formatInstant(us: number): string {
  if (!Number.isFinite(us)) return 'never';
  return `${(us / US_PER_S).toFixed(us % US_PER_MS === 0 ? 3 : 6)} s`;
}

/** Formats a duration with three significant digits: `2.45 s`, `513 ms`, `12 µs`. */
export function formatDuration(us: number): string {
  if (!Number.isFinite(us)) return 'forever';
  const size = Math.abs(us);
  if (size >= US_PER_S) return `${formatSignificantDigits(us / US_PER_S)} s`;
  if (size >= US_PER_MS) return `${formatSignificantDigits(us / US_PER_MS)} ms`;
  return `${us} µs`;
}

function formatSignificantDigits(value: number): string {
  return Math.abs(value) >= 1000 ? String(Math.round(value)) : String(Number(value.toPrecision(3)));
}
