/**
 * ReplyDecoder: decodes RESP2 and RESP3 replies on the client side. Input can be split at any byte. Incomplete arrays
 * and maps are kept on a stack, so only a partial line is ever read twice. Attributes (`|`) are skipped. Streamed
 * strings and aggregates, which no server sends, are rejected.
 */
import { type ByteString, bytes, MAX_STRING_BYTES } from '../../base/bytes.ts';
import { readLatin1 } from '../../base/memory/latin1.ts';
import {
  BigNumber,
  Double,
  ErrorReply,
  MAX_REPLY_DEPTH,
  MapReply,
  NULL_ARRAY,
  Push,
  REPLY_TOO_DEEP,
  type Reply,
  SetReply,
  Status,
  Verbatim,
} from '../../base/reply.ts';
import { GrowingBuffer } from './growing-buffer.ts';

/** The maximum length in bytes of a status, error or number line. Servers don't send longer ones. */
const MAX_LINE_BYTES = 1024 * 1024;

/**
 * Thrown for input that isn't valid RESP; `message` says what was wrong. The connection is unusable afterwards.
 */
export class ReplyFormatError extends Error {
  override readonly name = 'ReplyFormatError';
}

/** A partially decoded array, map or set that still needs `left` elements. */
interface Frame {
  readonly type: string;
  readonly items: Reply[];
  left: number;
}

export class ReplyDecoder {
  readonly #input = new GrowingBuffer();
  readonly #openFrames: Frame[] = [];
  #offset = 0;

  /** Adds input. The chunk may be overwritten after the call. */
  feed(chunk: Buffer, start = 0, end = chunk.length): void {
    if (this.pendingBytes === 0) this.#input.clear();
    else if (this.#offset > 0) this.#input.dropFirstBytes(this.#offset);
    this.#offset = 0;
    this.#input.append(chunk, start, end);
  }

  /** Bytes of input that are not yet decoded. */
  get pendingBytes(): number {
    return this.#input.length - this.#offset;
  }

  /**
   * Returns the next complete reply, or undefined if more input is needed. Integers beyond the safe range become
   * bigints.
   * @throws ReplyFormatError if the input isn't valid RESP
   */
  next(): Reply | undefined {
    for (;;) {
      const value = this.#readValue();
      if (value === undefined) return undefined;
      const done = this.#addToFrame(value);
      if (done !== undefined) return done;
    }
  }

  /** Adds a value to the innermost incomplete aggregate. Returns the reply when that completes the outermost one. */
  #addToFrame(value: Reply | Frame): Reply | undefined {
    let current = value;
    for (;;) {
      if (isFrame(current)) {
        if (current.left > 0) {
          if (this.#openFrames.length >= MAX_REPLY_DEPTH) throw new ReplyFormatError(REPLY_TOO_DEEP);
          this.#openFrames.push(current);
          return undefined;
        }
        if (current.type === '|') return undefined;
        current = finishFrame(current);
      }
      const parent = this.#openFrames.at(-1);
      if (parent === undefined) return current;
      parent.items.push(current);
      if (--parent.left > 0) return undefined;
      this.#openFrames.pop();
      current = parent;
    }
  }

  /**
   * Parses a value or the header of an aggregate. If the input is incomplete, returns undefined and consumes nothing.
   */
  #readValue(): Reply | Frame | undefined {
    const { bytes: buffer, length } = this.#input;
    const lineEnd = length === 0 ? -1 : buffer.indexOf(13, this.#offset);
    if (lineEnd < 0 || lineEnd + 1 >= length) {
      if (length - this.#offset > MAX_LINE_BYTES)
        throw new ReplyFormatError(`the reply has a line longer than ${MAX_LINE_BYTES} bytes`);
      return undefined;
    }
    const type = String.fromCharCode(buffer[this.#offset]!);
    const line = readLatin1(buffer, this.#offset + 1, lineEnd - this.#offset - 1);
    if ('$=!'.includes(type)) return this.#readBulk(type, parseCount(type, line), lineEnd + 2);
    this.#offset = lineEnd + 2;
    if ('*~>%|'.includes(type)) return openFrame(type, parseCount(type, line));
    return parseScalar(type, line);
  }

  #readBulk(type: string, size: number, start: number): Reply | undefined {
    const end = start + Math.max(size + 2, 0);
    if (size < 0) {
      this.#offset = start;
      return null;
    }
    if (size > MAX_STRING_BYTES)
      throw new ReplyFormatError(`the reply has a string that is too long (${size} bytes)`);
    if (end > this.#input.length) return undefined;
    const text = readLatin1(this.#input.bytes, start, size);
    this.#offset = end;
    if (type === '!') return new ErrorReply(text);
    return type === '=' ? new Verbatim(bytes(text.slice(4)), text.slice(0, 3)) : text;
  }
}

function isFrame(value: Reply | Frame): value is Frame {
  return typeof value === 'object' && value !== null && 'left' in value;
}

function openFrame(type: string, count: number): Frame | Reply {
  if (count < 0) return NULL_ARRAY;
  return { type, items: [], left: type === '%' || type === '|' ? count * 2 : count };
}

function finishFrame(frame: Frame): Reply {
  switch (frame.type) {
    case '%':
      return new MapReply(frame.items);
    case '~':
      return new SetReply(frame.items);
    case '>':
      return new Push(frame.items);
    default:
      return frame.items;
  }
}

function parseScalar(type: string, line: ByteString): Reply {
  switch (type) {
    case '+':
      return new Status(line);
    case '-':
      return new ErrorReply(line);
    case ':':
      return parseIntegerLine(line);
    case '_':
      return null;
    case '#':
      return line === 't';
    case ',':
      return new Double(parseDoubleLine(line));
    case '(':
      return new BigNumber(line);
    default:
      throw new ReplyFormatError(`invalid RESP reply: ${JSON.stringify(type + line.slice(0, 80))}`);
  }
}

function parseCount(type: string, line: string): number {
  if (!/^(-1|\d{1,15})$/.test(line))
    throw new ReplyFormatError(`invalid length in reply: ${JSON.stringify(type + line.slice(0, 80))}`);
  return Number(line);
}

function parseIntegerLine(line: string): number | bigint {
  if (!/^[+-]?\d+$/.test(line))
    throw new ReplyFormatError(`invalid integer in reply: ${JSON.stringify(line.slice(0, 80))}`);
  const value = Number(line);
  return Number.isSafeInteger(value) ? value : BigInt(line.replace('+', ''));
}

function parseDoubleLine(line: string): number {
  if (/^[+-]?inf$/i.test(line))
    return line.startsWith('-') ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY;
  if (/^-?nan$/i.test(line)) return Number.NaN;
  const value = Number(line);
  if (line === '' || Number.isNaN(value))
    throw new ReplyFormatError(`invalid double in reply: ${JSON.stringify(line.slice(0, 80))}`);
  return value;
}
