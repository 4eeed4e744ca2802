/** DatabaseHost: what a database needs of the engine around it, and what it gives to others or takes from them. */
import type { ByteString } from '../base/bytes.ts';
import type { ExpiryHeap } from '../structs/expiry-heap.ts';
import type { KeyTable } from '../structs/key-table.ts';
import type { KeyUse, UseClock } from './usage/key-use.ts';
import type { Value } from './value/value.ts';

/**
 * What becomes of keys whose time has passed:
 * - `removed`: as soon as they are found.
 * - `hidden`: nobody can read them; they are removed when the master says so.
 * - `replaceable`: the same, but clients may write to this replica: what they write to is removed first.
 * - `kept`: as if they had not expired, while commands are repeated that were run when they were there.
 */
export type ExpiredKeys = 'removed' | 'hidden' | 'replaceable' | 'kept';

export interface DatabaseHost<Database> extends UseClock {
  /**
   * The time by which keys expire, ms since the epoch. It does not change within one command, script or transaction.
   */
  nowMs(): number;
  /** What becomes of expired keys. Many parts have a say in it, so it is only asked when a key has expired. */
  readonly expiredKeys: ExpiredKeys;
  /** A key was found expired and has just been removed. */
  keyExpired(db: Database, key: ByteString): void;
  /** A key has got a time at which it expires. */
  keyTimed(db: Database, key: ByteString, atMs: number): void;
  /** A key now holds a value: clients that block on it may be served. */
  keyReady(db: Database, key: ByteString): void;
  /** A stream is gone, or its key holds something else: clients that block on one of its groups must be told. */
  streamLost(db: Database, key: ByteString): void;
  /** Whether any client blocks on a key, in any database. */
  readonly isAwaited: boolean;
  /** All keys of a database have been removed at once. */
  allLost(db: Database): void;
  /** Counters of INFO's keyspace_hits and keyspace_misses. */
  readonly hits: { found: number; missed: number };
  /** A key was not found by a command that reads: the miss is counted and `keymiss` published. */
  keyMissed(db: Database, key: ByteString): void;
}

/** Keys with all that belongs to them, by position in these arrays. */
export interface NewKeys {
  readonly keys: readonly ByteString[];
  readonly values: readonly Value[];
  /** Ms since the epoch; undefined where a key has no expiry. */
  readonly expiriesMs: readonly (number | undefined)[];
  /** When or how often a key was used (usage/key-use.ts); undefined: it is used now. */
  readonly marks: readonly (number | undefined)[];
}

/** The contents of a database: arrays in which one slot number finds all that belongs to a key. */
export interface Contents {
  readonly table: KeyTable;
  readonly values: Value[];
  readonly expiry: ExpiryHeap;
  readonly use: KeyUse;
}
