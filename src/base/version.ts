/** The product and version that an engine reports in HELLO, in INFO and to scripts. */
import { type ByteString, bytes } from './bytes.ts';

export interface ServerVersion {
  readonly product: 'redis' | 'valkey';
  /** The exact version, such as 9.1.2. */
  readonly version: ByteString;
  /** The value of `redis_version`: the same as `version` for Redis, and always 7.2.4 for Valkey. */
  readonly redisVersion: ByteString;
}

/** The Redis version that Valkey reports, for compatibility with existing clients. */
const REDIS_VERSION_OF_VALKEY = '7.2.4';

export function serverVersion(product: ServerVersion['product'], version: string): ServerVersion {
  return {
    product,
    version: bytes(version),
    redisVersion: bytes(product === 'redis' ? version : REDIS_VERSION_OF_VALKEY),
  };
}

/** Packs a version into a number, with one byte each for major, minor and patch. */
export function packVersion(version: string): number {
  return version.split('.').reduce((number, part) => number * 256 + Number(part), 0);
}
