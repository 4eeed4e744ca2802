/** Chooses a row's links in an HNSW layer when it is inserted, and repairs the links around a row that is removed. */
import type { Layer } from './layer.ts';
import type { VectorRows } from './rows.ts';

/** Rows with their distances, the nearest first. */
export interface NearestRows {
  readonly rows: readonly number[];
  readonly distances: readonly number[];
}

/** A layer of the HNSW graph, together with the vectors of the rows (graph nodes) in that layer. */
export interface LinkedLayer {
  readonly layer: Layer;
  readonly vectors: VectorRows;
}

/** The number of candidates to consider for each link wanted. */
const CANDIDATES_PER_LINK = 4;
/** A row never gives up a link to make room for a new row if at most 1 / MIN_LINKS_DIVISOR of its link slots are in use. */
const MIN_LINKS_DIVISOR = 4;

/**
 * Links a row to up to `max` neighbours, using HNSW's selection heuristic: it prefers candidates that are closer to
 * the row than to any neighbour already chosen. This keeps some links that lead out of a cluster.
 */
export function linkNearest(linkedLayer: LinkedLayer, row: number, found: NearestRows, max: number): void {
  const chosen: number[] = [];
  const rest: number[] = [];
  const considered = Math.min(found.rows.length, max * CANDIDATES_PER_LINK);
  for (let at = 0; at < considered && chosen.length < max; at++) {
    const other = found.rows[at]!;
    if (other === row) continue;
    const isBehind = isNearAny(linkedLayer.vectors, {
      row: other,
      otherRows: chosen,
      maxDistance: found.distances[at]!,
    });
    (isBehind ? rest : chosen).push(other);
  }
  for (const other of [...chosen, ...rest.slice(0, max - chosen.length)])
    linkWithEviction(linkedLayer, row, other);
  const nearest = chosen[0];
  if (nearest !== undefined && linkedLayer.layer.linkCountOf(row) === 0) forceLink(linkedLayer, row, nearest);
}

interface ProximityQuery {
  readonly row: number;
  readonly otherRows: readonly number[];
  readonly maxDistance: number;
}

function isNearAny(vectors: VectorRows, { row, otherRows, maxDistance }: ProximityQuery): boolean {
  if (otherRows.length === 0) return false;
  computeDistances(vectors, row, otherRows);
  for (let at = 0; at < otherRows.length; at++) if (vectors.distances[at]! < maxDistance) return true;
  return false;
}

function computeDistances(vectors: VectorRows, row: number, others: ArrayLike<number>): void {
  vectors.setQueryRow(row);
  vectors.rowsToCompare.set(others);
  vectors.computeDistances(others.length);
}

/**
 * Links `row` and `other`. If `other` has no free slot, one of its links is dropped first. The candidates are its
 * neighbours that are closer to `row` than to `other`, since a search can still reach those by way of `row`, and the
 * farthest candidate is unlinked. If there is no candidate, no link is made, which preserves the long links between
 * clusters.
 */
function linkWithEviction({ layer, vectors }: LinkedLayer, row: number, other: number): void {
  if (layer.isFull(row)) return;
  if (layer.isFull(other)) {
    const links = layer.linksOf(other);
    computeDistances(vectors, row, links);
    const fromRow = vectors.distances.slice(0, links.length);
    computeDistances(vectors, other, links);
    let farthest = -1;
    let greatest = 0;
    for (const [at, linked] of links.entries()) {
      const distance = vectors.distances[at]!;
      const isLeft =
        fromRow[at]! < distance && layer.linkCountOf(linked) * MIN_LINKS_DIVISOR > layer.maxLinksPerRow;
      if (!isLeft || distance <= greatest) continue;
      greatest = distance;
      farthest = linked;
    }
    if (farthest < 0) return;
    layer.unlink(other, farthest);
  }
  layer.link(row, other);
}

/**
 * Connects a row whose neighbours have no free link slots. It takes the link from the row `full` to that row's
 * best-connected neighbour, and replaces it with two links that pass through `row`.
 */
function forceLink({ layer }: LinkedLayer, row: number, full: number): void {
  const links = layer.linksOf(full);
  const richest = links.reduce((best, linked) =>
    layer.linkCountOf(linked) > layer.linkCountOf(best) ? linked : best,
  );
  layer.unlink(full, richest);
  layer.link(full, row);
  layer.link(row, richest);
}

/**
 * Reconnects the neighbours of a removed row, which may have been the only path between them. It links them along a
 * minimum spanning tree (Prim's algorithm), as far as they have free slots.
 */
export function relink(linkedLayer: LinkedLayer, rows: readonly number[]): void {
  const { layer, vectors } = linkedLayer;
  const rest = rows.slice(1);
  /** For each row in `rest`, the nearest row that is already in the tree, and the distance to it. */
  const nearest = rest.map(() => -1);
  const distances = rest.map(() => Number.POSITIVE_INFINITY);
  for (let added = rows[0]!; rest.length > 0;) {
    if (!layer.isFull(added)) {
      computeDistances(vectors, added, rest);
      for (let at = 0; at < rest.length; at++) {
        if (vectors.distances[at]! >= distances[at]!) continue;
        distances[at] = vectors.distances[at]!;
        nearest[at] = added;
      }
    }
    const next = distances.indexOf(Math.min(...distances));
    const to = nearest[next]!;
    added = rest[next]!;
    for (const column of [rest, nearest, distances]) column.splice(next, 1);
    if (to >= 0 && !layer.isLinked(added, to)) linkWithEviction(linkedLayer, added, to);
  }
}
