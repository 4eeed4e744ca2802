/** Reads a consumer group's pending entries list (PEL), and assigns its entries to the consumers that list their IDs. */
import { RdbReader } from '../rdb-reader.ts';
import { createLazyList, type LazyList } from './lazy-list.ts';
import type { RdbPendingEntry } from './rdb-value.ts';

export const STREAM_ID_BYTES = 16;

export class PendingEntries {
  readonly #reader: RdbReader;
  readonly #content: Buffer;
  /** Where each entry starts in `#content`, in the order of their IDs. */
  readonly #offsets: Uint32Array;
  readonly #isTaken: Uint8Array;

  /** Reads a group's list. @throws RdbCorruptionError */
  constructor(reader: RdbReader) {
    this.#reader = reader;
    const count = reader.readCount(STREAM_ID_BYTES + 9);
    const { content, offsets } = reader.scanItems(count, readEntry);
    const compare = (a: number, b: number): number => compareIds(content, a, content, b);
    const isSorted = offsets.every((offset, at) => at === 0 || compare(offsets[at - 1]!, offset) < 0);
    this.#content = content;
    this.#offsets = isSorted ? offsets : offsets.sort(compare);
    this.#isTaken = new Uint8Array(count);
  }

  get areAllTaken(): boolean {
    return !this.#isTaken.includes(0);
  }

  /** Reads a list of IDs, and returns their entries. Each entry has only one consumer. @throws RdbCorruptionError */
  take(): LazyList<RdbPendingEntry> {
    const reader = this.#reader;
    const count = reader.readCount(STREAM_ID_BYTES);
    const ids = reader.readRaw(count * STREAM_ID_BYTES);
    const taken = new Uint32Array(count).map((_, at) => {
      const index = this.#find(ids, at * STREAM_ID_BYTES);
      if (this.#isTaken[index] !== 0)
        throw reader.corruptionError("a consumer's pending entry is missing from its group");
      this.#isTaken[index] = 1;
      return this.#offsets[index]!;
    });
    const entries = new RdbReader(this.#content);
    return createLazyList(count, (at) => {
      entries.position = taken[at]!;
      return readEntry(entries);
    });
  }

  /** Returns the index of the entry whose ID is at this position of `ids`, or -1. */
  #find(ids: Buffer, position: number): number {
    let [low, high] = [0, this.#offsets.length - 1];
    while (low <= high) {
      const middle = (low + high) >>> 1;
      const order = compareIds(this.#content, this.#offsets[middle]!, ids, position);
      if (order === 0) return middle;
      if (order < 0) low = middle + 1;
      else high = middle - 1;
    }
    return -1;
  }
}

function readEntry(reader: RdbReader): RdbPendingEntry {
  const id = { ms: reader.readStreamIdPart(), seq: reader.readStreamIdPart() };
  return { id, deliveredAtMs: reader.readInt64(), deliveryCount: reader.readUint64() };
}

/** IDs are stored big-endian, so they sort like their bytes. `Buffer.compare` is slower for so few. */
function compareIds(one: Buffer, oneAt: number, other: Buffer, otherAt: number): number {
  for (let at = 0; at < STREAM_ID_BYTES; at++) {
    const difference = one[oneAt + at]! - other[otherAt + at]!;
    if (difference !== 0) return difference;
  }
  return 0;
}
