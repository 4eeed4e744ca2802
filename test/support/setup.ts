/** Runs before each test file. */
import fc from 'fast-check';
import './environment.ts';
import { SEED } from './seed.ts';

fc.configureGlobal({ ...fc.readConfigureGlobal(), seed: Number(SEED) });
