/** Finds and hides the timestamps in a text, which differ between two schedules of the same outcome. */
import { realDateNow } from '../../../base/event-loop.ts';

const TIMESTAMP_PATTERN = /(\d{4}-\d\d-\d\d)[T ]\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d(?::?\d\d)?)?/g;
/** Only the date of a timestamp is examined, because it may be in any time zone. */
const CURRENT_DATE_MARGIN_MS = 2 * 24 * 60 * 60 * 1000;

/** Replaces each timestamp for whose date `label` returns a string. */
export function maskDates(text: string, label: (date: string) => string | undefined): string {
  return text.replace(TIMESTAMP_PATTERN, (all, date: string) => label(date) ?? all);
}

export function listTimestamps(text: string): readonly string[] {
  return text.match(TIMESTAMP_PATTERN) ?? [];
}

/** Hides the timestamps of the present, such as those that a database generates for `DEFAULT now()`. */
export function maskCurrentTimestamps(text: string, nowMs = realDateNow()): string {
  return maskDates(text, (date) =>
    Math.abs(Date.parse(date) - nowMs) < CURRENT_DATE_MARGIN_MS ? '<now>' : undefined,
  );
}
