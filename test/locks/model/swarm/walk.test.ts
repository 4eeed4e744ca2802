/** A few seconds of random walks through the model of the locks. */
import { it } from 'vitest';
import { expectWalksToPass, FIRST_SEED } from './check.ts';

it(`random walks through the model break no invariant and no guarantee (seed ${FIRST_SEED})`, () =>
  expectWalksToPass(FIRST_SEED, 40));
