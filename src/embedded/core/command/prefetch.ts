/**
 * Prefetches the keys of a multi-key command. In a large database every lookup is a CPU cache miss, and looking up
 * several keys together overlaps those misses (see base/structs/key-table.ts). This is purely an optimisation, with no
 * effect on behaviour.
 */
import type { ByteString } from '../../../base/bytes.ts';
import type { Database } from '../../keyspace/database.ts';
import type { Argv } from './command.ts';

/** The minimum table size at which prefetching pays off. Smaller tables fit in the CPU cache. */
export const MIN_PREFETCH_TABLE_SIZE = 4096;
/** With fewer keys than this, prefetching gains nothing. */
const MIN_PREFETCH_KEYS = 4;
/**
 * The maximum number of keys prefetched at once. Deleting a key scans the remaining prefetched keys, so the number must
 * stay small.
 */
const MAX_PREFETCH_KEYS = 16;

/** A cursor over a command's prefetched keys. */
interface PrefetchedKeys {
  /** Call this after using each key, to advance to the next. */
  next(): void;
}

const NO_PREFETCH: PrefetchedKeys = { next: () => undefined };

/** Prefetches the keys in `argv`, starting at index 1. With a `step` of 2, every other argument is a key. */
export function prefetchKeys(db: Database, argv: Argv, step = 1): PrefetchedKeys {
  if (db.size < MIN_PREFETCH_TABLE_SIZE || argv.length <= MIN_PREFETCH_KEYS * step) return NO_PREFETCH;
  let at = 1;
  let found = NO_PREFETCH;
  let left = 0;
  const next = (): void => {
    if (--left > 0) {
      found.next();
      return;
    }
    const keys: ByteString[] = [];
    for (; at < argv.length && keys.length < MAX_PREFETCH_KEYS; at += step) keys.push(argv[at]!);
    left = keys.length;
    if (left > 0) found = db.prefetch(keys);
  };
  next();
  return { next };
}
