/** Converts the lengths of time that users pass to milliseconds. It never reads the global `Temporal`, which some runtimes lack. */
import { describeWrongValue } from './option-value.ts';

/**
 * A length of time: a number of milliseconds, or a `Temporal.Duration`. A day counts as 24 hours, and a fraction of a millisecond
 * in a `Temporal.Duration` is rounded up. Weeks, months and years have no fixed length, and throw a `RangeError`.
 */
export type Duration = number | TemporalDuration;

/** The members of `Temporal.Duration` that tidelock uses, so that your project compiles with or without Temporal's types. */
export interface TemporalDuration {
  readonly years: number;
  readonly months: number;
  readonly weeks: number;
  total(unit: 'milliseconds'): number;
}

const CALENDAR_UNITS = ['years', 'months', 'weeks'] as const;

/** Also recognises the durations of a polyfill or another realm. */
export function isDuration(value: unknown): value is Duration {
  if (typeof value !== 'object' || value === null) return typeof value === 'number';
  return Reflect.get(value, Symbol.toStringTag) === 'Temporal.Duration';
}

/**
 * Returns anything but an object unchanged, for the caller's range check.
 * @throws RangeError for any other object, and for a duration without a fixed length
 */
export function toMs(name: string, given: Duration): number;
export function toMs(name: string, given: Duration | undefined): number | undefined;
export function toMs(name: string, given: Duration | undefined): number | undefined {
  if (typeof given !== 'object' || given === null) return given;
  if (!isDuration(given))
    throw new RangeError(describeWrongValue(name, 'a number of milliseconds or a Temporal.Duration', given));
  const unit = CALENDAR_UNITS.find((each) => given[each] !== 0);
  if (unit !== undefined)
    throw new RangeError(
      `${name} can't be ${given}, because ${unit} have no fixed length in Temporal. Use days or a smaller unit`,
    );
  return Math.ceil(given.total('milliseconds'));
}
