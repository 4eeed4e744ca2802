/**
 * Reads text files for the command line, in any encoding that an editor may have used. UTF-16 is converted to UTF-8,
 * and a byte-order mark is removed. Other bytes are returned unchanged.
 */
import { readFileSync } from 'node:fs';
import { type ByteString, fromBuffer, fromText, isAscii, toText } from '../../../base/bytes.ts';
import { describeSystemError } from '../../../base/system-error.ts';

/**
 * Returns the current text of a file that is open in an editor, including unsaved changes, and undefined for other
 * files.
 */
export type EditorTextLookup = (file: string) => string | undefined;

/**
 * Reads a file, or standard input for `-`. `what` describes the file in messages, as in "the script".
 *
 * @throws Error with a one-line message if the file can't be read
 */
export async function readText(file: string, what: string): Promise<ByteString> {
  if (file !== '-') return readAndDecode(file, what).text;
  const content = await readStandardInput();
  return readAndDecode(file, what, () => content).text;
}

/** Reads a script, preferring the editor's text if the file is open. */
export function readPreferringEditor(file: string, readEditorText?: EditorTextLookup): ByteString {
  const open = readEditorText?.(file);
  return open === undefined ? readAndDecode(file, 'the script').text : fromText(open);
}

/**
 * Reads a file, and also returns whether it needed decoding, because it has a byte-order mark or is UTF-16. Scripts are
 * small and numerous, and a round trip to Node's thread pool would take several times as long as this synchronous read.
 */
export function readAndDecode(
  file: string,
  what: string,
  read: (file: string) => Buffer = readFileSync,
): DecodedFile {
  const decoded = readAndDecodeQuietly(file, what, read);
  if (!isUtf8(decoded.text))
    console.error(`Warning: ${what} ${file} is not valid UTF-8, so its bytes are used unchanged.`);
  return decoded;
}

interface DecodedFile {
  readonly text: ByteString;
  readonly wasTranscoded: boolean;
}

/** Like `readAndDecode`, but doesn't warn about invalid UTF-8. Use it for files that the user didn't ask about. */
export function readAndDecodeQuietly(
  file: string,
  what: string,
  read: (file: string) => Buffer = readFileSync,
): DecodedFile {
  try {
    const content = read(file);
    const text = decodeText(content);
    return { text, wasTranscoded: fromBuffer(content) !== text };
  } catch (error) {
    throw new Error(`cannot read ${what} ${file}: ${describeSystemError(error)}`);
  }
}

/**
 * Whether the bytes are valid UTF-8. Invalid UTF-8 only gets a warning, because we can't tell text in a legacy code
 * page from binary data that a script contains on purpose.
 */
function isUtf8(text: ByteString): boolean {
  return isAscii(text) || fromText(toText(text)) === text;
}

export async function readStandardInput(): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for await (const chunk of process.stdin) chunks.push(chunk as Buffer);
  return Buffer.concat(chunks);
}

type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be' | 'utf-32';

/** The byte-order marks, longest first, because the UTF-32LE mark starts with the UTF-16LE mark. */
const BYTE_ORDER_MARKS: readonly (readonly [mark: string, encoding: Encoding])[] = [
  ['\xff\xfe\0\0', 'utf-32'],
  ['\0\0\xfe\xff', 'utf-32'],
  ['\xef\xbb\xbf', 'utf-8'],
  ['\xff\xfe', 'utf-16le'],
  ['\xfe\xff', 'utf-16be'],
];

/**
 * Converts UTF-16 to UTF-8 and removes the byte-order mark. Other bytes are unchanged.
 *
 * @throws Error for UTF-32 or truncated UTF-16
 */
export function decodeText(content: Buffer): ByteString {
  const { encoding, body } = detectEncoding(content);
  if (encoding === 'utf-8') return fromBuffer(body);
  if (body.length % 2 !== 0) throw new Error('it is UTF-16, but ends in the middle of a character');
  return fromText((encoding === 'utf-16be' ? Buffer.from(body).swap16() : body).toString('utf16le'));
}

/** Like `decodeText`, for a file that may not fit into memory. */
export async function* decodeStream(chunks: AsyncIterable<Buffer>, what: string): AsyncIterable<ByteString> {
  let decode: ((chunk: Buffer) => ByteString) | undefined;
  try {
    for await (const chunk of chunks) {
      if (decode !== undefined) {
        yield decode(chunk);
        continue;
      }
      const { encoding, body } = detectEncoding(chunk);
      const decoder = new TextDecoder(encoding);
      decode = encoding === 'utf-8' ? fromBuffer : (each) => fromText(decoder.decode(each, { stream: true }));
      yield decode(body);
    }
  } catch (error) {
    throw new Error(`cannot read ${what}: ${describeSystemError(error)}`);
  }
}

/** Returns the encoding, and the content without its byte-order mark. @throws Error for UTF-32 */
function detectEncoding(content: Buffer): { readonly encoding: Encoding; readonly body: Buffer } {
  const head = fromBuffer(content.subarray(0, 4));
  const [mark, encoding] = BYTE_ORDER_MARKS.find(([each]) => head.startsWith(each)) ?? [
    '',
    detectEncodingWithoutBom(head),
  ];
  if (encoding === 'utf-32') throw new Error('UTF-32 is not supported; save it as UTF-8');
  return { encoding, body: content.subarray(mark.length) };
}

/** Decodes a file to a string. Most files are UTF-8 without a byte-order mark, and take the fast path. */
export function decodeToString(content: Buffer): string {
  const [first = 0, second = 0] = content;
  return first > 0 && first < 0x80 && second > 0 ? content.utf8Slice() : toText(decodeText(content));
}

/** Reads a file that is only searched for something. A file that can't be read is treated as empty. */
export function readSourceOrEmpty(path: string): string {
  try {
    return decodeToString(readFileSync(path));
  } catch {
    return '';
  }
}

/**
 * Detects UTF-16 without a byte-order mark. It starts with an ASCII character and a NUL, in either order, which other
 * text never does.
 */
function detectEncodingWithoutBom(head: ByteString): Encoding {
  if (/^[\t\n\r -~]\0(?!\0)/.test(head)) return 'utf-16le';
  return /^\0[\t\n\r -~]/.test(head) ? 'utf-16be' : 'utf-8';
}
