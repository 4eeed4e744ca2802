/** Parsing and formatting of JSON, and decoding of the CBOR that Redis 8.8 stores. */
import { describe, expect, it } from 'vitest';
import { bytes } from '../../../../src/base/bytes.ts';
import { decodeCbor } from '../../../../src/embedded/json/value/cbor.ts';
import { formatJson } from '../../../../src/embedded/json/value/format.ts';
import { parseJson } from '../../../../src/embedded/json/value/parse.ts';
import { SEED } from '../../../support/seed.ts';
import { fuzzJson } from '../fuzz-json.ts';

const reformat = (text: string): string => formatJson(parseJson(bytes(text)).value);
const fromCbor = (hex: string): string => formatJson(decodeCbor(Buffer.from(hex, 'hex')));
const refusal = (text: RegExp) => expect.objectContaining({ text: expect.stringMatching(text) });

describe('JSON text', () => {
  it.each([
    '[9223372036854775807,-9223372036854775808,9007199254740993]',
    '[1,1.0,-0.0,0.1,1e21,1e-7]',
    '{"b":1,"2":2,"1":3,"__proto__":4}',
    String.raw`"\"\\\n\u0001"`,
  ])('round-trips %s unchanged', (text) => expect(reformat(text)).toBe(text));

  it.each([
    ['', /EOF while parsing a value at line 1 column 0/],
    ['{"a":1,}', /trailing comma at line 1 column 8/],
    ['[1]\n x', /trailing characters at line 2 column 2/],
    ['1e999', /number out of range/],
    ['['.repeat(1_000_000), /recursion limit exceeded/],
  ])('rejects invalid JSON with an error that describes the problem (case %#)', (text, error) =>
    expect(() => reformat(text)).toThrow(refusal(error)),
  );

  it(`causes no unexpected failure in 1,000 rounds of fuzzing with random documents and paths (SEED=${SEED})`, async () => {
    await expect(fuzzJson(Number(SEED), 1000)).resolves.toBeUndefined();
  });
});

describe('CBOR', () => {
  it.each([
    // From appendix A of RFC 8949.
    ['1b000000e8d4a51000', '1000000000000'],
    ['3903e7', '-1000'],
    ['f93e00', '1.5'],
    ['fa47c35000', '100000.0'],
    ['fb3ff199999999999a', '1.1'],
    ['a26161016162820203', '{"a":1,"b":[2,3]}'],
    ['83f4f5f6', '[false,true,null]'],
    // A typed array of 16-bit integers.
    ['d84d440100ffff', '[1,-1]'],
  ])('decodes the hex bytes %s to the expected JSON', (hex, text) => expect(fromCbor(hex)).toBe(text));

  it.each(['', '82', '6261', '0000', 'f97c00', '9bffffffffffffffff', '81'.repeat(2000)])(
    'throws for malformed or too deeply nested input (case %#)',
    (hex) => expect(() => fromCbor(hex)).toThrow(refusal(/invalid CBOR|levels deep/)),
  );
});
