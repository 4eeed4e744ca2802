/** Runs before each test file. */
import * as fc from 'fast-check';
import { afterAll, aroundEach, beforeEach, expect } from 'vitest';
import './environment.ts';
import { resetFirstWait } from './first-wait.ts';
import { SEED } from './seed.ts';
import { seedDefaultWorlds } from './seeded-random.ts';
import { removeTemporaryDirectories } from './temporary-directory.ts';
import { allowWarning, CHECKS_WARNINGS, checkWarnings, resetWarnings } from './warnings.ts';

resetFirstWait(expect.getState().testPath);
fc.configureGlobal({ ...fc.readConfigureGlobal(), seed: Number(SEED) });
seedDefaultWorlds('');
beforeEach(({ task }) => seedDefaultWorlds(task.fullTestName));
beforeEach(resetWarnings);
// Users copy these two files, so they can't import our helpers. Some of their runs meet a server without lock data.
if (/test\/locks\/(clock-drift|failover)\.test\.ts$/.test(expect.getState().testPath ?? ''))
  beforeEach(() => allowWarning('TIDELOCK_NEW_SERVER'));
if (CHECKS_WARNINGS) aroundEach(checkWarnings);
afterAll(removeTemporaryDirectories);
