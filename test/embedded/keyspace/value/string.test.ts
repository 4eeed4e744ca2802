import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { bytes } from '../../../../src/base/bytes.ts';
import { SetValue } from '../../../../src/embedded/keyspace/value/set.ts';
import {
  expectString,
  integerOf,
  isString,
  type StringValue,
  sliceOf,
  stringEncoding,
  stringLength,
  textOf,
  toStringBuffer,
} from '../../../../src/embedded/keyspace/value/string.ts';
import { StringBuffer } from '../../../../src/embedded/keyspace/value/string-buffer.ts';

/** A value in any of its three representations, paired with the string it represents. */
const anyStringValue: fc.Arbitrary<readonly [StringValue, string]> = fc.oneof(
  fc.string({ unit: 'binary-ascii' }).map((text) => [bytes(text), text] as const),
  fc.maxSafeInteger().map((value) => [value, String(value)] as const),
  fc.string({ unit: 'binary-ascii' }).map((text) => [new StringBuffer(bytes(text)), text] as const),
);

describe('a string value', () => {
  it('has the same contents in each of its representations', async () => {
    await fc.assert(
      fc.property(anyStringValue, fc.nat(20), fc.nat(20), ([value, text], start, end) => {
        expect(textOf(value)).toBe(text);
        expect(stringLength(value)).toBe(text.length);
        expect(sliceOf(value, start, end)).toBe(text.slice(start, end));
        expect(expectString(value)).toBe(value);
        expect(toStringBuffer(value).text()).toBe(text);
      }),
    );
  });

  it('is an integer only if it is a canonical 64-bit decimal number', async () => {
    await fc.assert(
      fc.property(fc.bigInt({ min: -(2n ** 65n), max: 2n ** 65n }), (value) => {
        const read = integerOf(bytes(String(value)));
        const fits = BigInt.asIntN(64, value) === value;
        expect(read === undefined ? undefined : BigInt(read)).toBe(fits ? value : undefined);
      }),
    );
    for (const text of ['', '-', '+1', '01', '-0', '1.0', ' 1', '1 ', '0x1', '1e3', 'abc'])
      expect(integerOf(bytes(text)), text).toBeUndefined();
    expect(integerOf(new StringBuffer(bytes('12')))).toBe(12);
  });

  it.each([
    [12, 'int'],
    [bytes('12'), 'int'],
    [bytes('012'), 'embstr'],
    [bytes(''), 'embstr'],
    [bytes('x'.repeat(44)), 'embstr'],
    [bytes('x'.repeat(45)), 'raw'],
    [bytes('1'.repeat(20)), 'embstr'],
    [new StringBuffer(bytes('12')), 'raw'],
  ])('%j has the encoding %s', (value, encoding) => {
    expect(stringEncoding(value)).toBe(encoding);
  });

  it('expectString() throws for a value of another type', () => {
    expect(isString(new SetValue())).toBe(false);
    expect(() => expectString(new SetValue())).toThrow();
    expect(expectString(undefined)).toBeUndefined();
  });

  it('toStringBuffer() returns a value that is already a StringBuffer without copying it', () => {
    const buffer = new StringBuffer(bytes('a'));
    expect(toStringBuffer(buffer)).toBe(buffer);
    expect(toStringBuffer(undefined).text()).toBe('');
  });
});
