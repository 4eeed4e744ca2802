/**
 * StringBuffer: a string value that was modified in place (APPEND, SETRANGE, SETBIT). As in Redis, its encoding is then
 * `raw`. A short value is stored as a JS string, which V8 can append to without copying, and a long one in a Buffer
 * with spare capacity.
 *
 * The value moves to a Buffer above MAX_JS_STRING_LENGTH, or above 64 bytes if single bytes are set (as by SETBIT). Up to 64
 * bytes, a string uses half the memory of a Buffer and is faster to access and create, although setting a byte takes
 * 0.2 µs longer.
 */
import { type ByteString, bytes, EMPTY, MAX_STRING_BYTES, toBuffer } from '../../../base/bytes.ts';
import { isRangeError } from '../../../base/error.ts';
import { OUT_OF_MEMORY } from '../../../base/error-reply.ts';
import { processMemoryBudget } from '../../../base/memory/free-memory.ts';
import { MAX_WITH_BYTE_LENGTH, readLatin1, withByte } from '../../../base/memory/latin1.ts';
import { readTransientString } from '../../../base/memory/transient-string.ts';
import { ErrorReply } from '../../../base/reply.ts';
import type { ObjectValue } from './value.ts';
import { stringHeapBytes } from './value-size.ts';

/** Up to this length, the value stays a JS string, because copying so few bytes is cheaper than using a Buffer. */
export const MAX_JS_STRING_LENGTH = 1024;
/** The buffer doubles until it reaches this size, then grows by this amount (SDS_MAX_PREALLOC in Redis). */
const MAX_PREALLOCATED_BYTES = 1024 * 1024;
export const STRING_TOO_LONG = new ErrorReply(
  `ERR string exceeds maximum allowed size (${MAX_STRING_BYTES} bytes)`,
);
const NO_BYTES = Buffer.alloc(0);

export interface StringBufferOptions {
  /**
   * True if the value is the result of INCRBYFLOAT and hasn't been modified since. If such a value is short, Redis
   * encodes it as `embstr`, even if it is an integer. Defaults to false.
   */
  readonly isFloatResult?: boolean;
}

export class StringBuffer implements ObjectValue {
  readonly type = 'string';
  /** The content while it is stored as a JS string. Not used once `#bytes` is allocated. */
  #text: ByteString;
  #bytes: Buffer = NO_BYTES;
  #length: number;
  #isFloatResult: boolean;

  constructor(text: ByteString, options: StringBufferOptions = {}) {
    this.#text = text;
    this.#length = text.length;
    this.#isFloatResult = options.isFloatResult ?? false;
  }

  /** Creates a value from the first `length` bytes of a buffer, taking ownership of the buffer. */
  static fromBuffer(bytes: Buffer, length = bytes.length): StringBuffer {
    if (length <= MAX_JS_STRING_LENGTH) return new StringBuffer(readLatin1(bytes, 0, length));
    const taken = new StringBuffer(EMPTY);
    taken.#bytes = bytes;
    taken.#length = length;
    return taken;
  }

  get length(): number {
    return this.#length;
  }

  /** Returns the content as a Buffer. Read it immediately, because the next write may change it. */
  view(): Buffer {
    return this.#isStoredAsString() ? toBuffer(this.#text) : this.#contentView();
  }

  /** Returns the content as a string. */
  text(): ByteString {
    return this.#isStoredAsString() ? this.#text : readTransientString(this.#bytes, 0, this.#length);
  }

  /** Returns the bytes from `start` up to, but not including, `end`. */
  slice(start: number, end: number): ByteString {
    if (this.#isStoredAsString()) return bytes(this.#text.slice(start, end));
    const stop = Math.min(end, this.#length);
    return start < stop ? readTransientString(this.#bytes, start, stop) : EMPTY;
  }

  /** Returns the content as a Buffer whose bytes can be modified in place. Use it immediately; its length is fixed. */
  mutableView(): Buffer {
    this.#ensureBuffer(this.#length);
    return this.#contentView();
  }

  byteAt(position: number): number {
    if (position >= this.#length) return 0;
    return this.#isStoredAsString() ? this.#text.charCodeAt(position) : (this.#bytes[position] ?? 0);
  }

  append(text: ByteString): void {
    this.#isFloatResult = false;
    if (this.#isStoredAsString() && this.#length + text.length <= MAX_JS_STRING_LENGTH) {
      this.#text = bytes(this.#text + text);
      this.#length += text.length;
    } else this.write(this.#length, text);
  }

  /** Writes at an offset, padding with zero bytes if the offset is past the end. */
  write(offset: number, text: ByteString): void {
    const end = offset + text.length;
    if (this.#isStoredAsString() && Math.max(end, this.#length) <= MAX_JS_STRING_LENGTH) {
      this.#isFloatResult = false;
      const before = this.#text.slice(0, offset).padEnd(offset, '\0');
      this.#text = bytes(before + text + this.#text.slice(end));
      this.#length = this.#text.length;
      return;
    }
    this.#ensureBuffer(end);
    this.#bytes.latin1Write(text, offset, text.length);
  }

  /** Marks the value as modified in place, which changes its encoding to `raw`. */
  markModifiedInPlace(): void {
    this.#isFloatResult = false;
  }

  /** Sets one byte, padding with zero bytes if the position is past the end. */
  setByte(position: number, value: number): void {
    if (this.#isStoredAsString() && Math.max(position + 1, this.#length) <= MAX_WITH_BYTE_LENGTH) {
      this.#isFloatResult = false;
      this.#text = withByte(this.#text, position, value);
      this.#length = this.#text.length;
      return;
    }
    this.#ensureBuffer(position + 1);
    this.#bytes[position] = value;
  }

  encoding(): string {
    return this.#isFloatResult ? 'embstr' : 'raw';
  }

  heapBytes(): number {
    return this.#isStoredAsString() ? 84 + stringHeapBytes(this.#text) : 270 + this.#bytes.length;
  }

  clone(): StringBuffer {
    const text = this.#isStoredAsString() ? this.#text : readLatin1(this.#bytes, 0, this.#length);
    return new StringBuffer(text, { isFloatResult: this.#isFloatResult });
  }

  /** Returns the part of the buffer that holds content. */
  #contentView(): Buffer {
    return this.#length === this.#bytes.length ? this.#bytes : this.#bytes.subarray(0, this.#length);
  }

  #isStoredAsString(): boolean {
    return this.#bytes === NO_BYTES;
  }

  /**
   * Moves the content into the buffer if necessary, and extends it with zeros to at least `length` bytes.
   * @throws ErrorReply, before changing anything, if the value would be too long to read or save
   */
  #ensureBuffer(length: number): void {
    if (length > MAX_STRING_BYTES) throw STRING_TOO_LONG;
    this.#isFloatResult = false;
    if (this.#isStoredAsString()) {
      this.#bytes = allocate(Math.max(capacityFor(length), this.#length, 1));
      this.#bytes.latin1Write(this.#text, 0, this.#length);
      this.#text = EMPTY;
    }
    if (length <= this.#length) return;
    if (length > this.#bytes.length) {
      const grown = allocate(capacityFor(length));
      this.#bytes.copy(grown, 0, 0, this.#length);
      this.#bytes = grown;
    }
    this.#bytes.fill(0, this.#length, length);
    this.#length = length;
  }
}

function capacityFor(length: number): number {
  return length + Math.min(length, MAX_PREALLOCATED_BYTES);
}

/** @throws ErrorReply OOM if the process doesn't have enough memory */
function allocate(size: number): Buffer {
  if (!processMemoryBudget.tryReserve(size)) throw OUT_OF_MEMORY;
  try {
    return Buffer.allocUnsafeSlow(size);
  } catch (error) {
    throw isRangeError(error) ? OUT_OF_MEMORY : error;
  }
}
