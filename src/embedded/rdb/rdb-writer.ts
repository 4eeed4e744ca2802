/**
 * Writes the primitive encodings of the RDB format. As in Redis, a string is stored as an integer if it spells one,
 * compressed if that saves space, and raw otherwise.
 */
import type { ByteString } from '../../base/bytes.ts';
import { bufferPool } from '../../base/memory/buffer-pool.ts';
import { writeLatin1 } from '../../base/memory/latin1.ts';
import { parseInt64 } from '../../base/number/number.ts';
import { LzfCompressor } from './lzf.ts';
import { LENGTH_32_MARKER, LENGTH_64_MARKER, LENGTH_KIND, STRING_ENCODING } from './rdb-format.ts';

const INITIAL_CAPACITY = 256;
/** A string longer than this can't represent a 32-bit integer. */
const MAX_INTEGER_LENGTH = 11;
/** A string shorter than this is not worth compressing. */
const MIN_BYTES_TO_COMPRESS = 21;
/** Compression is used only if it saves at least this many bytes. */
const MIN_COMPRESSION_GAIN_BYTES = 4;
/** The maximum size of an encoded number, in bytes. */
const MAX_NUMBER_BYTES = 9;

/** The largest buffer that a writer has after `take` or `reset`. */
const MAX_EMPTY_BUFFER_BYTES = 2 ** 17;

/** Options that control how strings are encoded. */
export interface RdbWriterOptions {
  /** Compress strings (`rdbcompression`). Default true. */
  readonly compresses?: boolean;
}

export class RdbWriter {
  #compressor: LzfCompressor | undefined;
  #bytes: Buffer = Buffer.allocUnsafeSlow(INITIAL_CAPACITY);
  #length = 0;

  constructor({ compresses = true }: RdbWriterOptions = {}) {
    this.#compressor = compresses ? new LzfCompressor() : undefined;
  }

  /** Creates another writer with the same options. The two share the compression table, because it is large. */
  createSibling(): RdbWriter {
    const other = new RdbWriter({ compresses: false });
    other.#compressor = this.#compressor;
    return other;
  }

  /** The number of bytes written since the last `take` or `reset`. */
  get size(): number {
    return this.#length;
  }

  /** Returns the bytes written so far, without copying them. They are valid until the next write or `reset`. */
  view(): Buffer {
    return this.#bytes.subarray(0, this.#length);
  }

  /** Returns the bytes written so far, which will not change, and continues in a new buffer. */
  take(): Buffer {
    const taken = this.view();
    this.#bytes = Buffer.allocUnsafeSlow(Math.min(this.#bytes.length, MAX_EMPTY_BUFFER_BYTES));
    this.#length = 0;
    return taken;
  }

  /** Discards everything written so far. */
  reset(): void {
    this.#length = 0;
    if (this.#bytes.length <= MAX_EMPTY_BUFFER_BYTES) return;
    bufferPool.recycle(this.#bytes);
    this.#bytes = bufferPool.take(MAX_EMPTY_BUFFER_BYTES);
  }

  writeByte(value: number): void {
    this.#reserve(1);
    this.#bytes[this.#length++] = value;
  }

  writeRaw(bytes: Uint8Array): void {
    this.#reserve(bytes.length);
    this.#bytes.set(bytes, this.#length);
    this.#length += bytes.length;
  }

  /** Writes a length in its shortest encoding. */
  writeLength(value: number): void {
    this.#reserve(MAX_NUMBER_BYTES);
    if (value < 2 ** 6) this.#bytes[this.#length++] = value;
    else if (value < 2 ** 14) {
      this.#bytes[this.#length++] = (LENGTH_KIND.fourteen << 6) | (value >> 8);
      this.#bytes[this.#length++] = value & 0xff;
    } else if (value < 2 ** 32) {
      this.#bytes[this.#length++] = LENGTH_32_MARKER;
      this.#length = this.#bytes.writeUInt32BE(value, this.#length);
    } else this.#writeLength64(BigInt(value));
  }

  /** Inserts a length at position `at`, moving the bytes after it. */
  insertLengthAt(at: number, value: number): void {
    const end = this.#length;
    this.writeLength(value);
    const length = Uint8Array.from(this.#bytes.subarray(end, this.#length));
    this.#bytes.copyWithin(at + length.length, at, end);
    this.#bytes.set(length, at);
  }

  /** Writes a length that may need all 64 bits. */
  writeUint64(value: number | bigint): void {
    if (typeof value === 'number') this.writeLength(value);
    else {
      this.#reserve(MAX_NUMBER_BYTES);
      this.#writeLength64(value);
    }
  }

  writeDouble(value: number): void {
    this.#reserve(8);
    this.#length = this.#bytes.writeDoubleLE(value, this.#length);
  }

  /** Writes a signed little-endian 64-bit integer, as used for times and durations. */
  writeInt64(value: number): void {
    this.#reserve(8);
    this.#bytes.writeUInt32LE(value >>> 0, this.#length);
    this.#length = this.#bytes.writeInt32LE(Math.floor(value / 2 ** 32), this.#length + 4);
  }

  /** Writes one half of a raw stream ID: a big-endian 64-bit integer. */
  writeStreamIdPart(value: number | bigint): void {
    this.#reserve(8);
    if (typeof value === 'number') {
      this.#bytes.writeUInt32BE(Math.floor(value / 2 ** 32), this.#length);
      this.#length = this.#bytes.writeUInt32BE(value >>> 0, this.#length + 4);
    } else this.#length = this.#bytes.writeBigUInt64BE(value, this.#length);
  }

  /** Writes a string's bytes without a length prefix. */
  writeLatin1(text: ByteString): void {
    this.#reserve(text.length);
    writeLatin1(this.#bytes, text, this.#length);
    this.#length += text.length;
  }

  writeString(text: ByteString): void {
    const { length } = text;
    if (length <= MAX_INTEGER_LENGTH && this.#tryWriteAsInteger(text)) return;
    this.#reserve(length + MAX_NUMBER_BYTES);
    const start = this.#length;
    this.writeLength(length);
    writeLatin1(this.#bytes, text, this.#length);
    this.#length += length;
    this.#compress(start, length);
  }

  /** Writes a string that is given as bytes. Unlike `writeString`, this never uses the integer encoding. */
  writeBufferAsString(content: Uint8Array): void {
    const start = this.#length;
    this.writeLength(content.length);
    this.writeRaw(content);
    this.#compress(start, content.length);
  }

  #tryWriteAsInteger(text: ByteString): boolean {
    const first = text.charCodeAt(0);
    if (!(first <= 57)) return false;
    const value = parseInt64(text);
    if (typeof value !== 'number' || value !== (value | 0)) return false;
    if (value === (value << 24) >> 24) this.#writeEncodedInteger(STRING_ENCODING.int8, value, 1);
    else if (value === (value << 16) >> 16) this.#writeEncodedInteger(STRING_ENCODING.int16, value, 2);
    else this.#writeEncodedInteger(STRING_ENCODING.int32, value, 4);
    return true;
  }

  /** Writes an integer-encoded string, little-endian. */
  #writeEncodedInteger(encoding: number, value: number, size: number): void {
    this.#reserve(MAX_NUMBER_BYTES);
    this.#bytes[this.#length++] = (LENGTH_KIND.encoded << 6) | encoding;
    for (let i = 0; i < size; i++) this.#bytes[this.#length++] = (value >> (8 * i)) & 0xff;
  }

  /**
   * Replaces the string that was just written, including its length prefix, with its compressed form if that is
   * shorter.
   */
  #compress(start: number, length: number): void {
    if (length < MIN_BYTES_TO_COMPRESS || this.#compressor === undefined) return;
    this.#compressor.compress(
      this.#bytes.subarray(this.#length - length, this.#length),
      length - MIN_COMPRESSION_GAIN_BYTES,
      (compressed) => {
        this.#length = start;
        this.writeByte((LENGTH_KIND.encoded << 6) | STRING_ENCODING.lzf);
        this.writeLength(compressed.length);
        this.writeLength(length);
        this.writeRaw(compressed);
      },
    );
  }

  #writeLength64(value: bigint): void {
    this.#bytes[this.#length++] = LENGTH_64_MARKER;
    this.#length = this.#bytes.writeBigUInt64BE(value, this.#length);
  }

  #reserve(count: number): void {
    if (this.#length + count <= this.#bytes.length) return;
    const size = Math.max(this.#bytes.length * 2, this.#length + count);
    this.#bytes = bufferPool.grow(this.#bytes, this.#length, size);
  }
}
