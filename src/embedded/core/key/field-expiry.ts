/**
 * FieldExpiry: deletes expired hash fields (HEXPIRE, from Redis 7.4). Fields are deleted lazily when a command looks up
 * the hash, and actively by the cron. For the cron, this class indexes the hashes that have fields with a TTL. An
 * entry's time may be too early, so it is checked again when it becomes due.
 */
import type { ByteString } from '../../../base/bytes.ts';
import type { Database } from '../../keyspace/database.ts';
import { HashValue } from '../../keyspace/value/hash.ts';
import { KeyExpiryIndex } from '../../keyspace/value/key-expiry-index.ts';
import type { Value } from '../../keyspace/value/value.ts';
import { type FieldExpiryHost, purgeExpiredFields } from './expired-fields.ts';

export class FieldExpiry {
  readonly #host: FieldExpiryHost;
  /** For each database, the keys of hashes that have expiring fields, with the earliest expire time of each. */
  #hashKeysByDb: KeyExpiryIndex[] = [];
  /** The number of fields that have expired. */
  expiredFields = 0;
  /** The part of `expiredFields` that the cron has deleted. */
  activelyExpiredFields = 0;

  constructor(host: FieldExpiryHost) {
    this.#host = host;
  }

  /** Whether any hash contains fields with a TTL. */
  get hasFieldTtls(): boolean {
    return this.#hashKeysByDb.some(({ size }) => size > 0);
  }

  /** The number of hashes in a database that have fields with a TTL. */
  countIn(db: Database): number {
    return this.#hashKeysByDb[db.index]?.size ?? 0;
  }

  /** The keys of the hashes in a database that have fields with a TTL. */
  keysIn(db: Database): readonly ByteString[] {
    return this.#hashKeysByDb[db.index]?.keys ?? [];
  }

  /** Returns the Unix time in ms at which the next field expires, or undefined if no field has a TTL. */
  nextExpiryAtMs(): number | undefined {
    const firstMs = Math.min(...this.#hashKeysByDb.map((keys) => keys.earliestAtMs));
    return firstMs === Number.POSITIVE_INFINITY ? undefined : firstMs;
  }

  /** Call this after storing a key or setting a TTL on its fields. */
  trackHash(db: Database, key: ByteString, value: Value): void {
    if (value instanceof HashValue && value.hasFieldTtls)
      this.#hashKeysOfDb(db.index).set(key, value.earliestExpiryAtMs);
  }

  /** Forgets a key that has lost its last field with a TTL. Otherwise a deleted hash would use memory until that TTL expires. */
  keyModified(db: Database, key: ByteString): void {
    const keys = this.#hashKeysByDb[db.index];
    if (keys?.get(key) === undefined) return;
    const value = db.peekIgnoringExpiry(key)?.value;
    if (!(value instanceof HashValue && value.hasFieldTtls)) keys.delete(key);
  }

  /** Deletes the expired fields of up to `limit` hashes in each database. */
  expireDue(limit: number): void {
    const before = this.expiredFields;
    for (const [index, keys] of this.#hashKeysByDb.entries()) {
      const db = this.#host.keyspace.databases[index]!;
      for (let left = limit; left > 0 && keys.earliestAtMs < this.#host.keyspace.nowMs(); left--) {
        const key = keys.earliestKey as ByteString;
        const value = db.peek(key);
        keys.delete(key);
        if (
          value instanceof HashValue &&
          value.hasFieldTtls &&
          purgeExpiredFields(this.#host, { db, key, hash: value })
        )
          this.trackHash(db, key, value);
      }
    }
    this.activelyExpiredFields += this.expiredFields - before;
  }

  resetStats(): void {
    this.expiredFields = 0;
    this.activelyExpiredFields = 0;
  }

  /** Call this after a database was flushed or replaced. */
  clear(db: Database): void {
    if (this.#hashKeysByDb[db.index] !== undefined) this.#hashKeysByDb[db.index] = new KeyExpiryIndex();
  }

  /** Call this after two databases were swapped. */
  swap(first: Database, second: Database): void {
    const [ofFirst, ofSecond] = [this.#hashKeysOfDb(first.index), this.#hashKeysOfDb(second.index)];
    this.#hashKeysByDb[first.index] = ofSecond;
    this.#hashKeysByDb[second.index] = ofFirst;
  }

  /** Call this after the data was replaced with a copy of another engine's data. */
  copyFrom(other: FieldExpiry): void {
    this.#hashKeysByDb = other.#hashKeysByDb.map((keys) => keys.clone());
  }

  #hashKeysOfDb(index: number): KeyExpiryIndex {
    while (this.#hashKeysByDb.length <= index) this.#hashKeysByDb.push(new KeyExpiryIndex());
    return this.#hashKeysByDb[index]!;
  }
}
