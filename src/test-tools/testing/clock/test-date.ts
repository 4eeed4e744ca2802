/** Reads the date that a test has set, without disturbing its spies and stubs. */
import { realDateNow } from '../../../base/event-loop.ts';

/** `Date.now`, or a mock function in its place. */
interface DateNow {
  (): unknown;
  /** Jest and Vitest. */
  getMockImplementation?(): (() => unknown) | undefined;
  readonly isSinonProxy?: boolean;
  readonly defaultBehavior?: { invoke(self: unknown, args: readonly unknown[]): unknown } | null;
}

/** Returns the test's time in whole milliseconds, or `undefined` if its stub of `Date` doesn't tell a time. */
export function readTestDate(date: DateConstructor): number | undefined {
  try {
    if (date.now === realDateNow) return realDateNow();
    const ms = Math.floor(Number(peekAtNow(date)));
    return Number.isSafeInteger(ms) ? ms : undefined;
  } catch {
    // The stub is meant for the code under test. It may throw, or lack `now`.
    return undefined;
  }
}

/** Calls a mock's implementation directly. Calling the mock would count as a call, and use up a one-time value. */
function peekAtNow(date: DateConstructor): unknown {
  const now: DateNow = date.now;
  if (now.getMockImplementation !== undefined)
    return now.getMockImplementation()?.call(date) ?? construct(date);
  return now.isSinonProxy ? (now.defaultBehavior?.invoke(date, []) ?? construct(date)) : date.now();
}

function construct(date: DateConstructor): Date | undefined {
  return 'getMockImplementation' in date || 'isSinonProxy' in date ? undefined : new date();
}
