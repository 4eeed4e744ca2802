/** Counts the keys of a data file and remembers the largest, in memory that doesn't grow with the file. */
import { type ByteString, toText } from '../../base/bytes.ts';
import type { KeyMetadata } from '../../embedded/rdb/file/file-parser.ts';
import type { RdbValue } from '../../embedded/rdb/value/rdb-value.ts';

/** The summary of one key. */
export interface KeySummary {
  readonly db: number;
  readonly key: string;
  readonly type: string;
  /** The number of elements, members, fields or entries. It is 1 for a string or a JSON document. */
  readonly length: number;
  /** The size of the value's contents, excluding a server's memory overhead. */
  readonly bytes: number;
  /** The expiry time in ISO 8601 format. */
  readonly expiresAt?: string;
}

interface Candidate {
  readonly db: number;
  readonly key: ByteString;
  readonly type: string;
  length: number;
  bytes: number;
  readonly expiresAtMs: number | undefined;
}

/** Candidates are sorted and cut down once there are this many more than twice the limit. */
const MAX_SPARE_CANDIDATES = 64;
/** Redis accepts later expiry times than a `Date` can hold. */
const MAX_DATE_MS = 8.64e15;

export class KeyTally {
  readonly counts = { all: 0, expiring: 0 };
  /** The database of the keys that are added next. */
  db = 0;
  readonly #maxKeys: number;
  readonly #candidates: Candidate[] = [];
  /** A key must be larger than this to displace one of the candidates. */
  #thresholdBytes: number;

  constructor(maxKeys: number) {
    this.#maxKeys = maxKeys;
    this.#thresholdBytes = maxKeys === 0 ? Infinity : -1;
  }

  addKey(key: ByteString, value: RdbValue, { expiresAtMs }: KeyMetadata): void {
    this.counts.all++;
    if (expiresAtMs !== undefined) this.counts.expiring++;
    // A collection is always measured: more parts may follow, and decoding it is what finds damage in it.
    if (typeof value === 'string' && value.length <= this.#thresholdBytes) return;
    if (this.#candidates.length > 2 * this.#maxKeys + MAX_SPARE_CANDIDATES) this.#keepLargest();
    const { type, length, bytes } = sizeOf(value);
    this.#candidates.push({ db: this.db, key, type, length, bytes, expiresAtMs });
  }

  /** Adds more elements to the last key. */
  addPart(part: RdbValue): void {
    const { length, bytes } = sizeOf(part);
    const last = this.#candidates[this.#candidates.length - 1]!;
    last.length += length;
    last.bytes += bytes;
  }

  /** Returns the largest keys, largest first. Keys of the same size are in the order of the file. */
  listLargest(): readonly KeySummary[] {
    this.#keepLargest();
    return this.#candidates.map(({ db, key, type, length, bytes, expiresAtMs }) => {
      const summary = { db, key: toText(key), type, length, bytes };
      if (expiresAtMs === undefined) return summary;
      return { ...summary, expiresAt: new Date(Math.min(expiresAtMs, MAX_DATE_MS)).toISOString() };
    });
  }

  #keepLargest(): void {
    const candidates = this.#candidates;
    if (this.#maxKeys > 0) candidates.sort((a, b) => b.bytes - a.bytes);
    candidates.length = Math.min(candidates.length, this.#maxKeys);
    this.#thresholdBytes = candidates[this.#maxKeys - 1]?.bytes ?? this.#thresholdBytes;
  }
}

function sizeOf(value: RdbValue): Pick<KeySummary, 'type' | 'length' | 'bytes'> {
  if (typeof value === 'string') return { type: 'string', length: 1, bytes: value.length };
  switch (value.kind) {
    case 'list':
      return { type: 'list', length: value.elements.length, bytes: totalBytesOf(value.elements) };
    case 'set':
      return { type: 'set', length: value.members.length, bytes: totalBytesOf(value.members) };
    case 'intset':
      return { type: 'set', length: value.members.length, bytes: 8 * value.members.length };
    case 'zset':
      return {
        type: 'zset',
        length: value.members.length,
        bytes: totalBytesOf(value.members) + 8 * value.scores.length,
      };
    case 'hash':
      return { type: 'hash', length: value.pairs.length / 2, bytes: totalBytesOf(value.pairs) };
    case 'stream': {
      let [length, bytes] = [0, 0];
      for (const decode of value.nodes)
        for (const fields of decode().fields.filter((each) => each !== undefined)) {
          length++;
          bytes += 16 + totalBytesOf(fields);
        }
      return { type: 'stream', length, bytes };
    }
    case 'json':
      return { type: 'ReJSON-RL', length: 1, bytes: value.content.length };
    case 'vectorset': {
      const elements = [...value.elements];
      const bytes = elements.reduce((sum, each) => sum + each.vector.length, 0);
      const texts = elements.flatMap(({ element, attributes }) => [element, attributes]);
      return { type: 'vectorset', length: elements.length, bytes: bytes + totalBytesOf(texts) };
    }
  }
}

function totalBytesOf(strings: readonly string[]): number {
  let sum = 0;
  for (const arg of strings) sum += arg.length;
  return sum;
}
