/**
 * Redis's random generator for scripts (rand.c): the 48-bit drand48 algorithm, which gives the same numbers on every
 * machine. Its state can be saved and restored, because a script that is run again from the start must get the same
 * numbers.
 */

/** REDIS_LRAND48_MAX: INT32_MAX. */
export const RANDOM_MAX = 0x7fffffff;

const HALF_STATE_MODULUS = 2 ** 24;
const MULTIPLIER_HIGH = 0x5de;
const MULTIPLIER_LOW = 0xece66d;
const LCG_INCREMENT = 0xb;

/** The 48-bit state, split into two 24-bit halves so that products are exact in a double. */
export interface RandomState {
  readonly high: number;
  readonly low: number;
}

export class Random {
  #high = 0x1234ab;
  #low = 0xcd330e;
  /** Incremented whenever the state changes, so that changes are cheap to detect. */
  stateChangeCount = 0;

  get state(): RandomState {
    return { high: this.#high, low: this.#low };
  }

  set state(state: RandomState) {
    this.stateChangeCount++;
    this.#high = state.high;
    this.#low = state.low;
  }

  /** Sets the seed, of which 32 bits are used. */
  seed(value: number): void {
    this.stateChangeCount++;
    const bits = value >>> 0;
    this.#high = bits >>> 8;
    this.#low = (bits & 0xff) * 0x10000 + 0x330e;
  }

  /** A random integer from 0 to RANDOM_MAX inclusive. */
  next(): number {
    this.stateChangeCount++;
    const low = this.#low * MULTIPLIER_LOW + LCG_INCREMENT;
    const carry = Math.floor(low / HALF_STATE_MODULUS);
    const high = this.#high * MULTIPLIER_LOW + this.#low * MULTIPLIER_HIGH + carry;
    this.#low = low - carry * HALF_STATE_MODULUS;
    this.#high = high - Math.floor(high / HALF_STATE_MODULUS) * HALF_STATE_MODULUS;
    return this.#high * 128 + (this.#low >>> 17);
  }
}
