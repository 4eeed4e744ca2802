/** Two engines on one directory. `npm run soak -- takeover` also kills them at every step, which needs a process each time. */
import { beforeAll, expect, it } from 'vitest';
import { quickOrFull } from '../../../../support/effort.ts';
import { SEED } from '../../../../support/seed.ts';
import { Stage } from './scenario.ts';
import { SWEEPS, sweep } from './sweeps.ts';

const PAUSE_STRIDE = quickOrFull(5, 1);
const KILL_STRIDE = quickOrFull(23, 4);

let stage: Stage;
beforeAll(async () => {
  stage = await Stage.create();
  return () => stage[Symbol.asyncDispose]();
});

it.each(['an owner is paused', 'its successor is paused too'] as const)(
  `no acknowledged write is lost when another process takes over the data directory and %s (1 in ${PAUSE_STRIDE} steps, seed ${SEED})`,
  async (title) => {
    const steps = { from: Number(SEED) % PAUSE_STRIDE, stride: PAUSE_STRIDE };
    expect(await sweep(stage, SWEEPS[title], steps)).toBeGreaterThan(18 / PAUSE_STRIDE);
  },
);

it.each(['an owner is killed', 'its successor is killed and restarted'] as const)(
  `no acknowledged write is lost when another process takes over the data directory and %s (1 in ${KILL_STRIDE} steps, seed ${SEED})`,
  async (title) => {
    const steps = { from: Number(SEED) % KILL_STRIDE, stride: KILL_STRIDE };
    expect(await sweep(stage, SWEEPS[title], steps)).toBeGreaterThan(12 / KILL_STRIDE);
  },
);
