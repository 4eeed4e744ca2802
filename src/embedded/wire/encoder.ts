/**
 * ReplyWriter: encodes replies in RESP2 or RESP3 into one growable buffer, which is sent once per event loop turn. This
 * is a hot path, so bytes are stored one at a time. Concatenating strings or creating small Buffers is several times
 * slower: a short bulk string takes about 25 ns this way, and 150 ns through an intermediate string.
 */
import { type ByteString, bytes } from '../../base/bytes.ts';
import { bufferPool } from '../../base/memory/buffer-pool.ts';
import { formatG } from '../../base/number/number.ts';
import { formatShortest } from '../../base/number/shortest-double.ts';
import {
  AttributedReply,
  BigNumber,
  Double,
  ErrorReply,
  MapReply,
  NullArray,
  OK,
  Push,
  type Reply,
  ReplySequence,
  SetReply,
  Status,
  Verbatim,
} from '../../base/reply.ts';

const INITIAL_CAPACITY = 1024;

/**
 * When the writer is reset, a buffer larger than this is recycled if less than a quarter of it was used. A buffer
 * larger than MAX_RETAINED_CAPACITY is always recycled.
 */
const MAX_UNDERUSED_CAPACITY = 64 * 1024;
const MAX_RETAINED_CAPACITY = 1024 * 1024;

/** Up to this length, a loop over the characters is faster than the native copy (measured: equal at 24–28). */
const MAX_LOOP_WRITE_LENGTH = 24;

/** Up to this length, a loop is faster than the native copy between buffers. */
const MAX_LOOP_COPY_BYTES = 64;

/** The longest header: type, sign, 19 digits, CRLF. */
const MAX_HEADER_BYTES = 24;

/** The maximum buffer size, because Node's string writing methods take 31-bit offsets. */
const MAX_CAPACITY = 2 ** 31 - 1;

const EMPTY_BUFFER: Buffer = Buffer.alloc(0);

const CR = 13;
const LF = 10;
const SPACE = 32;
const ZERO = 48;

/** The first byte of each kind of reply. */
const STATUS = 43;
const ERROR = 45;
const INTEGER = 58;
const BULK = 36;
const ARRAY = 42;
const MAP = 37;
const SET = 126;
const PUSH = 62;
const DOUBLE = 44;
const BOOLEAN = 35;
const NULL = 95;
const VERBATIM = 61;
const BIG_NUMBER = 40;
const ATTRIBUTE = 124;

/** Arrays nested deeper than this are written without recursion. Only scripts return such arrays. */
const MAX_RECURSION = 64;

export class ReplyWriter {
  readonly #shortensDoubles: boolean;
  #buffer = EMPTY_BUFFER;
  #length = 0;
  /** The current depth of nested arrays, up to MAX_RECURSION. */
  #depth = 0;
  /** An explicit stack for arrays nested deeper than MAX_RECURSION, each with the index of its next element. */
  readonly #openArrays: { readonly items: readonly Reply[]; next: number }[] = [];

  /** @param shortens whether to write doubles in their shortest form instead of with 17 digits */
  constructor({ shortens = false }: { readonly shortens?: boolean } = {}) {
    this.#shortensDoubles = shortens;
  }

  /** Bytes written since the last reset. */
  get length(): number {
    return this.#length;
  }

  /** Returns the bytes written so far, without copying. They are valid until the next `write` or `reset`. */
  view(): Buffer {
    return this.#buffer.subarray(0, this.#length);
  }

  /**
   * Returns a copy of the bytes written so far. It avoids an intermediate `view`, because creating a Buffer object
   * costs more than copying a short reply.
   */
  copy(): Buffer {
    const length = this.#length;
    const source = this.#buffer;
    const copy = Buffer.allocUnsafe(length);
    if (length > MAX_LOOP_COPY_BYTES) source.copy(copy, 0, 0, length);
    else for (let i = 0; i < length; i++) copy[i] = source[i]!;
    return copy;
  }

  /** Empties the buffer for reuse. */
  reset(): void {
    const capacity = this.#buffer.length;
    const isIdle = capacity > MAX_UNDERUSED_CAPACITY && this.#length < capacity / 4;
    if (isIdle || capacity > MAX_RETAINED_CAPACITY) {
      bufferPool.recycle(this.#buffer);
      this.#buffer = EMPTY_BUFFER;
    }
    this.#length = 0;
    this.#depth = 0;
    if (this.#openArrays.length > 0) this.#openArrays.length = 0;
  }

  /** Returns the bytes written so far and switches to a new buffer, so that the result stays valid. */
  take(): Buffer {
    const taken = this.view();
    this.#buffer = EMPTY_BUFFER;
    this.#length = 0;
    return taken;
  }

  /** Discards everything after the first `length` bytes. Used to undo a reply that failed partway. */
  truncate(length: number): void {
    this.#buffer = Buffer.from(this.#buffer.subarray(0, length));
    this.#length = length;
    this.#depth = 0;
    this.#openArrays.length = 0;
  }

  /** Appends one reply in the client's protocol. @throws RangeError if it is too large for a buffer */
  write(reply: Reply, resp: 2 | 3): void {
    if (typeof reply === 'string') this.#writeBulk(reply);
    else if (reply === OK) this.#writeLine(STATUS, OK.text);
    else if (typeof reply === 'number') this.#writeInteger(reply);
    else if (reply === null) this.#writeNull(BULK, resp);
    else if (Array.isArray(reply)) this.#writeAggregate(ARRAY, reply, resp);
    else if (reply instanceof Status) this.#writeLine(STATUS, reply.text);
    else if (reply instanceof ErrorReply) this.#writeLine(ERROR, reply.text);
    else this.#writeUncommon(reply as UncommonReply, resp);
  }

  #writeUncommon(reply: UncommonReply, resp: 2 | 3): void {
    if (reply instanceof Double)
      this.#writeDouble(reply.text ?? formatDoubleReply(reply.value, this.#shortensDoubles), resp);
    else if (reply instanceof MapReply) this.#writeMap(reply.flat, resp);
    else if (reply instanceof SetReply) this.#writeAggregate(resp === 2 ? ARRAY : SET, reply.items, resp);
    else if (reply instanceof Push) this.#writeAggregate(resp === 2 ? ARRAY : PUSH, reply.items, resp);
    else if (reply instanceof NullArray) this.#writeNull(ARRAY, resp);
    else if (reply instanceof ReplySequence) for (const each of reply.replies) this.write(each, resp);
    else if (reply instanceof Verbatim) this.#writeVerbatim(reply, resp);
    else if (reply instanceof BigNumber) this.#writeBigNumber(reply.digits, resp);
    else if (reply instanceof AttributedReply) this.#writeAttributed(reply, resp);
    else if (typeof reply === 'bigint') this.#writeLine(INTEGER, reply.toString());
    else if (typeof reply === 'boolean') this.#writeBoolean(reply, resp);
    else throw new TypeError(`not a reply: ${String(reply satisfies never)}`);
  }

  #writeInteger(value: number): void {
    if (value >= 0 && value <= 0x7fffffff) this.#writeHeader(INTEGER, value);
    else this.#writeLine(INTEGER, Number.isSafeInteger(value) ? String(value) : BigInt(value).toString());
  }

  #writeBulk(text: ByteString): void {
    const length = text.length;
    this.#reserve(length + MAX_HEADER_BYTES);
    this.#writeHeader(BULK, length);
    const buffer = this.#buffer;
    let at = this.#length;
    if (length <= MAX_LOOP_WRITE_LENGTH) for (let i = 0; i < length; i++) buffer[at++] = text.charCodeAt(i);
    else at += buffer.latin1Write(text, at, length);
    buffer[at] = CR;
    buffer[at + 1] = LF;
    this.#length = at + 2;
  }

  #writeAggregate(type: number, items: readonly Reply[], resp: 2 | 3): void {
    this.#writeHeader(type, items.length);
    this.#writeElements(items, resp);
  }

  /**
   * Writes an array's elements. Beyond MAX_RECURSION levels it uses an explicit stack, so that the JS stack can't
   * overflow.
   */
  #writeElements(items: readonly Reply[], resp: 2 | 3): void {
    if (this.#depth < MAX_RECURSION) {
      this.#depth++;
      for (let i = 0; i < items.length; i++) this.write(items[i] as Reply, resp);
      this.#depth--;
      return;
    }
    const open = this.#openArrays;
    open.push({ items, next: 0 });
    if (open.length > 1) return;
    for (let last = open.at(-1); last !== undefined; last = open.at(-1)) {
      if (last.next === last.items.length) open.pop();
      else this.write(last.items[last.next++] as Reply, resp);
    }
  }

  #writeMap(flat: readonly Reply[], resp: 2 | 3): void {
    this.#writeHeader(resp === 2 ? ARRAY : MAP, resp === 2 ? flat.length : flat.length >> 1);
    this.#writeElements(flat, resp);
  }

  #writeNull(type: number, resp: 2 | 3): void {
    if (resp === 3) this.#writeLine(NULL, '');
    else this.#writeLine(type, '-1');
  }

  #writeBoolean(value: boolean, resp: 2 | 3): void {
    if (resp === 3) this.#writeLine(BOOLEAN, value ? 't' : 'f');
    else this.#writeLine(INTEGER, value ? '1' : '0');
  }

  /** Writes a double like addReplyDouble in Redis. RESP2 has no double type, so it gets a bulk string. */
  #writeDouble(text: ByteString, resp: 2 | 3): void {
    if (resp === 3) this.#writeLine(DOUBLE, text);
    else this.#writeBulk(text);
  }

  #writeVerbatim(reply: Verbatim, resp: 2 | 3): void {
    if (resp === 2) {
      this.#writeBulk(reply.text);
      return;
    }
    this.#writeHeader(VERBATIM, reply.text.length + 4);
    this.#reserve(reply.text.length + 6);
    this.#length += this.#buffer.latin1Write(`${reply.format}:${reply.text}\r\n`, this.#length);
  }

  #writeBigNumber(digits: ByteString, resp: 2 | 3): void {
    if (resp === 3) this.#writeLine(BIG_NUMBER, digits);
    else this.#writeBulk(digits);
  }

  #writeAttributed({ attributes, reply }: AttributedReply, resp: 2 | 3): void {
    if (resp === 3) {
      this.#writeHeader(ATTRIBUTE, attributes.length >> 1);
      this.#writeElements(attributes, resp);
    }
    this.write(reply, resp);
  }

  /** Writes a type byte, an integer from 0 to 2^31 - 1, and CRLF. */
  #writeHeader(type: number, value: number): void {
    this.#reserve(MAX_HEADER_BYTES);
    const buffer = this.#buffer;
    let at = this.#length;
    buffer[at++] = type;
    let digits = 1;
    for (let power = 10; power <= value; power *= 10) digits++;
    let rest = value;
    for (let place = at + digits - 1; place >= at; place--) {
      const tenth = (rest / 10) | 0;
      buffer[place] = ZERO + rest - tenth * 10;
      rest = tenth;
    }
    at += digits;
    buffer[at] = CR;
    buffer[at + 1] = LF;
    this.#length = at + 2;
  }

  /** Writes a type byte, the text and CRLF. As in Redis, line breaks in the text become spaces. */
  #writeLine(type: number, text: string): void {
    const length = text.length;
    this.#reserve(length + 3);
    const buffer = this.#buffer;
    let at = this.#length;
    buffer[at++] = type;
    for (let i = 0; i < length; i++) {
      const code = text.charCodeAt(i);
      buffer[at++] = code === CR || code === LF ? SPACE : code;
    }
    buffer[at] = CR;
    buffer[at + 1] = LF;
    this.#length = at + 2;
  }

  #reserve(count: number): void {
    if (this.#length + count > this.#buffer.length) this.#grow(this.#length + count);
  }

  #grow(needed: number): void {
    if (needed > MAX_CAPACITY) throw new RangeError('the reply is larger than 2 GB');
    const doubled = Math.min(this.#buffer.length * 2, MAX_CAPACITY);
    this.#buffer = bufferPool.grow(this.#buffer, this.#length, Math.max(needed, doubled, INITIAL_CAPACITY));
  }
}

type UncommonReply = Exclude<Reply, null | number | string | Status | ErrorReply | readonly Reply[]>;

/** Below this limit, a multiple of 1/128 has at most 15 significant digits, so `String` prints its exact value. */
const MAX_EXACT_DOUBLE = 1e8;
const EXACT_FRACTION_DENOMINATOR = 128;

/**
 * Formats a double. Numbers such as 3 and 1.5, whose shortest form is exact, take a fast path that is ten times
 * quicker.
 */
function formatDoubleReply(value: number, shortens: boolean): ByteString {
  const isExact = Math.abs(value) < MAX_EXACT_DOUBLE && Number.isInteger(value * EXACT_FRACTION_DENOMINATOR);
  if (isExact && !Object.is(value, -0)) return bytes(String(value));
  return shortens ? formatShortest(value) : formatG(value, 17);
}
