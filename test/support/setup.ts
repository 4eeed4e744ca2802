/** Before each test file. */
import fc from 'fast-check';
import './environment.ts';
import { isSeedGiven, SEED } from './seed.ts';

// Properties are drawn from the seed of the run, if it has one.
if (isSeedGiven) fc.configureGlobal({ ...fc.readConfigureGlobal(), seed: Number(SEED) });
