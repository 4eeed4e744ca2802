/**
 * A seeded random number generator (sfc32). It uses only integer arithmetic, so a seed gives the same numbers on every
 * machine. Each part of a simulation has its own fork, so drawing more numbers in one part doesn't affect the others.
 */

/** FNV-1a hash of the label, as the seed of a fork. */
function fnv1aHash(label: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < label.length; i++) hash = Math.imul(hash ^ label.charCodeAt(i), 0x01000193);
  return hash >>> 0;
}

const UINT32_RANGE = 2 ** 32;
/** How many of the generator's first outputs are discarded, because they depend on only some bits of the seed. */
const WARM_UP_ROUNDS = 12;

export class SeededRandom {
  #a: number;
  #b: number;
  #c: number;
  #counter = 1;
  readonly #label: string;
  readonly #seed: number;

  constructor(seed: number, label = '') {
    this.#seed = seed;
    this.#label = label;
    this.#a = seed | 0;
    this.#b = Math.floor(seed / UINT32_RANGE) | 0;
    this.#c = fnv1aHash(label) | 0;
    for (let i = 0; i < WARM_UP_ROUNDS; i++) this.nextUint32();
  }

  /** An independent generator, which depends only on this seed and the label. */
  fork(label: string): SeededRandom {
    return new SeededRandom(this.#seed, `${this.#label}/${label}`);
  }

  /** 32 random bits, as an unsigned integer. */
  nextUint32(): number {
    const t = (((this.#a + this.#b) | 0) + this.#counter) | 0;
    this.#counter = (this.#counter + 1) | 0;
    this.#a = this.#b ^ (this.#b >>> 9);
    this.#b = (this.#c + (this.#c << 3)) | 0;
    this.#c = (((this.#c << 21) | (this.#c >>> 11)) + t) | 0;
    return t >>> 0;
  }

  /** A uniform number in [0, 1). */
  nextFloat(): number {
    return this.nextUint32() / UINT32_RANGE;
  }

  /** An integer from `min` to `max`, both included. */
  nextInt(min: number, max: number): number {
    return min + Math.floor(this.nextFloat() * (max - min + 1));
  }

  /** Returns true with the given probability. Always consumes one random number, even if the probability is 0. */
  chance(share: number): boolean {
    return this.nextFloat() < share;
  }
}
