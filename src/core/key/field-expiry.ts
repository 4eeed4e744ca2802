/**
 * FieldExpiry: deletes expired hash fields (HEXPIRE, from Redis 7.4). Fields are deleted lazily when a command looks up
 * the hash, and actively by the cron. For the cron, this class indexes the hashes that have fields with a TTL. An index
 * entry may be stale, so it is checked again when it becomes due.
 */
import { type ByteString, bytes } from '../../base/bytes.ts';
import type { Database } from '../../keyspace/database.ts';
import { HashValue } from '../../keyspace/value/hash.ts';
import { TimedKeys } from '../../keyspace/value/timed-keys.ts';
import type { Value } from '../../keyspace/value/value.ts';
import type { EffectStream } from '../command/effect.ts';
import type { Keyspace } from './keyspace.ts';

export class FieldExpiry {
  readonly #engine: { readonly keyspace: Keyspace; readonly effects: EffectStream };
  /** For each database, the keys of hashes that have expiring fields, with the earliest expire time of each. */
  #keys: TimedKeys[] = [];
  /** The number of fields that have expired. */
  expiredFields = 0;

  constructor(engine: { readonly keyspace: Keyspace; readonly effects: EffectStream }) {
    this.#engine = engine;
  }

  /** Whether any hash may contain fields with a TTL. */
  get isUsed(): boolean {
    return this.#keys.some(({ size }) => size > 0);
  }

  /** Returns the Unix time in ms at which the next field expires, or undefined if no field has a TTL. */
  nextMs(): number | undefined {
    const firstMs = Math.min(...this.#keys.map((keys) => keys.firstMs));
    return firstMs === Number.POSITIVE_INFINITY ? undefined : firstMs;
  }

  /** Call this after storing a key or setting a TTL on its fields. */
  watch(db: Database, key: ByteString, value: Value): void {
    if (value instanceof HashValue && value.expires) this.#keysOf(db.index).set(key, value.firstExpiryMs);
  }

  /** Deletes a hash's expired fields. Returns false if that emptied the hash, in which case the key is deleted too. */
  purge(db: Database, key: ByteString, hash: HashValue): boolean {
    const { keyspace, effects } = this.#engine;
    if (keyspace.expiredKeys !== 'removed' || hash.firstExpiryMs >= keyspace.nowMs()) return true;
    db.willChange(key);
    const expired = hash.takeExpired(keyspace.nowMs());
    this.expiredFields += expired.length;
    effects.record(db.index, [bytes('HDEL'), key, ...expired]);
    const isLeft = hash.size > 0;
    if (!isLeft) db.delete(key);
    keyspace.keyModified(db, key, false);
    keyspace.notify('h', 'hexpired', key, db);
    if (!isLeft) keyspace.notify('g', 'del', key, db);
    return isLeft;
  }

  /** Deletes the expired fields of up to `limit` hashes in each database. */
  expireDue(limit: number): void {
    for (const [index, keys] of this.#keys.entries()) {
      const db = this.#engine.keyspace.databases[index] as Database;
      for (let left = limit; left > 0 && keys.firstMs < this.#engine.keyspace.nowMs(); left--) {
        const key = keys.firstKey as ByteString;
        const value = db.peek(key);
        keys.delete(key);
        if (value instanceof HashValue && value.expires && this.purge(db, key, value))
          this.watch(db, key, value);
      }
    }
  }

  /** Call this after a database was flushed. */
  clear(db: Database): void {
    if (this.#keys[db.index] !== undefined) this.#keys[db.index] = new TimedKeys();
  }

  /** Call this after two databases were swapped. */
  swap(first: Database, second: Database): void {
    const [ofFirst, ofSecond] = [this.#keysOf(first.index), this.#keysOf(second.index)];
    this.#keys[first.index] = ofSecond;
    this.#keys[second.index] = ofFirst;
  }

  /** Call this after the data was replaced with a copy of another engine's data. */
  copyFrom(other: FieldExpiry): void {
    this.#keys = other.#keys.map((keys) => keys.clone());
  }

  #keysOf(index: number): TimedKeys {
    while (this.#keys.length <= index) this.#keys.push(new TimedKeys());
    return this.#keys[index] as TimedKeys;
  }
}

/**
 * Returns a hash without its expired fields, or undefined if no fields remain. On a master, the expired fields are
 * deleted. A replica must wait for its master to delete them, so there the function returns a filtered copy.
 */
export function withoutExpired(
  ctx: {
    readonly db: Database;
    readonly server: { readonly keyspace: Keyspace; readonly fieldExpiry: FieldExpiry };
  },
  key: ByteString,
  hash: HashValue | undefined,
): HashValue | undefined {
  const { keyspace, fieldExpiry } = ctx.server;
  if (hash === undefined || !hash.expires || hash.firstExpiryMs >= keyspace.nowMs()) return hash;
  if (keyspace.expiredKeys !== 'hidden') return fieldExpiry.purge(ctx.db, key, hash) ? hash : undefined;
  const shown = hash.clone();
  shown.takeExpired(keyspace.nowMs());
  return shown.size > 0 ? shown : undefined;
}
