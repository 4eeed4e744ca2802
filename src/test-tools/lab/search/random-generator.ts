/**
 * Reimplements the generator that fast-check uses for a seed's first sample: xorshift128+ after one jump. This lets
 * `planner` generate the same plans as `fc.sample`, synchronously and with any supported version.
 */

/** The jump polynomial of xorshift128+, which advances the state by 2^64 steps. */
const JUMP_POLYNOMIAL = [0x635d2dff, 0x8a5cd789, 0x5c472f96, 0x121fd215] as const;

/** Two 64-bit words, each stored as its high and low 32 bits. */
type State = readonly [high0: number, low0: number, high1: number, low1: number];

class Xorshift128Plus {
  #state: State;

  constructor(state: State) {
    this.#state = state;
  }

  clone(): Xorshift128Plus {
    return new Xorshift128Plus(this.#state);
  }

  next(): number {
    const [high0, low0, high1, low1] = this.#state;
    const low = low0 ^ (low0 << 23);
    const high = high0 ^ ((high0 << 23) | (low0 >>> 9));
    this.#state = [
      high1,
      low1,
      high ^ high1 ^ (high >>> 18) ^ (high1 >>> 5),
      low ^ low1 ^ ((low >>> 18) | (high << 14)) ^ ((low1 >>> 5) | (high1 << 27)),
    ];
    return (low0 + low1) | 0;
  }

  /** An alias of `next`, because older versions of fast-check 4 call the method by this name. */
  unsafeNext(): number {
    return this.next();
  }

  jump(): void {
    let state: State = [0, 0, 0, 0];
    for (const bits of JUMP_POLYNOMIAL)
      for (let bit = 0; bit < 32; bit++) {
        if ((bits >>> bit) & 1)
          state = state.map((part, i) => part ^ (this.#state[i] ?? 0)) as unknown as State;
        this.next();
      }
    this.#state = state;
  }

  getState(): readonly number[] {
    return this.#state;
  }
}

/** Returns the generator that fast-check would use for the first sample of a seed. */
export function createFirstSampleGenerator(seed: number): Xorshift128Plus {
  const generator = new Xorshift128Plus([-1, ~seed, seed | 0, 0]);
  generator.jump();
  return generator;
}
