/** Runs tidelock's own locks, fences and typed scripts under the faults of `servers`. */

import { Redis } from 'ioredis';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Engine, manualClock } from '../../../../src/index.ts';
import { servers } from '../../../../src/ioredis.ts';
import { Redlock, redisFence, StaleToken } from '../../../../src/redlock.ts';
import { defineScript } from '../../../../src/scripts.ts';
import { quickSample } from '../../../support/quick-sample.ts';
import { captureWarnings } from '../../../support/warnings.ts';
import { connectIoredis, createNodeRedis, URL, useManualTime } from './clients.ts';

afterEach(() => {
  servers.reset();
  vi.useRealTimers();
});

const FAULTS: Readonly<Record<string, () => unknown>> = {
  'a planned failover': () => servers.failover(URL, { planned: true }),
  'a slow restart': () => servers.restart(URL, { loadingMs: 4_000 }),
  'a restart that loses the settings': () => servers.restart(URL, { settings: 'lost' }),
  'half-open connections': () => servers.silenceConnections(URL),
  'a host that hangs': () => servers.stop(URL, { connect: 'hang' }),
  'a DNS failure': () => servers.stop(URL, { connect: 'ENOTFOUND' }),
  'a lost reply': () => servers.loseReply(URL, { command: 'EVAL' }),
};

const CLIENTS = {
  ioredis: async () => connectIoredis({ retryStrategy: () => 500 }),
  'node-redis': () => createNodeRedis().connect(),
  'an engine': async () => servers.at(URL),
};

const setOwner = defineScript<[key: string, owner: string]>({
  name: 'set-owner',
  source: "return redis.call('SET', KEYS[1], ARGV[1])",
  keys: 1,
});

describe.each(quickSample(Object.entries(CLIENTS), 1))('on %s', (name, connect) => {
  // A network outage doesn't affect calls on the engine.
  const faults = Object.entries(FAULTS).filter(([fault]) => name !== 'an engine' || !/host|DNS/.test(fault));

  it.each(faults)('a lock passes to a rival safely, and its fence holds, despite %s', async (_, inject) => {
    const [clock, warnings] = [useManualTime(), captureWarnings('TIDELOCK_CLOCK')];
    const client = await connect();
    const first = await new Redlock([client], { clock }).acquire('order', { renew: true });
    const fence = redisFence(client);
    await fence.enter(first);
    await inject();
    const lateWrite = fence.eval(first, setOwner, 'owner', 'first').catch(() => {});
    await clock.advanceAsync(5_000);
    await servers.start(URL);

    const other = await connect();
    const granted = new Redlock([other], { clock })
      .acquire('order', { waitMs: 120_000 })
      .then(async (lock) => {
        expect([first.isHeld, lock.token > first.token]).toEqual([false, true]);
        await redisFence(other).enter(lock);
        await redisFence(other).eval(lock, setOwner, 'owner', 'second');
      });
    await clock.advanceAsync(30_000);
    await clock.advanceUntil(Promise.all([granted, first.release()]));

    servers.resume(URL); // ioredis now resends what a half-open connection has swallowed
    await clock.advanceUntil(lateWrite);
    const stale = { resources: first.resources, token: first.token };
    await expect(redisFence(other).eval(stale, setOwner, 'owner', 'first')).rejects.toBeInstanceOf(
      StaleToken,
    );
    expect([servers.at(URL).call('GET', 'owner'), warnings]).toEqual(['second', []]);
  });

  it('a lock is granted and released although both replies are lost', async () => {
    const clock = useManualTime();
    const locks = new Redlock([await connect()], { clock });
    await locks.using('warm', () => {});
    const loseReply = () => servers.loseReply(URL, { key: 'lock:{order}' });
    loseReply();
    await clock.advanceUntil(locks.using('order', { waitMs: 600_000 }, loseReply));
    expect(servers.at(URL).call('EXISTS', 'lock:{order}')).toBe(0);
    expect(() => servers.reset()).not.toThrow();
  });
});

it("a Redlock on a manual clock warns about a server whose keys don't follow that clock", async () => {
  const [clock, warnings] = [manualClock(), captureWarnings('TIDELOCK_CLOCK')];
  await new Redlock([new Engine({ clock: clock.withRate(1.01) })], { clock }).using('order', () => {});
  expect(warnings).toEqual([]);
  await using onRealTime = new Engine();
  const { url, address } = await onRealTime.listen();
  const redis = new Redis(url);
  onTestFinished(() => redis.disconnect());
  await new Redlock([redis], { clock }).using('order', () => {});
  expect(warnings).toEqual([expect.stringContaining(`manual clock, but Redis at ${address}`)]);
});

it("a Redlock on a manual clock names the one server of its quorum that doesn't follow it", async () => {
  const [clock, warnings] = [manualClock(), captureWarnings('TIDELOCK_CLOCK')];
  const clients = [{}, { clock }, { clock }].map((options) => {
    const redis = new Redis(new Engine(options).ioredis());
    onTestFinished(() => redis.disconnect());
    return redis;
  });
  await new Redlock(clients, { clock }).using('order', () => {});
  await Promise.all(clients.map((redis) => redis.ping()));
  expect(warnings).toEqual([expect.stringContaining('instance-1')]);
});
