/**
 * RequestDecoder: decodes a client's requests one at a time. On the hot path, a request that is complete within the
 * caller's chunk is read in place. A request that is split across chunks is resumed with the next chunk: the partial
 * line or argument is buffered, so no byte is decoded twice. It behaves like processInputBuffer in Redis's
 * networking.c, even for NUL bytes in length lines.
 */
import { type ByteString, EMPTY, MAX_STRING_BYTES } from '../../base/bytes.ts';
import { readLatin1 } from '../../base/memory/latin1.ts';
import { splitArguments } from '../../base/split-arguments.ts';
import { GrowingBuffer } from './growing-buffer.ts';
import type { NameTable } from './name-table.ts';
import {
  DEFAULT_MAX_BULK_BYTES,
  expectedBulkError,
  MAX_ARGUMENT_COUNT,
  MAX_INLINE_BYTES,
  MAX_UNAUTHENTICATED_ARGUMENTS,
  MAX_UNAUTHENTICATED_BULK_BYTES,
  ProtocolError,
  type ProtocolErrorMessage,
} from './protocol-error.ts';

const CR = 13;
const LF = 10;
const STAR = 42;
const DOLLAR = 36;
const ZERO = 48;

/** Bytes of the shortest request that is not inline: `*1\r\n$0\r\n\r\n`. */
const MIN_REQUEST_BYTES = 10;

/** The longest argument that the fast path decodes. Longer ones take the general path, which checks the size limits. */
const MAX_FAST_ARGUMENT_BYTES = 9_999;

/**
 * Arguments up to this length (enough for a script's SHA1) are compared with the same argument of the previous request,
 * so that an identical string can be reused.
 */
const MAX_REUSED_ARGUMENT_BYTES = 40;

/** Memory overhead for each argument of a partial request. */
const ARGUMENT_OVERHEAD_BYTES = 32;

/** The maximum number of requests decoded ahead, which is roughly how many cache misses the CPU can overlap. */
const MAX_LOOKAHEAD_REQUESTS = 16;
const EMPTY_ARRAY: readonly never[] = [];

const EMPTY_BUFFER: Buffer = Buffer.alloc(0);

export class RequestDecoder<C> {
  /** Longest allowed argument (`proto-max-bulk-len`), at least 1 MiB. Default 512 MiB. */
  maxBulkBytes = DEFAULT_MAX_BULK_BYTES;
  /** True until the client has authenticated, during which time lower limits apply. */
  isUnauthenticated = false;

  readonly #commandNames: NameTable<C>;
  #chunk = EMPTY_BUFFER;
  #offset = 0;
  #end = 0;
  /** Whether the unread input is in `#unreadInput`, rather than in the caller's chunk, which the caller may overwrite. */
  #isInputInBacklog = true;
  readonly #unreadInput = new GrowingBuffer();
  /** The start of a line or argument that continues in the next chunk. */
  readonly #partialToken = new GrowingBuffer();
  /** The number of bytes of `#partialToken` that have already been searched for a line ending. */
  #scannedTokenBytes = 0;
  /**
   * The number of arguments still missing from the current request. `#bulkLength` is the next one's length, or -1 if
   * unknown.
   */
  #missingArguments = 0;
  #bulkLength = -1;
  #partialArgv: ByteString[] = [];
  #partialBytes = 0;
  #hasFailed = false;
  /** The latest batch of decoded requests. Those from index `#returnedRequestCount` on haven't been returned by `next` yet. */
  #requests: readonly ByteString[][] = [[]];
  #returnedRequestCount = 1;
  /** For each request in the batch, its command and its end offset in the chunk. */
  readonly #commands: (C | undefined)[] = [undefined];
  readonly #endOffsets: number[] = [0];

  constructor(names: NameTable<C>) {
    this.#commandNames = names;
  }

  /** The current request's command name and arguments. Never empty after `next` has returned true. */
  get argv(): ByteString[] {
    return this.#requests[this.#returnedRequestCount - 1]!;
  }

  /** The command named by `argv[0]`, or undefined if it is unknown. */
  get command(): C | undefined {
    return this.#commands[this.#returnedRequestCount - 1];
  }

  /** Adds `chunk[start, end)` to the input. Don't modify the chunk until you have called `copyUnreadInput`. */
  feed(chunk: Buffer, start: number, end: number): void {
    if (this.#hasFailed) return;
    this.#dropLookahead();
    if (this.#offset < this.#end) {
      this.copyUnreadInput();
      this.#unreadInput.dropFirstBytes(this.#offset);
      this.#unreadInput.append(chunk, start, end);
      this.#switchToUnreadInput();
      return;
    }
    this.#chunk = chunk;
    this.#offset = start;
    this.#end = end;
    this.#isInputInBacklog = false;
  }

  /** Copies the unread input, so that the caller may overwrite its chunk. */
  copyUnreadInput(): void {
    this.#dropLookahead();
    if (this.#isInputInBacklog && this.#offset < this.#end) return;
    this.#unreadInput.clear();
    if (this.#offset < this.#end) this.#unreadInput.append(this.#chunk, this.#offset, this.#end);
    this.#switchToUnreadInput();
  }

  /** Bytes of input that aren't part of a complete request yet. */
  get pendingBytes(): number {
    return this.unreadBytes + this.#partialBytes;
  }

  /** Bytes of input that haven't been parsed into an argument yet. */
  get unreadBytes(): number {
    return this.#end - this.#offset + this.#partialToken.length;
  }

  /**
   * Describes the partial request: its argument count and size so far, and the declared length of the next argument.
   */
  get partialRequest(): { readonly count: number; readonly bytes: number; readonly nextBytes: number } {
    const count = this.#partialArgv.length;
    const bytes = this.#partialBytes - count * ARGUMENT_OVERHEAD_BYTES;
    return { count, bytes, nextBytes: Math.max(0, this.#bulkLength) };
  }

  /**
   * Advances to the next request. Returns false if more input is needed.
   * @throws ProtocolError for malformed input, after which the decoder ignores all further input
   */
  next(): boolean {
    if (this.isUnauthenticated) this.#dropLookahead();
    else if (this.hasLookahead || this.#decodeAhead()) {
      this.#offset = this.#endOffsets[this.#returnedRequestCount++]!;
      return true;
    }
    try {
      return this.#nextIncrementally();
    } catch (error) {
      this.#fail();
      throw error;
    }
  }

  /** Whether any requests were decoded ahead and haven't been returned by `next` yet. */
  get hasLookahead(): boolean {
    return this.#returnedRequestCount < this.#requests.length;
  }

  /**
   * Decodes upcoming requests early and returns them, stopping at the first that is incomplete or needs the slow path.
   * Returns nothing if `hasLookahead` is already true. You must still consume the requests with `next`.
   */
  lookAhead(): readonly (readonly ByteString[])[] {
    return !this.isUnauthenticated && !this.hasLookahead && this.#decodeAhead()
      ? this.#requests
      : EMPTY_ARRAY;
  }

  /** Decodes a batch on the fast path. Returns false if the next request is incomplete or needs the slow path. */
  #decodeAhead(): boolean {
    const isMidRequest = this.#missingArguments > 0 || this.#partialToken.length > 0;
    if (isMidRequest || this.#end - this.#offset < MIN_REQUEST_BYTES) return false;
    const requests: ByteString[][] = [];
    let before = this.argv;
    let at = this.#offset;
    while (requests.length < MAX_LOOKAHEAD_REQUESTS) {
      const argv = this.#decodeCompleteAt(at, requests.length, before);
      if (argv === undefined) break;
      at = this.#endOffsets[requests.length]!;
      requests.push(argv);
      before = argv;
    }
    if (requests.length === 0) return false;
    this.#requests = requests;
    this.#returnedRequestCount = 0;
    return true;
  }

  /**
   * Drops the batch of decoded requests to free memory. The current request is kept, because the next request may reuse
   * its argument strings.
   */
  #dropLookahead(): void {
    if (this.#requests.length === 1 && this.#returnedRequestCount === 1) return;
    this.#requests = [this.#returnedRequestCount === 0 ? [] : this.argv];
    this.#commands[0] = this.#commands[Math.max(0, this.#returnedRequestCount - 1)];
    this.#returnedRequestCount = 1;
  }

  /**
   * Fast path: decodes the request at `start`, or returns undefined if it is incomplete or unusual in any way. `index`
   * is its position in the batch, and `before` is the previous request. The loop avoids function calls except to create
   * strings, so 16 two-argument requests take about 2 µs.
   */
  #decodeCompleteAt(start: number, index: number, before: readonly ByteString[]): ByteString[] | undefined {
    const chunk = this.#chunk;
    const end = this.#end;
    let at = start;
    if (at + MIN_REQUEST_BYTES > end || chunk[at] !== STAR) return undefined;
    let count = chunk[at + 1]! - ZERO;
    at += 4;
    if (chunk[at - 2] !== CR) {
      if (chunk[at - 1] !== CR) return undefined;
      const units = chunk[at - 2]! - ZERO;
      if (units < 0 || units > 9) return undefined;
      count = count * 10 + units;
      at++;
      if (count < 10 || count > 99) return undefined;
    } else if (count < 1 || count > 9) return undefined;
    let argv: ByteString[] = [];
    let command: C | undefined;
    for (let i = 0; i < count; i++) {
      if (at + 4 > end || chunk[at] !== DOLLAR) return undefined;
      let length = chunk[at + 1]! - ZERO;
      if (length < 0 || length > 9) return undefined;
      at += 2;
      while (chunk[at] !== CR) {
        const digit = chunk[at]! - ZERO;
        if (digit < 0 || digit > 9 || length === 0) return undefined;
        length = length * 10 + digit;
        if (++at >= end || length > MAX_FAST_ARGUMENT_BYTES) return undefined;
      }
      at += 2;
      if (at + length + 2 > end) return undefined;
      if (i > 0)
        argv[i] =
          i < before.length && matchesAt(before[i]!, chunk, at, length)
            ? before[i]!
            : readLatin1(chunk, at, length);
      else {
        const entry = length === 0 ? undefined : this.#commandNames.findInBuffer(chunk, at, length);
        const name = entry === undefined ? readLatin1(chunk, at, length) : entry.text;
        command = entry === undefined ? this.#commandNames.find(name) : entry.value;
        argv = allocateArgv(name, count);
      }
      at += length + 2;
    }
    this.#endOffsets[index] = at;
    this.#commands[index] = command;
    return argv;
  }

  /** The general path: handles every form of request, every limit, and chunks that end anywhere. */
  #nextIncrementally(): boolean {
    for (;;) {
      if (this.#missingArguments > 0) return this.#readArguments();
      const isInTail = this.#partialToken.length > 0;
      if (!isInTail && this.#offset === this.#end) return false;
      const first = isInTail ? this.#partialToken.bytes[0] : this.#chunk[this.#offset];
      if (first === STAR) {
        if (!this.#readArgumentCount()) return false;
      } else {
        const line = this.#readLine(LF, 'too big inline request');
        if (line === undefined) return false;
        const args = splitArguments(line.endsWith('\r') ? line.slice(0, -1) : line);
        if (args === undefined) throw new ProtocolError('unbalanced quotes in request');
        if (args.length > 0) return this.#setCurrentRequest(args);
      }
    }
  }

  /** Reads `*n`. A request with a count of zero or less is ignored. */
  #readArgumentCount(): boolean {
    const line = this.#readLine(CR, 'too big mbulk count string');
    if (line === undefined) return false;
    const count = parseInteger(line);
    if (count === undefined || count > MAX_ARGUMENT_COUNT)
      throw new ProtocolError('invalid multibulk length');
    if (count > MAX_UNAUTHENTICATED_ARGUMENTS && this.isUnauthenticated)
      throw new ProtocolError('unauthenticated multibulk length');
    this.#missingArguments = Math.max(count, 0);
    // If a long argument of the last request survived a minor garbage collection, only a full one could free it.
    this.#requests = [[]];
    this.#returnedRequestCount = 1;
    return true;
  }

  #readArguments(): boolean {
    while (this.#missingArguments > 0) {
      if (this.#bulkLength < 0 && !this.#readBulkLength()) return false;
      const argument = this.#readBulk(this.#bulkLength);
      if (argument === undefined) return false;
      this.#bulkLength = -1;
      this.#missingArguments--;
      this.#partialArgv.push(argument);
      this.#partialBytes += argument.length + ARGUMENT_OVERHEAD_BYTES;
    }
    const argv = this.#partialArgv;
    this.#partialArgv = [];
    this.#partialBytes = 0;
    return this.#setCurrentRequest(argv);
  }

  /** Reads `$n`. A JS string holds at most 2^29 - 24 characters, so our limit is 24 bytes below Redis's 512 MiB. */
  #readBulkLength(): boolean {
    const line = this.#readLine(CR, 'too big bulk count string');
    if (line === undefined) return false;
    if (line.charCodeAt(0) !== DOLLAR) throw expectedBulkError(line === '' ? '\r' : line.charAt(0));
    const length = parseInteger(line);
    const max = Math.min(this.maxBulkBytes, MAX_STRING_BYTES);
    if (length === undefined || length < 0 || length > max) throw new ProtocolError('invalid bulk length');
    if (length > MAX_UNAUTHENTICATED_BULK_BYTES && this.isUnauthenticated)
      throw new ProtocolError('unauthenticated bulk length');
    this.#bulkLength = length;
    return true;
  }

  #setCurrentRequest(argv: ByteString[]): boolean {
    this.#requests = [argv];
    this.#commands[0] = this.#commandNames.find(argv[0]!);
    this.#returnedRequestCount = 1;
    return true;
  }

  /** Reads an argument. Like Redis, skips the two bytes after it without checking that they are CRLF. */
  #readBulk(length: number): ByteString | undefined {
    const tail = this.#partialToken;
    const size = length + 2;
    if (tail.length === 0 && this.#end - this.#offset >= size) {
      const text = readLatin1(this.#chunk, this.#offset, length);
      this.#offset += size;
      return text;
    }
    this.#appendToPartialToken(Math.min(this.#offset + size - tail.length, this.#end), size);
    if (tail.length < size) return undefined;
    const text = readLatin1(tail.bytes, 0, length);
    tail.clear();
    return text;
  }

  /** Reads a line, excluding its terminator: either CR followed by any byte, or LF. */
  #readLine(terminator: number, tooLong: ProtocolErrorMessage): string | undefined {
    const tail = this.#partialToken;
    const width = terminator === CR ? 2 : 1;
    for (;;) {
      const inTail = findLineEnd(tail.bytes, this.#scannedTokenBytes, tail.length, terminator);
      if (inTail >= 0 && inTail + width <= tail.length) {
        const line = tail.bytes.latin1Slice(0, inTail);
        tail.clear();
        return line;
      }
      this.#scannedTokenBytes = inTail >= 0 ? inTail : ~inTail;
      const inChunk =
        inTail >= 0 ? this.#offset - 1 : findLineEnd(this.#chunk, this.#offset, this.#end, terminator);
      const end = inChunk + width;
      if (tail.length === 0 && inChunk >= 0 && end <= this.#end) {
        const line = this.#chunk.latin1Slice(this.#offset, inChunk);
        this.#offset = end;
        return line;
      }
      if (this.#offset === this.#end) break;
      this.#appendToPartialToken(inChunk >= 0 || inTail >= 0 ? Math.min(end, this.#end) : this.#end);
    }
    if (tail.length > MAX_INLINE_BYTES) throw new ProtocolError(tooLong);
    return undefined;
  }

  #appendToPartialToken(end: number, max?: number): void {
    this.#partialToken.append(this.#chunk, this.#offset, end, max);
    this.#offset = end;
  }

  #switchToUnreadInput(): void {
    this.#chunk = this.#unreadInput.bytes;
    this.#offset = 0;
    this.#end = this.#unreadInput.length;
    this.#isInputInBacklog = true;
  }

  #fail(): void {
    this.#hasFailed = true;
    this.#missingArguments = 0;
    this.#partialArgv = [];
    this.#partialBytes = 0;
    this.#partialToken.clear();
    this.#offset = this.#end;
    this.copyUnreadInput();
  }
}

/**
 * Returns the position of the line terminator, or if there is none, the bitwise complement of where the search stopped.
 * Redis searches with strchr, which stops at a NUL, so a line containing a NUL never ends and eventually exceeds the
 * length limit.
 */
function findLineEnd(buffer: Buffer, start: number, end: number, terminator: number): number {
  for (let i = start; i < end; i++) {
    const byte = buffer[i];
    if (byte === terminator) return i;
    if (byte === 0) return ~i;
  }
  return ~end;
}

/**
 * Whether the chunk contains `arg` at this position. Requests often repeat arguments of the previous request: the key,
 * field names, options or a script's SHA1. Reusing the same string saves memory, and the time to create and hash it.
 * The comparison runs backwards, because numbered keys differ at the end.
 */
function matchesAt(arg: ByteString, chunk: Buffer, at: number, length: number): boolean {
  if (arg.length !== length || length > MAX_REUSED_ARGUMENT_BYTES) return false;
  for (let i = length - 1; i >= 0; i--) if (chunk[at + i] !== arg.charCodeAt(i)) return false;
  return true;
}

const INTEGER_PATTERN = /^(0|-?[1-9][0-9]{0,14})$/;

/**
 * Parses the number after the type byte. Returns undefined if Redis's string2ll would reject it, or if it exceeds all
 * limits.
 */
function parseInteger(line: string): number | undefined {
  const digits = line.slice(1);
  return INTEGER_PATTERN.test(digits) ? Number(digits) : undefined;
}

/** Allocates argv with exactly `count` elements for short requests, because `push` would allocate space for 17. */
function allocateArgv(name: ByteString, count: number): ByteString[] {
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
