/**
 * Parses a request body that is a JSON array. Parsed JSON takes up to thirty times the size of its text, so the body is
 * measured first, and a long pipeline is parsed in sections, of which only one is in memory at a time.
 */
import { checkHeapSpace, MAX_JSON_DEPTH, RestError } from './limit.ts';

/** A section of this size is small enough to be parsed without a look at the heap. */
const SECTION_BYTES = 16 * 1024;
/** Upper estimates of the heap that is needed to parse and run a command, for each JSON value and each byte. */
const HEAP_BYTES_PER_VALUE = 128;
const HEAP_BYTES_PER_INPUT_BYTE = 4;

const QUOTE = 0x22;
const COMMA = 0x2c;
const BACKSLASH = 0x5c;
/** Setting this bit turns a square bracket into the matching brace. */
const BRACKET_TO_BRACE_BIT = 0x20;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;
const NUMBER_START_BYTES = [...Buffer.from('-0123456789')];
const NUMBER_PART_BYTES = [...Buffer.from('-0123456789.eE+')];

/** A run of the array's elements, without the commas on either side. */
interface ArraySection {
  readonly start: number;
  readonly end: number;
  readonly valueCount: number;
}

export class JsonArray {
  readonly #body: Buffer;
  readonly #sections: readonly ArraySection[];
  /** The elements of a body that has only one section. */
  #singleSection: readonly unknown[] | undefined;

  /** @throws RestError if the body is nested too deeply */
  constructor(body: Buffer, sectionBytes = SECTION_BYTES) {
    this.#body = body;
    this.#sections = splitIntoSections(body, sectionBytes);
  }

  /** @throws RestError unless there is room to hold all elements at once */
  checkHeapForAllSections(): void {
    checkHeapSpace(this.#sections.reduce((sum, section) => sum + estimateHeapBytes(section), 0));
  }

  /** Yields the elements, section by section. @throws RestError if a section is invalid or doesn't fit into the heap */
  *sections(): Iterable<readonly unknown[]> {
    for (const section of this.#sections) yield this.#singleSection ?? this.#parse(section);
  }

  #parse(section: ArraySection): readonly unknown[] {
    checkHeapSpace(estimateHeapBytes(section));
    const { start, end } = section;
    const text = this.#body.utf8Slice(start, end);
    const elements = parseArray(
      `${start === 0 ? text.replace(/^\uFEFF/, '') : `[${text}`}${end === this.#body.length ? '' : ']'}`,
    );
    if (this.#sections.length === 1) this.#singleSection = elements;
    else if (elements.length === 0) throw invalidJsonError();
    return elements;
  }
}

function estimateHeapBytes({ start, end, valueCount }: ArraySection): number {
  return valueCount * HEAP_BYTES_PER_VALUE + (end - start) * HEAP_BYTES_PER_INPUT_BYTE;
}

/** Cuts the body at top-level commas. It doesn't validate anything: the body is valid exactly if every section is. */
function splitIntoSections(body: Buffer, sectionBytes: number): readonly ArraySection[] {
  const sections: ArraySection[] = [];
  let start = 0;
  let valueCount = 0;
  let depth = 0;
  for (let at = 0; at < body.length; at++) {
    const byte = body[at]!;
    if (byte === QUOTE) at = endOfString(body, at + 1);
    else if ((byte | BRACKET_TO_BRACE_BIT) === CLOSE_BRACE) depth--;
    else if ((byte | BRACKET_TO_BRACE_BIT) === OPEN_BRACE) {
      valueCount++;
      if (++depth > MAX_JSON_DEPTH)
        throw new RestError(
          400,
          `ERR failed to parse command: the JSON is nested more than ${MAX_JSON_DEPTH} levels deep`,
        );
    } else if (byte === COMMA) {
      valueCount++;
      if (depth !== 1 || at - start < sectionBytes) continue;
      sections.push({ start, end: at, valueCount });
      start = at + 1;
      valueCount = 0;
    }
  }
  return [...sections, { start, end: body.length, valueCount }];
}

/** Returns the position of the closing quote, or one at or beyond the end of the body. */
function endOfString(body: Buffer, from: number): number {
  let at = from;
  while (at < body.length && body[at] !== QUOTE) at += body[at] === BACKSLASH ? 2 : 1;
  return at;
}

/** Doesn't pass on the message from JSON.parse, because it quotes the body, which may contain secrets. */
function invalidJsonError(): RestError {
  return new RestError(400, 'ERR failed to parse command: the body is not valid JSON');
}

function parseArray(text: string): readonly unknown[] {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    throw invalidJsonError();
  }
  if (!Array.isArray(value)) throw new RestError(400, 'ERR expected a JSON array, such as ["GET", "key"]');
  if (!value.some((item) => isUnsafeInteger(item) || (Array.isArray(item) && item.some(isUnsafeInteger))))
    return value;
  // The body contains an integer too large for a double, so JSON.parse has rounded it. Clients in other languages can
  // send such 64-bit integers. To keep every digit, quote all numbers and parse the body again.
  return JSON.parse(quoteNumbers(Buffer.from(text)));
}

/** Turns every number of valid JSON into a string. A regular expression would overflow its stack on long strings. */
function quoteNumbers(json: Buffer): string {
  const fragments: string[] = [];
  let copied = 0;
  for (let at = 0; at < json.length; at++) {
    if (json[at] === QUOTE) at = endOfString(json, at + 1);
    else if (NUMBER_START_BYTES.includes(json[at]!)) {
      const start = at;
      while (NUMBER_PART_BYTES.includes(json[at + 1] ?? 0)) at++;
      fragments.push(json.utf8Slice(copied, start), json.latin1Slice(start, at + 1));
      copied = at + 1;
    }
  }
  return [...fragments, json.utf8Slice(copied)].join('"');
}

function isUnsafeInteger(value: unknown): boolean {
  return typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER;
}
