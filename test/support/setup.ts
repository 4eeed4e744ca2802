/** Runs before each test file. */
import * as fc from 'fast-check';
import { afterAll, aroundEach, beforeEach, expect } from 'vitest';
import './environment.ts';
import { resetFirstWait } from './first-wait.ts';
import { SEED } from './seed.ts';
import { removeTemporaryDirectories } from './temporary-directory.ts';
import { CHECKS_WARNINGS, checkWarnings, resetWarnings } from './warnings.ts';

resetFirstWait(expect.getState().testPath);
fc.configureGlobal({ ...fc.readConfigureGlobal(), seed: Number(SEED) });
beforeEach(resetWarnings);
if (CHECKS_WARNINGS) aroundEach(checkWarnings);
afterAll(removeTemporaryDirectories);
