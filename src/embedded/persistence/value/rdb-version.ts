/** Chooses the RDB version that an engine writes, which is that of the server it emulates. */
import type { CompatServer } from '../../compat/compat.ts';
import type { Core } from '../../core/core.ts';
import {
  type RdbDialect,
  REDIS_7_0,
  REDIS_7_0_AND_NEWER,
  REDIS_8,
  REDIS_8_8,
  VALKEY_8,
  VALKEY_9,
} from '../../rdb/rdb-version.ts';

const DIALECTS: Readonly<Record<CompatServer, RdbDialect>> = {
  'redis-7.0': REDIS_7_0,
  'redis-8.0': REDIS_8,
  'redis-8.8': REDIS_8_8,
  'valkey-8.1': VALKEY_8,
  'valkey-9.1': VALKEY_9,
};

export function dialectOf({ compat }: Core): RdbDialect {
  return compat.release === undefined ? REDIS_7_0_AND_NEWER : DIALECTS[compat.server];
}

/** Chooses the RDB version for a replica. Valkey replicas report their version, but Redis replicas don't. */
export function dialectForReplica(core: Core, valkeyVersion: number | undefined): RdbDialect {
  if (valkeyVersion !== undefined) return valkeyVersion < 9 ? VALKEY_8 : VALKEY_9;
  const own = dialectOf(core);
  return own.magicWord === 'REDIS' ? own : VALKEY_8;
}
