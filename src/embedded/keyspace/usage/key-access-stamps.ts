/**
 * KeyAccessStamps: the access data for each key in a database, stored as one number per slot, called the mark (the `lru` field
 * in Redis). It holds the last access time, or the access frequency under an LFU policy. Eviction and OBJECT read it.
 */

/** Determines how a key's access data (its mark) is updated: from the LRU clock, or by a AccessStampPolicy. */
export interface AccessClock {
  /** The LRU clock: Unix time in seconds, updated periodically. An accessed key gets this value as its mark. */
  readonly idleClock: number;
  /** If set, this rule computes each key's access data (its mark), and the LRU clock isn't used. */
  readonly accessRule: AccessStampPolicy | undefined;
}

/** Computes a key's access data (its mark) when that data isn't a plain access time, for example an LFU counter. */
export interface AccessStampPolicy {
  /** Returns the initial access data (the mark) for a new key. */
  first(): number;
  /** Returns the updated access data (the mark) for a key that has just been accessed. */
  next(mark: number): number;
  /** Returns a key's eviction score. Keys with higher scores are evicted first. */
  ageOf(mark: number): number;
}

const MIN_CAPACITY = 16;

/**
 * Stores each key's last access time or LFU counter (its mark), by slot. The owning database must call `begin` for
 * every new slot, and `move` for every slot that moves.
 */
export class KeyAccessStamps {
  #stamps = new Uint32Array(MIN_CAPACITY);

  /** Preallocates `count` slots. Only call this while no slots are in use. */
  reserve(count: number): void {
    this.#stamps = new Uint32Array(Math.max(MIN_CAPACITY, count));
  }

  /** Records an access to the key in `slot`. */
  touch(slot: number, clock: AccessClock): void {
    const rule = clock.accessRule;
    this.#stamps[slot] = rule === undefined ? clock.idleClock : rule.next(this.#stamps[slot] as number);
  }

  /**
   * Records a write by a command that has already looked up the key. Only the LRU time is updated, so that LFU counts
   * one access instead of two.
   */
  touchAgain(slot: number, clock: AccessClock): void {
    if (clock.accessRule === undefined) this.#stamps[slot] = clock.idleClock;
  }

  /** Initialises the last access time or LFU counter for a new key in `slot`. */
  begin(slot: number, clock: AccessClock): void {
    if (slot >= this.#stamps.length) this.#grow();
    this.#stamps[slot] = clock.accessRule === undefined ? clock.idleClock : clock.accessRule.first();
  }

  /** Call this when a key moves from slot `from` to slot `to`. */
  move(from: number, to: number): void {
    this.#stamps[to] = this.#stamps[from] as number;
  }

  markOf(slot: number): number {
    return this.#stamps[slot] as number;
  }

  setMark(slot: number, mark: number): void {
    this.#stamps[slot] = mark;
  }

  /** Returns the eviction score of the key in `slot`. Keys with higher scores are evicted first. */
  ageOf(slot: number, clock: AccessClock): number {
    const mark = this.#stamps[slot] as number;
    return clock.accessRule === undefined ? clock.idleClock - mark : clock.accessRule.ageOf(mark);
  }

  /**
   * Resets every key's last access time or LFU counter as if the key were new. This is needed when the eviction policy
   * switches between LRU and LFU.
   */
  restart(clock: AccessClock): void {
    this.#stamps.fill(clock.accessRule === undefined ? clock.idleClock : clock.accessRule.first());
  }

  clone(): KeyAccessStamps {
    const copy = new KeyAccessStamps();
    copy.#stamps = this.#stamps.slice();
    return copy;
  }

  #grow(): void {
    const grown = new Uint32Array(this.#stamps.length * 2);
    grown.set(this.#stamps);
    this.#stamps = grown;
  }
}
