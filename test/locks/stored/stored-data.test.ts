/**
 * What released lock clients have left in Redis and in a database must stay usable. The clients themselves wrote these
 * fixtures, on redis-server 7.0. Their counters were first raised far above the clock, so that only the stored data can
 * explain a larger fencing token. Add an entry for a new format, and never regenerate one.
 */
import { describe, expect, it, onTestFinished } from 'vitest';
import { Engine, manualClock } from '../../../src/index.ts';
import DropIn from '../../../src/node-redlock.ts';
import { Redlock, redisFence, StaleToken, transactionFence } from '../../../src/redlock.ts';
import { readProjectFile } from '../../support/project-files.ts';
import { openSqlite } from '../redlock/fence/transaction/sqlite.ts';

interface StoredKey {
  readonly key: string;
  readonly value: string | Readonly<Record<string, string>>;
  /** Whether `value` maps members to scores, instead of being a hash. */
  readonly isSortedSet?: boolean;
  readonly expiresAtMs?: number;
}

interface Fixture {
  readonly name: string;
  readonly savedAtMs: number;
  readonly servers: readonly (readonly StoredKey[])[];
  /** The last fencing token of `job`. */
  readonly token: number;
  readonly dropInToken?: number;
  /** Transfers the lock on `export`. */
  readonly ticket?: string;
}

const HOUR_MS = 3_600_000;
const OPTIONS = { quarantineNewServers: false } as const;
const FIXTURES: readonly Fixture[] = JSON.parse(readProjectFile(new URL('redis-keys.json', import.meta.url)));
const fixtureOf = (name: string) => FIXTURES.find((each) => each.name === name)!;
const withKey = (name: string) =>
  FIXTURES.filter(({ servers }) => servers[0]!.some(({ key }) => key === name));

function store(engine: Engine, keys: readonly StoredKey[]): void {
  for (const { key, value, isSortedSet, expiresAtMs } of keys) {
    if (typeof value === 'string') engine.call('SET', key, value);
    else if (isSortedSet)
      for (const [member, score] of Object.entries(value)) engine.call('ZADD', key, score, member);
    else engine.call('HSET', key, ...Object.entries(value).flat());
    if (expiresAtMs !== undefined) engine.call('PEXPIREAT', key, expiresAtMs);
  }
}

/** Starts servers with the fixture's keys, as after a restart. `settle` waits out their grace period. */
function restore({ servers, savedAtMs }: Fixture, isWanted = (_key: string) => true) {
  const clock = manualClock({ startMs: savedAtMs });
  const engines = servers.map((keys) => {
    const engine = new Engine({ clock });
    store(
      engine,
      keys.filter(({ key }) => isWanted(key)),
    );
    return engine;
  });
  const locks = new Redlock(engines, { ...OPTIONS, waitMs: HOUR_MS / 4 });
  const settle = async <T>(call: Promise<T>): Promise<T> => {
    let isSettled = false;
    const settled = call.finally(() => (isSettled = true));
    settled.catch(() => {});
    for (let ms = 0; ms < HOUR_MS / 4 && !isSettled; ms += 500) await clock.advanceAsync(500);
    return settled;
  };
  onTestFinished(() => settle(locks.close()));
  return { clock, engines, engine: engines[0]!, locks, settle };
}

describe('fencing tokens continue above the stored counter', () => {
  it.each(FIXTURES)('of $name', async (fixture) => {
    const { locks, settle } = restore(fixture);
    expect(await settle(locks.using('job', ({ token }) => token))).toBeGreaterThan(fixture.token);
  });

  it.each([
    ['0.1.0-third', 'until', 'each'],
    ['0.5.0', 'since', '0'],
    ['0.16.0', 'replaces', 'a'.repeat(40)],
  ])('of %s, if its record also has the field %s with the value %s', async (name, field, value) => {
    const { engine, locks, settle } = restore(fixtureOf(name));
    engine.call('HSET', 'lock:record', field, value);
    expect(await settle(locks.using('job', ({ token }) => token))).toBeGreaterThan(fixtureOf(name).token);
  });

  it.each(withKey('tidelock:record'))('of the drop-in of $name', async (fixture) => {
    const { engines, settle } = restore(fixture);
    const dropIn = new DropIn(engines, { ...OPTIONS, retryCount: -1 });
    expect((await settle(dropIn.acquire(['job'], 5_000))).token).toBeGreaterThan(fixture.dropInToken!);
  });

  it('but not without it', async () => {
    const { locks, settle } = restore(fixtureOf('0.16.0'), () => false);
    expect(await settle(locks.using('job', ({ token }) => token))).toBeLessThan(fixtureOf('0.16.0').token);
  });
});

it.each(withKey('lock:due:{report}'))(
  'a job that $name has run only runs again in its next period',
  async (fixture) => {
    const { clock, locks, settle } = restore(fixture);
    const run = async () => (await settle(locks.runOnce('report', { periodMs: HOUR_MS }, () => {}))).ran;
    await settle(locks.using('job', () => {}));
    expect(await run()).toBe(false);
    clock.advance(HOUR_MS);
    expect(await run()).toBe(true);
  },
);

it.each(withKey('lock:run:{report}'))('lastRun reports a run that $name has recorded', async (fixture) => {
  const { locks, settle } = restore(fixture);
  expect(await settle(locks.lastRun('report'))).toMatchObject({ outcome: 'succeeded', attempt: 1 });
});

it.each(withKey('lock:{export}'))('a ticket of $name can be adopted, but only once', async (fixture) => {
  const { engine, locks, settle } = restore(fixture, () => false);
  await settle(locks.using('job', () => {}));
  store(
    engine,
    fixture.servers[0]!.filter(({ key }) => key === 'lock:{export}'),
  );
  expect(await settle(locks.adopt(fixture.ticket!, ({ resources }) => resources))).toEqual(['export']);
  await expect(settle(locks.adopt(fixture.ticket!))).rejects.toThrow('adopted before');
});

it.each(withKey('fence:{job}'))(
  "a fence's mark of $name rejects a smaller token, and admits a larger one",
  async (fixture) => {
    const { engine, locks, settle } = restore(fixture);
    const fence = redisFence(engine);
    const stale = restore(fixture, () => false);
    const lock = await stale.settle(stale.locks.acquire('job'));
    await lock.release();
    await expect(fence.enter(lock)).rejects.toBeInstanceOf(StaleToken);
    const token = await settle(locks.using('job', (later) => fence.enter(later).then(() => later.token)));
    expect(engine.call('GET', 'fence:{job}')).toBe(String(token));
  },
);

it("the fence's table of 0.12 rejects a smaller token, and admits a larger one", async () => {
  const { glue, select } = openSqlite();
  await select(`DROP TABLE tidelock_fences; ${readProjectFile(new URL('fence-table.sql', import.meta.url))}`);
  const fence = transactionFence(glue);
  const stale = restore(fixtureOf('0.12.0'), () => false);
  const lock = await stale.settle(stale.locks.acquire('job'));
  await lock.release();
  await expect(fence.enter(lock)).rejects.toBeInstanceOf(StaleToken);

  const { locks, settle } = restore(fixtureOf('0.12.0'));
  await using later = await settle(locks.acquire('job'));
  const entry = await fence.enter(later);
  expect(await entry.transaction(async () => 'written')).toBe('written');
  expect(await select('SELECT token FROM tidelock_fences')).toEqual([{ token: later.token }]);
});
