/** Before each test file. */
import fc from 'fast-check';
import { isSeedGiven, SEED } from './seed.ts';

// Properties are drawn from the seed of the run, if it has one.
if (isSeedGiven) fc.configureGlobal({ ...fc.readConfigureGlobal(), seed: Number(SEED) });

// For all processes that a test starts; environment.ts has the reason.
delete process.env.NODE_EXTRA_CA_CERTS;
