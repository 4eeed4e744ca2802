/**
 * Reads the primitive encodings of the RDB format from untrusted bytes. Invalid data throws RdbCorruptionError, and a declared
 * length never makes it allocate more than the input could contain. Files are read in chunks: if a chunk ends in the
 * middle of a value, it throws Shortage, and the caller retries with more bytes.
 */

import { type ByteString, bytes, MAX_STRING_BYTES } from '../../base/bytes.ts';
import { bufferPool } from '../../base/memory/buffer-pool.ts';
import { readLatin1 } from '../../base/memory/latin1.ts';
import { MIN_EXTERNAL_STRING_BYTES } from '../../base/memory/transient-string.ts';
import { canonicalInt } from '../../base/structs/int-set.ts';
import { decompressLzf, MAX_EXPANSION_RATIO } from './lzf.ts';
import { NeedMoreBytes, RdbCorruptionError } from './rdb-corruption-error.ts';
import { LENGTH_32_MARKER, LENGTH_64_MARKER, LENGTH_KIND, STRING_ENCODING } from './rdb-format.ts';

/**
 * For a specially encoded string, `#readLengthOrEncoding` returns `ENCODED - encoding`, which is negative and so can't be
 * mistaken for a length.
 */
const SPECIAL_ENCODING_BASE = -1;

/** Shorter strings are covered by the estimate for each element of a value. */
const MIN_METERED_STRING_BYTES = 128;

export class RdbReader {
  /** Called before a string is allocated on the heap. It can throw if there is no room. */
  reserveHeap: ((bytes: number) => void) | undefined;
  #bytes: Buffer;
  #position = 0;
  #end: number;
  /** Where `#bytes` begins in the file. */
  #bufferFileOffset = 0;
  /** Whether this is the last chunk. If so, running out of bytes throws RdbCorruptionError instead of Shortage. */
  #isLastChunk = true;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
    this.#end = bytes.length;
  }

  /** Switches to the next buffer, which must start at the current position in the file. */
  switchToBuffer(bytes: Buffer, options: { readonly isLast: boolean }): void {
    this.#bufferFileOffset += this.#position;
    this.#bytes = bytes;
    this.#position = 0;
    this.#end = bytes.length;
    this.#isLastChunk = options.isLast;
  }

  /** How many bytes are unread. */
  get remainingBytes(): number {
    return this.#end - this.#position;
  }

  /** The position in the current buffer. */
  get position(): number {
    return this.#position;
  }

  /** Goes back to a position, to read again. */
  set position(at: number) {
    this.#position = at;
  }

  /** The position in the file. */
  get fileOffset(): number {
    return this.#bufferFileOffset + this.#position;
  }

  readByte(): number {
    if (this.#position >= this.#end) this.#throwIncomplete(1);
    return this.#bytes[this.#position++]!;
  }

  /** Reads a length-encoded integer. @throws RdbCorruptionError if it is invalid */
  readLength(): number {
    const value = this.#readLengthOrEncoding();
    if (value < 0) throw this.corruptionError('expected a length, but found an encoded string');
    return value;
  }

  /**
   * Reads an item count, and checks that the input is long enough for that many items of at least `min` bytes each.
   *
   * @throws RdbCorruptionError if it isn't, or Shortage if more chunks may follow
   */
  readCount(min = 1): number {
    return this.checkCount(this.readLength(), min);
  }

  /** Like `readCount`, for a count that has already been read. */
  checkCount(count: number, min = 1): number {
    if (count * min > this.remainingBytes) this.#throwIncomplete(count * min - this.remainingBytes);
    return count;
  }

  /** Reads a 64-bit length: a number if it is a safe integer, otherwise a bigint. @throws RdbCorruptionError */
  readUint64(): number | bigint {
    if (this.#position < this.#end && this.#bytes[this.#position] !== LENGTH_64_MARKER)
      return this.readLength();
    const content = this.readRaw(9);
    return canonicalInt(content.readBigUInt64BE(1));
  }

  /** Reads a string, whether it is raw, integer-encoded or compressed. @throws RdbCorruptionError */
  readString(): ByteString {
    const value = this.#readLengthOrEncoding();
    if (value >= 0) {
      const start = this.#advance(value);
      if (value >= MIN_METERED_STRING_BYTES) this.#reserveString(value);
      return readLatin1(this.#bytes, start, value);
    }
    const encoding = SPECIAL_ENCODING_BASE - value;
    if (encoding !== STRING_ENCODING.lzf) return bytes(String(this.#readEncodedInteger(encoding)));
    const plain = this.#readCompressed();
    this.#reserveString(plain.length);
    const text = readLatin1(plain, 0, plain.length);
    bufferPool.recycle(plain);
    return text;
  }

  readStrings(count: number): ByteString[] {
    const strings: ByteString[] = [];
    for (let left = count; left > 0; left--) strings.push(this.readString());
    return strings;
  }

  /**
   * Checks `count` items without keeping them. Returns a copy of their bytes, and the offset of each item in it.
   * @throws RdbCorruptionError
   */
  scanItems(
    count: number,
    readItem: (reader: RdbReader) => unknown,
  ): { content: Buffer; offsets: Uint32Array } {
    const start = this.#position;
    const offsets = new Uint32Array(this.checkCount(count));
    for (let index = 0; index < count; index++) {
      offsets[index] = this.#position - start;
      readItem(this);
    }
    return { content: Buffer.from(this.#bytes.subarray(start, this.#position)), offsets };
  }

  /**
   * Reads a string as a Buffer. A raw string isn't copied, so the result shares memory with the input.
   * @throws RdbCorruptionError
   */
  readStringAsBuffer(): Buffer {
    const value = this.#readLengthOrEncoding();
    if (value >= 0) return this.readRaw(value);
    const encoding = SPECIAL_ENCODING_BASE - value;
    if (encoding === STRING_ENCODING.lzf) return this.#readCompressed();
    return Buffer.from(String(this.#readEncodedInteger(encoding)), 'latin1');
  }

  /** Reads `count` bytes without copying them. @throws RdbCorruptionError */
  readRaw(count: number): Buffer {
    const start = this.#advance(count);
    return this.#bytes.subarray(start, start + count);
  }

  /** Reads an eight-byte little-endian double. */
  readDouble(): number {
    return this.#bytes.readDoubleLE(this.#advance(8));
  }

  /** Reads a signed little-endian 64-bit integer, as used for times and durations. Values beyond 2^53 are rounded. */
  readInt64(): number {
    const start = this.#advance(8);
    return this.#bytes.readInt32LE(start + 4) * 2 ** 32 + this.#bytes.readUInt32LE(start);
  }

  readInt32(): number {
    return this.#bytes.readInt32LE(this.#advance(4));
  }

  /** Reads one half of a raw stream ID: a big-endian 64-bit integer. */
  readStreamIdPart(): number | bigint {
    const start = this.#advance(8);
    const high = this.#bytes.readUInt32BE(start);
    const low = this.#bytes.readInt32BE(start + 4);
    // V8 stores the result of floating-point arithmetic on the heap, even if it is a small integer.
    if (high === 0 && low >= 0) return low;
    if (high < 2 ** 21) return high * 2 ** 32 + (low >>> 0);
    return this.#bytes.readBigUInt64BE(start);
  }

  corruptionError(what: string): RdbCorruptionError {
    return new RdbCorruptionError(what, this.fileOffset);
  }

  #reserveString(length: number): void {
    if (length < MIN_EXTERNAL_STRING_BYTES) this.reserveHeap?.(length);
  }

  #readEncodedInteger(encoding: number): number {
    if (encoding === STRING_ENCODING.int8) return this.#bytes.readInt8(this.#advance(1));
    if (encoding === STRING_ENCODING.int16) return this.#bytes.readInt16LE(this.#advance(2));
    if (encoding === STRING_ENCODING.int32) return this.readInt32();
    throw this.corruptionError(`unknown string encoding ${encoding}`);
  }

  /** Reads a length. If a special string encoding is stored instead, returns -1 minus that encoding. */
  #readLengthOrEncoding(): number {
    const first = this.readByte();
    const kind = first >> 6;
    if (kind === LENGTH_KIND.six) return first;
    const lower = first & 0x3f;
    if (kind === LENGTH_KIND.fourteen) return (lower << 8) | this.readByte();
    if (kind === LENGTH_KIND.encoded) return SPECIAL_ENCODING_BASE - lower;
    if (first === LENGTH_32_MARKER) return this.#readUint32();
    if (first === LENGTH_64_MARKER) return this.#readUint32() * 2 ** 32 + this.#readUint32();
    throw this.corruptionError(`unknown length encoding ${first}`);
  }

  #readCompressed(): Buffer {
    const compressedLength = this.readLength();
    const length = this.readLength();
    if (length > MAX_STRING_BYTES) throw this.corruptionError('a string is too long');
    const compressed = this.readRaw(compressedLength);
    if (length <= compressedLength * MAX_EXPANSION_RATIO) {
      const plain = bufferPool.take(length);
      if (decompressLzf(compressed, plain)) return plain;
    }
    throw this.corruptionError('a compressed string is corrupt');
  }

  #readUint32(): number {
    return this.#bytes.readUInt32BE(this.#advance(4));
  }

  /** Skips `count` bytes and returns the position of the first. Throws if there aren't enough. */
  #advance(count: number): number {
    if (count > this.#end - this.#position) {
      if (count > MAX_STRING_BYTES) throw this.corruptionError('a string is too long');
      this.#throwIncomplete(count - this.remainingBytes);
    }
    const start = this.#position;
    this.#position += count;
    return start;
  }

  #throwIncomplete(missing: number): never {
    if (!this.#isLastChunk) throw new NeedMoreBytes(missing);
    throw this.corruptionError(`the data is truncated: at least ${missing} bytes are missing`);
  }
}
