import { expect, test } from 'vitest';
import { bytes } from '../../../src/base/bytes.ts';
import { NameTable } from '../../../src/embedded/wire/name-table.ts';

/** All words of two to five letters from a three-letter alphabet, which are much more alike than real command names. */
const WORDS = [2, 3, 4, 5].flatMap((length) =>
  Array.from({ length: 3 ** length }, (_, i) =>
    i
      .toString(3)
      .padStart(length, '0')
      .replace(/\d/g, (d) => 'abc'.charAt(Number(d))),
  ),
);
const table = new NameTable<number>(new Map(WORDS.map((word, i) => [word, i])));

test('NameTable.find() is case-insensitive, and at() recognises a spelling in a Buffer once find() has seen it', () => {
  for (const [i, word] of WORDS.entries()) {
    const upper = word.toUpperCase();
    for (const spelling of [word, upper]) {
      expect(table.findInBuffer(Buffer.from(spelling), 0, spelling.length)).toBeUndefined();
      expect(table.find(bytes(spelling))).toBe(i);
      const found = table.findInBuffer(Buffer.from(`--${spelling}--`), 2, spelling.length);
      expect([found?.text, found?.value]).toEqual([spelling, i]);
    }
    expect(table.find(bytes(word.charAt(0) + upper.slice(1)))).toBe(i);
  }
});

test('returns undefined for names that are not in the table', () => {
  expect(table.findInBuffer(Buffer.from('abd'), 0, 3)).toBeUndefined();
  expect(table.findInBuffer(Buffer.from('aBc'), 0, 3)).toBeUndefined();
  expect(table.findInBuffer(Buffer.from('ab\0'), 0, 3)).toBeUndefined();
  expect(table.find(bytes('abcabc'))).toBeUndefined();
  expect(table.find(bytes(''))).toBeUndefined();
});
