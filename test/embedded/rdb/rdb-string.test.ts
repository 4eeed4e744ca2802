/** Tests that RDB strings are written as redis-server writes them, and that any bytes can be read safely. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type ByteString, bytes, fromBuffer } from '../../../src/base/bytes.ts';
import { appendPayloadFooter, verifyPayload } from '../../../src/embedded/rdb/dump-payload.ts';
import { RdbCorruptionError } from '../../../src/embedded/rdb/rdb-corruption-error.ts';
import { RdbReader } from '../../../src/embedded/rdb/rdb-reader.ts';
import { RdbWriter } from '../../../src/embedded/rdb/rdb-writer.ts';
import { oracleAvailable } from '../../support/redis/oracle.ts';
import { oracleClient } from '../../support/redis/oracle-client.ts';
import { repetitive } from './compressible-input.ts';

function encode(text: string): Buffer {
  const writer = new RdbWriter();
  writer.writeString(bytes(text));
  return Buffer.from(writer.view());
}

const reader = (...content: number[]) => new RdbReader(Buffer.from(content));

const TEXTS: readonly string[] = [
  '',
  'a',
  ...['0', '-1', '127', '128', '-128', '-129', '32767', '32768', '-32769', '2147483647', '-2147483648'],
  ...['2147483648', '-2147483649', '007', '+1', '-0', ' 1', '12345678901'],
  'x'.repeat(20),
  'x'.repeat(21),
  'abcdefghijklmnopqrstuvwxyz',
  'x'.repeat(63),
  'abcdefgh'.repeat(2000),
  'x'.repeat(70_000),
  Array.from({ length: 300 }, (_, i) => String.fromCharCode((i * i * 31) % 256)).join(''),
  Array.from({ length: 20_000 }, (_, i) => String.fromCharCode((i * i * 31 + (i >> 3)) % 251)).join(''),
];

describe('RDB string encoding', () => {
  it.each(TEXTS.map((text) => [text.slice(0, 30), text]))('round-trips %j', (_shown, text) => {
    expect(new RdbReader(encode(text)).readString()).toBe(text);
  });

  it.each([0, 63, 64, 16383, 16384, 2 ** 32 - 1, 2 ** 32, 2 ** 40 + 5])(
    'round-trips the length %d',
    (length) => {
      const writer = new RdbWriter();
      writer.writeLength(length);
      expect(new RdbReader(Buffer.from(writer.view())).readLength()).toBe(length);
    },
  );

  it.each([
    ['nothing', []],
    ['a truncated length', [0x40]],
    ['a truncated string', [5, 97]],
    ['a truncated 32-bit length', [0x80, 0, 0]],
    ['a length of an unknown kind', [0x82, 0, 0, 0, 0]],
    ['an impossibly large length', [0x81, 255, 255, 255, 255, 255, 255, 255, 255]],
    ['an unknown encoding', [0xc4, 0]],
    ['a truncated integer', [0xc2, 0]],
    ['a compressed string that would fill the memory', [0xc3, 2, 0x80, 255, 255, 255, 255, 0, 97]],
    ['a truncated compressed string', [0xc3, 9, 4, 3, 97]],
    ['a compressed string whose length is encoded', [0xc3, 0xc0, 4, 3, 97]],
    ['a compressed string with the wrong uncompressed length', [0xc3, 2, 2, 0, 97]],
  ])('rejects %s', (_what, content) => {
    expect(() => reader(...content).readString()).toThrow(RdbCorruptionError);
  });

  it('rejects an encoded string where a length is expected', () => {
    expect(() => reader(0xc0, 1).readLength()).toThrow(
      'expected a length, but found an encoded string (at byte 1)',
    );
  });

  it('throws only corruption errors on random bytes', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 40 }), (content) => {
        try {
          expect(typeof new RdbReader(Buffer.from(content)).readString()).toBe('string');
        } catch (error) {
          expect(error).toBeInstanceOf(RdbCorruptionError);
        }
      }),
      { numRuns: 5000 },
    );
  });
});

describe('the version and checksum footer of a payload', () => {
  it('is accepted when intact, and rejected if any byte is changed or missing', () => {
    const sealed = appendPayloadFooter(Buffer.from('content'));
    expect(verifyPayload(sealed)?.content.latin1Slice()).toBe(sealed);
    for (let i = 0; i < sealed.length; i++) {
      const changed = `${sealed.slice(0, i)}${String.fromCharCode(sealed.charCodeAt(i) ^ 1)}${sealed.slice(i + 1)}`;
      expect(verifyPayload(bytes(changed)), `byte ${i}`).toBeUndefined();
      expect(verifyPayload(bytes(sealed.slice(0, i))), `cut at ${i}`).toBeUndefined();
    }
  });
});

describe.skipIf(!oracleAvailable)('DUMP of a string (needs redis-server)', () => {
  const theirs = oracleClient();

  /** Byte 0 is the type of a string. */
  async function expectSame(text: ByteString): Promise<void> {
    await theirs.call('SET', 'k', text);
    const sealed = appendPayloadFooter(Buffer.concat([Buffer.of(0), encode(text)]));
    expect(await theirs.call('DUMP', 'k')).toBe(`$${sealed.length}\r\n${sealed}\r\n`);
  }

  it.each(TEXTS.map((text) => [text.slice(0, 30), text]))(
    'matches redis-server byte for byte for %j',
    async (_shown, text) => {
      await expectSame(bytes(text));
    },
  );

  it('matches redis-server byte for byte for compressible text', async () => {
    await fc.assert(
      fc.property(repetitive, (content) => expectSame(fromBuffer(content))),
      { numRuns: 300 },
    );
  });
});
