/** The seeds of a hunt. */

/** The lab is held to see each mutant and each known defect within so many. */
export const MOST_SEEDS = 1_000;

/** From 1 on, as in a search that knows nothing. */
export function seedsUpTo(most: number): readonly number[] {
  return Array.from({ length: most }, (_, index) => index + 1);
}

/**
 * The same seeds, but one first. A run depends on its seed alone, so a search from 1 sees whatever this one sees. The
 * others are only tried when plans or locks have changed so much that the seed shows it no more.
 */
export function seedsBeginningWith(first: number, most = MOST_SEEDS): readonly number[] {
  return seedsUpTo(most).toSorted((a, b) => Number(b === first) - Number(a === first));
}
