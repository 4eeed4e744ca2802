/**
 * Eviction: keeps the data within `maxmemory`. Before each request, keys are removed until the data fit, in the order
 * that `maxmemory-policy` names. Where no key may be removed, requests that make the data grow are refused
 * (keyspace/usage/memory.ts). An engine without a limit has no Eviction, and no sizes are kept.
 */
import type { ByteString } from '../../base/bytes.ts';
import type { Timer, World } from '../../base/world.ts';
import type { Database } from '../../keyspace/database.ts';
import type { DataSize } from '../../keyspace/usage/key-sizes.ts';
import { deletionCommand, type EffectStream } from '../command/effect.ts';
import type { Keyspace } from '../key/keyspace.ts';
import type { Config } from '../parameter/config.ts';
import { CandidatePool, type Place } from './candidate-pool.ts';
import { bytesBesideData, type MemoryUsers } from './used-memory.ts';

/** The time is looked at after this many evictions. */
const TIMED_EVERY = 16;

/**
 * Keys are drawn for so many evictions at once. They are all over the memory, and the processor waits for many of them about
 * as long as for one.
 */
const DRAWN_FOR = 16;

/** The engine whose data are to fit. */
export interface FullEngine extends MemoryUsers {
  readonly config: Config;
  readonly world: World;
  readonly keyspace: Keyspace;
  readonly effects: EffectStream;
  readonly stats: { evictedKeys: number };
  readonly replication: { readonly used: { readonly isReplica: boolean } | undefined };
  readonly clients: MemoryUsers['clients'] & { readonly pause: object | undefined };
  readonly executor: { background(work: () => void): void };
}

export class Eviction {
  readonly #engine: FullEngine;
  readonly #data: DataSize;
  /** Buffers of clients, scripts and the like, as the cron has seen them last. */
  #besideData = 0;
  readonly #policy: EvictionPolicy;
  #rest: Timer | undefined;
  /** The key that has just been evicted: there is nothing left to measure. */
  #evicted: ByteString | undefined;

  constructor(engine: FullEngine) {
    const { keyspace, memory } = engine;
    this.#engine = engine;
    this.#policy = new EvictionPolicy(keyspace, engine);
    this.#data = { bytes: 0, names: keyspace.fieldNames };
    memory.isLimited = true;
    for (const db of keyspace.databases) db.measure(this.#data);
    this.#besideData = bytesBesideData(engine);
  }

  /** The size of all keys with their values. */
  get dataBytes(): number {
    return this.#data.bytes;
  }

  /** To be called by the cron: looks at what takes memory beside the data, and evicts although no request comes. */
  tick(): void {
    this.#besideData = bytesBesideData(this.#engine);
    const { executor, keyspace } = this.#engine;
    if (!keyspace.isLoading && this.isDue()) executor.background(() => this.run());
  }

  /**
   * Whether the data are larger than they may be. To be asked before each request. A replica follows its master, unless
   * `replica-ignore-maxmemory` is off, and while clients are paused the data stay the same.
   */
  isDue(): boolean {
    const { config, memory, replication, clients } = this.#engine;
    if (clients.pause !== undefined) return false;
    if (replication.used?.isReplica && config['replica-ignore-maxmemory']) return false;
    if (this.#data.bytes + this.#besideData > config.maxmemory) return true;
    if (memory.isFull) memory.isFull = false;
    return false;
  }

  /** A key was changed by the command that runs. */
  keyModified(db: Database, key: ByteString): void {
    if (key === this.#evicted) return;
    db.measureAgain(key, this.#engine.memory.stored);
  }

  /** Removes keys until the data fit, or the time for it is over: then it goes on soon, and requests are not refused. */
  run(): void {
    const { memory, world } = this.#engine;
    const limitMs = timeLimitMs(this.#engine.config['maxmemory-eviction-tenacity']);
    let startMs: number | undefined;
    for (let evicted = 1; this.isDue(); evicted++) {
      const victim = this.#policy.choose();
      if (victim === undefined) {
        memory.isFull = true;
        return;
      }
      this.#evict(victim);
      if (evicted % TIMED_EVERY !== 0) continue;
      startMs ??= world.monotonicMs();
      if (world.monotonicMs() - startMs < limitMs) continue;
      this.#goOnSoon();
      break;
    }
    memory.isFull = false;
  }

  /** Ends the limit. */
  end(): void {
    this.#rest?.cancel();
    this.#engine.memory.isLimited = false;
    for (const db of this.#engine.keyspace.databases) db.measure(undefined);
  }

  #evict({ db, slot }: Place<Database>): void {
    const { keyspace, stats, effects, config } = this.#engine;
    const key = db.removeSlot(slot);
    if (key === undefined) return;
    this.#evicted = key;
    stats.evictedKeys++;
    effects.record(db.index, [deletionCommand(config['lazyfree-lazy-eviction']), key]);
    keyspace.keyModified(db, key, false);
    this.#evicted = undefined;
    keyspace.notify('e', 'evicted', key, db);
  }

  #goOnSoon(): void {
    const { executor, world } = this.#engine;
    this.#rest ??= world.setTimer(() => {
      this.#rest = undefined;
      executor.background(() => this.run());
    }, 0);
  }
}

/** How long requests may wait for evictions, by `maxmemory-eviction-tenacity`: up to 0.5 ms by default, as the server. */
function timeLimitMs(tenacity: number): number {
  if (tenacity <= 10) return tenacity * 0.05;
  return tenacity < 100 ? 0.5 * 1.15 ** (tenacity - 10) : Number.POSITIVE_INFINITY;
}

/** Which key goes first, by `maxmemory-policy`: the one that was used longest ago or least, the first to expire, or any. */
class EvictionPolicy {
  readonly #keyspace: Keyspace;
  readonly #terms: Pick<FullEngine, 'config' | 'world'>;
  readonly #pool: CandidatePool<Database>;
  /** How many more evictions the last draw is for. */
  #drawnFor = 0;
  /** The database from which a key is taken next under the random policies. */
  #turn = 0;

  constructor(keyspace: Keyspace, terms: Pick<FullEngine, 'config' | 'world'>) {
    this.#keyspace = keyspace;
    this.#terms = terms;
    this.#pool = new CandidatePool(keyspace);
  }

  /** The next key to go; undefined when none may. */
  choose(): Place<Database> | undefined {
    const policy = this.#terms.config['maxmemory-policy'];
    if (policy === 'noeviction') return undefined;
    if (policy === 'volatile-ttl') return this.#firstToExpire();
    const hasExpiry = policy.startsWith('volatile');
    return policy.endsWith('random') ? this.#random(hasExpiry) : this.#oldest(hasExpiry);
  }

  #random(hasExpiry: boolean): Place<Database> | undefined {
    const { world } = this.#terms;
    const { databases } = this.#keyspace;
    for (let i = 0; i < databases.length; i++) {
      const db = databases[this.#turn++ % databases.length] as Database;
      const size = hasExpiry ? db.volatileSize : db.size;
      if (size > 0) return { db, slot: slotAt(db, Math.floor(world.random() * size), hasExpiry) };
    }
    return undefined;
  }

  /** The server samples here as well; the heap of expiries knows the very first. */
  #firstToExpire(): Place<Database> | undefined {
    let first: Database | undefined;
    let firstMs = Number.POSITIVE_INFINITY;
    for (const db of this.#keyspace.databases) {
      const atMs = db.nextExpiryMs() ?? Number.POSITIVE_INFINITY;
      if (atMs >= firstMs) continue;
      first = db;
      firstMs = atMs;
    }
    return first && { db: first, slot: first.expiries.peekSlot() };
  }

  /** The key that was used least or longest ago, of those that are drawn and the best of earlier draws. */
  #oldest(hasExpiry: boolean): Place<Database> | undefined {
    if (this.#drawnFor > 0) {
      this.#drawnFor--;
      const victim = this.#pool.take(hasExpiry);
      if (victim !== undefined) return victim;
    }
    this.#drawnFor = DRAWN_FOR - 1;
    this.#draw(hasExpiry);
    const victim = this.#pool.take(hasExpiry);
    if (victim !== undefined) return victim;
    // The pool was full of keys that were used since. It is empty now, and takes any.
    this.#draw(hasExpiry);
    return this.#pool.take(hasExpiry);
  }

  /** Adds random keys of all databases to the pool. */
  #draw(hasExpiry: boolean): void {
    const { config, world } = this.#terms;
    const drawn = config['maxmemory-samples'] * DRAWN_FOR;
    for (const db of this.#keyspace.databases) {
      const size = hasExpiry ? db.volatileSize : db.size;
      for (let i = 0; i < drawn && i < size; i++) {
        const place = size <= drawn ? i : Math.floor(world.random() * size);
        this.#pool.add(db, slotAt(db, place, hasExpiry));
      }
    }
  }
}

/** The slot of a key, by a number below the count of keys; `hasExpiry`: of those that have an expiry. */
function slotAt(db: Database, place: number, hasExpiry: boolean): number {
  return hasExpiry ? db.expiries.slotAt(place) : place;
}
