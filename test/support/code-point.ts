/** Any character of Unicode, as the `unit` of random strings. */
import fc from 'fast-check';

const FIRST_SURROGATE = 0xd800;
const SURROGATES = 0x800;

/**
 * The same characters as the unit `'binary'`, for which fast-check makes a table of all of them: that takes two seconds, and
 * stays in the heap of the worker.
 */
export const codePoint = fc.nat({ max: 0x10ffff - SURROGATES }).map(
  (index) => String.fromCodePoint(index < FIRST_SURROGATE ? index : index + SURROGATES),
  // With the way back, fast-check also puts words such as `__proto__` into the strings.
  (character) => {
    if (typeof character !== 'string' || !/^\P{Cs}$/u.test(character)) throw new Error('no single character');
    const code = character.codePointAt(0) as number;
    return code < FIRST_SURROGATE ? code : code - SURROGATES;
  },
);
