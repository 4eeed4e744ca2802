/** The lab sees what each safeguard of our locks is for: without it a promise is broken that is kept with it. */
import { expect, it } from 'vitest';
import { hunt, MUTANTS } from '../support/lab/mutant.ts';
import { seedsBeginningWith } from '../support/lab/seeds.ts';

it.each(MUTANTS)('the lab sees a promise broken by locks without $name', async (mutant) => {
  const caught = await hunt(mutant, seedsBeginningWith(mutant.seenAt));
  expect(mutant.breaks).toContain(caught?.promise);
});
