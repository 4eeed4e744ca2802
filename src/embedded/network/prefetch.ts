/**
 * Prefetches the keys and elements that the next requests of a pipeline will look up. In a large database or
 * collection, each look-up is a cache miss, and doing many together overlaps their latency (see base/structs/key-table.ts).
 * This is purely an optimisation with no visible effect.
 */
import { type ByteString, EMPTY } from '../../base/bytes.ts';
import { MIN_PREFETCH_TABLE_SIZE } from '../core/command/prefetch.ts';
import type { Database } from '../keyspace/database.ts';
import { elementCount } from '../keyspace/value/value.ts';

type Request = readonly ByteString[];

/** The prefetched keys or elements, in request order. */
interface PrefetchCursor {
  /** Advances to the next request's result. */
  next(): void;
}

export class Prefetcher {
  #cursor: PrefetchCursor | undefined;

  /** Prefetches for the upcoming requests, which must be in order. */
  prefetch(db: Database, requests: readonly Request[]): void {
    this.#cursor = requests.length < 2 ? undefined : prefetchRequests(db, requests);
  }

  /** Call it after each request, to advance to the next one. */
  next(): void {
    if (this.#cursor !== undefined) this.#cursor.next();
  }
}

function prefetchRequests(db: Database, requests: readonly Request[]): PrefetchCursor | undefined {
  const key = keyOf(requests[0]);
  if (key === keyOf(requests.at(-1))) return prefetchInCollection(db, key, requests);
  return db.size < MIN_PREFETCH_TABLE_SIZE ? undefined : db.prefetch(requests.map(keyOf));
}

/** Prefetches elements when the requests all address the same key. */
function prefetchInCollection(
  db: Database,
  key: ByteString,
  requests: readonly Request[],
): PrefetchCursor | undefined {
  const slot = db.prefetch([key]).slots[0]!;
  const value = slot < 0 ? undefined : db.keyInSlot(slot).value;
  return typeof value === 'object' && elementCount(value) >= MIN_PREFETCH_TABLE_SIZE
    ? value.prefetchElements?.(requests)
    : undefined;
}

/** The first argument, which is the key of nearly all commands that have one. */
function keyOf(request: Request | undefined): ByteString {
  return request?.[1] ?? EMPTY;
}
