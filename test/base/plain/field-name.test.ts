import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { bytes, toText } from '../../../src/base/bytes.ts';
import { decodeFieldName, encodeFieldName } from '../../../src/base/plain/field-name.ts';
import { Engine } from '../../../src/index.ts';
import { codePoint } from '../../support/code-point.ts';

describe('hash field names as object keys', () => {
  it('decode as UTF-8, and round-trip to the same bytes even if they are invalid UTF-8', async () => {
    await fc.assert(
      fc.property(fc.oneof(fc.string({ unit: codePoint }), fc.uint8Array()), (value) => {
        const name = bytes(Buffer.from(value as string).toString('latin1'));
        if (typeof value === 'string') expect(decodeFieldName(name)).toBe(toText(name));
        expect(encodeFieldName(decodeFieldName(name))).toBe(name);
      }),
    );
  });

  it('stay distinct when they are invalid UTF-8', () => {
    const engine = new Engine();
    engine.call('HSET', 'h', Buffer.from([0xff]), 'a', Buffer.from([0xfe]), 'b', 'é\ufffd', 'c');
    const fields = engine.callBuffer('HGETALL', 'h') as Record<string, Buffer>;
    expect(
      Object.entries(fields).map(([name, value]) => [engine.call('HGET', 'h', name), `${value}`]),
    ).toEqual([
      ['a', 'a'],
      ['b', 'b'],
      ['c', 'c'],
    ]);
    expect(Object.keys(engine.call('HGETALL', 'h'))).toEqual(Object.keys(fields));
  });
});
