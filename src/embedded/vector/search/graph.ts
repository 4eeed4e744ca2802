/**
 * An HNSW graph (hierarchical navigable small world; Malkov and Yashunin 2018, arXiv 1603.09320), for approximate
 * nearest-neighbour search. Each vector is identified by its row number. The lowest layer links every row to nearby
 * rows. Each higher layer has a small sample of the one below, and so longer links. A search starts in the highest
 * layer.
 *
 * Links are bidirectional, as in Redis 8. That lets us find every link to a row when it is removed, and keeps DUMP
 * payloads compatible.
 */
import { Layer } from './layer.ts';
import { linkNearest, type NearestRows, relink } from './link.ts';
import { DistanceHeap } from './nearest.ts';
import type { VectorRows } from './rows.ts';

/**
 * The maximum number of layers. More would never be needed: with the default of 16 links, only one row in 16 reaches
 * the next layer.
 */
const MAX_LAYERS = 16;
/** Each search marks the rows it visits with a new number. When the numbers reach this limit, all marks are cleared. */
const MAX_VISIT_MARK = 2 ** 16 - 1;
/** The search effort for relinking a row that a removal has left without links. */
const RELINK_EF = 32;

export interface SearchOptions {
  /**
   * The number of candidates to keep (`ef` in HNSW). It must be at least the number of results wanted, and more
   * improves recall.
   */
  readonly ef: number;
  /** Filters the rows that may be returned. By default, all are accepted. */
  readonly acceptsRow?: ((row: number) => boolean) | undefined;
  /** Stops the search after visiting this many rows. By default, there is no limit. */
  readonly maxVisited?: number | undefined;
}

export class HnswGraph {
  readonly vectors: VectorRows;
  /** The number of links that a new row gets (`M` in HNSW). In the lowest layer, a row can grow to twice as many. */
  readonly linksPerRow: number;
  #layers: Layer[];
  #visited = { marks: new Uint16Array(1), mark: 0 };

  constructor(vectors: VectorRows, linksPerRow: number) {
    this.vectors = vectors;
    this.linksPerRow = linksPerRow;
    this.#layers = [new Layer(linksPerRow * 2, { hasAll: true })];
  }

  /** The layers, the lowest first. */
  get layers(): readonly Layer[] {
    return this.#layers;
  }

  get heapBytes(): number {
    return this.#layers.reduce((sum, layer) => sum + layer.heapBytes, this.#visited.marks.length * 2);
  }

  /** Allocates room for one more row, so that adding it can't fail halfway. @throws RangeError if memory runs out */
  reserve(): void {
    const count = this.vectors.count + 1;
    this.vectors.reserve(count);
    for (const layer of this.#layers) layer.reserve(Math.min(count, layer.size + 1));
  }

  /**
   * Inserts the newest row into the graph. `random` is uniform in [0, 1), and determines how many layers the row joins.
   */
  add(row: number, effort: number, random: number): void {
    const height = Math.min(MAX_LAYERS, 1 + Math.floor(-Math.log(1 - random) / Math.log(this.linksPerRow)));
    let level = this.#layers.length - 1;
    let starts = [this.#layers[level]!.anyRowExcept(row)];
    this.addUnlinked(row, height);
    if (starts[0]! < 0) return;
    for (; level >= 0; level--) {
      this.vectors.setQueryRow(row);
      const found = this.#searchLayer(level, starts, { ef: level < height ? effort : 1 });
      if (level < height) linkNearest(this.#linkedLayerAt(level), row, found, this.linksPerRow);
      starts = [...found.rows];
    }
  }

  /** Adds a row to the lowest `height` layers, without any links. */
  addUnlinked(row: number, height: number): void {
    while (this.#layers.length < height) this.#layers.push(new Layer(this.linksPerRow, { hasAll: false }));
    for (let level = 0; level < height; level++) this.#layers[level]!.add(row);
  }

  /** Finishes loading a graph after `setLinks`: drops one-way links, and connects rows that have no links. */
  finishLoading(): void {
    for (const layer of this.#layers) layer.removeOneWayLinks();
    for (let row = 0; row < this.vectors.count; row++) this.relinkIfIsolated(row);
  }

  /** Removes a row from the graph and from the vectors. The last row takes over its number. */
  remove(row: number): void {
    const last = this.vectors.count - 1;
    let alone: readonly number[] = [];
    for (const [level, layer] of this.#layers.entries()) {
      const linked = layer.has(row) ? [...layer.linksOf(row)] : [];
      for (const other of linked) layer.unlink(row, other);
      relink(this.#linkedLayerAt(level), linked);
      if (level === 0) alone = linked.filter((other) => layer.linkCountOf(other) === 0);
      layer.remove(row, last);
    }
    this.vectors.removeAt(row);
    while (this.#layers.length > 1 && this.#layers.at(-1)?.size === 0) this.#layers.pop();
    for (const other of alone) this.relinkIfIsolated(other === last ? row : other);
  }

  /** Connects a row to its nearest neighbours if it has no links in the lowest layer. */
  relinkIfIsolated(row: number): void {
    const bottom = this.#layers[0]!;
    const start = bottom.anyRowExcept(row);
    if (start < 0 || bottom.linkCountOf(row) > 0) return;
    this.vectors.setQueryRow(row);
    const found = this.#searchLayer(0, [start], { ef: RELINK_EF });
    linkNearest(this.#linkedLayerAt(0), row, found, this.linksPerRow);
  }

  /** Finds the rows nearest to the query that was set with `vectors.setQuery`. */
  search(options: SearchOptions): NearestRows {
    let level = this.#layers.length - 1;
    let start = this.#layers[level]!.anyRowExcept(-1);
    if (start < 0) return { rows: [], distances: [] };
    for (; level > 0; level--) start = this.#searchLayer(level, [start], { ef: 1 }).rows[0]!;
    return this.#searchLayer(0, [start], options);
  }

  /** Copies the graph. `vectors` must be a copy of this graph's vectors. */
  clone(vectors: VectorRows): HnswGraph {
    const copy = new HnswGraph(vectors, this.linksPerRow);
    copy.#layers = this.#layers.map((layer) => layer.clone());
    return copy;
  }

  #linkedLayerAt(level: number) {
    return { layer: this.#layers[level]!, vectors: this.vectors };
  }

  #searchLayer(level: number, starts: readonly number[], options: SearchOptions): NearestRows {
    const { ef, acceptsRow, maxVisited = Number.POSITIVE_INFINITY } = options;
    const { vectors } = this;
    const layer = this.#layers[level]!;
    const seen = this.#nextVisitMark();
    const next = new DistanceHeap();
    /** The best rows so far. Distances are negated, so the farthest is on top. */
    const best = new DistanceHeap();
    const look = (count: number): void => {
      vectors.computeDistances(count);
      for (let i = 0; i < count; i++) {
        const distance = vectors.distances[i]!;
        if (best.size >= ef && distance >= -best.topDistance) continue;
        const row = vectors.rowsToCompare[i]!;
        next.push(distance, row);
        if (acceptsRow !== undefined && !acceptsRow(row)) continue;
        best.push(-distance, row);
        if (best.size > ef) best.pop();
      }
    };
    for (let at = 0; at < starts.length; at += vectors.batchSize) {
      const some = starts.slice(at, at + vectors.batchSize);
      for (const row of some) seen.marks[row] = seen.mark;
      vectors.rowsToCompare.set(some);
      look(some.length);
    }
    for (let visited = starts.length; next.size > 0 && visited < maxVisited;) {
      if (best.size >= ef && next.topDistance > -best.topDistance) break;
      const count = layer.collectUnvisited(next.pop(), seen, vectors.rowsToCompare);
      look(count);
      visited += count;
    }
    return drainNearestFirst(best);
  }

  #nextVisitMark(): { readonly marks: Uint16Array; readonly mark: number } {
    const { marks, mark } = this.#visited;
    const needed = this.vectors.count;
    if (marks.length < needed) this.#visited = { marks: new Uint16Array(needed + (needed >> 1)), mark: 1 };
    else if (mark === MAX_VISIT_MARK) this.#visited = { marks: marks.fill(0), mark: 1 };
    else this.#visited = { marks, mark: mark + 1 };
    return this.#visited;
  }
}

/** Drains a heap of negated distances into arrays, nearest first. */
function drainNearestFirst(heap: DistanceHeap): NearestRows {
  const rows = new Array<number>(heap.size);
  const distances = new Array<number>(heap.size);
  for (let at = heap.size - 1; at >= 0; at--) {
    distances[at] = -heap.topDistance;
    rows[at] = heap.pop();
  }
  return { rows, distances };
}
