/** Exact nearest-neighbour search by a linear scan. */
import type { SearchOptions } from './graph.ts';
import type { NearestRows } from './link.ts';
import { DistanceHeap } from './nearest.ts';
import type { VectorRows } from './rows.ts';

/** Returns the `effort` nearest rows. Ties are broken by `orderOf`. */
export function scanRows(
  vectors: VectorRows,
  { ef, acceptsRow }: Pick<SearchOptions, 'ef' | 'acceptsRow'>,
  orderOf: (row: number) => number,
): NearestRows {
  const distances = new Float64Array(vectors.count).fill(Number.NaN);
  /** The best rows so far. Distances are negated, so the farthest is on top. */
  const best = new DistanceHeap();
  for (let start = 0; start < vectors.count; start += vectors.batchSize) {
    const count = Math.min(vectors.batchSize, vectors.count - start);
    for (let i = 0; i < count; i++) vectors.rowsToCompare[i] = start + i;
    vectors.computeDistances(count);
    for (let i = 0; i < count; i++) {
      const distance = vectors.distances[i]!;
      if (best.size >= ef && distance > -best.topDistance) continue;
      if (acceptsRow !== undefined && !acceptsRow(start + i)) continue;
      distances[start + i] = distance;
      best.push(-distance, start + i);
      if (best.size > ef) best.pop();
    }
  }
  const farthest = -best.topDistance;
  const rows: number[] = [];
  for (const [row, distance] of distances.entries()) if (distance <= farthest) rows.push(row);
  rows.sort((a, b) => compare(distances[a]!, distances[b]!) || orderOf(a) - orderOf(b));
  rows.length = Math.min(rows.length, ef);
  return { rows, distances: rows.map((row) => distances[row]!) };
}

/** Compares without subtracting, because Infinity minus Infinity is NaN. */
function compare(a: number, b: number): number {
  return a === b ? 0 : a < b ? -1 : 1;
}
