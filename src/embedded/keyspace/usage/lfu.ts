/**
 * The two rules for updating a key's access data (AccessStampPolicy in key-access-stamps.ts): LfuCounter counts accesses for the LFU
 * policies, and Untouched leaves the data unchanged for CLIENT NO-TOUCH.
 */
import type { World } from '../../../base/world.ts';
import type { AccessClock, AccessStampPolicy } from './key-access-stamps.ts';

/** The initial counter (LFU_INIT_VAL in Redis), which keeps new keys from being evicted first. */
const INITIAL_LFU_COUNT = 5;
const MAX_LFU_COUNT = 255;
const LFU_COUNT_BITS = 8;
const LFU_MINUTES_MASK = 0xffff;

/** The random source and settings that control how counters grow and decay. */
interface LfuSettings {
  readonly world: Pick<World, 'random'>;
  readonly config: { readonly 'lfu-decay-time': number; readonly 'lfu-log-factor': number };
}

/**
 * Counts accesses like Redis's evict.c, with a logarithmic counter from 0 to 255 that decays over time. An access stamp stores
 * the counter in its low 8 bits, and the minute of the last update in the bits above.
 */
export class LfuCounter implements AccessStampPolicy {
  readonly #clock: Pick<AccessClock, 'lruClockSeconds'>;
  readonly #settings: LfuSettings;

  constructor(clock: Pick<AccessClock, 'lruClockSeconds'>, settings: LfuSettings) {
    this.#clock = clock;
    this.#settings = settings;
  }

  initialStamp(): number {
    return this.stampForCount(INITIAL_LFU_COUNT);
  }

  /** Returns the access stamp for the given counter, stamped with the current minute. */
  stampForCount(count: number): number {
    return (this.#currentMinute() << LFU_COUNT_BITS) | count;
  }

  stampAfterAccess(accessStamp: number): number {
    const count = this.decayedCountOf(accessStamp);
    return this.stampForCount(this.#shouldIncrement(count) ? count + 1 : count);
  }

  /** Returns the counter, decremented once for every `lfu-decay-time` minutes since the last access. */
  decayedCountOf(accessStamp: number): number {
    const count = accessStamp & MAX_LFU_COUNT;
    const minutesForOne = this.#settings.config['lfu-decay-time'];
    if (minutesForOne === 0) return count;
    const minutes = (this.#currentMinute() - (accessStamp >>> LFU_COUNT_BITS)) & LFU_MINUTES_MASK;
    return Math.max(0, count - Math.floor(minutes / minutesForOne));
  }

  evictionScoreOf(accessStamp: number): number {
    return MAX_LFU_COUNT - this.decayedCountOf(accessStamp);
  }

  /** Decides at random whether an access increments the counter. The higher the counter, the less likely that is. */
  #shouldIncrement(count: number): boolean {
    if (count === MAX_LFU_COUNT) return false;
    const uses = Math.max(0, count - INITIAL_LFU_COUNT) * this.#settings.config['lfu-log-factor'];
    return uses === 0 || this.#settings.world.random() < 1 / (uses + 1);
  }

  #currentMinute(): number {
    return Math.floor(this.#clock.lruClockSeconds / 60) & LFU_MINUTES_MASK;
  }
}

/**
 * The rule for CLIENT NO-TOUCH and the LRM policies, which leaves the access data of existing keys unchanged. New keys
 * are initialised by the rule that was active before.
 */
export class NoTouchPolicy implements AccessStampPolicy {
  readonly #clock: AccessClock;
  readonly #wrappedPolicy: AccessStampPolicy | undefined;

  /** @param clock provides the LRU clock and the active `AccessStampPolicy`, which this `NoTouchPolicy` rule temporarily replaces */
  constructor(clock: AccessClock) {
    this.#clock = clock;
    this.#wrappedPolicy = clock.stampPolicy;
  }

  initialStamp(): number {
    return this.#wrappedPolicy?.initialStamp() ?? this.#clock.lruClockSeconds;
  }

  stampAfterAccess(accessStamp: number): number {
    return accessStamp;
  }

  evictionScoreOf(accessStamp: number): number {
    return this.#wrappedPolicy?.evictionScoreOf(accessStamp) ?? this.#clock.lruClockSeconds - accessStamp;
  }
}
