/** Prints tables that compare our measurements with a peer's, and computes medians. */
import { appendFileSync } from 'node:fs';

/** A table's cells. The first row is its head. */
export type Grid = readonly (readonly string[])[];

export interface Row {
  readonly label: string;
  readonly ours: number;
  readonly peer: number;
  /** The peer's name, and the unit of both figures. */
  readonly peerName: string;
  readonly unit: string;
  /** Whether a higher or a lower figure is better. */
  readonly better: 'higher' | 'lower';
  /** The target for the ratio ours ÷ peer. */
  readonly targetRatio: number;
}

/** Prints the rows with their ratios. */
export function printTable(title: string, rows: readonly Row[]): void {
  const cells = rows.map((row) => {
    const ratio = row.ours / row.peer;
    const reached = row.better === 'higher' ? ratio >= row.targetRatio : ratio <= row.targetRatio;
    return [
      row.label,
      formatFigure(row.ours),
      formatFigure(row.peer),
      row.unit,
      row.peerName,
      `${ratio.toFixed(2)}×`,
      `${row.better === 'higher' ? '≥' : '≤'} ${row.targetRatio}×`,
      reached ? 'yes' : 'NO',
    ];
  });
  const head = ['what', 'tidelock', 'peer', 'unit', 'against', 'ratio', 'reach', 'reached'];
  printGrid(title, [head, ...cells]);
}

/** Prints a table, and passes it to page.ts if that has started the benchmark. */
export function printGrid(title: string, grid: Grid): void {
  const widthOf = (column: number) => Math.max(...grid.map((row) => row[column]?.length ?? 0));
  console.log(`\n${title}`);
  for (const row of grid) console.log(row.map((cell, column) => cell.padEnd(widthOf(column))).join('  '));
  if (process.env.BENCH_GRIDS) appendFileSync(process.env.BENCH_GRIDS, `${JSON.stringify(grid)}\n`);
}

/** Prints the rows in which we are slowest relative to the peer, and the mean of all rows. */
export function printWorst(title: string, rows: readonly Row[], max: number): void {
  const ratio = ({ ours, peer }: Row): number => ours / peer;
  printTable(title, [...rows].sort((a, b) => ratio(b) - ratio(a)).slice(0, max));
  const mean = Math.exp(rows.reduce((sum, row) => sum + Math.log(ratio(row)), 0) / rows.length);
  console.log(`${rows.length} rows; the geometric mean of the ratios is ${mean.toFixed(2)}`);
}

function formatFigure(value: number): string {
  if (value >= 1e6) return `${(value / 1e6).toFixed(2)} M`;
  if (value >= 1e4) return `${(value / 1e3).toFixed(0)} k`;
  return value >= 100 ? Math.round(value).toLocaleString('en') : value.toPrecision(3);
}

export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.floor(sorted.length / 2)]!;
}

/** Returns the operations per second of a synchronous loop: the median of `runs` after one warm-up. */
export function measureRate(operations: number, work: (operations: number) => void, runs = 5): number {
  work(operations);
  return median(
    Array.from({ length: runs }, () => {
      const start = performance.now();
      work(operations);
      return (operations / (performance.now() - start)) * 1000;
    }),
  );
}

/** Like `measureRate`, for asynchronous work. */
export async function measureRateAsync(
  operations: number,
  work: (operations: number) => Promise<unknown>,
  runs = 5,
): Promise<number> {
  await work(operations);
  const rates: number[] = [];
  for (let run = 0; run < runs; run++) {
    const start = performance.now();
    await work(operations);
    rates.push((operations / (performance.now() - start)) * 1000);
  }
  return median(rates);
}
