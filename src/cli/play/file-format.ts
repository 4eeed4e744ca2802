/** Converts between a file's bytes and the editor's text, which has LF line endings and no byte-order mark (BOM). */
import { decodeText } from '../../base/file/decode.ts';

const BOM = '\uFEFF';
const ENCODERS: readonly ((text: string) => Buffer)[] = [
  (text) => Buffer.from(text),
  (text) => Buffer.from(BOM + text),
  (text) => Buffer.from(BOM + text, 'utf16le'),
  (text) => Buffer.from(BOM + text, 'utf16le').swap16(),
];

export function normalizeLineEndings(text: string): string {
  return text.replace(/\r\n?/g, '\n');
}

/**
 * Returns a function that encodes the editor's text with the file's encoding, BOM and line endings. Returns undefined
 * if no such function reproduces the file, which means that it mixes line endings.
 */
export function findEncoder(content: Buffer): ((text: string) => Buffer) | undefined {
  const original = decodeText(content);
  const [lineEnding = '\n'] = /\r\n?|\n/.exec(original) ?? [];
  const text = normalizeLineEndings(original);
  return ENCODERS.map((encode) => (each: string) => encode(each.replaceAll('\n', lineEnding))).find(
    (encode) => encode(text).equals(content),
  );
}
