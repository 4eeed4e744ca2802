import { expect, test } from 'vitest';
import { bytes } from '../../../src/base/bytes.ts';
import { MAX_WITH_BYTE_LENGTH, readLatin1, withByte } from '../../../src/base/memory/latin1.ts';

test('textAt decodes a buffer range of any length as Latin-1', () => {
  const buffer = Buffer.from(Array.from({ length: 600 }, (_, i) => (i * 7) & 0xff));
  for (let length = 0; length <= 300; length++)
    expect(readLatin1(buffer, 5, length)).toBe(buffer.subarray(5, 5 + length).toString('latin1'));
});

test("textAt returns a string that later changes to the buffer don't affect", () => {
  const buffer = Buffer.from('abcdefghijklmnopqrstuvwxyz');
  const texts = [3, 20, 26].map((length) => readLatin1(buffer, 0, length));
  buffer.fill('!');
  expect(texts.map((text) => text.slice(-3))).toEqual(['abc', 'rst', 'xyz']);
});

test('withByte sets one byte, and pads a shorter string with zeros', () => {
  const text = bytes('\xff'.repeat(20));
  for (const length of [0, 1, 12, 20])
    for (let at = 0; at < MAX_WITH_BYTE_LENGTH; at++) {
      const edited = Buffer.alloc(Math.max(length, at + 1));
      edited.write('\xff'.repeat(length), 'latin1');
      edited[at] = 0x80;
      expect(withByte(bytes(text.slice(0, length)), at, 0x80)).toBe(edited.toString('latin1'));
    }
});
