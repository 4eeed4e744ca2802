/**
 * The priority queue of a simulation's future events, ordered by time in whole microseconds. Ties are broken by a
 * random rank, then by insertion order. Cancelling an event removes it immediately.
 */

/** A scheduled event. Pass it to `cancel` to remove it. */
export interface ScheduledEvent<Owner> {
  readonly atUs: number;
  readonly owner: Owner;
  readonly action: () => void;
}

interface Entry<Owner> extends ScheduledEvent<Owner> {
  readonly tieBreaker: number;
  readonly sequence: number;
  /** The entry's index in the heap, or -1 once it has been removed. */
  heapIndex: number;
}

function isBefore<Owner>(left: Entry<Owner>, right: Entry<Owner>): boolean {
  if (left.atUs !== right.atUs) return left.atUs < right.atUs;
  if (left.tieBreaker !== right.tieBreaker) return left.tieBreaker < right.tieBreaker;
  return left.sequence < right.sequence;
}

/** A binary heap whose entries know their index, so that cancelling an event takes O(log n). */
export class EventQueue<Owner> {
  readonly #heap: Entry<Owner>[] = [];
  readonly #randomTieBreaker: () => number;
  #scheduledCount = 0;

  /** @param randomTieBreaker breaks ties between simultaneous events; a constant keeps them in insertion order */
  constructor(randomTieBreaker: () => number = () => 0) {
    this.#randomTieBreaker = randomTieBreaker;
  }

  get size(): number {
    return this.#heap.length;
  }

  /** The time of the next event; undefined if there is none. */
  get nextAtUs(): number | undefined {
    return this.#heap[0]?.atUs;
  }

  schedule(atUs: number, owner: Owner, action: () => void): ScheduledEvent<Owner> {
    if (!Number.isSafeInteger(atUs))
      throw new RangeError(`An event's time must be a whole number of microseconds, got ${atUs}`);
    const heapIndex = this.#heap.length;
    const entry = {
      atUs,
      owner,
      action,
      tieBreaker: this.#randomTieBreaker(),
      sequence: this.#scheduledCount++,
      heapIndex,
    };
    this.#heap.push(entry);
    this.#siftUp(entry);
    return entry;
  }

  /** Cancels an event. Returns false if it has already run or been cancelled. */
  cancel(event: ScheduledEvent<Owner>): boolean {
    const place = (event as Entry<Owner>).heapIndex;
    if (this.#heap[place] !== event) return false;
    this.#remove(event as Entry<Owner>);
    return true;
  }

  takeNext(): ScheduledEvent<Owner> | undefined {
    const first = this.#heap[0];
    if (first !== undefined) this.#remove(first);
    return first;
  }

  #remove(entry: Entry<Owner>): void {
    const last = this.#heap.pop();
    if (last !== undefined && last !== entry) {
      this.#setHeapEntry(last, entry.heapIndex);
      this.#siftUp(last);
      this.#siftDown(last);
    }
    entry.heapIndex = -1;
  }

  #setHeapEntry(entry: Entry<Owner>, place: number): void {
    this.#heap[place] = entry;
    entry.heapIndex = place;
  }

  #siftUp(entry: Entry<Owner>): void {
    while (entry.heapIndex > 0) {
      const place = entry.heapIndex;
      const parent = this.#heap[(place - 1) >> 1];
      if (parent === undefined || !isBefore(entry, parent)) return;
      this.#setHeapEntry(entry, parent.heapIndex);
      this.#setHeapEntry(parent, place);
    }
  }

  #siftDown(entry: Entry<Owner>): void {
    for (;;) {
      const place = entry.heapIndex;
      const left = this.#heap[2 * place + 1];
      const right = this.#heap[2 * place + 2];
      const child = left !== undefined && right !== undefined && isBefore(right, left) ? right : left;
      if (child === undefined || !isBefore(child, entry)) return;
      this.#setHeapEntry(entry, child.heapIndex);
      this.#setHeapEntry(child, place);
    }
  }
}
