/** Prints a schedule with a column for each caller, or as a list if the columns would be too wide for a terminal. */
import type { Table } from './row.ts';

const MAX_TABLE_WIDTH = 130;
const COLUMN_GAP = '   ';
/** In a list, the source locations are aligned after the steps, except for steps longer than this. */
const MAX_ALIGNED_STEP_WIDTH = 80;

export function formatTable(table: Table): string {
  const lines = formatAsColumns(table);
  return (lines.every(({ length }) => length <= MAX_TABLE_WIDTH) ? lines : formatAsList(table)).join('\n');
}

/** The width of each caller's column, in characters. */
export function columnWidths({ callers, rows }: Table): readonly number[] {
  const listTexts = (at: number) => rows.flatMap(({ column, text }) => (column === at ? text : []));
  return callers.map(({ title, ending }, at) =>
    Math.max(...[title, ending, ...listTexts(at)].map(({ length }) => length)),
  );
}

/** Returns a function that puts a step's number, right-aligned, before a line. */
function createLineFormatter({ rows }: Table): (stepLabel: string, body: string) => string {
  const width = Math.max(1, ...rows.map(({ stepLabel }) => stepLabel.length));
  return (stepLabel, body) => `${stepLabel.padStart(width)}  ${body}`.trimEnd();
}

function formatAsColumns(table: Table): readonly string[] {
  const widths = columnWidths(table);
  const line = createLineFormatter(table);
  const join = (cells: readonly string[]) =>
    cells.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join(COLUMN_GAP);
  return [
    line('', join(table.callers.map(({ title }) => title))),
    ...table.rows.map(({ stepLabel, column, text, location }) =>
      line(
        stepLabel,
        column === undefined ? text : join([...widths.map((_, at) => (at === column ? text : '')), location]),
      ),
    ),
    line('', join(table.callers.map(({ ending }) => ending))),
  ];
}

function formatAsList(table: Table): readonly string[] {
  const { callers, rows } = table;
  const lengths = rows.map(({ text }) => text.length).filter((length) => length <= MAX_ALIGNED_STEP_WIDTH);
  const width = Math.max(0, ...lengths);
  const line = createLineFormatter(table);
  return [
    ...rows.map(({ stepLabel, column, text, location }) =>
      line(
        stepLabel,
        `${callers[column ?? -1]?.letter ?? ' '}  ${text.padEnd(width)}${COLUMN_GAP}${location}`,
      ),
    ),
    ...callers
      .filter(({ ending }) => ending !== '')
      .map(({ letter, ending }) => line('', `${letter}  ${ending}`)),
  ];
}
