/** Runs before each test file. */
import fc from 'fast-check';
import { afterAll } from 'vitest';
import './environment.ts';
import { SEED } from './seed.ts';
import { removeTemporaryDirectories } from './temporary-directory.ts';

fc.configureGlobal({ ...fc.readConfigureGlobal(), seed: Number(SEED) });
afterAll(removeTemporaryDirectories);
