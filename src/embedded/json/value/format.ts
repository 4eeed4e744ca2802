/** Formats values as JSON text, in the same way as Redis. */
import { type ByteString, bytes, MAX_STRING_BYTES } from '../../../base/bytes.ts';
import { REPLY_TOO_LARGE } from '../../../base/error-reply.ts';
import { processMemoryBudget } from '../../../base/memory/free-memory.ts';
import {
  type Container,
  isContainer,
  isInteger,
  type Json,
  type JsonNumber,
  NEEDS_ESCAPE_PATTERN,
  numericValue,
} from './json.ts';

/** The INDENT, NEWLINE and SPACE options of JSON.GET. */
export interface JsonLayout {
  readonly indent: string;
  readonly newline: string;
  readonly space: string;
}

export const COMPACT_LAYOUT: JsonLayout = { indent: '', newline: '', space: '' };

/** The output is flattened in pieces of this length, because a rope of short strings takes many times its length. */
const CHUNK_LENGTH = 2 ** 16;

/** @throws ErrorReply if the text would be longer than a string can be */
export function formatJson(value: Json, layout = COMPACT_LAYOUT): ByteString {
  return new JsonFormatter(layout, false).format(value);
}

/** Like `formatJson`, but stops if the heap is nearly full. A reply can be far longer than its document. */
export function formatJsonReply(value: Json, layout = COMPACT_LAYOUT): ByteString {
  return new JsonFormatter(layout, true).format(value);
}

class JsonFormatter {
  readonly #layout: JsonLayout;
  readonly #isCompact: boolean;
  readonly #checksHeap: boolean;
  /** The finished part of a reply. */
  #output = '';
  /** The finished part of any other text. It stays outside the heap, because a snapshot can't fail for lack of room. */
  readonly #buffers: Buffer[] = [];
  #finishedLength = 0;
  #chunk = '';

  constructor(layout: JsonLayout, checksHeap: boolean) {
    this.#layout = layout;
    this.#isCompact = layout.indent === '' && layout.newline === '';
    this.#checksHeap = checksHeap;
  }

  format(value: Json): ByteString {
    this.#writeValue(value, 0);
    if (this.#buffers.length === 0) return bytes(this.#output + this.#chunk);
    // Node stores a string of more than a megabyte outside the heap, too.
    return bytes(Buffer.concat([...this.#buffers, Buffer.from(this.#chunk, 'latin1')]).latin1Slice());
  }

  #writeValue(value: Json, depth: number): void {
    if (typeof value === 'string') this.#write(quote(value));
    else if (isContainer(value)) this.#writeContainer(value, depth);
    else this.#write(value === null || typeof value === 'boolean' ? `${value}` : formatNumber(value));
  }

  #writeContainer(container: Container, depth: number): void {
    const isArray = Array.isArray(container);
    let count = 0;
    this.#write(isArray ? '[' : '{');
    container.forEach((value: Json, name: number | ByteString) => {
      if (count++ > 0) this.#write(',');
      this.#breakLine(depth + 1);
      if (typeof name === 'string') this.#write(`${quote(name)}:${this.#layout.space}`);
      this.#writeValue(value, depth + 1);
    });
    if (count > 0) this.#breakLine(depth);
    this.#write(isArray ? ']' : '}');
  }

  #breakLine(depth: number): void {
    if (this.#isCompact) return;
    this.#write(this.#layout.newline);
    for (let level = 0; level < depth; level++) this.#write(this.#layout.indent);
  }

  #write(text: string): void {
    if (this.#finishedLength + this.#chunk.length + text.length > MAX_STRING_BYTES) throw REPLY_TOO_LARGE;
    this.#chunk += text;
    if (this.#chunk.length < CHUNK_LENGTH) return;
    if (this.#checksHeap && !processMemoryBudget.tryReserve(2 * this.#chunk.length)) throw REPLY_TOO_LARGE;
    const finished = Buffer.from(this.#chunk, 'latin1');
    if (this.#checksHeap) this.#output += finished.latin1Slice();
    else this.#buffers.push(finished);
    this.#finishedLength += finished.length;
    this.#chunk = '';
  }
}

/** JSON.stringify leaves the characters from 0x7f to 0xff alone, so it works on UTF-8 bytes. */
function quote(text: ByteString): string {
  return text.search(NEEDS_ESCAPE_PATTERN) < 0 ? `"${text}"` : JSON.stringify(text);
}

/** Formats a number. A float always has a point or an exponent, and uses the exponent below 1e-5 and from 1e16. */
export function formatNumber(number: JsonNumber): string {
  if (isInteger(number)) return `${number}`;
  const value = Number(numericValue(number));
  const magnitude = Math.abs(value);
  if (magnitude === 0) return Object.is(value, -0) ? '-0.0' : '0.0';
  if (magnitude < 1e-5 || magnitude >= 1e16) return value.toExponential().replace('e+', 'e');
  return Number.isInteger(value) ? `${value}.0` : `${value}`;
}
