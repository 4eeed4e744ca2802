/**
 * NameTable: looks up a command directly from the bytes of its name, without creating a string. An all-lowercase or
 * all-uppercase spelling is added the first time that `find` sees it. The hash uses the name's length and three of its
 * bytes.
 */
import { type ByteString, toUpper } from '../../base/bytes.ts';

/** One spelling of a command name, and its command. */
export interface NameEntry<C> {
  readonly text: ByteString;
  readonly value: C;
  readonly charCodes: Uint8Array;
  /** The next entry in the same hash bucket. */
  readonly next: NameEntry<C> | undefined;
}

/**
 * The number of hash buckets. The table holds at most about 500 names (each command in lowercase and uppercase), so
 * collisions are rare.
 */
const BUCKET_COUNT = 4096;

/** The source of commands, keyed by lowercase name. A Map satisfies this interface. */
export interface NamedValues<C> {
  get(name: string): C | undefined;
}

export class NameTable<C> {
  readonly #buckets: (NameEntry<C> | undefined)[] = new Array(BUCKET_COUNT).fill(undefined);
  readonly #values: NamedValues<C>;
  readonly #valuesByText = new Map<string, C>();

  constructor(values: NamedValues<C>) {
    this.#values = values;
  }

  /**
   * Returns the entry for the name in `buffer[at, at + length)`, if `find` has seen it before. `length` must be at
   * least 1.
   */
  findInBuffer(buffer: Buffer, at: number, length: number): NameEntry<C> | undefined {
    const first = buffer[at]!;
    const middle = buffer[at + (length >> 1)]!;
    const last = buffer[at + length - 1]!;
    let entry = this.#buckets[bucketOf(length, first, middle, last)];
    while (entry !== undefined && !matchesAt(entry.charCodes, buffer, at, length)) entry = entry.next;
    return entry;
  }

  /** Looks up a command by name, ignoring case. */
  find(text: ByteString): C | undefined {
    const known = this.#valuesByText.get(text);
    if (known !== undefined) return known;
    const lower = text.toLowerCase() as ByteString;
    const value = this.#values.get(lower);
    if (value !== undefined && (text === lower || text === toUpper(lower))) this.#add(text, value);
    return value;
  }

  #add(text: ByteString, value: C): void {
    this.#valuesByText.set(text, value);
    const charCodes = Uint8Array.from(text, (char) => char.charCodeAt(0));
    const [first = 0, middle = 0, last = 0] = [
      charCodes[0],
      charCodes[charCodes.length >> 1],
      charCodes.at(-1),
    ];
    const slot = bucketOf(charCodes.length, first, middle, last);
    this.#buckets[slot] = { text, value, charCodes, next: this.#buckets[slot] };
  }
}

function bucketOf(length: number, first: number, middle: number, last: number): number {
  return ((length * 31) ^ (first * 7) ^ (middle * 61) ^ (last * 509)) & (BUCKET_COUNT - 1);
}

function matchesAt(codes: Uint8Array, buffer: Buffer, at: number, length: number): boolean {
  if (codes.length !== length) return false;
  for (let i = 0; i < length; i++) if (codes[i] !== buffer[at + i]) return false;
  return true;
}
