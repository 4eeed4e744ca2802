import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { bytes, fromText } from '../../../../src/base/bytes.ts';
import { decodeText, readText } from '../../../../src/script-tools/project/file/read-text.ts';
import { codePoint } from '../../../support/code-point.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

const TEXT = "return 'é \u{1f512}'\r\n";
const utf16 = (text: string, { swapped = false } = {}): Buffer => {
  const encoded = Buffer.from(text, 'utf16le');
  return swapped ? encoded.swap16() : encoded;
};

const directory = createTemporaryDirectory();

describe('reading a text file', () => {
  it.each([
    ['UTF-8', Buffer.from(TEXT)],
    ['UTF-8 with a byte-order mark', Buffer.from(`\ufeff${TEXT}`)],
    ['UTF-16 LE', utf16(`\ufeff${TEXT}`)],
    ['UTF-16 BE', utf16(`\ufeff${TEXT}`, { swapped: true })],
    ['UTF-16 LE without a byte-order mark', utf16(TEXT)],
    ['UTF-16 BE without a byte-order mark', utf16(TEXT, { swapped: true })],
  ])('decodes %s', (_encoding, content) => {
    expect(decodeText(content)).toBe(fromText(TEXT));
  });

  it('decodes arbitrary Unicode text from UTF-16', () => {
    fc.assert(
      fc.property(fc.string({ unit: codePoint }), (text) => {
        expect(decodeText(utf16(`\ufeffx${text}`))).toBe(fromText(`x${text}`));
      }),
    );
  });

  it.each([
    ['an empty file', ''],
    ['a single letter', 'x'],
    ['invalid UTF-8', "return '\xe9\xff'"],
    ['a file that contains NUL bytes', 'return 1 --\0\0'],
  ])('returns the bytes unchanged for %s', (_what, content) => {
    expect(decodeText(Buffer.from(content, 'latin1'))).toBe(bytes(content));
  });

  it.each([
    ['UTF-32', Buffer.from('\xff\xfe\0\0r\0\0\0', 'latin1'), 'UTF-32 is not supported; save it as UTF-8'],
    [
      'truncated UTF-16',
      utf16(`\ufeff${TEXT}`).subarray(0, -1),
      'it is UTF-16, but ends in the middle of a character',
    ],
  ])('rejects %s with an error that names the file', async (_what, content, reason) => {
    const file = join(directory, 'refused.lua');
    writeFileSync(file, content);
    await expect(readText(file, 'the script')).rejects.toThrow(`cannot read the script ${file}: ${reason}`);
  });

  it('warns about a Latin-1 file and returns its bytes unchanged', async () => {
    const warn = vi.spyOn(console, 'error').mockReturnValue();
    const file = join(directory, 'latin-1.lua');
    writeFileSync(file, "return 'é'", 'latin1');
    expect(await readText(file, 'the script')).toBe("return '\xe9'");
    expect(warn.mock.calls).toEqual([[expect.stringContaining(`${file} is not valid UTF-8`)]]);
    warn.mockRestore();
  });
});
