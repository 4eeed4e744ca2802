/** Detects a file's encoding and line endings. The editor's text has LF line endings and no byte-order mark. */
import { decodeText } from '../../base/file/decode.ts';
import { ENCODINGS, encodeText, type FileFormat } from '../../script-tools/playground/encode-text.ts';

export function normalizeLineEndings(text: string): string {
  return text.replace(/\r\n?/g, '\n');
}

/** Returns undefined if no format reproduces the file, which means that it mixes line endings. */
export function detectFormat(content: Buffer): FileFormat | undefined {
  const original = decodeText(content);
  const [lineEnding = '\n'] = /\r\n?|\n/.exec(original) ?? [];
  const text = normalizeLineEndings(original);
  return ENCODINGS.map((encoding) => ({ encoding, lineEnding })).find((format) =>
    content.equals(encodeText(text, format)),
  );
}
