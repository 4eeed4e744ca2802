/**
 * Feeds an RDB file or buffer to a parser in chunks, yielding to the event loop between them. Gzipped input is
 * decompressed transparently.
 */

import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { pipeline, Readable } from 'node:stream';
import { retryWhileBusy, retryWhileBusyAsync } from '../../../base/busy-file.ts';
import { isError } from '../../../base/error.ts';
import { realSetImmediate } from '../../../base/event-loop.ts';
import { isUrl } from '../../../base/input/credentials.ts';
import { RdbParser, type RdbParserOptions, type RdbVisitor } from '../../rdb/file/file-parser.ts';
import { isGzip } from '../../rdb/file/non-rdb-file.ts';
import { RdbFileError } from '../../rdb/file/rdb-file-error.ts';
import { RdbCorruptionError } from '../../rdb/rdb-corruption-error.ts';
import { UnloadableContentError } from './unloadable-content-error.ts';

/** The chunk size. Parsing one chunk takes a few milliseconds. */
const CHUNK_BYTES = 256 * 1024;

/** Options for reading an RDB file. */
export interface ReadOptions extends Pick<RdbParserOptions, 'skipModules' | 'checksum'> {
  /** Called repeatedly while a file is loading, with the number of bytes read so far and the total. */
  readonly onProgress?:
    | ((progress: { readonly bytes: number; readonly totalBytes: number }) => void)
    | undefined;
}

const URL_ADVICE =
  "pass the path of a file. To download a server's data, run: redis-cli -u URL --rdb dump.rdb";

/** Reads a file, and returns the finished parser. @throws RdbFileError */
export async function readRdbFile(
  path: string,
  visitor: RdbVisitor,
  options: ReadOptions = {},
): Promise<RdbParser> {
  return withFileNameInErrors(path, async () => {
    const file = await retryWhileBusyAsync(() => open(path, 'r'));
    try {
      const { size } = await file.stat();
      const first = await readChunk(file, 0);
      const isCompressed = isGzip(first);
      const parser = new RdbParser(visitor, isCompressed ? options : { ...options, size });
      const chunks = chunksOf(file, first, (bytes) => options.onProgress?.({ bytes, totalBytes: size }));
      await feedParser(parser, isCompressed ? gunzipped(chunks) : chunks);
      return parser;
    } finally {
      await file.close();
    }
  });
}

/** Reads a buffer, still in chunks so as not to block the event loop. @throws RdbFileError */
export async function readRdbBytes(
  content: Uint8Array,
  visitor: RdbVisitor,
  options: ReadOptions = {},
): Promise<RdbParser> {
  return withFileNameInErrors('the bytes given', async () => {
    const isCompressed = isGzip(content);
    const parser = new RdbParser(visitor, isCompressed ? options : { ...options, size: content.length });
    const chunks = slicesOf(content);
    await feedParser(parser, isCompressed ? gunzipped(chunks) : chunks);
    return parser;
  });
}

/** Reads a file synchronously, for DEBUG RELOAD. @throws RdbFileError */
export function readRdbFileSync(path: string, visitor: RdbVisitor, options: ReadOptions = {}): RdbParser {
  try {
    const file = retryWhileBusy(() => openSync(path, 'r'));
    try {
      const parser = new RdbParser(visitor, { ...options, size: fstatSync(file).size });
      for (;;) {
        const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
        const count = readSync(file, chunk, 0, CHUNK_BYTES, null);
        if (count === 0) break;
        parser.push(chunk.subarray(0, count));
      }
      parser.end();
      return parser;
    } finally {
      closeSync(file);
    }
  } catch (error) {
    throw toRdbFileError(path, error);
  }
}

/** Reads a buffer synchronously. @throws RdbFileError */
export function readRdbBytesSync(content: Buffer, visitor: RdbVisitor): RdbParser {
  try {
    const parser = new RdbParser(visitor, { size: content.length });
    parser.push(content);
    parser.end();
    return parser;
  } catch (error) {
    throw toRdbFileError('the bytes given', error);
  }
}

async function withFileNameInErrors(file: string, read: () => Promise<RdbParser>): Promise<RdbParser> {
  try {
    return await read();
  } catch (error) {
    throw toRdbFileError(file, error);
  }
}

/**
 * Wraps an error about the file in an RdbFileError that names it. Other errors, such as bugs, are returned unchanged.
 */
export function toRdbFileError(file: string, error: unknown): unknown {
  if (!isError(error)) return error;
  // A URL may contain a password, which Node's error repeats.
  if (isUrl(file)) return new RdbFileError('a URL', new Error(URL_ADVICE));
  const isOfFile =
    error instanceof RdbCorruptionError || error instanceof UnloadableContentError || 'code' in error;
  return isOfFile ? new RdbFileError(file, error) : error;
}

async function feedParser(parser: RdbParser, chunks: AsyncIterable<Buffer>): Promise<void> {
  for await (const chunk of chunks) {
    parser.push(chunk);
    if (parser.isComplete) return;
  }
  parser.end();
}

async function readChunk(file: FileHandle, position: number): Promise<Buffer> {
  const chunk = Buffer.allocUnsafeSlow(CHUNK_BYTES);
  const { bytesRead } = await file.read(chunk, 0, CHUNK_BYTES, position);
  return chunk.subarray(0, bytesRead);
}

async function* chunksOf(
  file: FileHandle,
  first: Buffer,
  onRead: (bytes: number) => void,
): AsyncGenerator<Buffer> {
  let position = 0;
  for (let chunk = first; chunk.length > 0; chunk = await readChunk(file, position)) {
    yield chunk;
    position += chunk.length;
    onRead(position);
  }
}

async function* slicesOf(content: Uint8Array): AsyncGenerator<Buffer> {
  const whole = Buffer.from(content.buffer, content.byteOffset, content.byteLength);
  for (let at = 0; at < whole.length; at += CHUNK_BYTES) {
    yield whole.subarray(at, at + CHUNK_BYTES);
    await new Promise<void>((resolve) => void realSetImmediate(resolve));
  }
}

/**
 * Decompresses a stream. If the consumer stops early, the whole pipeline is destroyed. node:zlib is imported lazily,
 * because it is slow to load.
 */
export async function* gunzipped(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const { createGunzip } = await import('node:zlib');
  const gunzip = createGunzip();
  pipeline(Readable.from(chunks, { objectMode: false }), gunzip, () => {});
  yield* gunzip as AsyncIterable<Buffer>;
}
