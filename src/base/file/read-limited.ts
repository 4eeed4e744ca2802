/** Reads a file that must fit into memory. It counts the bytes as they arrive, because a pipe has no size. */
import { closeSync, openSync, readSync } from 'node:fs';

const CHUNK_BYTES = 32 * 1024;

/** @throws Error that names the limit. The caller adds the file's name */
export function checkSize(byteCount: number, maxMb: number): void {
  if (byteCount > maxMb * 1e6) throw new RangeError(`it is larger than the limit of ${maxMb} MB`);
}

/** @throws Error from node:fs, or as {@link checkSize} */
export function readLimitedFile(path: string, maxMb: number): Buffer {
  const file = openSync(path, 'r');
  try {
    const chunks: Buffer[] = [];
    for (let total = 0; ;) {
      const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
      const count = readSync(file, chunk);
      if (count === 0) return Buffer.concat(chunks);
      checkSize((total += count), maxMb);
      chunks.push(chunk.subarray(0, count));
    }
  } finally {
    closeSync(file);
  }
}

/** @throws Error as {@link checkSize} */
export async function readLimitedStream(stream: AsyncIterable<Buffer>, maxMb: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let total = 0;
  for await (const chunk of stream) {
    checkSize((total += chunk.length), maxMb);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
