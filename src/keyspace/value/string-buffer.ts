/**
 * StringBuffer: a string value that has been changed in place (APPEND, SETRANGE, SETBIT); its encoding is `raw` from
 * then on, as in the server. A short one is kept as a JS string, which V8 appends to without copying; a long one is kept
 * in a buffer with room to grow. One whose single bytes are set is short up to 64 bytes: a text takes half of the memory
 * of so small a buffer, and is quicker to find and to make, though setting a byte takes 0.2 µs longer.
 */
import { type ByteString, bytes, EMPTY, MAX_STRING_BYTES, toBuffer } from '../../base/bytes.ts';
import { isRangeError } from '../../base/error.ts';
import { OUT_OF_MEMORY } from '../../base/error-reply.ts';
import { processRoom } from '../../base/memory/free-memory.ts';
import { EDITED_LIMIT, textAt, withByte } from '../../base/memory/latin1.ts';
import { ErrorReply } from '../../base/reply.ts';
import type { Held } from './value.ts';
import { textBytes } from './value-size.ts';

/** Up to this length it stays a JS string: copying so few bytes costs less than a buffer. */
export const TEXT_LIMIT = 1024;
/** Up to this size the buffer doubles when it grows; above, it grows by this much, as the server's strings do. */
const MAX_PREALLOCATION = 1024 * 1024;
const TOO_LONG = new ErrorReply(`ERR string exceeds maximum allowed size (${MAX_STRING_BYTES} bytes)`);
const NO_BYTES = Buffer.alloc(0);

/** How a string value is held. */
export interface StringBufferOptions {
  /**
   * True for a result of INCRBYFLOAT that was not changed in place: the server encodes a short one as `embstr`, even
   * if it is an integer. Default false.
   */
  readonly computed?: boolean;
}

export class StringBuffer implements Held {
  readonly type = 'string';
  /** The content while it is kept as a JS string; not up to date while `#bytes` is used. */
  #text: ByteString;
  #bytes: Buffer = NO_BYTES;
  #length: number;
  #computed: boolean;

  constructor(content: ByteString, options: StringBufferOptions = {}) {
    this.#text = content;
    this.#length = content.length;
    this.#computed = options.computed ?? false;
  }

  /** Makes a value of a buffer that has this many bytes of content, and must not be used elsewhere. */
  static over(bytes: Buffer, length = bytes.length): StringBuffer {
    if (length <= TEXT_LIMIT) return new StringBuffer(textAt(bytes, 0, length));
    const taken = new StringBuffer(EMPTY);
    taken.#bytes = bytes;
    taken.#length = length;
    return taken;
  }

  get length(): number {
    return this.#length;
  }

  /** The content. Read it at once: the next write may change it. */
  view(): Buffer {
    return this.#isText() ? toBuffer(this.#text) : this.#used();
  }

  /** The whole content. */
  text(): ByteString {
    return this.#isText() ? this.#text : bytes(this.#bytes.latin1Slice(0, this.#length));
  }

  /** Part of the content, end excluded. */
  slice(start: number, end: number): ByteString {
    if (this.#isText()) return bytes(this.#text.slice(start, end));
    const stop = Math.min(end, this.#length);
    return start < stop ? bytes(this.#bytes.latin1Slice(start, stop)) : EMPTY;
  }

  /** The content, for changing its bytes at once. Its length cannot be changed. */
  open(): Buffer {
    this.#open(this.#length);
    return this.#used();
  }

  byteAt(position: number): number {
    if (position >= this.#length) return 0;
    return this.#isText() ? this.#text.charCodeAt(position) : (this.#bytes[position] ?? 0);
  }

  append(content: ByteString): void {
    this.#computed = false;
    if (this.#isText() && this.#length + content.length <= TEXT_LIMIT) {
      this.#text = bytes(this.#text + content);
      this.#length += content.length;
    } else this.write(this.#length, content);
  }

  /** Writes at an offset; a gap before it is filled with zero bytes. */
  write(offset: number, content: ByteString): void {
    const end = offset + content.length;
    if (this.#isText() && Math.max(end, this.#length) <= TEXT_LIMIT) {
      this.#computed = false;
      const before = this.#text.slice(0, offset).padEnd(offset, '\0');
      this.#text = bytes(before + content + this.#text.slice(end));
      this.#length = this.#text.length;
      return;
    }
    this.#open(end);
    this.#bytes.latin1Write(content, offset, content.length);
  }

  /** Makes it count as changed in place, which decides the encoding. */
  markWritten(): void {
    this.#computed = false;
  }

  /** Sets one byte; a gap before it is filled with zero bytes. */
  setByte(position: number, value: number): void {
    if (this.#isText() && Math.max(position + 1, this.#length) <= EDITED_LIMIT) {
      this.#computed = false;
      this.#text = withByte(this.#text, position, value);
      this.#length = this.#text.length;
      return;
    }
    this.#open(position + 1);
    this.#bytes[position] = value;
  }

  encoding(): string {
    return this.#computed ? 'embstr' : 'raw';
  }

  heapBytes(): number {
    return this.#isText() ? 84 + textBytes(this.#text) : 270 + this.#bytes.length;
  }

  clone(): StringBuffer {
    return new StringBuffer(this.text(), { computed: this.#computed });
  }

  /** The part of the buffer that has content. */
  #used(): Buffer {
    return this.#length === this.#bytes.length ? this.#bytes : this.#bytes.subarray(0, this.#length);
  }

  #isText(): boolean {
    return this.#bytes === NO_BYTES;
  }

  /**
   * Makes sure that the content is in the buffer, and that it has at least `length` bytes.
   * @throws ErrorReply, before changing anything, for a value that would be too long to read or save
   */
  #open(length: number): void {
    if (length > MAX_STRING_BYTES) throw TOO_LONG;
    this.#computed = false;
    if (this.#isText()) {
      this.#bytes = allocate(Math.max(roomFor(length), this.#length, 1));
      this.#bytes.latin1Write(this.#text, 0, this.#length);
      this.#text = EMPTY;
    }
    if (length <= this.#length) return;
    if (length > this.#bytes.length) {
      const grown = allocate(roomFor(length));
      this.#bytes.copy(grown, 0, 0, this.#length);
      this.#bytes = grown;
    }
    this.#bytes.fill(0, this.#length, length);
    this.#length = length;
  }
}

function roomFor(length: number): number {
  return length + Math.min(length, MAX_PREALLOCATION);
}

/** @throws ErrorReply OOM where the process has no room for it */
function allocate(size: number): Buffer {
  if (!processRoom.take(size)) throw OUT_OF_MEMORY;
  try {
    return Buffer.allocUnsafeSlow(size);
  } catch (error) {
    throw isRangeError(error) ? OUT_OF_MEMORY : error;
  }
}
