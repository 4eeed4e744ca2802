/** Reads the logs that `tidelock explain` is given: files or standard input, plain or gzipped. */
import { createReadStream, statSync } from 'node:fs';
import { type ByteString, bytes, fromBuffer } from '../../base/bytes.ts';
import { tryOrUndefined } from '../../base/error.ts';
import { decodeLog } from '../../base/file/decode.ts';
import { describeSystemError } from '../../base/system-error.ts';
import { gunzipped } from '../../embedded/persistence/load/rdb-input.ts';
import { isGzip } from '../../embedded/rdb/file/non-rdb-file.ts';

/** The other formats of rotated logs, by their first bytes, each with the program that prints it. */
const DECOMPRESSORS: readonly (readonly [magic: RegExp, program: string])[] = [
  [/^BZh\d1AY/, 'bzcat'],
  [/^\xfd7zXZ/, 'xzcat'],
  [/^\(\xb5\/\xfd/, 'zstdcat'],
];
/** Enough bytes to recognise the compression and the encoding. */
const HEAD_LENGTH = 8;

const statOf = (path: string) => tryOrUndefined(() => statSync(path));
const isLog = (path: string): boolean => path === '-' || statOf(path)?.isDirectory() === false;

/** Returns the files that the arguments name, with `-` for standard input, or undefined if they are a message. */
export function findLogs(args: readonly string[]): readonly string[] | undefined {
  const text = args.join(' ');
  if (text === '') return ['-'];
  if (args.every(isLog)) return [...new Set(args)];
  return isLog(text) ? [text] : undefined;
}

/** For arguments that make no sense as a message: names the log that is missing, if they seem to be paths. */
export function describeMissingLog(args: readonly string[]): string | undefined {
  const arePaths =
    args.some((arg) => statOf(arg) !== undefined) || args.every((arg) => /^[^\s./\\]*[./\\]\S+$/.test(arg));
  const missing = arePaths ? args.find((arg) => !isLog(arg)) : undefined;
  if (missing === undefined) return undefined;
  return `cannot read the log ${missing}: ${statOf(missing) ? 'it is a directory, so pass the files in it' : 'no such file or directory'}`;
}

/** Yields the text of the logs in chunks. @throws Error that names a log that can't be read */
export async function* readLogs(paths: readonly string[]): AsyncIterable<ByteString> {
  for (const [i, path] of paths.entries()) {
    // A log may end in the middle of a line.
    if (i > 0) yield bytes('\n');
    const chunks = path === '-' ? process.stdin : createReadStream(path);
    try {
      yield* decodeLog(decompress(chunks));
    } catch (error) {
      throw new Error(`cannot read the log${path === '-' ? '' : ` ${path}`}: ${describeSystemError(error)}`);
    }
  }
}

async function* decompress(chunks: AsyncIterable<Buffer>): AsyncIterable<Buffer> {
  const rest = chunks[Symbol.asyncIterator]();
  let head = Buffer.alloc(0);
  while (head.length < HEAD_LENGTH) {
    const next = await rest.next();
    if (next.done === true) break;
    head = Buffer.concat([head, next.value]);
  }
  async function* all(): AsyncIterable<Buffer> {
    yield head;
    yield* { [Symbol.asyncIterator]: () => rest };
  }
  const [, program] =
    DECOMPRESSORS.find(([magic]) => magic.test(fromBuffer(head.subarray(0, HEAD_LENGTH)))) ?? [];
  if (program !== undefined) {
    await rest.return?.();
    throw new Error(`only gzip is supported, so pipe it through ${program}`);
  }
  yield* isGzip(head) ? gunzipped(all()) : all();
}
