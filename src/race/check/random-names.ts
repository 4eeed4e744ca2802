/**
 * Makes outcomes comparable even if they contain random IDs. Random numbers are seeded during an exploration, but a
 * library may have saved the real generator earlier, as `uuid` does. Each such ID is replaced by a label for the caller
 * that first used it.
 */
import { callerLetter } from '../runtime/actor.ts';
import { mapTexts, type Outcome } from './outcome.ts';

/**
 * Matches words of 8 or more characters, which are the candidates for random IDs. Shorter words are never treated as
 * random, so that a counter that `setup` forgot to reset is still reported.
 */
const NAME = /[\w-]{8,}/g;
const LOOKS_RANDOM = /\d|.{16}/;

export class RandomNames {
  readonly #lengths = new Set<number>();
  /** Words that appeared in both runs of a schedule, and so aren't random. */
  readonly #stable = new Set<string>();

  /**
   * Compares what two runs of one schedule sent and returned, to learn the lengths of random IDs. Returns whether it
   * found a new length.
   */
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
    // A random ID that no caller sent must have come from `setup`, so it gets a generic label.
    const mask = (text: string) =>
      text.replace(NAME, (name) => labels.get(name) ?? (this.#isRandom(name) ? '<random>' : name));
    return mapTexts(outcome, mask);
  }

  #isRandom(name: string): boolean {
    return this.#lengths.has(name.length) && !this.#stable.has(name) && LOOKS_RANDOM.test(name);
  }
}
