/** Recognises files that are not RDB files, for an error message that says what they are and what to do. */

const SIGNATURES: readonly (readonly [start: string, what: string])[] = [
  ['\x28\xb5\x2f\xfd', 'it is compressed with Zstandard: decompress it first, as with `zstd -d`'],
  ['BZh', 'it is compressed with bzip2: decompress it first, as with `bzip2 -d`'],
  ['\xfd7zXZ\0', 'it is compressed with xz: decompress it first, as with `xz -d`'],
  ['\x04\x22\x4d\x18', 'it is compressed with LZ4: decompress it first, as with `lz4 -d`'],
  ['PK\x03\x04', 'it is a zip archive: extract the dump from it first'],
  ['7z\xbc\xaf\x27\x1c', 'it is a 7z archive: extract the dump from it first'],
  ['\x1f\x8b', 'it is compressed with gzip twice: decompress it once first'],
  ['*', 'it looks like an append-only file, which holds commands'],
  ['file ', 'it is the manifest of an append-only log: open the folder above it'],
];

/** Whether these first bytes are the gzip signature. Gzipped RDB files can be loaded directly. */
export function isGzip(start: Uint8Array): boolean {
  return start[0] === 0x1f && start[1] === 0x8b;
}

/** Describes a file that isn't an RDB file, judging by its first bytes, for use in an error message. */
export function describeForeign(start: Buffer): string {
  if (start.every((byte) => byte === 0))
    return 'its first bytes are zeros, as a crash of the machine leaves them: take an older copy';
  const text = start.latin1Slice();
  const known = SIGNATURES.find(([signature]) => text.startsWith(signature));
  return known?.[1] ?? `it begins with ${JSON.stringify(text)} where "REDIS" belongs`;
}
