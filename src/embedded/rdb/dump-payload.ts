/**
 * The payload format of DUMP and FUNCTION DUMP: RDB-encoded content, a two-byte RDB version and an eight-byte checksum.
 * The footer lets RESTORE reject payloads that are truncated, modified or from a newer server.
 */
import type { ByteString } from '../../base/bytes.ts';
import { bufferPool } from '../../base/memory/buffer-pool.ts';
import { readTransientString } from '../../base/memory/transient-string.ts';
import { Crc64 } from './crc64.ts';
import { RDB_TYPE } from './rdb-format.ts';
import { isBorrowedType, magicWordOf, type RdbDialect, REDIS_7_0, REDIS_8_8 } from './rdb-version.ts';

const VERSION_BYTES = 2;
/** The size of the version and the checksum together, in bytes. */
export const FOOTER_LENGTH = VERSION_BYTES + 8;

/**
 * The types that Redis 7.0 doesn't know, and that therefore need a newer version number: hashes with field TTLs, and
 * vector sets.
 */
const TYPES_NEWER_THAN_7_0: ReadonlySet<number | undefined> = new Set([
  RDB_TYPE.hashExpiring,
  RDB_TYPE.hashListpackExpiring,
  RDB_TYPE.module,
]);

/** Appends the version and checksum to the content. */
export function appendPayloadFooter(content: Uint8Array, dialect = REDIS_7_0): ByteString {
  const { length } = content;
  const sealed = bufferPool.take(length + FOOTER_LENGTH);
  sealed.set(content);
  sealed.writeUInt16LE(rdbVersionForType(content[0], dialect), length);
  const end = length + VERSION_BYTES;
  sealed.set(new Crc64().update(sealed.subarray(0, end)).digest(), end);
  const payload = readTransientString(sealed, 0, sealed.length);
  bufferPool.recycle(sealed);
  return payload;
}

function rdbVersionForType(type: number | undefined, dialect: RdbDialect): number {
  if (type === RDB_TYPE.stream5) return Math.max(dialect.version, REDIS_8_8.version);
  return TYPES_NEWER_THAN_7_0.has(type) ? dialect.versionWithFieldTtls : dialect.version;
}

export interface VerifiedPayload {
  /** The payload's bytes, including the footer, in a buffer that you may recycle. */
  readonly content: Buffer;
  /** Whether the value's type byte has Valkey's meaning. */
  readonly isValkey: boolean;
  readonly version: number;
}

/** Verifies a payload's footer. Returns undefined if the version is too new or the checksum is wrong. */
export function verifyPayload(
  payload: ByteString,
  { maxRestoreVersions, firstVersionWithOptionalChecksum }: RdbDialect = REDIS_7_0,
): VerifiedPayload | undefined {
  if (payload.length < FOOTER_LENGTH) return undefined;
  const content = bufferPool.take(payload.length);
  content.latin1Write(payload);
  const end = content.length - FOOTER_LENGTH;
  const version = content.readUInt16LE(end);
  const magicWord = magicWordOf(version);
  if (version > maxRestoreVersions[magicWord]) return undefined;
  const checksum = content.subarray(end + VERSION_BYTES);
  const isUnchecked = version >= firstVersionWithOptionalChecksum && checksum.every((byte) => byte === 0);
  const isIntact =
    isUnchecked ||
    new Crc64()
      .update(content.subarray(0, end + VERSION_BYTES))
      .digest()
      .equals(checksum);
  const isValkey = magicWord === 'VALKEY' && !isBorrowedType(content[0]!, version);
  return isIntact ? { content, isValkey, version } : undefined;
}
