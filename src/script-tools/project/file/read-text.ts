/** Reads the scripts and other text files that the tools are given. */
import { readFileSync } from 'node:fs';
import { type ByteString, fromText } from '../../../base/bytes.ts';
import { decodeSource, decodeText } from '../../../base/file/decode.ts';
import { readLimitedFile, readLimitedStream } from '../../../base/file/read-limited.ts';
import { describeSystemError } from '../../../base/system-error.ts';

/** The limit for a script that a tool analyses, with its includes. That takes over 100 times its size in memory. */
export const MAX_SCRIPT_MB = 2;
/** The limit for any other text file, including a script that is only sent to a server. */
export const MAX_TEXT_FILE_MB = 16;

/**
 * Returns the current text of a file that is open in an editor, including unsaved changes, and undefined for other
 * files.
 */
export type EditorTextLookup = (file: string) => string | undefined;

type Decode = (content: Buffer) => ByteString;

const decodeToUtf8: Decode = (content) => fromText(decodeText(content));

/**
 * Reads a file, or standard input for `-`. `what` describes the file in messages, as in "the script".
 *
 * @throws Error with a one-line message if the file can't be read or decoded
 */
export async function readText(file: string, what: string, decode = decodeToUtf8): Promise<ByteString> {
  const subject = `${what} ${file}`;
  const piped = file === '-' ? await readStandardInput(subject) : undefined;
  return explainFailure(subject, () => decode(piped ?? readLimitedFile(file, MAX_TEXT_FILE_MB)));
}

function readStandardInput(subject: string): Promise<Buffer> {
  return readLimitedStream(process.stdin, MAX_TEXT_FILE_MB).catch((error) =>
    Promise.reject(createReadError(subject, error)),
  );
}

/** Reads a script, preferring the editor's text if the file is open. */
export function readPreferringEditor(file: string, readEditorText?: EditorTextLookup): ByteString {
  const open = readEditorText?.(file);
  return open === undefined ? readScriptFile(file).text : fromText(open);
}

/**
 * Reads a script, and also returns the file's bytes. Scripts are small and numerous, and a round trip to
 * Node's thread pool would take several times as long as this synchronous read.
 */
export function readScriptFile(file: string): { readonly text: ByteString; readonly content: Buffer } {
  return explainFailure(`the script ${file}`, () => {
    const content = readLimitedFile(file, MAX_SCRIPT_MB);
    return { text: decodeToUtf8(content), content };
  });
}

/** Reads a file that is only searched for something. A file that can't be read is treated as empty. */
export function readSourceOrEmpty(path: string): string {
  try {
    return decodeSource(readFileSync(path));
  } catch {
    return '';
  }
}

/** @throws Error that names the subject, if `read` throws */
export function explainFailure<T>(subject: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw createReadError(subject, error);
  }
}

function createReadError(subject: string, error: unknown): Error {
  return new Error(`cannot read ${subject}: ${describeSystemError(error)}`);
}
