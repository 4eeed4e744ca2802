/**
 * Leaves columns out of the default check if they differ between two runs of the same schedule, as `random()` does. The
 * check is weaker then, so the search is reported as incomplete.
 */
import type { RowChange } from '../database/row-changes.ts';
import type { Outcome } from './outcome.ts';

export class UnstableRows {
  /** Columns as `table.column`, and tables whose number of changed rows differs. */
  readonly #ignored = new Set<string>();

  get gap(): string | undefined {
    if (this.#ignored.size === 0) return undefined;
    return `${[...this.#ignored].join(', ')} differed between two runs of the same schedule, and couldn't be compared. Set \`restoreDatabase: true\`, reset the rows in \`setup\`, or check them in \`finally\``;
  }

  /** Compares the rows of two runs of one schedule. Returns whether it found anything new to leave out. */
  learn(first: readonly RowChange[], second: readonly RowChange[]): boolean {
    const { size } = this.#ignored;
    for (const table of new Set([...first, ...second].map((change) => change.table))) {
      const [one, other] = [first, second].map((all) => all.filter((change) => change.table === table)) as [
        RowChange[],
        RowChange[],
      ];
      const list = (changes: readonly RowChange[], column: string) =>
        changes
          .map(({ count, values }) => `${count} ${values[column]}`)
          .sort()
          .join();
      if (one.length !== other.length) this.#ignored.add(table);
      else
        for (const column of one.flatMap(({ values }) => Object.keys(values)))
          if (list(one, column) !== list(other, column)) this.#ignored.add(`${table}.${column}`);
    }
    return this.#ignored.size > size;
  }

  mask(outcome: Outcome): Outcome {
    if (this.#ignored.size === 0) return outcome;
    const rows = outcome.rows
      .filter(({ table }) => !this.#ignored.has(table))
      .map(({ table, count, values }) => {
        const kept = Object.entries(values).filter(([column]) => !this.#ignored.has(`${table}.${column}`));
        return { table, count, values: Object.fromEntries(kept) };
      });
    return { ...outcome, rows };
  }
}
