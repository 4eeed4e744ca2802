/** A few seconds of random walks through the model of the locks. */

import { beforeEach, it } from 'vitest';
import { quickOrFull } from '../../../support/effort.ts';
import { SEED } from '../../../support/seed.ts';
import { allowWarning } from '../../../support/warnings.ts';
import { expectWalksToPass } from './check.ts';

// Some walks draw clients that differ in maxTtlMs.
beforeEach(() => allowWarning('TIDELOCK_OTHER_SETUP'));

it(`random walks through the model break no invariant and no guarantee (seed ${SEED})`, () =>
  expectWalksToPass(Number(SEED), quickOrFull(3, 40)));
