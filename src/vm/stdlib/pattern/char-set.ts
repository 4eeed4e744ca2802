/**
 * Pattern character classes, such as `.`, `%a` and `[a-z_]`, as 256-entry lookup tables. They follow the "C" locale.
 */

/** One entry per byte value: 1 if the class matches it, otherwise 0. */
export type CharSet = Uint8Array;

const PERCENT_ESCAPE = 37;
const CARET = 94;
const DASH = 45;

function setFromRanges(...bounds: readonly [from: number, to: number][]): CharSet {
  const set = new Uint8Array(256);
  for (const [from, to] of bounds) set.fill(1, from, to + 1);
  return set;
}

function complement(set: CharSet): CharSet {
  return set.map((flag) => 1 - flag);
}

const UPPER: [number, number] = [65, 90];
const LOWER: [number, number] = [97, 122];
const DIGIT: [number, number] = [48, 57];

/** The predefined classes by letter, as in ctype.h. An upper-case letter gives the complement. */
const CHAR_SET_BY_CLASS_LETTER: ReadonlyMap<number, CharSet> = new Map(
  Object.entries({
    a: setFromRanges(UPPER, LOWER),
    c: setFromRanges([0, 31], [127, 127]),
    d: setFromRanges(DIGIT),
    l: setFromRanges(LOWER),
    p: setFromRanges([33, 47], [58, 64], [91, 96], [123, 126]),
    s: setFromRanges([9, 13], [32, 32]),
    u: setFromRanges(UPPER),
    w: setFromRanges(UPPER, LOWER, DIGIT),
    x: setFromRanges(DIGIT, [65, 70], [97, 102]),
    z: setFromRanges([0, 0]),
  }).flatMap(([letter, set]) => [
    [letter.charCodeAt(0), set],
    [letter.toUpperCase().charCodeAt(0), complement(set)],
  ]),
);

/** `.`: every byte. */
export const ANY: CharSet = setFromRanges([0, 255]);

const SINGLE_BYTE_SETS: readonly CharSet[] = Array.from({ length: 256 }, (_, code) =>
  setFromRanges([code, code]),
);

/** The class that matches exactly one byte. */
export function singleByteSet(code: number): CharSet {
  return SINGLE_BYTE_SETS[code]!;
}

/** The class for `%x`: a predefined class if the letter names one, otherwise the character itself. */
export function escapeClassSet(code: number): CharSet {
  return CHAR_SET_BY_CLASS_LETTER.get(code) ?? singleByteSet(code);
}

/** The class for `[…]` (matchbracketclass in lstrlib.c). `open` and `close` are the positions of the brackets. */
export function parseBracketSet(pattern: string, open: number, close: number): CharSet {
  const set = new Uint8Array(256);
  const isNegated = pattern.charCodeAt(open + 1) === CARET;
  for (let p = open + (isNegated ? 2 : 1); p < close; p++) {
    const code = pattern.charCodeAt(p);
    if (code === PERCENT_ESCAPE) {
      p++;
      addAllToSet(set, escapeClassSet(pattern.charCodeAt(p)));
    } else if (pattern.charCodeAt(p + 1) === DASH && p + 2 < close) {
      p += 2;
      set.fill(1, code, Math.max(code, pattern.charCodeAt(p) + 1));
    } else set[code] = 1;
  }
  return isNegated ? complement(set) : set;
}

function addAllToSet(into: CharSet, from: CharSet): void {
  for (let code = 0; code < 256; code++) if (from[code] === 1) into[code] = 1;
}

/** The class's only byte, or -1 if it doesn't have exactly one. */
export function soleByteOf(set: CharSet): number {
  const first = set.indexOf(1);
  return first >= 0 && set.indexOf(1, first + 1) < 0 ? first : -1;
}
