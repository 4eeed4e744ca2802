/**
 * Compiles glob patterns that match like Redis's stringmatchlen (util.c): `*`, `?`, `[abc]`, `[^a]`, `[a-z]` and `\x`.
 * Edge cases match Redis too: an unclosed class runs to the end of the pattern, a range may include `]`, bytes in
 * ranges are signed, `[]` matches nothing and `[^]` matches any byte. No backtracking is needed: each part between two
 * stars has a fixed length, so taking its earliest match is always correct.
 */
import type { ByteString } from '../bytes.ts';

export interface GlobOptions {
  /**
   * Ignore the case of ASCII letters.
   * @defaultValue false
   */
  readonly nocase?: boolean;
}

/** A compiled pattern, which returns whether a string matches. */
export type GlobMatcher = (value: ByteString) => boolean;

/** The bytes that one position of a pattern accepts: a table of 256 flags, with 1 for each accepted byte. */
type ByteClass = Uint8Array;

/** The part of a pattern between two stars. */
type Part = LiteralPart | ClassPart;

/**
 * Compiles a pattern. `*` alone matches everything, including the empty string, as in KEYS and SCAN. As in Redis, no
 * other non-empty pattern matches the empty string. (In Redis's pub/sub, not even `*` matches an empty channel name.)
 */
export function compileGlob(pattern: ByteString, options: GlobOptions = {}): GlobMatcher {
  if (pattern === '*') return () => true;
  const parts = parse(pattern, options.nocase ?? false);
  const first = parts[0]!;
  if (parts.length === 1) return (value) => value.length === first.length && first.matchesAt(value, 0);
  const last = parts[parts.length - 1]!;
  const middle = parts.slice(1, -1);
  const min = Math.max(
    1,
    middle.reduce((sum, part) => sum + part.length, first.length + last.length),
  );
  return (value) => {
    const end = value.length - last.length;
    if (value.length < min || !first.matchesAt(value, 0) || !last.matchesAt(value, end)) return false;
    let at = first.length;
    for (const part of middle) {
      const found = part.indexIn(value, at, end);
      if (found < 0) return false;
      at = found + part.length;
    }
    return true;
  };
}

/** A literal part of a pattern. It is compared in a loop, because startsWith is four times slower for a few bytes. */
class LiteralPart {
  readonly length: number;
  readonly #text: string;

  constructor(text: string) {
    this.length = text.length;
    this.#text = text;
  }

  matchesAt(value: ByteString, at: number): boolean {
    const text = this.#text;
    for (let i = 0; i < text.length; i++) if (text.charCodeAt(i) !== value.charCodeAt(at + i)) return false;
    return true;
  }

  /** Returns the position of the first match between `from` and `end`, or -1 if there is none. */
  indexIn(value: ByteString, from: number, end: number): number {
    const found = value.indexOf(this.#text, from);
    return found + this.length <= end ? found : -1;
  }
}

/** A part of a pattern that contains wildcards or classes, with one ByteClass per position. */
class ClassPart {
  readonly length: number;
  readonly #classes: readonly ByteClass[];

  constructor(classes: readonly ByteClass[]) {
    this.length = classes.length;
    this.#classes = classes;
  }

  matchesAt(value: ByteString, at: number): boolean {
    const classes = this.#classes;
    for (let i = 0; i < classes.length; i++) {
      if (classes[i]![value.charCodeAt(at + i)] !== 1) return false;
    }
    return true;
  }

  /** Returns the position of the first match between `from` and `end`, or -1 if there is none. */
  indexIn(value: ByteString, from: number, end: number): number {
    const latest = end - this.length;
    for (let at = from; at <= latest; at++) if (this.matchesAt(value, at)) return at;
    return -1;
  }
}

/** Splits a pattern at its stars. A star at the beginning or end gives an empty part there. */
function parse(pattern: ByteString, nocase: boolean): Part[] {
  const parts: Part[] = [];
  let classes: ByteClass[] = [];
  for (let at = 0; at < pattern.length;) {
    if (pattern[at] === '*') {
      while (pattern[at] === '*') at++;
      parts.push(toPart(classes));
      classes = [];
      continue;
    }
    const token = tokenAt(pattern, at, nocase);
    classes.push(token.byteClass);
    at = token.end;
  }
  parts.push(toPart(classes));
  return parts;
}

/** Builds a part from its character classes. It is a plain TextPart if every class accepts exactly one byte. */
function toPart(classes: readonly ByteClass[]): Part {
  let text = '';
  for (const accepts of classes) {
    const code = accepts.indexOf(1);
    if (code < 0 || accepts.indexOf(1, code + 1) >= 0) return new ClassPart(classes);
    text += String.fromCharCode(code);
  }
  return new LiteralPart(text);
}

interface Token {
  readonly byteClass: ByteClass;
  readonly end: number;
}

function tokenAt(pattern: ByteString, at: number, nocase: boolean): Token {
  const char = pattern[at];
  const byteClass = new Uint8Array(256);
  if (char === '?') return { byteClass: byteClass.fill(1), end: at + 1 };
  if (char === '[') return parseCharacterClass(pattern, at + 1, nocase);
  const code = char === '\\' && at + 1 < pattern.length ? at + 1 : at;
  addByteToClass(byteClass, pattern.charCodeAt(code), nocase);
  return { byteClass, end: code + 1 };
}

/** Parses a character class. `start` is the index after its `[`. */
function parseCharacterClass(pattern: ByteString, start: number, nocase: boolean): Token {
  const byteClass = new Uint8Array(256);
  const negated = pattern[start] === '^';
  let at = negated ? start + 1 : start;
  while (at < pattern.length && pattern[at] !== ']') {
    if (pattern[at] === '\\' && at + 1 < pattern.length) {
      byteClass[pattern.charCodeAt(at + 1)] = 1;
      at += 2;
    } else if (pattern[at + 1] === '-' && at + 2 < pattern.length) {
      addRangeToClass(byteClass, pattern.charCodeAt(at), pattern.charCodeAt(at + 2), nocase);
      at += 3;
    } else {
      addByteToClass(byteClass, pattern.charCodeAt(at), nocase);
      at += 1;
    }
  }
  if (negated) for (let code = 0; code < 256; code++) byteClass[code] = 1 - byteClass[code]!;
  return { byteClass, end: Math.min(at + 1, pattern.length) };
}

function addByteToClass(accepts: ByteClass, code: number, nocase: boolean): void {
  accepts[code] = 1;
  if (!nocase) return;
  const other = toLowerByte(code);
  for (let same = 0; same < 128; same++) if (toLowerByte(same) === other) accepts[same] = 1;
}

/** Adds a range to a class. As in Redis, reversed bounds are swapped first, and only then lowercased. */
function addRangeToClass(accepts: ByteClass, start: number, stop: number, nocase: boolean): void {
  let low = Math.min(toSignedChar(start), toSignedChar(stop));
  let high = Math.max(toSignedChar(start), toSignedChar(stop));
  if (nocase) {
    low = toLowerByte(low);
    high = toLowerByte(high);
  }
  for (let code = 0; code < 256; code++) {
    const value = nocase ? toLowerByte(toSignedChar(code)) : toSignedChar(code);
    if (value >= low && value <= high) accepts[code] = 1;
  }
}

/** The byte as a signed C char. */
function toSignedChar(code: number): number {
  return code < 128 ? code : code - 256;
}

function toLowerByte(code: number): number {
  return code >= 65 && code <= 90 ? code + 32 : code;
}
