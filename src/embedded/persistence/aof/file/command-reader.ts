/** Parses the commands and `#` annotations of an AOF from a buffer that may end anywhere. */
import { type ByteString, bytes } from '../../../../base/bytes.ts';

const LF = 10;
const ARRAY_PREFIX_BYTE = 42;
const BULK_PREFIX_BYTE = 36;
const ANNOTATION_PREFIX_BYTE = 35;
/** The longest header or annotation line, which is the size of redis-server's line buffer. */
const MAX_LINE_BYTES = 1024;

/**
 * The result of parsing one item. `note` is an annotation. `cut` means that the buffer ends in the middle of an item,
 * and `CommandReader.missing` says at least how many more bytes are needed.
 */
export type ParseResult = 'command' | 'note' | 'cut' | 'end' | 'malformed';

export class CommandReader {
  readonly #bytes: Buffer;
  /** The offset up to which the buffer has been parsed. */
  offset = 0;
  /** The last command that was parsed. */
  argv: ByteString[] = [];
  #end = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  /** Parses the next item. After `cut` or `malformed`, `offset` is unchanged. */
  next(): ParseResult {
    if (this.offset >= this.#bytes.length) return 'end';
    const first = this.#bytes[this.offset];
    if (first === ANNOTATION_PREFIX_BYTE) {
      const end = this.#findLineEnd(this.offset);
      if (end < 0) return this.#bytes.length - this.offset > MAX_LINE_BYTES ? 'malformed' : 'cut';
      this.offset = end;
      return 'note';
    }
    return first === ARRAY_PREFIX_BYTE ? this.#parseCommand() : 'malformed';
  }

  #parseCommand(): ParseResult {
    this.#end = this.offset;
    const count = this.#parseHeader(ARRAY_PREFIX_BYTE);
    if (typeof count === 'string') return count;
    if (count < 1) return 'malformed';
    const argv: ByteString[] = [];
    for (let i = 0; i < count; i++) {
      const length = this.#parseHeader(BULK_PREFIX_BYTE);
      if (typeof length === 'string') return length;
      const start = this.#end;
      this.#end += length + 2;
      if (this.#end > this.#bytes.length) return 'cut';
      if (this.#bytes[this.#end - 1] !== LF) return 'malformed';
      argv.push(bytes(this.#bytes.latin1Slice(start, start + length)));
    }
    this.argv = argv;
    this.offset = this.#end;
    return 'command';
  }

  /** Parses a RESP header: the type byte, digits and CRLF. */
  #parseHeader(type: number): number | 'cut' | 'malformed' {
    const content = this.#bytes;
    let at = this.#end;
    if (at >= content.length) return 'cut';
    if (content[at++] !== type) return 'malformed';
    let value = 0;
    const first = at;
    for (; at < content.length; at++) {
      const digit = content[at]! - 48;
      if (digit < 0 || digit > 9) break;
      value = value * 10 + digit;
    }
    if (at - first > 10) return 'malformed';
    if (at + 2 > content.length) return 'cut';
    if (at === first || content[at + 1] !== LF) return 'malformed';
    this.#end = at + 2;
    return value;
  }

  #findLineEnd(start: number): number {
    const end = this.#bytes.subarray(start, start + MAX_LINE_BYTES).indexOf(LF);
    return end < 0 ? -1 : start + end + 1;
  }
}
