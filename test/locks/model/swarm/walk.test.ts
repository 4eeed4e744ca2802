/** A few seconds of random walks through the model of the locks. */
import { it } from 'vitest';
import { quickOrSlow } from '../../../support/quick-sample.ts';
import { SEED } from '../../../support/seed.ts';
import { expectWalksToPass } from './check.ts';

it(`random walks through the model break no invariant and no guarantee (seed ${SEED})`, () =>
  expectWalksToPass(Number(SEED), quickOrSlow(5, 40)));
