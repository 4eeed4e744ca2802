/** Generates any Unicode character, for use as the `unit` of random strings. */
import * as fc from 'fast-check';

const FIRST_SURROGATE = 0xd800;
const SURROGATES = 0x800;

/**
 * Generates the same characters as the unit `'binary'`. For that unit, fast-check builds a table of all characters,
 * which takes two seconds and stays in the worker's heap.
 */
export const codePoint = fc.nat({ max: 0x10ffff - SURROGATES }).map(
  (index) => String.fromCodePoint(index < FIRST_SURROGATE ? index : index + SURROGATES),
  // With this inverse mapping, fast-check also puts words such as `__proto__` into the strings.
  (character) => {
    if (typeof character !== 'string' || !/^\P{Cs}$/u.test(character))
      throw new Error('expected a single character');
    const code = character.codePointAt(0) as number;
    return code < FIRST_SURROGATE ? code : code - SURROGATES;
  },
);
