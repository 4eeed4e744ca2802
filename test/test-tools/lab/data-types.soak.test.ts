/** The lab gives a lock the same verdict in every data type. The lock in a string is the control. */

import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import {
  type BasicLock,
  type ClientAdapter,
  checkHistory,
  type Fault,
  hashHistory,
  type LabAdapter,
  type LockEntryReader,
  type Plan,
  planner,
  planOf,
  run,
  search,
} from '../../../src/lab.ts';
import { buildRunFacts } from '../../../src/test-tools/lab/check/facts/run-facts.ts';
import { sampleCases } from '../../support/effort.ts';
import {
  type LockDesign,
  lockIn,
  readWriteLockIn,
  STORAGES,
  type StorageName,
  semaphoreInSortedSet,
} from '../../support/lab/lock-in-type.ts';
import { runSuite } from '../../support/lab/suite-outcome.ts';

const TYPES = Object.keys(STORAGES) as StorageName[];
const COLLECTIONS = TYPES.filter((type) => type !== 'string');
const SEEDS = 8;

const listFailures = async (adapter: LabAdapter<BasicLock>, options = {}) =>
  Object.keys((await runSuite(adapter, { seeds: SEEDS, ...options })).errors);
const withoutReadEntry = ({ readEntry: _, ...adapter }: ClientAdapter<BasicLock>) => adapter;
const pasteLastLine = (warning = '') => new Function(`return { ${warning.split('\n').at(-1)} }`)();
const lockWithoutResourceInKey = () =>
  withAcquire(withoutReadEntry(lockIn('set')), (lock, request) =>
    lock.acquire({ ...request, resource: request.resource.toUpperCase() }),
  );

function withAcquire(
  adapter: ClientAdapter<BasicLock>,
  acquire: (
    lock: BasicLock,
    request: Parameters<BasicLock['acquire']>[0],
  ) => ReturnType<BasicLock['acquire']>,
): ClientAdapter<BasicLock> {
  const startOn: typeof adapter.startOn = (context) => {
    const lock = adapter.startOn(context);
    return { ...lock, acquire: (request) => acquire(lock, request) };
  };
  return { ...adapter, startOn };
}

const TWO_HOLDERS = ['exclusion', 'deadline', 'linearizable'];

describe.each<[string, LockDesign, readonly string[]]>([
  ['is correct', {}, []],
  ['has a timely heartbeat', { heartbeatTtls: 1 / 3 }, []],
  ['has a fixed TTL', { fixedTtlMs: 30_000 }, []],
  ['has a late heartbeat', { heartbeatTtls: 1.2 }, TWO_HOLDERS],
  ['acquires a taken lock', { bug: 'acquires a taken lock' }, TWO_HOLDERS],
  ['releases without a check', { bug: 'releases without a check', fixedTtlMs: 30_000 }, TWO_HOLDERS],
  [
    'renews without a check',
    { bug: 'renews without a check' },
    ['exclusion', 'deadline', 'orphans', 'linearizable'],
  ],
  ['sets no TTL', { bug: 'sets no TTL' }, ['orphans']],
  ['never reloads its script', { bug: 'never reloads its script' }, ['progress']],
  ['hides that its script is gone', { bug: 'never reloads its script, and hides the error' }, ['progress']],
])('a lock that %s', (name, design, expected) => {
  it.each(sampleCases(TYPES, 1, name))(`fails ${expected.join(', ') || 'nothing'} in a %s`, async (type) => {
    expect(await listFailures(lockIn(type, design))).toEqual(expected);
  });
});

it.each(TYPES)(
  'an abandoned lock in a %s fails `orphans` if its renewal has removed the TTL',
  async (type) => {
    const plan = planOf({
      instances: 1,
      clients: 1,
      workload: { rounds: 1, ttlMs: 5_000, extends: 1, abandons: 1 },
    });
    const history = await run({
      seed: 1,
      plan,
      adapter: lockIn(type, { bug: 'removes the TTL when it renews' }),
    });
    expect(checkHistory(history).violations.map(({ promise }) => promise)).toEqual(['orphans']);
  },
);

/** Repeats a fault on each server in turn, while the clients keep the lock busy. */
function planWith(fault: object, changes: Parameters<typeof planOf>[0] = {}) {
  const { instances = 3 } = changes;
  const faults = Array.from({ length: 6 }, (_, index) => ({
    ...fault,
    node: `i${1 + (index % instances)}`,
    atMs: 700 * (index + 1),
  })) as Fault[];
  const workload = { rounds: 25, thinkMs: 200, workMs: 600, extends: 0.5, abandons: 0.2, overruns: 0.1 };
  return planOf({ instances, workload, faults, ...changes });
}

describe.each<[string, Plan, string]>([
  ['restarts with all data', planWith({ kind: 'crash', forMs: 50, losesMs: 0 }), 'key-expired'],
  ['restarts without data', planWith({ kind: 'crash', forMs: 50, losesMs: 'all' }), 'back'],
  ['restarts without recent writes', planWith({ kind: 'crash', forMs: 50, losesMs: 300 }), 'back'],
  ['old snapshots', planWith({ kind: 'snapshot', forMs: 50, agoMs: 300, losesShare: 0.5 }), 'back'],
  ['slow starts', planWith({ kind: 'slow-start', forMs: 50, agoMs: 300 }), 'back'],
  ['flushes', planWith({ kind: 'flush' }), 'flush'],
  ['evictions', planWith({ kind: 'evict' }), 'key-evicted'],
  ['clock jumps', planWith({ kind: 'clock-step', byMs: 400 }), 'key-expired'],
  ['failovers', planWith({ kind: 'failover', lagMs: 300 }), 'failover'],
  ['failbacks', planWith({ kind: 'failback', lagMs: 300 }), 'failover'],
  [
    'Sentinel',
    planWith({ kind: 'failover', lagMs: 300 }, { topology: 'sentinel', instances: 1 }),
    'failover',
  ],
  [
    'a cluster',
    planWith({ kind: 'failover', lagMs: 300 }, { topology: 'cluster', instances: 1 }),
    'failover',
  ],
])('with %s', (_, plan, endReason) => {
  const level = plan.topology === 'cluster' && {
    sockets: { client: 'ioredis' as const, compiled: new Map() },
  };
  const observe = async (type: StorageName) => {
    const history = await run({ seed: 1, plan, adapter: lockIn(type), ...level });
    const keys = [...buildRunFacts(history).keyLifetimes.values()].flat();
    return {
      keys: keys.map((key) => `${key.owner} ${key.instance} ${key.fromUs}-${key.untilUs} ${key.endReason}`),
      violations: checkHistory(history).violations.map(({ sentence }) => sentence),
    };
  };

  it('the keys and violations in each data type equal those in a string', async () => {
    const expected = await observe('string');
    expect(expected.keys).toContainEqual(expect.stringContaining(endReason));
    for (const type of COLLECTIONS) expect(await observe(type), type).toEqual(expected);
  });
});

it('a lock in a string has the history that it had in 0.13', async () => {
  // With constant latency, many events tie, so one more scheduled expiry would change their order.
  const network = { leastUs: 500, mostUs: 500, lossShare: 0, jitterShare: 0 };
  const plan = planOf({ network, workload: { thinkMs: 0, extends: 1 } });
  expect(hashHistory(await run({ seed: 1, plan, adapter: lockIn('string') }))).toBe(
    '2dbf2b186baa1b798bd579176c409187a16f8fdd4ac7836487d6449bfed9c2d9',
  );
});

describe('a semaphore in a sorted set', () => {
  const readScore =
    (toExpiry: (score: number, ttlMs: number) => unknown): LockEntryReader =>
    (key, { name, value, ttlMs }) => ({
      resource: key.slice('lock:'.length),
      holder: name,
      expiresAtMs: toExpiry(Number(value), ttlMs) as number,
    });
  const withTimestamps = semaphoreInSortedSet({ score: 'now', lifeMs: 'ARGV[2]' });
  const withoutExtend = { space: { instances: [1], habits: ['overruns', 'abandons'] } };

  it('passes with deadlines as scores, and skips the guarantees of a mutex', async () => {
    const { errors, skipped } = await runSuite(semaphoreInSortedSet(), { seeds: SEEDS });
    expect(errors).toEqual({});
    expect([skipped.exclusion, skipped.linearizable]).toEqual(Array(2).fill('not for this kind of lock'));
    expect(skipped).not.toHaveProperty('permits');
  });

  it('passes with timestamps as scores', async () => {
    const readEntry = readScore((score, ttlMs) => score + ttlMs);
    expect(await listFailures({ ...withTimestamps, readEntry }, withoutExtend)).toEqual([]);
  });

  it('fails `permits` if it admits one holder too many', async () => {
    expect(await listFailures(semaphoreInSortedSet({ limit: 3 }))).toEqual(['permits']);
  });

  it.each<[string, Parameters<typeof readScore>[0], string]>([
    ['takes a timestamp for a deadline', (score) => score, 'had already passed'],
    ['returns seconds', (score) => score / 1_000, 'had already passed'],
    ['returns no expiresAtMs', () => undefined, 'must return a number as expiresAtMs'],
    ['returns NaN', () => Number.NaN, 'must return a number as expiresAtMs'],
    ['returns a string', String, 'must return a number as expiresAtMs'],
    ['throws', () => JSON.parse('{'), 'SyntaxError'],
  ])('fails every test if readEntry %s', async (_, toExpiry, message) => {
    const { errors } = await runSuite({ ...withTimestamps, readEntry: readScore(toExpiry) }, { seeds: 1 });
    expect(Object.values(errors).map(String)).toEqual(Array(16).fill(expect.stringContaining(message)));
  });
});

describe('a read-write lock', () => {
  const readEntry = STORAGES['hash field'].readEntry;

  describe.each([
    ['a string and a set', { writer: 'string', readers: 'set' }],
    ['two hashes', { writer: 'hash field', readers: 'hash field' }],
  ] as const)('in %s', (_, types) => {
    it('passes', async () => {
      const { errors, skipped } = await runSuite({ ...readWriteLockIn(types), readEntry }, { seeds: SEEDS });
      expect(errors).toEqual({});
      expect(skipped).not.toHaveProperty('readers-writers');
    });

    it("isn't blamed for a crashed reader that others keep in Redis across a failover", async () => {
      // The failover comes after the last renewal, and the key expires during the pause.
      const faults: Fault[] = [
        ...[300, 600, 900].map((atMs) => ({ kind: 'kill', node: 'c1', atMs, forMs: 10 }) as const),
        ...['c1', 'c2', 'c3'].map((node) => ({ kind: 'pause', node, atMs: 6_000, forMs: 2_000 }) as const),
        { kind: 'failover', node: 'i1', atMs: 6_100, lagMs: 0 },
      ];
      const plan = planOf({ instances: 1, faults, workload: { rounds: 40, thinkMs: 100, workMs: 400 } });
      const history = await run({ seed: 1, plan, adapter: { ...readWriteLockIn(types), readEntry } });
      const keys = [...buildRunFacts(history).keyLifetimes.values()].flat();
      expect(keys.some(({ fromUs, untilUs }) => untilUs - fromUs > 5_000_000)).toBe(true);
      const { violations } = checkHistory(history);
      expect(violations.filter(({ promise }) => promise === 'orphans')).toEqual([]);
    });

    it('fails if a writer ignores the readers', async () => {
      const adapter = { ...readWriteLockIn(types, { ignoresReaders: true }), readEntry };
      expect(await listFailures(adapter)).toEqual(['readers-writers']);
    });
  });

  it.each([
    ['readers', { writer: 'string', readers: 'hash field' }, "didn't recognise any reader"],
    ['writers', { writer: 'hash field', readers: 'set' }, "didn't recognise any key"],
  ] as const)("isn't tested with %s that the adapter doesn't recognise", async (_, types, message) => {
    const { errors } = await runSuite(readWriteLockIn(types), { seeds: SEEDS });
    expect(errors['readers-writers']?.message).toContain(message);
  });

  it.each(['set', 'hash field'] as const)(
    'gets a readEntry line that finds its readers in a %s',
    async (readers) => {
      const adapter = readWriteLockIn({ writer: 'string', readers });
      const { exclusion } = (await runSuite(adapter, { seeds: 3 })).errors;
      const { errors, skipped } = await runSuite(
        { ...adapter, ...pasteLastLine(exclusion?.message) },
        { seeds: 3 },
      );
      expect(errors).toEqual({});
      expect(skipped).not.toHaveProperty('readers-writers');
    },
  );

  it("isn't blamed for an unrelated set, even if readReader accepts every key", async () => {
    const onGrant = "redis.call('SADD', 'seen:' .. string.sub(KEYS[1], 6), ARGV[1])";
    const adapter = readWriteLockIn({ writer: 'string', readers: 'set' }, { onGrant });
    const { errors } = await runSuite(adapter, { seeds: SEEDS });
    const headlines = new Set(Object.values(errors).map(({ message }) => message.split(',')[0]));
    expect([...headlines]).toEqual(["The adapter for my-lock didn't recognise any reader"]);
  });
});

describe('`progress`', () => {
  it.each([
    ['recognised', lockIn('set', { bug: 'never reloads its script' })],
    ['unknown', withoutReadEntry(lockIn('set', { bug: 'never reloads its script' }))],
  ])('names the error of a lock that stays dead, if its keys are %s', async (_, adapter) => {
    const { errors } = await runSuite(adapter, { seeds: 1 });
    expect(errors.progress?.message).toMatch(/never acquires a lock again.*NOSCRIPT/);
  });

  it('fails a lock with a long TTL that stays dead', async () => {
    const adapter = lockIn('string', { bug: 'never reloads its script', fixedTtlMs: 600_000 });
    expect(await listFailures(adapter, { seeds: 1 })).toEqual(['progress']);
  });

  it('passes a circuit breaker that stays open for ten minutes', async () => {
    const adapter = lockIn('string', { circuitBreakerMs: 600_000 });
    expect(
      await listFailures(adapter, { seeds: 11, space: { instances: [1], ttlMs: [200, 30_000] } }),
    ).toEqual([]);
  });
});

describe("a lock whose keys the adapter doesn't recognise", () => {
  it.each<[string, LockDesign]>([
    ['only a TTL', {}],
    ['a heartbeat', { heartbeatTtls: 1 / 3 }],
    ['a TTL of an hour', { fixedTtlMs: 3_600_000 }],
  ])('fails the suite without being blamed for a bug, if it has %s', async (_, design) => {
    const { errors } = await runSuite(withoutReadEntry(lockIn('hash field', design)), { seeds: SEEDS });
    expect(errors.exclusion?.message).toMatch(/^The adapter for my-lock didn't recognise any key/);
  });

  it("skips what needs its keys, if they don't contain the resource", async () => {
    const outcome = await runSuite(lockWithoutResourceInKey(), { seeds: SEEDS });
    expect(outcome.warnings[0]).toMatch(/lock:R1 \(set\).*readEntry/s);
    expect(outcome.errors).toEqual({});
    for (const guarantee of ['exclusion', 'linearizable', 'deadline', 'orphans'])
      expect(outcome.skipped[guarantee]).toBe("not checked: the adapter didn't recognise the lock's keys");
    expect(outcome.printed).toMatch(/^Checked for my-lock: settles, progress, clean$/m);
    expect(outcome.summary).toContain('only partly tested');
  });

  it('still fails for two holders', async () => {
    const adapter = withoutReadEntry(lockIn('set', { bug: 'acquires a taken lock' }));
    expect(await listFailures(adapter)).toEqual(['exclusion', 'linearizable']);
  });

  it("isn't reported as keeping `exclusion` in a tally", async () => {
    const adapter = withoutReadEntry(lockIn('set'));
    const { tally } = await search({
      adapter,
      planOf: planner(fc, { instances: [1], faults: [] }),
      seeds: 2,
    });
    expect(tally.promises.filter(({ outcome }) => outcome === 'kept').map(({ promise }) => promise)).toEqual([
      'settles',
      'progress',
      'clean',
    ]);
  });

  it.each([
    ['hash', lockIn('hash value')],
    ['hash', lockIn('hash field')],
    ['set', lockIn('set')],
    ['zset', semaphoreInSortedSet()],
  ])('gets an error that names its %s, with a readEntry line that works', async (type, adapter) => {
    const { errors } = await runSuite(withoutReadEntry(adapter), { seeds: 1 });
    expect(errors.exclusion?.message).toContain(`it wrote lock:r1 (${type}).`);
    const outcome = await runSuite(
      { ...withoutReadEntry(adapter), ...pasteLastLine(errors.exclusion?.message) },
      { seeds: 3 },
    );
    expect(outcome.errors).toEqual({});
    expect(outcome.summary).toContain('passed');
  });

  it('gets that line even if it rejects short TTLs', async () => {
    const adapter = withAcquire(withoutReadEntry(lockIn('set')), (lock, request) =>
      request.ttlMs < 5_000 ? Promise.reject(new RangeError('the TTL is too short')) : lock.acquire(request),
    );
    const { errors } = await runSuite(adapter, { seeds: 1, space: { instances: [1], ttlMs: [5_000] } });
    expect(errors.exclusion?.message).toContain('readEntry: (key');
  });

  it("gets an annotation on GitHub, if they don't contain the resource", async () => {
    using write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    await runSuite(lockWithoutResourceInKey(), { seeds: 1 }, { GITHUB_ACTIONS: 'true' });
    expect(write).toHaveBeenCalledWith(
      expect.stringMatching(/^::warning title=Incomplete lock test::.*readEntry/),
    );
  });
});
