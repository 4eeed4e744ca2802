/** Prints a schedule with a column for each caller, or as a list if the columns would be too wide for a terminal. */
import type { Table } from './row.ts';

const MAX_TABLE_WIDTH = 130;
const COLUMN_GAP = '   ';
/**
 * When a schedule is printed as a list, the source locations are aligned in a column after the steps. Steps longer than
 * this don't affect that column's position.
 */
const MAX_ALIGNED_STEP_WIDTH = 80;

export function formatTable(table: Table): string {
  const lines = formatAsColumns(table);
  return (lines.every(({ length }) => length <= MAX_TABLE_WIDTH) ? lines : formatAsList(table)).join('\n');
}

/** The width of each caller's column, in characters. */
export function columnWidths({ callers, rows }: Table): readonly number[] {
  return callers.map(({ title, ending }, at) =>
    Math.max(
      title.length,
      ending.length,
      ...rows.filter(({ column }) => column === at).map(({ text }) => text.length),
    ),
  );
}

function stepLabelWidth({ rows }: Table): number {
  return Math.max(1, ...rows.map(({ stepLabel }) => stepLabel.length));
}

function formatAsColumns(table: Table): readonly string[] {
  const widths = columnWidths(table);
  const line = (mark: string, body: string) => `${mark.padStart(stepLabelWidth(table))}  ${body}`.trimEnd();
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
  const width = Math.max(
    0,
    ...rows.map(({ text }) => text.length).filter((length) => length <= MAX_ALIGNED_STEP_WIDTH),
  );
  const line = (mark: string, body: string) => `${mark.padStart(stepLabelWidth(table))}  ${body}`.trimEnd();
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
