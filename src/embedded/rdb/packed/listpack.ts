/**
 * Reads listpacks, Redis's compact encoding for small collections (listpack.c): a u32 size, a u16 item count, the
 * items, and 0xFF. Each item has an encoding, data, and a back-length that lets Redis iterate in reverse. Strings that
 * spell a 64-bit integer are stored as integers.
 */

import { type ByteString, bytes } from '../../../base/bytes.ts';
import { readLatin1 } from '../../../base/memory/latin1.ts';
import { canonicalInt } from '../../../base/structs/int-set.ts';
import { RdbCorruptionError } from '../rdb-corruption-error.ts';

const HEADER_BYTES = 6;
const END_MARKER = 0xff;
/** The header contains this value instead of the item count if the count doesn't fit in 16 bits. */
const UNKNOWN_COUNT = 0xffff;

/** A listpack item: a string or an integer. */
export type PackedItem = ByteString | number | bigint;

/** Reads a listpack from its first item to its last. */
export class ListpackReader {
  readonly #bytes: Buffer;
  /** The listpack's offset in the file, for error messages. */
  readonly #fileOffset: number;
  #position = HEADER_BYTES;

  /** @throws RdbCorruptionError if the header or the terminator is invalid */
  constructor(bytes: Buffer, offset: number) {
    this.#bytes = bytes;
    this.#fileOffset = offset;
    if (bytes.length <= HEADER_BYTES || bytes.readUInt32LE(0) !== bytes.length)
      throw this.#corruptionError('a listpack has the wrong length in its header');
    if (bytes[bytes.length - 1] !== END_MARKER) throw this.#corruptionError('a listpack has no terminator');
  }

  get isAtEnd(): boolean {
    return this.#position === this.#bytes.length - 1;
  }

  /** Reads the next item as a string. @throws RdbCorruptionError if it is corrupt or there are no more items */
  readString(): ByteString {
    const item = this.readItem();
    return typeof item === 'string' ? item : bytes(String(item));
  }

  /** Reads the next item as an integer. @throws RdbCorruptionError if it is a string, corrupt or missing */
  readInteger(): number | bigint {
    const item = this.readItem();
    if (typeof item === 'string')
      throw this.#corruptionError('expected an integer in a listpack, but found a string');
    return item;
  }

  /** Reads the next item. @throws RdbCorruptionError if it is corrupt or there are no more items */
  readItem(): PackedItem {
    const start = this.#position;
    const first = this.#bytes[start]!;
    if (start >= this.#bytes.length - 1) throw this.#corruptionError('a listpack is truncated');
    let item: PackedItem;
    if (first < 0x80) {
      item = first;
      this.#position = start + 1;
    } else if (first < 0xc0) item = this.#readStringAt(start + 1, first & 0x3f);
    else if (first < 0xe0) {
      item = ((((first & 0x1f) << 8) | this.#byteAt(start + 1)) << 19) >> 19;
      this.#position = start + 2;
    } else if (first < 0xf0)
      item = this.#readStringAt(start + 2, ((first & 0x0f) << 8) | this.#byteAt(start + 1));
    else item = this.#readWideItem(first, start + 1);
    this.#position += backLengthSize(this.#position - start, this.#bytes[this.#position]);
    if (this.#position >= this.#bytes.length)
      throw this.#corruptionError('an item extends past the end of its listpack');
    return item;
  }

  #readWideItem(first: number, at: number): PackedItem {
    const content = this.#bytes;
    const size = first === 0xf0 ? 4 : INTEGER_WIDTHS[first - 0xf1];
    if (size === undefined) throw this.#corruptionError(`unknown listpack encoding ${first}`);
    if (at + size >= content.length)
      throw this.#corruptionError('an item extends past the end of its listpack');
    if (first === 0xf0) return this.#readStringAt(at + 4, content.readUInt32LE(at));
    this.#position = at + size;
    if (size < 8) return content.readIntLE(at, size);
    return canonicalInt(content.readBigInt64LE(at));
  }

  #readStringAt(start: number, length: number): ByteString {
    const end = start + length;
    if (end >= this.#bytes.length)
      throw this.#corruptionError('an item extends past the end of its listpack');
    this.#position = end;
    return readLatin1(this.#bytes, start, length);
  }

  #byteAt(at: number): number {
    return this.#bytes[at]!;
  }

  #corruptionError(what: string): RdbCorruptionError {
    return new RdbCorruptionError(what, this.#fileOffset + this.#position);
  }
}

/** The sizes in bytes of the integer encodings 0xF1 to 0xF4. */
const INTEGER_WIDTHS = [2, 3, 4, 8] as const;

/** Returns all items as strings. @throws RdbCorruptionError if the listpack is corrupt */
export function readListpack(bytes: Buffer, offset: number): ByteString[] {
  const reader = new ListpackReader(bytes, offset);
  const count = bytes.readUInt16LE(4);
  // Loading is a hot path, and `push` would allocate space for 17 elements.
  const items = new Array<ByteString>(count === UNKNOWN_COUNT ? 0 : count);
  let length = 0;
  while (!reader.isAtEnd) items[length++] = reader.readString();
  if (count !== UNKNOWN_COUNT && count !== length)
    throw new RdbCorruptionError('a listpack has the wrong item count in its header', offset);
  return items;
}

/**
 * Returns the size of an item's trailing back-length, which stores seven bits per byte (`lpEncodeBacklen`). Most servers
 * pad the largest length of each size, such as 16383, with a leading zero. Redis 8.8 and Valkey 9.1 don't.
 */
function backLengthSize(length: number, firstByte: number | undefined): number {
  if (length <= 127) return 1;
  const size = length <= 16383 ? 2 : length <= 2097151 ? 3 : length <= 268435455 ? 4 : 5;
  return firstByte === 0 && length === 2 ** (7 * size) - 1 ? size + 1 : size;
}
