/**
 * CandidatePool: the best eviction candidates among all keys sampled so far, like the eviction pool in Redis's evict.c.
 * With it, a few samples per eviction are enough to find keys that are nearly the oldest.
 *
 * A candidate is a key's slot (its index in the database) plus its mark (its last access time or LFU counter, see
 * key-access-stamps.ts). If the slot still has that mark later, its key is just as good a candidate, even if it is a different
 * key. So the pool never needs to read or compare key names.
 */
import type { AccessClock, KeyAccessStamps } from '../../keyspace/usage/key-access-stamps.ts';

/**
 * The pool size: twice the number of evictions per sampling round (EVICTIONS_PER_SAMPLE in eviction.ts). A smaller pool would lose
 * good candidates from earlier rounds.
 */
const EVICTION_POOL_CAPACITY = 32;

/** The parts of a database that the pool reads: its size, its keys' usage statistics, and which keys have a TTL. */
interface SampledDatabase {
  readonly size: number;
  readonly accessStamps: Pick<KeyAccessStamps, 'stampOf' | 'evictionScoreOf'>;
  readonly expiries: { has(slot: number): boolean };
}

/** Identifies a key by its database and its slot in that database's key table. */
export interface KeyLocation<Database> {
  readonly db: Database;
  readonly slot: number;
}

interface Candidate<Database> extends KeyLocation<Database> {
  readonly accessStamp: number;
  readonly evictionScore: number;
}

export class CandidatePool<Database extends SampledDatabase> {
  /** The candidates, sorted by age with the youngest first. */
  readonly #candidates: Candidate<Database>[] = [];
  readonly #clock: AccessClock;

  constructor(clock: AccessClock) {
    this.#clock = clock;
  }

  /** Adds the key in `slot`, unless it is already in the pool or the pool is full of older keys. */
  add(db: Database, slot: number): void {
    const candidates = this.#candidates;
    const isFull = candidates.length === EVICTION_POOL_CAPACITY;
    const evictionScore = db.accessStamps.evictionScoreOf(slot, this.#clock);
    if (isFull && evictionScore <= candidates[0]!.evictionScore) return;
    const accessStamp = db.accessStamps.stampOf(slot);
    for (const other of candidates)
      if (other.slot === slot && other.accessStamp === accessStamp && other.db === db) return;
    if (isFull) candidates.shift();
    let index = candidates.length;
    while (index > 0 && candidates[index - 1]!.evictionScore > evictionScore) index--;
    candidates.splice(index, 0, { db, slot, accessStamp, evictionScore });
  }

  /**
   * Removes and returns the oldest candidate that hasn't been accessed since it was sampled. With `hasExpiry`, it must
   * also have a TTL.
   */
  takeOldest(hasExpiry: boolean): KeyLocation<Database> | undefined {
    for (let oldest = this.#candidates.pop(); oldest !== undefined; oldest = this.#candidates.pop()) {
      const { db, slot, accessStamp } = oldest;
      if (
        slot < db.size &&
        db.accessStamps.stampOf(slot) === accessStamp &&
        (!hasExpiry || db.expiries.has(slot))
      )
        return oldest;
    }
    return undefined;
  }
}
