/** Writes coverage in Istanbul's JSON format, from which nyc can generate other reports. */
import type { FileCoverage } from './file-coverage.ts';

const entries = <Item, Value>(items: readonly Item[], value: (item: Item) => Value): Record<string, Value> =>
  Object.fromEntries(items.map((item, i) => [i, value(item)]));

/** Adds to each item its index among the items on the same line. */
function numbered<Item extends { readonly line: number }>(
  items: readonly Item[],
): readonly (Item & { readonly index: number })[] {
  const counts = new Map<number, number>();
  return items.map((item) => {
    const index = counts.get(item.line) ?? 0;
    counts.set(item.line, index + 1);
    return { ...item, index };
  });
}

/** @param root the project directory */
export function istanbulOf(files: readonly FileCoverage[], root: string): string {
  // Istanbul merges entries by location, so each item on a line needs a different column.
  const range = (line: number, column = 0): object => ({
    start: { line, column },
    end: { line, column: Number.MAX_SAFE_INTEGER },
  });
  const all = files.map((file) => {
    const { lines } = file;
    const functions = numbered(file.functions);
    const branches = numbered(file.branches);
    const path = `${root}/${file.path}`;
    return [
      path,
      {
        path,
        statementMap: entries(lines, ([line]) => range(line)),
        s: entries(lines, ([, hits]) => hits),
        fnMap: entries(functions, ({ name, line, index }) => ({
          name,
          line,
          decl: range(line, index),
          loc: range(line, index),
        })),
        f: entries(functions, ({ hits }) => hits),
        branchMap: entries(branches, ({ line, index }) => ({
          type: 'if',
          line,
          loc: range(line, index),
          locations: [range(line, index), range(line, index)],
        })),
        b: entries(branches, ({ hits }) => hits),
      },
    ] as const;
  });
  return JSON.stringify(Object.fromEntries(all));
}
