/**
 * Uses the package's main features, however the caller has loaded them: an engine, a script, ioredis without a socket,
 * a lock with a waiter, a fence and the lab. install.ts copies this file into the projects as job.mjs and job.cjs.
 */
import assert from 'node:assert';

export async function proveJob(modules) {
  assert.deepEqual(await job(modules), {
    incremented: 42,
    read: '42',
    error: [true, 'CommandError', 'WRONGTYPE'],
    refusal: [true, 'LockUnavailable'],
    waiter: true,
    stale: [true, 'StaleToken'],
    runs: true,
  });
  console.log('the job is done');
}

async function job({ index, redlock, lab, Redis }) {
  const engine = new index.Engine();
  const incremented = engine.eval("return redis.call('INCRBY', KEYS[1], ARGV[1])", ['n'], ['42']);
  const redis = new Redis(engine.ioredis());
  const read = await redis.get('n');
  redis.disconnect();
  const error = await thrownBy(() => engine.call('LPUSH', 'n', 'x'));

  const engines = [new index.Engine(), new index.Engine(), new index.Engine()];
  const locks = new redlock.Redlock(engines);
  const others = new redlock.Redlock(engines);
  const first = await locks.acquire('job', { ttlMs: 60_000 });
  const refusal = await thrownBy(() => others.acquire('job', { ttlMs: 60_000, waitMs: 0 }));
  const waiting = others.acquire('job', { ttlMs: 60_000, waitMs: 60_000 });
  await first.release();
  const second = await waiting;

  const fence = redlock.redisFence(engine);
  await fence.enter(second);
  const stale = await thrownBy(() => fence.enter(first));
  await others.close();

  const runs = [];
  const plan = lab.planOf({ workload: { rounds: 2 } });
  for (const seed of [1, 2]) runs.push(await lab.run({ adapter: lab.tidelockAdapter(), plan, seed }));

  return {
    incremented,
    read,
    error: [error instanceof index.CommandError, error.name, error.code],
    refusal: [refusal instanceof redlock.LockUnavailable, refusal.name],
    waiter: second.token > first.token,
    stale: [stale instanceof redlock.StaleToken, stale.name],
    runs: runs.every(({ events }) => events.length > 0),
  };
}

async function thrownBy(act) {
  try {
    await act();
  } catch (error) {
    return error;
  }
  throw new Error('nothing was thrown');
}
