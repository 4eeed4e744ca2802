/** Runs before each test file. */
import * as fc from 'fast-check';
import { afterAll, beforeEach, expect } from 'vitest';
import { forgetWarnings } from '../../src/base/input/warning.ts';
import './environment.ts';
import { resetFirstWait } from './first-wait.ts';
import { SEED } from './seed.ts';
import { removeTemporaryDirectories } from './temporary-directory.ts';

resetFirstWait(expect.getState().testPath);
fc.configureGlobal({ ...fc.readConfigureGlobal(), seed: Number(SEED) });
// Tests share a process, so an earlier one may have caused a warning that is only emitted once.
beforeEach(forgetWarnings);
afterAll(removeTemporaryDirectories);
