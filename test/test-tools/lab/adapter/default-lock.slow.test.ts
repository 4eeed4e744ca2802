/** tidelock's own lock, with its default safeguards, on one server that loses its data. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { type TidelockOptions, tidelockAdapter } from '../../../../src/test-tools/lab/adapter/tidelock.ts';
import { checkHistory } from '../../../../src/test-tools/lab/check/check-run.ts';
import { EnginePool } from '../../../../src/test-tools/lab/instance/engine-pool.ts';
import { type Plan, planOf } from '../../../../src/test-tools/lab/run/plan.ts';
import { run } from '../../../../src/test-tools/lab/run/run.ts';
import { planner } from '../../../../src/test-tools/lab/search/plan-arbitrary.ts';
import { SPACE } from '../../../../src/test-tools/lab/search/space.ts';
import { seedsUpTo } from '../../../support/lab/seeds.ts';

const pool = new EnginePool();
/** The locks assume that nobody runs FLUSHALL under a held lock (docs/locks/limits.md). */
const faults = SPACE.faults.filter((kind) => kind !== 'flush');
const randomPlanOf = planner(fc, { instances: [1], faults, assume: { dataLoss: 1 } });

/** Both clients are out of reach while the server restarts empty. One of them comes back as a new process. */
const unwitnessedPlanOf = (seed: number): Plan =>
  planOf({
    clients: 2,
    instances: 1,
    assumptions: { dataLoss: 1 },
    workload: { rounds: 3, ttlMs: 1_000, waitMs: 5_000, workMs: 800, thinkMs: 0, resources: 1 },
    faults: [
      { kind: 'partition', client: 'c1', instance: 'i1', atMs: 40 + seed, forMs: 2_000, way: 'both' },
      { kind: 'kill', node: 'c2', atMs: 50 + seed, forMs: 50 },
      { kind: 'crash', node: 'i1', atMs: 60 + seed, forMs: 10, losesMs: 'all' },
    ],
  });

async function listViolations(plans: (seed: number) => Plan, seeds: number, options?: TidelockOptions) {
  const broken: string[] = [];
  for (const seed of seedsUpTo(seeds)) {
    const history = await run({ seed, plan: plans(seed), adapter: tidelockAdapter(options), pool });
    broken.push(...checkHistory(history).violations.map(({ promise }) => promise));
  }
  return broken;
}

it('keeps every guarantee under random faults', async () => {
  expect(await listViolations(randomPlanOf, 100)).toEqual([]);
});

it('needs the first wait to keep one holder if no client sees the restart', async () => {
  const withoutWait = { locks: { quarantineNewServers: false } };
  expect(await listViolations(unwitnessedPlanOf, 20, withoutWait)).toContain('exclusion');
  expect(await listViolations(unwitnessedPlanOf, 20)).toEqual([]);
});
