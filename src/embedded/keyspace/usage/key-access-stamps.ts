/**
 * KeyAccessStamps: the access data for each key in a database, stored as one number per slot, called the access stamp (the `lru` field
 * in Redis). It holds the last access time, or the access frequency under an LFU policy. Eviction and OBJECT read it.
 */

/** Determines how a key's access stamp is updated: from the LRU clock, or by an AccessStampPolicy. */
export interface AccessClock {
  /** The LRU clock: Unix time in seconds, updated periodically. An accessed key gets this value as its access stamp. */
  readonly lruClockSeconds: number;
  /** If set, this rule computes each key's access stamp, and the LRU clock isn't used. */
  readonly stampPolicy: AccessStampPolicy | undefined;
}

/** Computes a key's access stamp when that data isn't a plain access time, for example an LFU counter. */
export interface AccessStampPolicy {
  /** Returns the initial access stamp for a new key. */
  initialStamp(): number;
  /** Returns the updated access stamp for a key that has just been accessed. */
  stampAfterAccess(accessStamp: number): number;
  /** Returns a key's eviction score. Keys with higher scores are evicted first. */
  evictionScoreOf(accessStamp: number): number;
}

const MIN_CAPACITY = 16;

/**
 * Stores each key's last access time or LFU counter (its access stamp), by slot. The owning database must call `initialiseSlot` for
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
    const rule = clock.stampPolicy;
    this.#stamps[slot] =
      rule === undefined ? clock.lruClockSeconds : rule.stampAfterAccess(this.#stamps[slot]!);
  }

  /**
   * Records a write by a command that has already looked up the key. Only the LRU time is updated, so that LFU counts
   * one access instead of two.
   */
  touchLruOnly(slot: number, clock: AccessClock): void {
    if (clock.stampPolicy === undefined) this.#stamps[slot] = clock.lruClockSeconds;
  }

  /** Initialises the last access time or LFU counter for a new key in `slot`. */
  initialiseSlot(slot: number, clock: AccessClock): void {
    if (slot >= this.#stamps.length) this.#grow();
    this.#stamps[slot] =
      clock.stampPolicy === undefined ? clock.lruClockSeconds : clock.stampPolicy.initialStamp();
  }

  /** Call this when a key moves from slot `from` to slot `to`. */
  move(from: number, to: number): void {
    this.#stamps[to] = this.#stamps[from]!;
  }

  stampOf(slot: number): number {
    return this.#stamps[slot]!;
  }

  setStamp(slot: number, accessStamp: number): void {
    this.#stamps[slot] = accessStamp;
  }

  /** Returns the eviction score of the key in `slot`. Keys with higher scores are evicted first. */
  evictionScoreOf(slot: number, clock: AccessClock): number {
    const accessStamp = this.#stamps[slot]!;
    return clock.stampPolicy === undefined
      ? clock.lruClockSeconds - accessStamp
      : clock.stampPolicy.evictionScoreOf(accessStamp);
  }

  /**
   * Resets every key's last access time or LFU counter as if the key were new. This is needed when the eviction policy
   * switches between LRU and LFU.
   */
  resetAll(clock: AccessClock): void {
    this.#stamps.fill(
      clock.stampPolicy === undefined ? clock.lruClockSeconds : clock.stampPolicy.initialStamp(),
    );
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
