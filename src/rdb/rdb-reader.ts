/**
 * RdbReader: reads the encodings of the RDB format from untrusted bytes. Invalid ones are the error RdbDamage, and no
 * memory is allocated for more than the input can contain. A file is read piece by piece: if a piece ends too early,
 * Shortage is thrown, and the value is read again when there are more bytes.
 */
import { type ByteString, bytes, MAX_STRING_BYTES } from '../base/bytes.ts';
import { textAt } from '../base/memory/latin1.ts';
import { decompressLzf, MAX_EXPANSION } from './lzf.ts';
import { RdbDamage, Shortage } from './rdb-damage.ts';
import { LENGTH_32, LENGTH_64, LENGTH_KIND, STRING_ENCODING } from './rdb-format.ts';

/** `#lengthOrEncoding` returns this minus the encoding, to distinguish it from a length. */
const ENCODED = -1;

export class RdbReader {
  #bytes: Buffer;
  #at = 0;
  #end: number;
  /** Where `#bytes` begins in the file. */
  #origin = 0;
  /** There are no more bytes: if some are missing, the error is RdbDamage and not Shortage. */
  #isLast = true;

  constructor(content: Buffer) {
    this.#bytes = content;
    this.#end = content.length;
  }

  /** Continues with other bytes, which begin at the current position of the file. */
  continueIn(content: Buffer, options: { readonly isLast: boolean }): void {
    this.#origin += this.#at;
    this.#bytes = content;
    this.#at = 0;
    this.#end = content.length;
    this.#isLast = options.isLast;
  }

  /** How many bytes are unread. */
  get remaining(): number {
    return this.#end - this.#at;
  }

  /** The position in the current bytes. */
  get position(): number {
    return this.#at;
  }

  /** Goes back to a position, to read again. */
  set position(at: number) {
    this.#at = at;
  }

  /** The position in the file. */
  get offset(): number {
    return this.#origin + this.#at;
  }

  byte(): number {
    if (this.#at >= this.#end) this.#lack(1);
    return this.#bytes[this.#at++] as number;
  }

  /** A length. @throws RdbDamage */
  length(): number {
    const value = this.#lengthOrEncoding();
    if (value < 0) throw this.damage('an encoding stands where a length belongs');
    return value;
  }

  /**
   * The number of items with at least `least` bytes each. @throws RdbDamage when there are not enough bytes for them
   */
  count(least = 1): number {
    const count = this.length();
    if (count * least > this.remaining) this.#lack(count * least - this.remaining);
    return count;
  }

  /** A 64-bit length: a number if it is a safe integer, otherwise a bigint. @throws RdbDamage */
  uint64(): number | bigint {
    if (this.#at < this.#end && this.#bytes[this.#at] !== LENGTH_64) return this.length();
    const content = this.raw(9);
    const value = content.readBigUInt64BE(1);
    return value <= Number.MAX_SAFE_INTEGER ? Number(value) : value;
  }

  /** A string, in any encoding. @throws RdbDamage */
  string(): ByteString {
    const value = this.#lengthOrEncoding();
    if (value >= 0) {
      const start = this.#advance(value);
      return textAt(this.#bytes, start, value);
    }
    const encoding = ENCODED - value;
    if (encoding === STRING_ENCODING.lzf) return bytes(this.#compressed().latin1Slice());
    return bytes(String(this.#integer(encoding)));
  }

  /** A string as bytes. If it is not compressed, they are a part of the input. @throws RdbDamage */
  binary(): Buffer {
    const value = this.#lengthOrEncoding();
    if (value >= 0) return this.raw(value);
    const encoding = ENCODED - value;
    if (encoding === STRING_ENCODING.lzf) return this.#compressed();
    return Buffer.from(String(this.#integer(encoding)), 'latin1');
  }

  /** This many bytes of the input, without a copy. @throws RdbDamage */
  raw(count: number): Buffer {
    const start = this.#advance(count);
    return this.#bytes.subarray(start, start + count);
  }

  /** A double of eight bytes. */
  double(): number {
    return this.#bytes.readDoubleLE(this.#advance(8));
  }

  /** A time or a duration: a signed 64-bit integer, the lowest byte first. Rounded if it is no safe integer. */
  int64(): number {
    const start = this.#advance(8);
    return this.#bytes.readInt32LE(start + 4) * 2 ** 32 + this.#bytes.readUInt32LE(start);
  }

  int32(): number {
    return this.#bytes.readInt32LE(this.#advance(4));
  }

  /** One half of a stream id that is used as a key: 64 bits, the highest byte first. */
  idHalf(): number | bigint {
    const start = this.#advance(8);
    const high = this.#bytes.readUInt32BE(start);
    if (high < 2 ** 21) return high * 2 ** 32 + this.#bytes.readUInt32BE(start + 4);
    return this.#bytes.readBigUInt64BE(start);
  }

  damage(what: string): RdbDamage {
    return new RdbDamage(what, this.offset);
  }

  #integer(encoding: number): number {
    if (encoding === STRING_ENCODING.int8) return this.#bytes.readInt8(this.#advance(1));
    if (encoding === STRING_ENCODING.int16) return this.#bytes.readInt16LE(this.#advance(2));
    if (encoding === STRING_ENCODING.int32) return this.int32();
    throw this.damage(`an unknown encoding of strings, ${encoding},`);
  }

  /** A length, or -1 minus the encoding that is in its place. */
  #lengthOrEncoding(): number {
    const first = this.byte();
    const kind = first >> 6;
    if (kind === LENGTH_KIND.six) return first;
    const lower = first & 0x3f;
    if (kind === LENGTH_KIND.fourteen) return (lower << 8) | this.byte();
    if (kind === LENGTH_KIND.encoded) return ENCODED - lower;
    if (first === LENGTH_32) return this.#word();
    if (first === LENGTH_64) return this.#word() * 2 ** 32 + this.#word();
    throw this.damage(`an unknown kind of length, ${first},`);
  }

  #compressed(): Buffer {
    const compressedLength = this.length();
    const length = this.length();
    if (length > MAX_STRING_BYTES) throw this.damage('a string is too long');
    const compressed = this.raw(compressedLength);
    const plain = length > compressedLength * MAX_EXPANSION ? undefined : decompressLzf(compressed, length);
    if (plain === undefined) throw this.damage('a compressed string is damaged');
    return Buffer.from(plain.buffer, plain.byteOffset, plain.byteLength);
  }

  #word(): number {
    return this.#bytes.readUInt32BE(this.#advance(4));
  }

  /** Skips bytes and returns where they begin. @throws when there are not enough */
  #advance(count: number): number {
    if (count > this.#end - this.#at) {
      if (count > MAX_STRING_BYTES) throw this.damage('a string is too long');
      this.#lack(count - this.remaining);
    }
    const start = this.#at;
    this.#at += count;
    return start;
  }

  #lack(missing: number): never {
    if (!this.#isLast) throw new Shortage(missing);
    throw this.damage(`the end: at least ${missing} bytes are missing`);
  }
}
