/**
 * Hides timestamps that a database has generated, as with `DEFAULT now()`. They come from a real clock, and so differ in
 * every run. The callers' own clock is virtual, and years behind.
 */
import { dateNow } from '../../base/event-loop.ts';
import { START_MS } from '../runtime/clock.ts';

const TIMESTAMP = /(\d{4}-\d\d-\d\d)[T ]\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d(?::?\d\d)?)?/g;
/** Only the date is examined, because a timestamp may be in any time zone. */
const MARGIN_MS = 2 * 24 * 60 * 60 * 1000;

const isNear = (date: string, atMs: number) => Math.abs(Date.parse(date) - atMs) < MARGIN_MS;

/** Hides the timestamps of the real present. */
export function maskPresent(text: string): string {
  return text.replace(TIMESTAMP, (all, date: string) => (isNear(date, dateNow()) ? '<now>' : all));
}

/**
 * Also hides the virtual present, as in an ORM's `updatedAt`, and future dates that no caller has sent, as in
 * `now() + interval '30 days'`.
 */
export function maskTimestamps(text: string, wasSent: (date: string) => boolean): string {
  return maskPresent(text).replace(TIMESTAMP, (all, date: string) => {
    if (isNear(date, START_MS)) return '<now>';
    return Date.parse(date) > dateNow() && !wasSent(date) ? '<later>' : all;
  });
}
