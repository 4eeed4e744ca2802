/** The checksum of a batch: CRC-32. Node 20.15 and later compute it natively, so it costs almost nothing. */
import * as zlib from 'node:zlib';
import { Crc64 } from '../../../rdb/crc64.ts';

export const checksumOf: (content: Uint8Array) => number =
  (zlib as Partial<typeof zlib>).crc32 ?? createCrc32Fallback();

/**
 * Verifies a batch's checksum. It accepts CRC-32, and also the low 32 bits of the RDB's CRC-64, which tidelock's first
 * version wrote and `LongStringWriter` still writes.
 */
export function matchesChecksum(content: Uint8Array, sum: number): boolean {
  return checksumOf(content) === sum || new Crc64().update(content).digest().readUInt32LE(0) === sum;
}

/** Returns a JavaScript CRC-32 for older versions of Node. */
export function createCrc32Fallback(): (content: Uint8Array) => number {
  const table = Int32Array.from({ length: 256 }, (_, byte) => {
    let sum = byte;
    for (let bit = 0; bit < 8; bit++) sum = (sum & 1) === 0 ? sum >>> 1 : (sum >>> 1) ^ 0xedb88320;
    return sum;
  });
  return (content) => {
    let sum = -1;
    for (let at = 0; at < content.length; at++) sum = (sum >>> 8) ^ table[(sum ^ content[at]!) & 0xff]!;
    return ~sum >>> 0;
  };
}
