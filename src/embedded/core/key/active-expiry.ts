/**
 * ActiveExpiry: deletes expired keys and hash fields that no client accesses (activeExpireCycle in Redis). The cron
 * starts each cycle. If very many expire at once, they are deleted in batches with pauses in between, so that expiry
 * takes at most 25% of the server's time, as in Redis.
 */
import type { ByteString } from '../../../base/bytes.ts';
import { HOUSEKEEPING, type Timer, type World } from '../../../base/world.ts';
import type { Database } from '../../keyspace/database.ts';
import { KeyExpiryIndex } from '../../keyspace/value/key-expiry-index.ts';
import type { FieldExpiry } from './field-expiry.ts';
import type { Keyspace } from './keyspace.ts';

/** The maximum number of keys deleted from a database in one batch, which takes about 5 ms. */
const MAX_KEYS_PER_BATCH = 5000;
/** The pause after a batch lasts this many times as long as the batch took. */
const PAUSE_TO_BATCH_TIME_RATIO = 3;
const MIN_BATCH_PAUSE_MS = 1;

/** The parts of the engine that ActiveExpiry depends on. */
export interface ActiveExpiryHost {
  readonly world: World;
  readonly keyspace: Keyspace;
  readonly fieldExpiry: FieldExpiry;
  readonly executor: { runInternalWork(work: () => void): void };
  readonly stats: { expiryMs: number; activelyExpiredKeys: number };
  readonly observer: { readonly latency: { add(event: string, ms: number, nowMs: number): void } };
}

export class ActiveExpiry {
  /** Controlled by DEBUG SET-ACTIVE-EXPIRE. */
  isEnabled = true;
  readonly #host: ActiveExpiryHost;
  readonly #replicaExpiriesByDb = new Map<Database, KeyExpiryIndex>();
  /** The timer that ends the pause between batches. */
  #pauseTimer: Timer | undefined;

  constructor(host: ActiveExpiryHost) {
    this.#host = host;
  }

  /**
   * Tracks a key whose TTL was set directly on a writable replica. The master won't send a DEL for it, so the replica
   * must expire it.
   */
  trackReplicaKey(db: Database, key: ByteString, atMs: number): void {
    const keys = this.#replicaExpiriesByDb.get(db) ?? new KeyExpiryIndex();
    this.#replicaExpiriesByDb.set(db, keys);
    keys.set(key, atMs);
  }

  /** The number of keys tracked by `trackReplicaKey` that haven't been expired yet. */
  get replicaKeyCount(): number {
    let count = 0;
    for (const keys of this.#replicaExpiriesByDb.values()) count += keys.size;
    return count;
  }

  get canExpireKeys(): boolean {
    return this.isEnabled && this.#host.keyspace.expiredKeyPolicy === 'removed';
  }

  /**
   * Returns the Unix time in ms of the next expiration that this server must handle itself, or undefined if there is
   * none.
   */
  nextDueAtMs(): number | undefined {
    if (!this.canExpireKeys) return this.#nextReplicaExpiryMs();
    let next = this.#host.fieldExpiry.nextExpiryAtMs();
    for (const db of this.#host.keyspace.databases) {
      const atMs = db.nextExpiryAtMs();
      if (atMs !== undefined && (next === undefined || atMs < next)) next = atMs;
    }
    return next;
  }

  /** Deletes one batch of expired keys, and schedules more batches if needed. */
  run(): void {
    const { executor, keyspace } = this.#host;
    if (this.canExpireKeys && this.#pauseTimer === undefined)
      executor.runInternalWork(() => this.#expireBatch());
    else if (keyspace.expiredKeyPolicy === 'replaceable')
      executor.runInternalWork(() => this.#expireReplicaKeys());
  }

  stop(): void {
    this.#pauseTimer?.cancel();
  }

  #nextReplicaExpiryMs(): number | undefined {
    const next = Math.min(...[...this.#replicaExpiriesByDb.values()].map(({ earliestAtMs }) => earliestAtMs));
    return next === Number.POSITIVE_INFINITY || !this.isEnabled ? undefined : next;
  }

  #expireReplicaKeys(): void {
    for (const [db, keys] of this.#replicaExpiriesByDb)
      for (
        let count = 0;
        count < MAX_KEYS_PER_BATCH && keys.earliestAtMs < this.#host.keyspace.nowMs();
        count++
      ) {
        const key = keys.earliestKey as ByteString;
        keys.delete(key);
        // Check that the key has really expired, because its TTL may have been changed or removed since it was tracked.
        // Looking up an expired key for writing deletes it.
        if (!db.has(key)) db.lookUpForWrite(key);
      }
  }

  #expireBatch(): void {
    const { world, keyspace, fieldExpiry, stats, observer } = this.#host;
    const startMs = world.monotonicMs();
    for (const db of keyspace.databases)
      if (db.volatileSize > 0) stats.activelyExpiredKeys += db.expireDue(MAX_KEYS_PER_BATCH);
    fieldExpiry.expireDue(MAX_KEYS_PER_BATCH);
    const ms = world.monotonicMs() - startMs;
    stats.expiryMs += ms;
    observer.latency.add('expire-cycle', ms, world.nowMs());
    const next = this.nextDueAtMs();
    if (next !== undefined && next < keyspace.nowMs())
      this.#scheduleNextBatch(Math.max(MIN_BATCH_PAUSE_MS, ms * PAUSE_TO_BATCH_TIME_RATIO));
  }

  #scheduleNextBatch(ms: number): void {
    this.#pauseTimer = this.#host.world.setTimer(
      () => {
        this.#pauseTimer = undefined;
        this.run();
      },
      ms,
      HOUSEKEEPING,
    );
  }
}
