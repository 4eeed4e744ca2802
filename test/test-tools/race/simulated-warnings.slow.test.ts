/** The lab and the race explorer cause outages and delays on purpose, so the locks don't warn of them there. */
import type { Redis } from 'ioredis';
import { expect, it } from 'vitest';
import { planOf, run, tidelockAdapter } from '../../../src/lab.ts';
import { explore } from '../../../src/race.ts';
import { Redlock } from '../../../src/redlock.ts';
import { captureWarnings } from '../../support/warnings.ts';

it("doesn't warn of a long outage in the lab", async () => {
  const warnings = captureWarnings('TIDELOCK_PAUSE');
  const plan = planOf({
    instances: 1,
    clients: 1,
    faults: [{ kind: 'crash', node: 'i1', atMs: 0, forMs: 15_000, losesMs: 0 }],
    workload: { rounds: 1, waitMs: 30_000 },
  });
  await run({ seed: 1, plan, adapter: tidelockAdapter() });
  expect(warnings).toEqual([]);
});

it("doesn't warn of a close that times out in the race explorer", async () => {
  const warnings = captureWarnings('TIDELOCK_SHUTDOWN');
  const closeEarly = async (redis: Redis) => {
    const locks = new Redlock([redis]);
    await locks.acquire('job');
    await redis.incr('n');
    await locks.close({ waitForLocks: true, timeoutMs: 0 });
  };
  await explore({ clients: [closeEarly, (redis: Redis) => redis.incr('n')] });
  expect(warnings).toEqual([]);
});
