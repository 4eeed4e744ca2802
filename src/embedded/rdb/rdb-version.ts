/**
 * RDB dialects: how each Redis and Valkey version writes data, and which DUMP payloads it accepts. The dialect doesn't
 * limit which files can be loaded.
 */
import { RDB_TYPE } from './rdb-format.ts';

export interface RdbDialect {
  /** The magic word at the start of a file. */
  readonly magicWord: 'REDIS' | 'VALKEY';
  /** The RDB version written to files and payloads. */
  readonly version: number;
  /** The RDB version to write instead if the data contains a hash with field TTLs. */
  readonly versionWithFieldTtls: number;
  /** The type byte for hashes with field TTLs. */
  readonly expiringHashType: typeof RDB_TYPE.hashExpiring | typeof RDB_TYPE.hashExpiringPreGa;
  /** Whether a listpack-encoded hash with field TTLs is written with its own type byte. */
  readonly hasExpiringHashListpackType: boolean;
  readonly streamType: typeof RDB_TYPE.stream2 | typeof RDB_TYPE.stream3 | typeof RDB_TYPE.stream5;
  /** Whether a long list element is written as a plain quicklist node, without a listpack around it. */
  readonly hasPlainNodes: boolean;
  /** Whether scores in a listpack use the shortest representation instead of 17 significant digits. */
  readonly usesShortestScoreFormat: boolean;
  /** Whether a listpack item of exactly 16,383 bytes has a longer back-length than it needs (see listpack.ts). */
  readonly padsBackLengths: boolean;
  /** From this payload version on, RESTORE treats a checksum of zero as absent. */
  readonly firstVersionWithOptionalChecksum: number;
  /** The newest payload versions that RESTORE accepts, from Redis and from Valkey. */
  readonly maxRestoreVersions: Readonly<Record<'REDIS' | 'VALKEY', number>>;
}

/** Payloads with this version or higher come from Valkey. */
const FIRST_VALKEY_VERSION = 80;

/** Redis 7.0. It has no hashes with field TTLs, so those are written as Redis 7.4 writes them. */
export const REDIS_7_0: RdbDialect = {
  magicWord: 'REDIS',
  version: 10,
  versionWithFieldTtls: 12,
  expiringHashType: RDB_TYPE.hashExpiring,
  hasExpiringHashListpackType: false,
  streamType: RDB_TYPE.stream2,
  hasPlainNodes: false,
  usesShortestScoreFormat: false,
  padsBackLengths: true,
  firstVersionWithOptionalChecksum: Number.POSITIVE_INFINITY,
  maxRestoreVersions: { REDIS: 10, VALKEY: 0 },
};

/**
 * The default engine's dialect. It writes like Redis 7.0, and treats that server's payloads as it does. A payload of any
 * newer version is judged by its type and contents.
 */
export const REDIS_7_0_AND_NEWER: RdbDialect = {
  ...REDIS_7_0,
  firstVersionWithOptionalChecksum: REDIS_7_0.version + 1,
  maxRestoreVersions: { REDIS: Number.POSITIVE_INFINITY, VALKEY: Number.POSITIVE_INFINITY },
};

/** Reads payloads that another server has already accepted, whichever server that was. */
export const ANY_SERVER: RdbDialect = { ...REDIS_7_0_AND_NEWER, firstVersionWithOptionalChecksum: 0 };

/** Valkey 7.2 to 8.1, and Redis 7.2. */
export const VALKEY_8: RdbDialect = {
  ...REDIS_7_0,
  version: 11,
  streamType: RDB_TYPE.stream3,
  hasPlainNodes: true,
  usesShortestScoreFormat: true,
  maxRestoreVersions: { REDIS: 11, VALKEY: 0 },
};

/** Redis 7.4 to 8.4. */
export const REDIS_8: RdbDialect = {
  ...VALKEY_8,
  version: 12,
  hasExpiringHashListpackType: true,
  maxRestoreVersions: { REDIS: 12, VALKEY: 0 },
};

/** Redis 8.8. */
export const REDIS_8_8: RdbDialect = {
  ...REDIS_8,
  version: 14,
  versionWithFieldTtls: 14,
  streamType: RDB_TYPE.stream5,
  padsBackLengths: false,
  firstVersionWithOptionalChecksum: 0,
  maxRestoreVersions: { REDIS: 14, VALKEY: 0 },
};

/** Valkey 9.0. */
export const VALKEY_9_0: RdbDialect = {
  ...VALKEY_8,
  magicWord: 'VALKEY',
  version: 80,
  versionWithFieldTtls: 80,
  expiringHashType: RDB_TYPE.hashExpiringPreGa,
  maxRestoreVersions: { REDIS: 11, VALKEY: 80 },
};

export const VALKEY_9_1: RdbDialect = { ...VALKEY_9_0, padsBackLengths: false };

/**
 * Whether a type byte in a Valkey file or payload has Redis's meaning. Valkey has no type for a stream with released
 * entries or idempotency state, so tidelock writes that of Redis 8.8, which Valkey's version 80 leaves unused.
 */
export function isBorrowedType(type: number, version: number): boolean {
  return type === RDB_TYPE.stream5 && version === VALKEY_9_0.version;
}

/** Infers from a payload's version whether it comes from Redis or Valkey. Unlike files, payloads have no magic word. */
export function magicWordOf(payloadVersion: number): RdbDialect['magicWord'] {
  return payloadVersion < FIRST_VALKEY_VERSION ? 'REDIS' : 'VALKEY';
}
