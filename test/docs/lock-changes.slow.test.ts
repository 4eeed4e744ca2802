/**
 * Runs the steps of docs/locks/lock-changes.md, and then rolls them back. Skipping the middle step must fail. The steps with
 * `pause-locks` are in test/locks/redlock/real-server/move.slow.test.ts.
 */
import { Redis } from 'ioredis';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Engine, manualClock } from '../../src/index.ts';
import { type Lock, type LockOptions, Redlock, type RedlockOptions, redisFence } from '../../src/redlock.ts';
import { createCachingEngine } from '../support/compile-cache.ts';
import { captureWarnings } from '../support/warnings.ts';

const PERIOD = { periodMs: 120_000 };

interface LockSetup {
  /** One letter for each server. */
  readonly servers?: string;
  readonly db?: number;
  readonly names?: readonly string[];
  readonly client?: RedlockOptions;
  readonly call?: LockOptions;
}

/** The locks that one version of the application takes, the outermost first. */
type Version = readonly LockSetup[];
type Work = (lock: Lock) => unknown;

function createFleet() {
  const clock = manualClock({ startMs: new Date('2027-06-01') });
  const engines: Record<string, Engine> = {};
  const connect = (server: string, db: number) => {
    const engine = (engines[server] ??= createCachingEngine({ clock }));
    if (db === 0) return engine.connect();
    const redis = new Redis({ ...engine.ioredis(), db });
    onTestFinished(() => redis.disconnect());
    return redis;
  };
  const start = (version: Version) => {
    const layers = version.map(({ servers = 'a', db = 0, names = ['old'], client, call = {} }) => {
      const connections = [...servers].map((server) => connect(server, db));
      return { locks: new Redlock(connections, { clock, ...client }), names, call };
    });
    const using = (work: Work, [layer, ...inner] = layers): Promise<unknown> =>
      layer!.locks.using(layer!.names, { ...layer!.call, waitMs: 60_000 }, (lock) =>
        inner.length > 0 ? using(work, inner) : work(lock),
      );
    const jobs = layers.flatMap(({ locks, names }) => names.map((name) => ({ locks, name })));
    const runOnce = async (work: () => unknown, [job, ...inner] = jobs): Promise<unknown> =>
      job === undefined ? work() : job.locks.runOnce(`job:${job.name}`, PERIOD, () => runOnce(work, inner));
    return { using, runOnce, close: () => Promise.all(layers.map(({ locks }) => locks.close())) };
  };
  return { clock, start };
}

/** Deploys each version beside the one before it. */
async function rollOut([first = [], ...later]: readonly Version[]) {
  const { clock, start } = createFleet();
  const seen = { maxHolders: 0, runsPerPeriod: new Set<number>(), tokens: [] as number[] };
  let holders = 0;
  const hold: Work = async ({ token }) => {
    seen.tokens.push(token);
    seen.maxHolders = Math.max(seen.maxHolders, ++holders);
    await clock.sleep(1_000);
    holders--;
  };
  const runPeriod = async (...pods: ReturnType<typeof start>[]) => {
    let runs = 0;
    for (const pod of pods) await clock.advanceUntil(pod.runOnce(() => runs++));
    seen.runsPerPeriod.add(runs);
    await clock.advanceUntil(Promise.all(pods.map((pod) => pod.using(hold))));
    await clock.advanceAsync(PERIOD.periodMs);
  };
  let old = start(first);
  await runPeriod(old);
  for (const version of later) {
    const updated = start(version);
    await runPeriod(old, updated);
    await runPeriod(updated, old);
    await clock.advanceUntil(old.close());
    await runPeriod(updated);
    old = updated;
  }
  return seen;
}

const withRollback = (versions: readonly Version[]) => [...versions, ...versions.toReversed().slice(1)];
const nested = (changed: LockSetup): Version[] => [[{}], [{}, changed], [changed]];
const onServers = (...lists: string[]): Version[] => lists.map((servers) => [{ servers }]);
const RENAME: Version[] = [[{}], [{ names: ['old', 'new'] }], [{ names: ['new'] }]];
const SAFE = { maxHolders: 1, runsPerPeriod: new Set([1]) };

describe.each<[string, Version[]]>([
  ['renaming a lock', RENAME],
  ['renaming it with nested calls', nested({ names: ['new'] })],
  ['changing the prefix', nested({ client: { prefix: 'billing:lock:' } })],
  ['changing the database', nested({ db: 1 })],
  ['turning a mutex into a semaphore', nested({ names: ['pool'], call: { permits: 1 } })],
  ['moving to another server', onServers('a', 'ab', 'b')],
])('%s', (_, versions) => {
  it('keeps one holder and one run per period, also in a rollback', async () => {
    expect(await rollOut(withRollback(versions))).toMatchObject(SAFE);
  });

  it('gives two holders and repeats the job if you skip the middle step', async () => {
    expect(await rollOut(versions.toSpliced(1, 1))).toMatchObject({
      maxHolders: 2,
      runsPerPeriod: new Set([1, 2]),
    });
  });
});

it.each<[string, Version[]]>([
  ['growing to three servers', onServers('a', 'ab', 'abc')],
  ['growing to five servers', onServers('abc', 'abcd', 'abcde')],
  ['moving', onServers('a', 'ab', 'b')],
  ['replacing a server', onServers('abc', 'abcd', 'abd')],
  ['changing the quorum', [[{ servers: 'abc' }], [{ servers: 'abc', client: { quorum: 3 } }]]],
  ['changing the TTL and fair', [[{}], [{ call: { ttlMs: 5_000, fair: true } }]]],
])('%s and back is safe, keeps the tokens increasing, and causes no warning', async (_, versions) => {
  const warnings = captureWarnings('TIDELOCK_OTHER_SETUP');
  const { tokens, ...seen } = await rollOut(withRollback(versions));
  expect([seen, warnings]).toEqual([SAFE, []]);
  expect(tokens).toEqual([...new Set(tokens)].sort((a, b) => a - b));
});

it.each([
  [['old'], ['old', 'new'], 'StaleToken'],
  [['old', 'new'], ['old'], 'StaleToken'],
  [['old', 'new'], ['new'], 'StaleToken'],
  [['new'], ['old', 'new'], 'StaleToken'],
  [['old'], ['new'], 'written'],
])(
  'a late write under %j, after a holder of %j has entered the fence: %s',
  async (first, second, expected) => {
    const clock = manualClock();
    const engine = new Engine({ clock });
    const [locks, fence] = [new Redlock([engine], { clock }), redisFence(engine)];
    const { resources, token } = await locks.acquire(first, 1_000);
    await fence.enter({ resources, token });
    await fence.enter(await clock.advanceUntil(locks.acquire(second)));
    expect(await fence.eval({ resources, token }, "return 'written'", [], []).catch(({ name }) => name)).toBe(
      expected,
    );
  },
);

it('the larger number of permits applies while it is being changed', async () => {
  await using locks = new Redlock([new Engine()]);
  const granted = [];
  for (const permits of [2, 2, 2, 3, 3])
    granted.push((await locks.tryAcquire('api', { permits })) !== undefined);
  expect(granted).toEqual([true, true, false, true, false]);
});
