/**
 * Property: while every client can reach a healthy majority, holders keep their locks, no step waits for a server that doesn't
 * answer, and a lock is only reported as taken if somebody gets it. Time is virtual.
 */
import assert from 'node:assert';
import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { LockCopier } from '../../../../src/locks/redlock/hold/lock-copier.ts';
import { ServerHealth } from '../../../../src/locks/redlock/instance/server-health.ts';
import { SplitVotes } from '../../../../src/locks/redlock/wait/split-votes.ts';
import { Waiter } from '../../../../src/locks/redlock/wait/waiter.ts';
import DropIn from '../../../../src/node-redlock.ts';
import { Redlock } from '../../../../src/redlock.ts';
import { quickOrFull } from '../../../support/effort.ts';
import { WITH_ERROR_IN_REPORT } from '../../../support/property.ts';
import { DISTANCES } from '../../../support/redlock/virtual-network.ts';
import { SEED } from '../../../support/seed.ts';
import {
  CALLS,
  FAULTS,
  percentile,
  runScenario,
  type Scenario,
  type Version,
  WORKLOADS,
} from './scenario.ts';

const CURRENT = { Redlock, DropIn };
/** A few split votes in a row, each with its backoff. */
const EXTRA_ROUND_TRIPS = 8;
const EXTRA_BACKOFF_MS = 40;
/**
 * With these faults, a call may also need one instance timeout: to notice that a connection was lost while it was waiting for a
 * reply, or to tell a contender from a holder whose other servers it can't reach.
 */
const FAULTS_WITH_TIMEOUT: readonly Scenario['fault'][] = ['flapping', 'cut off from some clients'];
const INSTANCE_TIMEOUT_MS = 200;

const keyOf = <T extends object>(table: T) => fc.constantFrom(...(Object.keys(table) as (keyof T)[]));

const scenarios = fc
  .record({
    workload: keyOf(WORKLOADS),
    call: keyOf(CALLS),
    fault: keyOf(FAULTS),
    servers: fc.constantFrom(3 as const, 5 as const),
    distance: keyOf(DISTANCES),
    seed: fc.noShrink(fc.nat()),
  })
  .filter(({ workload, call }) => workload !== 'wait' || call !== 'runOnce');

async function checkProgress(version: Version, scenario: Scenario): Promise<void> {
  const { errors, unwonRaces, waitsMs } = await runScenario(version, scenario);
  assert(errors.length === 0, `${errors.length} calls failed: ${errors[0]}`);
  assert(unwonRaces === 0, `nobody won ${unwonRaces} races for a free lock`);
  if (scenario.fault === 'none') return;
  const healthy = await runScenario(version, { ...scenario, fault: 'none' });
  const [slowestMs, healthyMs] = [percentile(waitsMs, 0.99), percentile(healthy.waitsMs, 0.99)];
  const extraMs = EXTRA_ROUND_TRIPS * DISTANCES[scenario.distance][1] + EXTRA_BACKOFF_MS;
  const maxMs =
    2 * healthyMs + extraMs + (FAULTS_WITH_TIMEOUT.includes(scenario.fault) ? INSTANCE_TIMEOUT_MS : 0);
  assert(
    slowestMs <= maxMs,
    `the 99th percentile of the wait is ${slowestMs} ms, and ${healthyMs} ms without the fault`,
  );
}

it('a quorum keeps working while a minority of its servers is faulty', async () => {
  await fc.assert(
    fc.property(fc.noBias(scenarios), (scenario) => checkProgress(CURRENT, scenario)),
    { seed: Number(SEED), numRuns: quickOrFull(4, 300), ...WITH_ERROR_IN_REPORT },
  );
});

describe.each([
  [
    'a holder keeps its lock',
    { workload: 'hold', call: 'mutex', fault: 'silent', distance: 'regions' },
    () => vi.spyOn(LockCopier.prototype, 'copyTo').mockReturnValue(),
    /LockLost/,
  ],
  [
    'no step waits for a dead server',
    { workload: 'wait', call: 'mutex', fault: 'refused', distance: 'zones' },
    () => vi.spyOn(ServerHealth.prototype, 'isResponsive', 'get').mockReturnValue(true),
    /percentile/,
  ],
  [
    'a job is not skipped silently',
    { workload: 'race', call: 'runOnce', fault: 'refused', distance: 'regions' },
    () => vi.spyOn(SplitVotes.prototype, 'record').mockReturnValue(),
    /nobody won/,
  ],
  [
    "a reader uses its reservation if its request has overtaken the writer's release on one server",
    { workload: 'wait', call: 'read-write', fault: 'refused', distance: 'zones', seed: 192830327 },
    () => vi.spyOn(Waiter.prototype, 'wakeOnDuplicateRelease').mockReturnValue(),
    /percentile/,
  ],
] as const)('%s', (_, given, plantBug, failure) => {
  const scenario = { servers: 3, seed: 1, ...given } as const;

  it('holds', () => checkProgress(CURRENT, scenario));

  it('fails for a mutant without that protection', async () => {
    using _bug = plantBug();
    await expect(checkProgress(CURRENT, scenario)).rejects.toThrow(failure);
  });
});

it.each([
  ['fair locks that draw their tickets at the same time', { call: 'fair', fault: 'none' }],
  ['a server that fails faster than the others answer', { call: 'mutex', fault: 'replying with errors' }],
] as const)('somebody wins each race with %s', (_, given) =>
  checkProgress(CURRENT, { ...given, workload: 'race', distance: 'regions', servers: 3, seed: 1 }),
);
