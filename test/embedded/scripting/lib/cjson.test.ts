import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { bytes, fromText, toText } from '../../../../src/base/bytes.ts';
import { decodeJson } from '../../../../src/embedded/scripting/lib/cjson-decode.ts';
import { JsonEncoder } from '../../../../src/embedded/scripting/lib/cjson-encode.ts';
import { FastJsonDecoder, NEEDS_FALLBACK } from '../../../../src/embedded/scripting/lib/cjson-fast.ts';
import { createDefaultOptions, JSON_NULL } from '../../../../src/embedded/scripting/lib/cjson-option.ts';
import { LuaError, LuaTable, type LuaValue, LuaVm } from '../../../../src/vm/index.ts';
import { codePoint } from '../../../support/code-point.ts';

const { host } = new LuaVm();
const fast = new FastJsonDecoder(host);

/** Converts decoded JSON to JavaScript values, in table iteration order. */
function toJs(value: LuaValue): unknown {
  if (value === JSON_NULL) return null;
  if (!(value instanceof LuaTable)) return value;
  const pairs: [unknown, unknown][] = [];
  for (let at = value.advanceCursor(0); at >= 0; at = value.advanceCursor(at))
    pairs.push([value.keyAt(at), toJs(value.valueAt(at))]);
  return pairs;
}

const document = fc.json({ stringUnit: codePoint, maxDepth: 4 }).map((text) => fromText(text));

describe('cjson', () => {
  it('round-trips any JSON document', async () => {
    const options = { ...createDefaultOptions(), sparseRatio: 0 };
    const encoder = new JsonEncoder(host, options);
    await fc.assert(
      fc.property(document, (text) => {
        const once = encoder.encode(decodeJson(host, text, options, fast));
        const twice = encoder.encode(decodeJson(host, bytes(once), options, fast));
        // Colliding keys may be reordered, as in Lua.
        expect(JSON.parse(toText(bytes(twice)))).toEqual(JSON.parse(toText(bytes(once))));
      }),
    );
  });

  it('decodes the same with the fast decoder as with the full one', async () => {
    const options = { ...createDefaultOptions(), decodeMaxDepth: 1000 };
    await fc.assert(
      fc.property(document, (text) => {
        const plain = fast.decode(text, 1000);
        fc.pre(plain !== NEEDS_FALLBACK);
        // Only the full decoder reads hexadecimal numbers.
        const wrapped = bytes(`[0x1,${text}]`);
        expect(fast.decode(wrapped, 1000)).toBe(NEEDS_FALLBACK);
        const table = decodeJson(host, wrapped, options, fast) as LuaTable;
        expect(toJs(plain as LuaValue)).toEqual(toJs(table.get(2)));
      }),
    );
  });

  it('preserves field order when documents alternate between two orders', () => {
    const texts = ['{"id":7,"name":"x","visits":3,"tags":1}', '{"id":7,"tags":1,"visits":3,"name":"x"}'];
    const first = texts.map((text) => toJs(new FastJsonDecoder(host).decode(text, 9) as LuaValue));
    expect(first[0]).not.toEqual(first[1]);
    for (let i = 0; i < 20; i++)
      expect(toJs(fast.decode(texts[i % 2]!, 9) as LuaValue)).toEqual(first[i % 2]);
  });

  it('decodes escape sequences at any position in a long string', async () => {
    const part = fc.constantFrom(
      '\\n',
      '\\"',
      '\\u00e9',
      '\\u20ac',
      '\\u0001',
      '\\ud83d\\ude00',
      'x',
      'plain text',
    );
    const parts = fc.array(part, { minLength: 1, maxLength: 8 });
    await fc.assert(
      fc.property(parts, fc.nat(20_000), fc.nat(20), (escaped, before, times) => {
        const strings = [
          escaped.join('').repeat(times * 100),
          `${'-'.repeat(before)}${escaped.join('')}`,
          '',
        ];
        const text = `["${strings.join('","')}"]`;
        const table = fast.decode(bytes(text), 1000) as LuaTable;
        expect([1, 2, 3].map((i) => table.get(i))).toEqual((JSON.parse(text) as string[]).map(fromText));
      }),
      { numRuns: 60 },
    );
  });

  it.each([24, 25, 100, 101, 600, 601])('encodes %i control characters in a row', (length) => {
    const text = `${'\x01'.repeat(length - 1)}\x02`;
    expect(new JsonEncoder(host, createDefaultOptions()).encode(text)).toBe(JSON.stringify(text));
  });

  it('throws for a document that is truncated at any byte', () => {
    const text = bytes('{"a":[1,2.5,{"b":null}],"c":"x"}');
    for (let length = 0; length < text.length; length++) {
      expect(() => decodeJson(host, bytes(text.slice(0, length)), createDefaultOptions(), fast)).toThrow(
        LuaError,
      );
    }
  });

  it.each([
    ['{"a":1}', '{"a":1}'],
    ['[1,2.5,-3e2,true,false,null,"x"]', '[1,2.5,-300,true,false,null,"x"]'],
    ['{}', '{}'],
    ['[]', '{}'],
    ['"\\u00e9"', '"é"'],
    ['"a/b"', '"a\\/b"'],
  ])('%s is re-encoded as %s', (text, expected) => {
    const options = createDefaultOptions();
    expect(new JsonEncoder(host, options).encode(decodeJson(host, fromText(text), options, fast))).toBe(
      fromText(expected),
    );
  });
});
