/**
 * Makes outcomes comparable although they contain random names. Random numbers are seeded during an exploration, but a library
 * may have saved the real generator earlier, as `uuid` does. Each such name is replaced by a label that says who first used it.
 */
import { callerLetter } from '../runtime/actor.ts';
import type { Outcome } from './outcome.ts';

/** Shorter words are not random: a counter that keeps growing is state that `setup` should reset. */
const NAME = /[\w-]{8,}/g;
const LOOKS_RANDOM = /\d|.{16}/;

export class RandomNames {
  readonly #lengths = new Set<number>();
  /** Names that two runs had in common. */
  readonly #stable = new Set<string>();

  /** Learns from what two runs of one schedule have sent and returned. Returns whether anything was new. */
  learn(first: string, second: string): boolean {
    const { size } = this.#lengths;
    const others = new Set(second.match(NAME));
    for (const name of first.match(NAME) ?? [])
      if (others.has(name)) this.#stable.add(name);
      else if (LOOKS_RANDOM.test(name)) this.#lengths.add(name.length);
    return this.#lengths.size > size;
  }

  mask(outcome: Outcome): Outcome {
    if (this.#lengths.size === 0) return outcome;
    const labels = new Map<string, string>();
    const counts: number[] = [];
    for (const [caller, text] of [...outcome.sent(), ...outcome.results.entries()])
      for (const name of text?.match(NAME) ?? []) {
        if (labels.has(name) || !this.#isRandom(name)) continue;
        counts[caller] = (counts[caller] ?? 0) + 1;
        labels.set(name, `<random ${callerLetter(caller)}${counts[caller]}>`);
      }
    // A name that no caller has sent comes from `setup`.
    const mask = (text: string) =>
      text.replace(NAME, (name) => labels.get(name) ?? (this.#isRandom(name) ? '<random>' : name));
    return {
      ...outcome,
      results: outcome.results.map((text) => text && mask(text)),
      writes: outcome.writes.map(mask).sort(),
      data: new Map(
        [...outcome.data].map(([name, value]) => [
          mask(name),
          { ...value, text: value.text && mask(value.text) },
        ]),
      ),
    };
  }

  #isRandom(name: string): boolean {
    return this.#lengths.has(name.length) && !this.#stable.has(name) && LOOKS_RANDOM.test(name);
  }
}
