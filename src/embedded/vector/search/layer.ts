/**
 * One layer of the HNSW graph, stored as adjacency lists in typed arrays. Links are bidirectional, and a row has at
 * most `maxLinksPerRow` of them. A row's "place" is its index in those arrays. In the lowest layer that is the row number, and
 * the sparse higher layers use a Map.
 */
export class Layer {
  readonly maxLinksPerRow: number;
  /** The number of links at each place. `#links` holds the links themselves, in `maxLinksPerRow` slots per place. */
  #linkCounts = new Uint16Array(1);
  #links: Int32Array;
  #size = 0;
  /** Maps rows to places. Undefined in the lowest layer, where they are the same. */
  readonly #indexByRow: Map<number, number> | undefined;
  readonly #rows: number[] = [];

  constructor(maxLinksPerRow: number, options: { readonly hasAll: boolean }) {
    this.maxLinksPerRow = maxLinksPerRow;
    this.#links = new Int32Array(maxLinksPerRow);
    this.#indexByRow = options.hasAll ? undefined : new Map<number, number>();
  }

  get size(): number {
    return this.#size;
  }

  get heapBytes(): number {
    return this.#linkCounts.length * 2 + this.#links.length * 4 + this.#rows.length * 50;
  }

  has(row: number): boolean {
    return this.#indexByRow === undefined ? row < this.#size : this.#indexByRow.has(row);
  }

  /** Returns any row in this layer except `other`, or -1 if there is none. */
  anyRowExcept(other: number): number {
    for (let index = 0; index < Math.min(2, this.#size); index++) {
      const row = this.#indexByRow === undefined ? index : this.#rows[index]!;
      if (row !== other) return row;
    }
    return -1;
  }

  /** Adds a row without links. In the lowest layer, rows must be added in order. */
  add(row: number): void {
    const index = this.#size++;
    if (this.#indexByRow !== undefined) {
      this.#indexByRow.set(row, index);
      this.#rows.push(row);
    }
    this.reserve(index + 1);
    this.#linkCounts[index] = 0;
  }

  /** Allocates room for `size` rows. @throws RangeError if memory runs out, leaving the layer unchanged */
  reserve(size: number): void {
    if (size <= this.#linkCounts.length) return;
    const capacity = size + (size >> 1);
    const links = new Int32Array(capacity * this.maxLinksPerRow);
    const counts = new Uint16Array(capacity);
    links.set(this.#links);
    counts.set(this.#linkCounts);
    this.#links = links;
    this.#linkCounts = counts;
  }

  linkCountOf(row: number): number {
    return this.#linkCounts[this.#indexOf(row)]!;
  }

  isFull(row: number): boolean {
    return this.linkCountOf(row) === this.maxLinksPerRow;
  }

  /** Returns a row's neighbours, as a view that is only valid until the layer changes. */
  linksOf(row: number): Int32Array {
    const start = this.#indexOf(row) * this.maxLinksPerRow;
    return this.#links.subarray(start, start + this.linkCountOf(row));
  }

  /** Copies a row's unvisited neighbours to `into`, marks them as visited, and returns how many there were. */
  collectUnvisited(
    row: number,
    seen: { readonly marks: Uint16Array; readonly mark: number },
    into: Int32Array,
  ): number {
    const { marks, mark } = seen;
    const links = this.#links;
    const index = this.#indexOf(row);
    const start = index * this.maxLinksPerRow;
    const end = start + this.#linkCounts[index]!;
    let taken = 0;
    for (let at = start; at < end; at++) {
      const linked = links[at]!;
      if (marks[linked] === mark) continue;
      marks[linked] = mark;
      into[taken++] = linked;
    }
    return taken;
  }

  isLinked(row: number, other: number): boolean {
    return this.linksOf(row).includes(other);
  }

  /** Links two rows. They must not be linked already, and both must have a free slot. */
  link(row: number, other: number): void {
    this.#addOneWayLink(row, other);
    this.#addOneWayLink(other, row);
  }

  unlink(row: number, other: number): void {
    this.#removeOneWayLink(row, other);
    this.#removeOneWayLink(other, row);
  }

  /** Sets a row's links in one direction only, for loading a graph. Call `removeOneWayLinks` once all rows are set. */
  setLinks(row: number, links: readonly number[]): void {
    for (const other of links.slice(0, this.maxLinksPerRow))
      if (this.has(other)) this.#addOneWayLink(row, other);
  }

  /** Removes all one-way links. */
  removeOneWayLinks(): void {
    for (let index = 0; index < this.#size; index++) {
      const row = this.#indexByRow === undefined ? index : this.#rows[index]!;
      for (const other of this.linksOf(row).slice())
        if (!this.isLinked(other, row)) this.#removeOneWayLink(row, other);
    }
  }

  /** Removes a row, which must have no links left. The set's last row, `last`, takes over its number. */
  remove(row: number, last: number): void {
    if (this.has(row)) this.#removeAt(this.#indexOf(row), row);
    if (row !== last) this.#renumberRow(last, row);
  }

  clone(): Layer {
    const copy = new Layer(this.maxLinksPerRow, { hasAll: this.#indexByRow === undefined });
    copy.#linkCounts = this.#linkCounts.slice(0, Math.max(1, this.#size));
    copy.#links = this.#links.slice(0, Math.max(1, this.#size) * this.maxLinksPerRow);
    copy.#size = this.#size;
    for (const [index, row] of this.#rows.entries()) {
      copy.#rows.push(row);
      copy.#indexByRow?.set(row, index);
    }
    return copy;
  }

  #indexOf(row: number): number {
    return this.#indexByRow === undefined ? row : (this.#indexByRow.get(row) as number);
  }

  #addOneWayLink(row: number, other: number): void {
    const index = this.#indexOf(row);
    const count = this.#linkCounts[index]!;
    this.#links[index * this.maxLinksPerRow + count] = other;
    this.#linkCounts[index] = count + 1;
  }

  #removeOneWayLink(row: number, other: number): void {
    const links = this.linksOf(row);
    const at = links.indexOf(other);
    links[at] = links[links.length - 1]!;
    this.#linkCounts[this.#indexOf(row)] = links.length - 1;
  }

  /** Frees a place by moving the last place's entry into it. */
  #removeAt(index: number, row: number): void {
    const last = --this.#size;
    const from = last * this.maxLinksPerRow;
    this.#linkCounts[index] = this.#linkCounts[last]!;
    this.#links.copyWithin(index * this.maxLinksPerRow, from, from + this.maxLinksPerRow);
    if (this.#indexByRow === undefined) return;
    const moved = this.#rows.pop() as number;
    this.#indexByRow.delete(row);
    if (moved === row) return;
    this.#rows[index] = moved;
    this.#indexByRow.set(moved, index);
  }

  /**
   * Updates all references to a row after its number has changed from `from` to `to`. In the lowest layer, the row's
   * own list of links has already been moved to index `to`.
   */
  #renumberRow(from: number, to: number): void {
    const index = this.#indexByRow === undefined ? to : this.#indexByRow.get(from);
    if (index === undefined) return;
    if (this.#indexByRow !== undefined) {
      this.#indexByRow.delete(from);
      this.#indexByRow.set(to, index);
      this.#rows[index] = to;
    }
    for (const other of this.linksOf(to)) {
      const links = this.linksOf(other);
      links[links.indexOf(from)] = to;
    }
  }
}
