/**
 * RequestDecoder: decodes the requests of a client, one by one. A request that is complete in the caller's chunk is
 * read from there (the hot path). One that is cut off by the end of a chunk is continued with the next: the incomplete
 * line or argument is copied to a buffer, and no byte is decoded twice. It behaves as processInputBuffer in the
 * server's networking.c does, even for NUL bytes in length lines.
 */
import { type ByteString, EMPTY, MAX_STRING_BYTES } from '../base/bytes.ts';
import { textAt } from '../base/memory/latin1.ts';
import { splitQuotedWords } from '../base/quoted-words.ts';
import { GrowingBuffer } from './growing-buffer.ts';
import type { NameTable } from './name-table.ts';
import {
  BULK_LIMIT,
  expectedBulk,
  INLINE_LIMIT,
  MULTIBULK_LIMIT,
  ProtocolError,
  RESTRICTED_BULK_LIMIT,
  RESTRICTED_MULTIBULK_LIMIT,
  type Violation,
} from './protocol-error.ts';

const CR = 13;
const LF = 10;
const STAR = 42;
const DOLLAR = 36;
const ZERO = 48;

/** Bytes of the shortest request that is not inline: `*1\r\n$0\r\n\r\n`. */
const SHORTEST_REQUEST = 10;

/** Longer arguments take the general path, which checks the limits. */
const SHORT_ARGUMENT = 9_999;

/** Up to this length, a word is compared with that of the request before: a script's SHA1 has as many characters. */
const REPEATED_LENGTH = 40;

/** Memory for an argument of an incomplete request, besides its bytes. */
const ARGUMENT_OVERHEAD = 32;

/** So many requests are decoded ahead: the processor waits for about as many places in memory at once. */
const MOST_AHEAD = 16;
const NONE: readonly never[] = [];

const NOTHING: Buffer = Buffer.alloc(0);

export class RequestDecoder<C> {
  /** Longest allowed argument (`proto-max-bulk-len`), at least 1 MiB. Default 512 MiB. */
  maxBulkBytes = BULK_LIMIT;
  /** True before the client has authenticated: then lower limits apply. Default false. */
  restricted = false;

  readonly #names: NameTable<C>;
  #chunk = NOTHING;
  #at = 0;
  #end = 0;
  /** The unread input is in `#backlog`, not in the caller's chunk, which it may overwrite. */
  #isOwned = true;
  readonly #backlog = new GrowingBuffer();
  /** The beginning of a line or of an argument that goes on in the next chunk. */
  readonly #tail = new GrowingBuffer();
  /** Up to here the tail was searched for the end of the line; 0 for a new tail. */
  #scanned = 0;
  /** Arguments still to come of the request begun, and the length of the next, -1 before it is known. */
  #left = 0;
  #bulkLength = -1;
  #begun: ByteString[] = [];
  #begunBytes = 0;
  #isDead = false;
  /** The requests that were decoded last; those from `#taken` on are still to be taken. */
  #requests: readonly ByteString[][] = [[]];
  #taken = 1;
  /** The command of each, and where it ends in the chunk. */
  readonly #commands: (C | undefined)[] = [undefined];
  readonly #ends: number[] = [0];

  constructor(names: NameTable<C>) {
    this.#names = names;
  }

  /** The words of the request. Never empty after `next` has returned true. */
  get argv(): ByteString[] {
    return this.#requests[this.#taken - 1] as ByteString[];
  }

  /** The command of `argv[0]`; undefined when the table has no such name. */
  get command(): C | undefined {
    return this.#commands[this.#taken - 1];
  }

  /** Adds `chunk[start, end)` to the input. The chunk must not change until `retain` was called. */
  feed(chunk: Buffer, start: number, end: number): void {
    if (this.#isDead) return;
    this.#forgetAhead();
    if (this.#at < this.#end) {
      this.retain();
      this.#backlog.drop(this.#at);
      this.#backlog.append(chunk, start, end);
      this.#readBacklog();
      return;
    }
    this.#chunk = chunk;
    this.#at = start;
    this.#end = end;
    this.#isOwned = false;
  }

  /** Copies the unread input, so that the caller may overwrite its chunk. */
  retain(): void {
    this.#forgetAhead();
    if (this.#isOwned && this.#at < this.#end) return;
    this.#backlog.clear();
    if (this.#at < this.#end) this.#backlog.append(this.#chunk, this.#at, this.#end);
    this.#readBacklog();
  }

  /** Bytes of input that no request has been made of yet. */
  get pendingBytes(): number {
    return this.unreadBytes + this.#begunBytes;
  }

  /** Those that are in no word of a request yet. */
  get unreadBytes(): number {
    return this.#end - this.#at + this.#tail.length;
  }

  /** The request that is not complete: its words so far, their bytes, and how long the next one will be. */
  get begun(): { readonly count: number; readonly bytes: number; readonly nextBytes: number } {
    const count = this.#begun.length;
    const bytes = this.#begunBytes - count * ARGUMENT_OVERHEAD;
    return { count, bytes, nextBytes: Math.max(0, this.#bulkLength) };
  }

  /**
   * Goes on to the next request; false when more bytes are needed.
   * @throws ProtocolError once; afterwards the decoder ignores all input
   */
  next(): boolean {
    if (this.restricted) this.#forgetAhead();
    else if (this.hasAhead || this.#decodeAhead()) {
      this.#at = this.#ends[this.#taken++] as number;
      return true;
    }
    try {
      return this.#nextInParts();
    } catch (error) {
      this.#die();
      throw error;
    }
  }

  /** Whether requests have been decoded that are still to be taken with `next`. */
  get hasAhead(): boolean {
    return this.#taken < this.#requests.length;
  }

  /**
   * Decodes the next requests before their turn, as far as they are complete and have nothing unusual, and returns
   * them; none where `hasAhead` is true. They are still to be taken with `next`.
   */
  lookAhead(): readonly (readonly ByteString[])[] {
    return !this.restricted && !this.hasAhead && this.#decodeAhead() ? this.#requests : NONE;
  }

  /** False where the next request is not complete, or unusual. */
  #decodeAhead(): boolean {
    if (this.#end - this.#at < SHORTEST_REQUEST || this.#left > 0 || this.#tail.length > 0) return false;
    const requests: ByteString[][] = [];
    let before = this.argv;
    let at = this.#at;
    while (requests.length < MOST_AHEAD) {
      const argv = this.#wholeAt(at, requests.length, before);
      if (argv === undefined) break;
      at = this.#ends[requests.length] as number;
      requests.push(argv);
      before = argv;
    }
    if (requests.length === 0) return false;
    this.#requests = requests;
    this.#taken = 0;
    return true;
  }

  /** Requests of the past are not kept in memory either, but for the last one, whose words may come again. */
  #forgetAhead(): void {
    if (this.#requests.length === 1 && this.#taken === 1) return;
    this.#requests = [this.#taken === 0 ? [] : this.argv];
    this.#commands[0] = this.#commands[Math.max(0, this.#taken - 1)];
    this.#taken = 1;
  }

  /**
   * Reads a request that begins at `start`, is complete in the chunk and has nothing unusual; otherwise returns undefined.
   * It is the `index`th that is decoded now, and comes after the request `before`. One loop without calls, except for
   * making the strings: 16 requests of two arguments take about 2 µs.
   */
  #wholeAt(start: number, index: number, before: readonly ByteString[]): ByteString[] | undefined {
    const chunk = this.#chunk;
    const end = this.#end;
    let at = start;
    if (at + SHORTEST_REQUEST > end || chunk[at] !== STAR) return undefined;
    let count = (chunk[at + 1] as number) - ZERO;
    at += 4;
    if (chunk[at - 2] !== CR) {
      if (chunk[at - 1] !== CR) return undefined;
      const units = (chunk[at - 2] as number) - ZERO;
      if (units < 0 || units > 9) return undefined;
      count = count * 10 + units;
      at++;
      if (count < 10 || count > 99) return undefined;
    } else if (count < 1 || count > 9) return undefined;
    let argv: ByteString[] = [];
    let command: C | undefined;
    for (let i = 0; i < count; i++) {
      if (at + 4 > end || chunk[at] !== DOLLAR) return undefined;
      let length = (chunk[at + 1] as number) - ZERO;
      if (length < 0 || length > 9) return undefined;
      at += 2;
      while (chunk[at] !== CR) {
        const digit = (chunk[at] as number) - ZERO;
        if (digit < 0 || digit > 9 || length === 0) return undefined;
        length = length * 10 + digit;
        if (++at >= end || length > SHORT_ARGUMENT) return undefined;
      }
      at += 2;
      if (at + length + 2 > end) return undefined;
      if (i > 0)
        argv[i] =
          i < before.length && isAt(before[i] as ByteString, chunk, at, length)
            ? (before[i] as ByteString)
            : textAt(chunk, at, length);
      else {
        const entry = length === 0 ? undefined : this.#names.at(chunk, at, length);
        const name = entry === undefined ? textAt(chunk, at, length) : entry.text;
        command = entry === undefined ? this.#names.find(name) : entry.value;
        argv = withRoom(name, count);
      }
      at += length + 2;
    }
    this.#ends[index] = at;
    this.#commands[index] = command;
    return argv;
  }

  /** The general path: handles every form of request, every limit, and chunks that end anywhere. */
  #nextInParts(): boolean {
    for (;;) {
      if (this.#left > 0) return this.#readArguments();
      const isInTail = this.#tail.length > 0;
      if (!isInTail && this.#at === this.#end) return false;
      const first = isInTail ? this.#tail.bytes[0] : this.#chunk[this.#at];
      if (first === STAR) {
        if (!this.#readCount()) return false;
      } else {
        const line = this.#readLine(LF, 'too big inline request');
        if (line === undefined) return false;
        const words = splitQuotedWords(line.endsWith('\r') ? line.slice(0, -1) : line);
        if (words === undefined) throw new ProtocolError('unbalanced quotes in request');
        if (words.length > 0) return this.#accept(words);
      }
    }
  }

  /** Reads `*n`. A request with a count of zero or less is ignored. */
  #readCount(): boolean {
    const line = this.#readLine(CR, 'too big mbulk count string');
    if (line === undefined) return false;
    const count = wholeNumber(line);
    if (count === undefined || count > MULTIBULK_LIMIT) throw new ProtocolError('invalid multibulk length');
    if (count > RESTRICTED_MULTIBULK_LIMIT && this.restricted)
      throw new ProtocolError('unauthenticated multibulk length');
    this.#left = Math.max(count, 0);
    return true;
  }

  #readArguments(): boolean {
    while (this.#left > 0) {
      if (this.#bulkLength < 0 && !this.#readBulkLength()) return false;
      const argument = this.#readBulk(this.#bulkLength);
      if (argument === undefined) return false;
      this.#bulkLength = -1;
      this.#left--;
      this.#begun.push(argument);
      this.#begunBytes += argument.length + ARGUMENT_OVERHEAD;
    }
    const argv = this.#begun;
    this.#begun = [];
    this.#begunBytes = 0;
    return this.#accept(argv);
  }

  /** Reads `$n`. A JS string has at most 2^29 - 24 characters, so the limit is 24 bytes below the server's 512 MiB. */
  #readBulkLength(): boolean {
    const line = this.#readLine(CR, 'too big bulk count string');
    if (line === undefined) return false;
    if (line.charCodeAt(0) !== DOLLAR) throw expectedBulk(line === '' ? '\r' : line.charAt(0));
    const length = wholeNumber(line);
    const most = Math.min(this.maxBulkBytes, MAX_STRING_BYTES);
    if (length === undefined || length < 0 || length > most) throw new ProtocolError('invalid bulk length');
    if (length > RESTRICTED_BULK_LIMIT && this.restricted)
      throw new ProtocolError('unauthenticated bulk length');
    this.#bulkLength = length;
    return true;
  }

  #accept(argv: ByteString[]): boolean {
    this.#requests = [argv];
    this.#commands[0] = this.#names.find(argv[0] as ByteString);
    this.#taken = 1;
    return true;
  }

  /** Reads an argument, and skips the two bytes after it without a check, as the server does. */
  #readBulk(length: number): ByteString | undefined {
    const tail = this.#tail;
    const size = length + 2;
    if (tail.length === 0 && this.#end - this.#at >= size) {
      const text = textAt(this.#chunk, this.#at, length);
      this.#at += size;
      return text;
    }
    this.#intoTail(Math.min(this.#at + size - tail.length, this.#end), size);
    if (tail.length < size) return undefined;
    const text = textAt(tail.bytes, 0, length);
    tail.clear();
    return text;
  }

  /** Reads a line without its end, which is CR and any byte, or LF. */
  #readLine(terminator: number, tooLong: Violation): string | undefined {
    const tail = this.#tail;
    const width = terminator === CR ? 2 : 1;
    for (;;) {
      const inTail = lineEnd(tail.bytes, this.#scanned, tail.length, terminator);
      if (inTail >= 0 && inTail + width <= tail.length) {
        const line = tail.bytes.latin1Slice(0, inTail);
        tail.clear();
        return line;
      }
      this.#scanned = inTail >= 0 ? inTail : ~inTail;
      const inChunk = inTail >= 0 ? this.#at - 1 : lineEnd(this.#chunk, this.#at, this.#end, terminator);
      const end = inChunk + width;
      if (tail.length === 0 && inChunk >= 0 && end <= this.#end) {
        const line = this.#chunk.latin1Slice(this.#at, inChunk);
        this.#at = end;
        return line;
      }
      if (this.#at === this.#end) break;
      this.#intoTail(inChunk >= 0 || inTail >= 0 ? Math.min(end, this.#end) : this.#end);
    }
    if (tail.length > INLINE_LIMIT) throw new ProtocolError(tooLong);
    return undefined;
  }

  #intoTail(end: number, most?: number): void {
    this.#tail.append(this.#chunk, this.#at, end, most);
    this.#at = end;
  }

  #readBacklog(): void {
    this.#chunk = this.#backlog.bytes;
    this.#at = 0;
    this.#end = this.#backlog.length;
    this.#isOwned = true;
  }

  #die(): void {
    this.#isDead = true;
    this.#left = 0;
    this.#begun = [];
    this.#begunBytes = 0;
    this.#tail.clear();
    this.#at = this.#end;
    this.retain();
  }
}

/**
 * The position of the end of the line; if there is none, the bitwise complement of the position up to which was
 * searched. The server searches with strchr, which stops at a NUL: a line with a NUL never ends, until it exceeds its
 * limit.
 */
function lineEnd(buffer: Buffer, start: number, end: number, terminator: number): number {
  for (let i = start; i < end; i++) {
    const byte = buffer[i];
    if (byte === terminator) return i;
    if (byte === 0) return ~i;
  }
  return ~end;
}

/**
 * Whether this word is in the chunk. Many requests repeat words of the one before at the same place: the key, names of
 * fields, options, a script's SHA1. The same string object then saves memory, and the time to make and to hash it.
 * Numbered words differ at their end, so the comparison begins there.
 */
function isAt(word: ByteString, chunk: Buffer, at: number, length: number): boolean {
  if (word.length !== length || length > REPEATED_LENGTH) return false;
  for (let i = length - 1; i >= 0; i--) if (chunk[at + i] !== word.charCodeAt(i)) return false;
  return true;
}

const WHOLE_NUMBER = /^(0|-?[1-9][0-9]{0,14})$/;

/** The number after the type byte; undefined when the server's string2ll refuses it, or it is beyond every limit. */
function wholeNumber(line: string): number | undefined {
  const digits = line.slice(1);
  return WHOLE_NUMBER.test(digits) ? Number(digits) : undefined;
}

/** An array with room for exactly `count` elements: `push` would reserve room for 17. */
function withRoom(name: ByteString, count: number): ByteString[] {
  switch (count) {
    case 1:
      return [name];
    case 2:
      return [name, EMPTY];
    case 3:
      return [name, EMPTY, EMPTY];
    case 4:
      return [name, EMPTY, EMPTY, EMPTY];
    case 5:
      return [name, EMPTY, EMPTY, EMPTY, EMPTY];
    case 6:
      return [name, EMPTY, EMPTY, EMPTY, EMPTY, EMPTY];
    default:
      return [name];
  }
}
