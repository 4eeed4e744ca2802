/**
 * Mutation tests for tidelock's locks: removing any safeguard makes the lab find a violation of a guarantee that
 * otherwise holds.
 */
import { expect, it } from 'vitest';
import { MUTANTS, searchForViolation } from '../../support/lab/mutant.ts';
import { MAX_SEEDS, seedsBeginningWith } from '../../support/lab/seeds.ts';

/** More seeds than the search needs for any mutant that isn't marked as subtle. */
const FEW_SEEDS = 250;

it.each(MUTANTS)(
  "the lab finds a violated guarantee in tidelock's locks when this safeguard is removed: $name",
  async (mutant) => {
    const caught = await searchForViolation(
      mutant,
      seedsBeginningWith(mutant.knownSeed, mutant.needsManySeeds ? MAX_SEEDS : FEW_SEEDS),
    );
    expect(mutant.violatedGuarantees).toContain(caught?.guarantee);
  },
);
