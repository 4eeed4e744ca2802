/** DatabaseHost: the interface through which a database uses its engine, plus the types for moving keys in bulk. */
import type { ByteString } from '../../base/bytes.ts';
import type { ExpiryHeap } from '../../base/structs/expiry-heap.ts';
import type { KeyTable } from '../../base/structs/key-table.ts';
import type { AccessClock, KeyAccessStamps } from './usage/key-access-stamps.ts';
import type { Value } from './value/value.ts';

/**
 * How keys whose TTL has passed are treated:
 * - `removed`: deleted as soon as they are found.
 * - `hidden`: invisible to clients, but only deleted when the master says so.
 * - `replaceable`: hidden on a writable replica, but deleted first if a client writes to them.
 * - `kept`: treated as live, while replaying commands that originally ran before the keys expired.
 */
export type ExpiredKeyPolicy = 'removed' | 'hidden' | 'replaceable' | 'kept';

export interface DatabaseHost<Database> extends AccessClock {
  /** Returns the Unix time in ms used to expire keys. It is frozen during each command, script or transaction. */
  nowMs(): number;
  /**
   * How to treat expired keys. Computing this consults several parts of the engine, so the database only reads it when
   * it finds an expired key.
   */
  readonly expiredKeyPolicy: ExpiredKeyPolicy;
  /** Called after an expired key was deleted. */
  keyExpired(db: Database, key: ByteString): void;
  /** Called when a key's expire time is set. */
  keyGotTtl(db: Database, key: ByteString, atMs: number): void;
  /** Called when a key is created, so that clients blocked on it can be served. */
  keyReady(db: Database, key: ByteString): void;
  /** The enabled keyspace notifications. If it is 0, `keyOverwritten` isn't called. */
  readonly eventMask: number;
  /** Called when a key's whole value is replaced, as by SET. */
  keyOverwritten(db: Database, key: ByteString, changesType: boolean): void;
  /** Called when a stream is deleted or overwritten, so that clients blocked on its consumer groups can be notified. */
  streamRemoved(db: Database, key: ByteString): void;
  /** Whether any client is blocked on a key, in any database. */
  readonly hasBlockedClients: boolean;
  /** Called after a database was flushed. */
  databaseFlushed(db: Database): void;
  /** The keyspace_hits and keyspace_misses counters of INFO. */
  readonly hits: { found: number; missed: number };
  /** Called when a read misses a key. Counts the miss and publishes the `keymiss` event. */
  keyMissed(db: Database, key: ByteString): void;
}

/** A batch of keys to add, as parallel arrays. */
export interface KeysToAdd {
  readonly keys: readonly ByteString[];
  readonly values: readonly Value[];
  /** Expire times as Unix time in ms, or undefined for keys without a TTL. */
  readonly expiriesMs: readonly (number | undefined)[];
  /**
   * The LRU/LFU data of each key (see usage/key-access-stamps.ts). A key whose entry is undefined is treated as just accessed.
   */
  readonly accessStamps: readonly (number | undefined)[];
}

/** The contents of a database, as parallel structures indexed by each key's slot number. */
export interface DatabaseContents {
  readonly table: KeyTable;
  readonly values: Value[];
  readonly expiry: ExpiryHeap;
  readonly accessStamps: KeyAccessStamps;
}
