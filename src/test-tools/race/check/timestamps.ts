/** Hides the timestamps that differ between runs, or between schedules, only because of when a clock was read. */
import { realDateNow } from '../../../base/event-loop.ts';
import { maskCurrentTimestamps, maskDates } from '../runtime/timestamp-mask.ts';
import { listOutcomeValues, mapOutcomeValues, type Outcome } from './outcome.ts';

/** Matches an ISO timestamp, milliseconds since the epoch (also in the ID of a stream entry), or seconds. */
const TIMESTAMP_PATTERN = /\d{4}-\d\d-\d\dT[\d:.]+Z|(?<!\d)(?:\d{13}(?:-\d{1,3}\b)?|\d{10})(?!\d)/g;

/**
 * Hides the timestamps that a database may have generated: the present, and future dates that no caller has sent, as in
 * `now() + interval '30 days'`.
 */
export function maskDatabaseTimes(outcome: Outcome, startMs: number): Outcome {
  const wasSent = (date: string) =>
    outcome.listSentTexts().some(([caller, text]) => caller >= 0 && text.includes(date));
  const labelFuture = (date: string) =>
    Date.parse(date) > realDateNow() && !wasSent(date) ? '<later>' : undefined;
  return mapOutcomeValues(outcome, (text) =>
    maskDates(maskCurrentTimestamps(maskCurrentTimestamps(text), startMs), labelFuture),
  );
}

/** Whether `maskDatabaseTimes` hides a timestamp other than those that the changed rows already contained. */
export function hasNewDatabaseTime(outcome: Outcome, startMs: number): boolean {
  const removedRows = outcome.rowChanges.filter(({ countDelta }) => countDelta < 0);
  const oldValues = new Set(removedRows.flatMap(({ values }) => Object.values(values)));
  const rest = mapOutcomeValues(outcome, (text) => (oldValues.has(text) ? '' : text));
  return `${listOutcomeValues(rest)}` !== `${listOutcomeValues(maskDatabaseTimes(rest, startMs))}`;
}

/**
 * A caller that waits for a lock reads the virtual clock later than it would in a serial execution. This hides, in both
 * outcomes, the timestamps that differ by exactly such a delay.
 */
export function maskDelayedTimestamps(one: Outcome, other: Outcome): readonly [Outcome, Outcome] {
  if (one.clockTimesMs.length + other.clockTimesMs.length <= 2) return [one, other];
  const [ones, others] = [listTimestampOrigins(one), listTimestampOrigins(other)];
  const moved = new Set(
    ones.flatMap(({ text, origin }) =>
      others.some((each) => each.origin === origin && each.text !== text) ? [origin] : [],
    ),
  );
  if (moved.size === 0) return [one, other];
  const hidden = new Set(
    [...ones, ...others].flatMap(({ text, origin }) => (moved.has(origin) ? [text] : [])),
  );
  const mask = (text: string) => text.replace(TIMESTAMP_PATTERN, (all) => (hidden.has(all) ? '<time>' : all));
  return [mapOutcomeValues(one, mask), mapOutcomeValues(other, mask)];
}

/** For each timestamp and each instant at which it may have been computed, its value had no time passed. */
function listTimestampOrigins(
  outcome: Outcome,
): readonly { readonly text: string; readonly origin: number }[] {
  return [...new Set(listOutcomeValues(outcome).join().match(TIMESTAMP_PATTERN))].flatMap((text) => {
    const unitMs = text.length === 10 ? 1000 : 1;
    const value = text.includes('T') ? Date.parse(text) : Number.parseInt(text, 10);
    return outcome.clockTimesMs.map((ms) => ({ text, origin: value - Math.floor(ms / unitMs) }));
  });
}
