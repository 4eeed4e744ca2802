/**
 * Eviction: enforces `maxmemory`. Before each request, keys are evicted according to `maxmemory-policy` until the data
 * fits. If no key can be evicted, commands that would use more memory are rejected (see embedded/keyspace/usage/memory-guard.ts). An
 * engine without a limit has no Eviction, and doesn't track sizes.
 */
import type { ByteString } from '../../../base/bytes.ts';
import { HOUSEKEEPING, type Timer, type World } from '../../../base/world.ts';
import type { Database } from '../../keyspace/database.ts';
import type { DatasetSize } from '../../keyspace/usage/key-sizes.ts';
import { deletionCommand, type EffectStream } from '../command/effect.ts';
import type { Keyspace } from '../key/keyspace.ts';
import type { Config } from '../parameter/config.ts';
import { CandidatePool, type KeyLocation } from './candidate-pool.ts';
import { Overhead } from './overhead.ts';
import type { MemoryConsumers } from './used-memory.ts';

/** Check the time limit once per this many evictions. */
const EVICTIONS_PER_TIME_CHECK = 16;

/**
 * The number of evictions for which keys are sampled in one round. Sampled keys are scattered in memory, and the CPU
 * can overlap the cache misses, so taking many samples together costs about as much as taking one.
 */
const EVICTIONS_PER_SAMPLE = 16;

/** The parts of the engine that Eviction depends on. */
export interface EvictionHost extends MemoryConsumers {
  readonly config: Config;
  readonly world: World;
  readonly keyspace: Keyspace;
  readonly effects: EffectStream;
  readonly stats: { evictedKeys: number };
  readonly replication: { readonly ifCreated: { readonly isReplica: boolean } | undefined };
  readonly clients: MemoryConsumers['clients'] & { readonly pause: object | undefined };
  readonly executor: MemoryConsumers['executor'] & { runInternalWork(work: () => void): void };
}

export class Eviction {
  readonly overhead: Overhead;
  readonly #host: EvictionHost;
  readonly #dataSize: DatasetSize;
  readonly #policy: EvictionPolicy;
  #resumeTimer: Timer | undefined;
  /** The key that is being evicted, which `keyModified` doesn't need to measure again. */
  #keyBeingEvicted: ByteString | undefined;

  constructor(host: EvictionHost) {
    const { keyspace, memory } = host;
    this.#host = host;
    this.#policy = new EvictionPolicy(keyspace, host);
    this.#dataSize = { bytes: 0, fieldNames: keyspace.fieldNames };
    memory.hasMaxmemory = true;
    for (const db of keyspace.databases) db.trackKeySizes(this.#dataSize);
    this.overhead = new Overhead(host);
  }

  /** The total size of all keys and values. */
  get dataBytes(): number {
    return this.#dataSize.bytes;
  }

  /** Called by the cron. Measures the overhead again, and evicts keys even if no requests arrive. */
  tick(): void {
    this.overhead.measure();
    const { executor, keyspace } = this.#host;
    if (!keyspace.isLoading && this.isOverLimit()) executor.runInternalWork(() => this.run());
  }

  /**
   * Whether memory usage exceeds `maxmemory`. Checked before each request. Always false while clients are paused, and
   * on a replica unless `replica-ignore-maxmemory` is off.
   */
  isOverLimit(): boolean {
    const { config, memory, replication, clients } = this.#host;
    if (clients.pause !== undefined) return false;
    if (replication.ifCreated?.isReplica && config['replica-ignore-maxmemory']) return false;
    if (this.#dataSize.bytes + this.overhead.bytes > config.maxmemory) return true;
    if (memory.isFull) memory.isFull = false;
    return false;
  }

  /** Updates the recorded size of a key that the current command modified. */
  keyModified(db: Database, key: ByteString): void {
    if (key === this.#keyBeingEvicted) return;
    db.updateKeySize(key, this.#host.memory.lastWriteArgv);
  }

  /**
   * Evicts keys until the data fits. If the time limit is reached first, a timer continues the work, and requests are
   * allowed meanwhile.
   */
  run(): void {
    const { memory, world } = this.#host;
    const limitMs = evictionTimeLimitMs(this.#host.config['maxmemory-eviction-tenacity']);
    let startMs: number | undefined;
    this.overhead.subtractReleased();
    for (let evicted = 1; this.isOverLimit(); evicted++) {
      const victim = this.#policy.chooseKey();
      if (victim === undefined) {
        memory.isFull = true;
        return;
      }
      this.#evict(victim);
      if (evicted % EVICTIONS_PER_TIME_CHECK !== 0) continue;
      startMs ??= world.monotonicMs();
      if (world.monotonicMs() - startMs < limitMs) continue;
      this.#scheduleNextRun();
      break;
    }
    memory.isFull = false;
  }

  /** Stops enforcing the limit and tracking sizes. */
  stop(): void {
    this.#resumeTimer?.cancel();
    this.#host.memory.hasMaxmemory = false;
    for (const db of this.#host.keyspace.databases) db.trackKeySizes(undefined);
  }

  #evict({ db, slot }: KeyLocation<Database>): void {
    const { keyspace, stats, effects, config } = this.#host;
    const key = db.removeKeyAtTableSlot(slot);
    if (key === undefined) return;
    this.#keyBeingEvicted = key;
    stats.evictedKeys++;
    effects.record(db.index, [deletionCommand(config['lazyfree-lazy-eviction']), key]);
    keyspace.keyModified(db, key, false);
    this.#keyBeingEvicted = undefined;
    keyspace.notify('e', 'evicted', key, db);
  }

  #scheduleNextRun(): void {
    const { executor, world } = this.#host;
    this.#resumeTimer ??= world.setTimer(
      () => {
        this.#resumeTimer = undefined;
        executor.runInternalWork(() => this.run());
      },
      0,
      HOUSEKEEPING,
    );
  }
}

/**
 * Converts `maxmemory-eviction-tenacity` to the time that eviction may delay a request. The default gives 0.5 ms, as in
 * Redis.
 */
function evictionTimeLimitMs(tenacity: number): number {
  if (tenacity <= 10) return tenacity * 0.05;
  return tenacity < 100 ? 0.5 * 1.15 ** (tenacity - 10) : Number.POSITIVE_INFINITY;
}

/** Chooses the next key to evict according to `maxmemory-policy`: LRU, LFU, shortest TTL or random. */
class EvictionPolicy {
  readonly #keyspace: Keyspace;
  readonly #host: Pick<EvictionHost, 'config' | 'world'>;
  readonly #pool: CandidatePool<Database>;
  /** The number of evictions left before keys are sampled again. */
  #evictionsUntilResample = 0;
  /** The round-robin counter that selects the next database under the random policies. */
  #nextDatabaseIndex = 0;

  constructor(keyspace: Keyspace, host: Pick<EvictionHost, 'config' | 'world'>) {
    this.#keyspace = keyspace;
    this.#host = host;
    this.#pool = new CandidatePool(keyspace);
  }

  /** Returns the next key to evict, or undefined if the policy allows none. */
  chooseKey(): KeyLocation<Database> | undefined {
    const policy = this.#host.config['maxmemory-policy'];
    if (policy === 'noeviction') return undefined;
    if (policy === 'volatile-ttl') return this.#chooseShortestTtl();
    const hasExpiry = policy.startsWith('volatile');
    return policy.endsWith('random') ? this.#chooseRandom(hasExpiry) : this.#chooseLeastUsed(hasExpiry);
  }

  #chooseRandom(hasExpiry: boolean): KeyLocation<Database> | undefined {
    const { world } = this.#host;
    const { databases } = this.#keyspace;
    for (let i = 0; i < databases.length; i++) {
      const db = databases[this.#nextDatabaseIndex++ % databases.length]!;
      const size = hasExpiry ? db.volatileSize : db.size;
      if (size > 0) return { db, slot: slotAt(db, Math.floor(world.random() * size), hasExpiry) };
    }
    return undefined;
  }

  /**
   * Returns the key with the shortest TTL. Redis approximates this by sampling, but our expiry heap gives the exact
   * answer.
   */
  #chooseShortestTtl(): KeyLocation<Database> | undefined {
    let first: Database | undefined;
    let firstMs = Number.POSITIVE_INFINITY;
    for (const db of this.#keyspace.databases) {
      const atMs = db.nextExpiryAtMs() ?? Number.POSITIVE_INFINITY;
      if (atMs >= firstMs) continue;
      first = db;
      firstMs = atMs;
    }
    return first && { db: first, slot: first.expiries.peekSlot() };
  }

  /** Returns the least recently or least frequently used key among the new samples and the pool. */
  #chooseLeastUsed(hasExpiry: boolean): KeyLocation<Database> | undefined {
    if (this.#evictionsUntilResample > 0) {
      this.#evictionsUntilResample--;
      const victim = this.#pool.takeOldest(hasExpiry);
      if (victim !== undefined) return victim;
    }
    this.#evictionsUntilResample = EVICTIONS_PER_SAMPLE - 1;
    this.#sampleKeys(hasExpiry);
    const victim = this.#pool.takeOldest(hasExpiry);
    if (victim !== undefined) return victim;
    // Every candidate in the pool had been accessed since it was sampled. The pool is now empty, so sample again.
    this.#sampleKeys(hasExpiry);
    return this.#pool.takeOldest(hasExpiry);
  }

  /** Samples random keys from all databases into the eviction pool. */
  #sampleKeys(hasExpiry: boolean): void {
    const { config, world } = this.#host;
    const drawn = config['maxmemory-samples'] * EVICTIONS_PER_SAMPLE;
    for (const db of this.#keyspace.databases) {
      const size = hasExpiry ? db.volatileSize : db.size;
      for (let i = 0; i < drawn && i < size; i++) {
        const index = size <= drawn ? i : Math.floor(world.random() * size);
        this.#pool.add(db, slotAt(db, index, hasExpiry));
      }
    }
  }
}

/** Returns the slot of the nth key. With `hasExpiry`, only keys that have a TTL are counted. */
function slotAt(db: Database, index: number, hasExpiry: boolean): number {
  return hasExpiry ? db.expiries.slotAt(index) : index;
}
