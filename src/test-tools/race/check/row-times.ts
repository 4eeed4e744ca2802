/**
 * Compares the timestamps in changed rows by their distance. They are hidden from the exact comparison, because a database's
 * clock keeps running between schedules. But a subscription that was extended twice is a month off, and not a few seconds.
 */
import type { RowTime } from '../database/row-changes.ts';
import { listTimestamps } from '../runtime/timestamp-mask.ts';
import type { Difference } from './difference.ts';
import type { Outcome } from './outcome.ts';

/** Two timestamps are the same if they differ by no more than this, plus the real and virtual time that has passed. */
const MAX_DISTANCE_MS = 10_000;
/** The same for two runs of one schedule. It allows for columns that only store seconds. */
const MAX_RERUN_DISTANCE_MS = 1_000;

/** Lists the timestamps of the values that differ between an outcome's rows and their masked form. */
export function listHiddenRowTimes(outcome: Outcome, masked: Outcome): readonly RowTime[] {
  return outcome.rowChanges.flatMap(({ table, countDelta, values }, at) =>
    Object.entries(values)
      .filter(([column, value]) => value !== masked.rowChanges[at]!.values[column])
      .flatMap(([column, value]) =>
        listTimestamps(value).map((text) => ({ table, column, countDelta, text })),
      ),
  );
}

/** Returns a difference for each column whose times are too far apart. The outcomes' rows must be equal otherwise. */
export function compareRowTimes(own: Outcome, serial: Outcome): readonly Difference[] {
  const [ones, others] = [own.rowTimes, serial.rowTimes];
  if (ones === undefined || others === undefined) return [];
  const marginMs = MAX_DISTANCE_MS + measurePassedMs([own, serial], ones.searchAtMs);
  const columns = new Map(ones.times.map((time) => [nameColumn(time), time]));
  return [...columns].flatMap(([timeColumn, { table, column }]) => {
    if (ones.unstableColumns.has(timeColumn)) return [];
    // A row that only one outcome has removed is one that only the other still has.
    const actual = [...select(own, timeColumn, 1), ...select(serial, timeColumn, -1)];
    const expected = [...select(serial, timeColumn, 1), ...select(own, timeColumn, -1)];
    const pair = actual.length === expected.length && findDistantPair(actual, expected, marginMs);
    if (!pair) return [];
    const [found, wanted] = pair.map((text) => [`{${column}: ${text}}`]);
    return { kind: 'rows', table, timeColumn, actual: found!, expected: wanted! } as const;
  });
}

/** Whether a second run of a schedule has stored the same times in a column, apart from the time between the runs. */
export function repeatsRowTimes(first: Outcome, rerun: Outcome, column: string): boolean {
  const passedMs = measurePassedMs([first, rerun], first.rowTimes?.scheduleAtMs ?? 0);
  return ([1, -1] as const).every((countDelta) => {
    const [ones, others] = [select(first, column, countDelta), select(rerun, column, countDelta)];
    return ones.length === others.length && !findDistantPair(ones, others, MAX_RERUN_DISTANCE_MS + passedMs);
  });
}

function measurePassedMs(outcomes: readonly Outcome[], sinceMs: number): number {
  const realMs = Math.max(...outcomes.map(({ rowTimes }) => rowTimes?.readAtMs ?? sinceMs)) - sinceMs;
  return realMs + Math.max(...outcomes.flatMap(({ clockTimesMs }) => clockTimesMs));
}

function nameColumn({ table, column }: RowTime): string {
  return `${table}.${column}`;
}

function select({ rowTimes }: Outcome, column: string, countDelta: 1 | -1): readonly string[] {
  return (rowTimes?.times ?? []).flatMap((each) =>
    each.countDelta === countDelta && nameColumn(each) === column ? each.text : [],
  );
}

/** Pairs the times in ascending order, and returns the last pair that is further apart than the margin. */
function findDistantPair(
  ones: readonly string[],
  others: readonly string[],
  marginMs: number,
): readonly [string, string] | undefined {
  const sort = (texts: readonly string[]) => texts.toSorted((a, b) => Date.parse(a) - Date.parse(b));
  const sortedOthers = sort(others);
  return sort(ones)
    .map((text, at) => [text, sortedOthers[at]!] as const)
    .findLast(([one, other]) => Math.abs(Date.parse(one) - Date.parse(other)) > marginMs);
}
