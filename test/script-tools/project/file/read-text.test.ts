import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { bytes, fromText } from '../../../../src/base/bytes.ts';
import { decodeServerFile, decodeSource, decodeText } from '../../../../src/base/file/decode.ts';
import { readText } from '../../../../src/script-tools/project/file/read-text.ts';
import { codePoint } from '../../../support/code-point.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

const TEXT = "return 'é \u{1f512}'\r\n";
const utf16 = (text: string, { swapped = false } = {}): Buffer => {
  const encoded = Buffer.from(text, 'utf16le');
  return swapped ? encoded.swap16() : encoded;
};

const FILE = join(createTemporaryDirectory(), 'script.lua');

function read(content: Buffer, decode?: typeof decodeServerFile) {
  writeFileSync(FILE, content);
  return readText(FILE, 'the script', decode);
}

describe.each([
  ['a script', undefined],
  ["a server's file", decodeServerFile],
])('reading %s', (_, decode) => {
  it.each([
    ['UTF-8', Buffer.from(TEXT)],
    ['UTF-8 with a byte-order mark', Buffer.from(`\ufeff${TEXT}`)],
    ['UTF-16 LE', utf16(`\ufeff${TEXT}`)],
    ['UTF-16 BE', utf16(`\ufeff${TEXT}`, { swapped: true })],
  ])('decodes %s', async (_encoding, content) => {
    expect(await read(content, decode)).toBe(fromText(TEXT));
  });

  it.each(['', 'x', 'return "\ufffd"'])('returns %j unchanged', async (text) => {
    expect(await read(Buffer.from(text), decode)).toBe(fromText(text));
  });

  it.each([
    ['UTF-32', Buffer.from('\xff\xfe\0\0r\0\0\0', 'latin1'), 'it contains a NUL'],
    ['UTF-16 LE without a byte-order mark', utf16('return 1'), 'it contains a NUL'],
    ['UTF-16 BE without a byte-order mark', utf16('return 1', { swapped: true }), 'it contains a NUL'],
    ['a NUL in a comment', Buffer.from('return 1 --\0'), 'it contains a NUL'],
    ['truncated UTF-16', utf16(`\ufeff${TEXT}`).subarray(0, -1), 'it is not valid UTF-16LE'],
  ])('rejects %s with an error that names the file and the cause', async (_what, content, reason) => {
    await expect(read(content, decode)).rejects.toThrow(`cannot read the script ${FILE}: ${reason}`);
  });
});

it('decodes arbitrary Unicode text from UTF-16', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: codePoint.filter((character) => character !== '\0') }), (text) => {
      expect(decodeText(utf16(`\ufeffx${text}`))).toBe(`x${text}`);
    }),
  );
});

describe('Latin-1', () => {
  const content = Buffer.from("'é'", 'latin1');

  it('is rejected in a script', () =>
    expect(read(content)).rejects.toThrow(`${FILE}: it is not valid UTF-8: save it as UTF-8`));

  it("keeps its bytes in a server's file", async () => {
    expect(await read(content, decodeServerFile)).toBe(bytes("'\xe9'"));
  });

  it('is read in JavaScript as Node reads it', () => expect(decodeSource(content)).toBe(content.toString()));
});
