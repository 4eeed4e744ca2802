/** The values of filter expressions, and how they are converted and compared. */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { parseDouble } from '../../../base/number/number.ts';

/**
 * A number, a string, a tuple or null. Null can only come from an attribute, since expressions have no literal for it.
 */
export type Value = number | ByteString | null | readonly Value[];
const BACKSLASH = 92;

/** A literal in an expression. */
export type Constant = number | ByteString | readonly (number | ByteString)[];

export function isTruthy(value: Value): boolean {
  if (typeof value === 'number') return value !== 0;
  return typeof value === 'string' ? value !== '' : value !== null;
}

/** Converts a value to a number. Null, tuples and strings that aren't entirely numeric become 0. */
export function numberOf(value: Value): number {
  if (typeof value === 'number') return value;
  if (typeof value !== 'string') return 0;
  const text = value.replace(/^[ \t-\r]+/, '');
  if (/^[+-]?nan$/i.test(text)) return Number.NaN;
  return parseDouble(bytes(text)) ?? (/^[+-]?[\d.]+(e[+-]?\d+)?$/i.test(text) ? Number(text) || 0 : 0);
}

/** Two strings are compared as strings, null equals only null, and everything else is compared numerically. */
export function areEqual(a: Value, b: Value): boolean {
  if (typeof a === 'string' && typeof b === 'string') return a === b;
  if (a === null || b === null) return a === b;
  return numberOf(a) === numberOf(b);
}

/** Returns the index of the quote that closes the one at `start`, or -1 if the string is unterminated. */
export function findClosingQuote(source: string, start: number): number {
  const quote = source.charCodeAt(start);
  for (let at = start + 1; at < source.length; at++) {
    const character = source.charCodeAt(at);
    if (character === quote) return at;
    if (character === BACKSLASH) at++;
  }
  return -1;
}
