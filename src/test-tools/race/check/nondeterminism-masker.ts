/**
 * Leaves columns, headers, messages and calls that may only read out of the default check if they differ between two
 * runs of the same schedule, as `random()` does. The search can then still find a race in the rest, but can't pass.
 */
import { isPossibleWrite, nameOfWrite, type Write } from '../runtime/actor.ts';
import type { Gap } from '../runtime/gap.ts';
import { ERROR_MESSAGE_KEY } from './call-result.ts';
import type { Outcome } from './outcome.ts';

const describeHeaderOrErrorMessage = (name: string) =>
  name === ERROR_MESSAGE_KEY ? `the ${name}` : `the ${name} header`;

/** Names the part that a write belongs to. Writes that are certain have none, because they are never left out. */
function describeWrite(write: Write): string {
  if (write.kind === 'message') return 'the published messages';
  return isPossibleWrite(write) ? `the calls of ${nameOfWrite(write)}` : '';
}

export class NondeterminismMasker {
  /** The names of the parts. A column is `table.column`, and a table is listed if its number of changed rows differs. */
  readonly #ignoredPartNames = new Set<string>();

  get gap(): Gap | undefined {
    const names = [...this.#ignoredPartNames];
    if (names.length === 0) return undefined;
    return {
      kind: 'uncomparable value',
      problem: `${names.join(', ')} differed between two runs of the same schedule, and couldn't be compared`,
      remedy:
        'Reset that state in `setup` (for rows, set `restoreDatabase: true`). If it is meant to differ, check the outcome in `finally`',
    };
  }

  /** Compares two runs of one schedule. Returns whether it found anything new to leave out. */
  learnUnstableParts(first: Outcome, second: Outcome): boolean {
    const { size } = this.#ignoredPartNames;
    const compare = (name: string, list: (outcome: Outcome) => readonly unknown[]) => {
      const isStable = list(first).toSorted().join() === list(second).toSorted().join();
      if (!isStable) this.#ignoredPartNames.add(name);
      return isStable;
    };
    for (const { table, values } of [...first.rowChanges, ...second.rowChanges]) {
      const changes = ({ rowChanges }: Outcome) => rowChanges.filter((row) => row.table === table);
      if (!compare(table, (outcome) => [changes(outcome).length])) continue;
      for (const column of Object.keys(values))
        compare(`${table}.${column}`, (outcome) =>
          changes(outcome).map((row) => `${row.countDelta} ${row.values[column]}`),
        );
    }
    for (const name of [...first.resultDetails, ...second.resultDetails].flatMap(Object.keys))
      compare(describeHeaderOrErrorMessage(name), ({ resultDetails }) =>
        resultDetails.map((own, caller) => `${caller} ${own[name]}`),
      );
    for (const name of new Set([...first.writes, ...second.writes].map(describeWrite).filter(Boolean)))
      compare(name, ({ writes }) =>
        writes.flatMap((each) => (describeWrite(each) === name ? each.text : [])),
      );
    return this.#ignoredPartNames.size > size;
  }

  /** Like `learnUnstableParts`, but only for calls that may have no effect, such as a log line with the uptime. */
  learnUnstableCalls(first: Outcome, second: Outcome): boolean {
    const withCallsOf = ({ writes }: Outcome) => ({ ...first, writes: writes.filter(isPossibleWrite) });
    return this.learnUnstableParts(withCallsOf(first), withCallsOf(second));
  }

  mask(outcome: Outcome): Outcome {
    if (this.#ignoredPartNames.size === 0) return outcome;
    const keep = (values: Readonly<Record<string, string>>, toName: (key: string) => string) =>
      Object.fromEntries(Object.entries(values).filter(([key]) => !this.#ignoredPartNames.has(toName(key))));
    return {
      ...outcome,
      rowChanges: outcome.rowChanges
        .filter(({ table }) => !this.#ignoredPartNames.has(table))
        .map((row) => ({ ...row, values: keep(row.values, (column) => `${row.table}.${column}`) })),
      resultDetails: outcome.resultDetails.map((details) => keep(details, describeHeaderOrErrorMessage)),
      writes: outcome.writes.filter((write) => !this.#ignoredPartNames.has(describeWrite(write))),
    };
  }
}
