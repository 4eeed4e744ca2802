/** A binary min-heap of rows, ordered by distance. Push negated distances to get the farthest row on top. */
export class DistanceHeap {
  readonly #distances: number[] = [];
  readonly #rows: number[] = [];

  get size(): number {
    return this.#rows.length;
  }

  /** The distance of the top row, or Infinity if the heap is empty. */
  get topDistance(): number {
    return this.#distances[0] ?? Number.POSITIVE_INFINITY;
  }

  push(distance: number, row: number): void {
    const distances = this.#distances;
    const rows = this.#rows;
    let at = rows.length;
    while (at > 0) {
      const above = (at - 1) >> 1;
      if (distances[above]! <= distance) break;
      distances[at] = distances[above]!;
      rows[at] = rows[above]!;
      at = above;
    }
    distances[at] = distance;
    rows[at] = row;
  }

  /** Removes and returns the top row. The heap must not be empty. */
  pop(): number {
    const distances = this.#distances;
    const rows = this.#rows;
    const top = rows[0]!;
    const distance = distances.pop() as number;
    const row = rows.pop() as number;
    const size = rows.length;
    if (size === 0) return top;
    let at = 0;
    for (let below = 1; below < size; below = 2 * at + 1) {
      if (below + 1 < size && distances[below + 1]! < distances[below]!) below++;
      if (distances[below]! >= distance) break;
      distances[at] = distances[below]!;
      rows[at] = rows[below]!;
      at = below;
    }
    distances[at] = distance;
    rows[at] = row;
    return top;
  }
}
