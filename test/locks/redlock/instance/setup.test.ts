import { expect, it } from 'vitest';
import { Redlock, type RedlockOptions } from '../../../../src/redlock.ts';
import {
  advanceTime,
  advanceUntilSettled,
  flushPending,
  quorumFixture,
} from '../../../support/redlock/quorum.ts';
import { captureWarnings } from '../../../support/warnings.ts';

let prefixCount = 0;

/** Each test has its own prefix, because a warning is printed once per process. */
function fixture() {
  const { trueClock, nodes } = quorumFixture(5);
  const prefix = `setup-${++prefixCount}:`;
  const warnings = captureWarnings();
  const use = async (locks: Redlock) => {
    const { value } = await advanceUntilSettled(
      trueClock,
      locks.using('job', { waitMs: 100_000 }, () => locks),
      500,
    );
    await advanceTime(trueClock, 1_000, 1_000);
    expect(value).toBe(locks);
    return locks;
  };
  const start = (servers: readonly number[], options: RedlockOptions = {}, suffix = '') => {
    const instances = servers.map((index) => nodes[index]!.instance);
    const renamed = instances.map((instance) => ({ ...instance, name: instance.name + suffix }));
    return use(new Redlock(renamed, { world: trueClock, prefix, spareAfterMs: 0, ...options }));
  };
  const reconnect = async () => {
    for (const node of nodes) node.reconnect();
    await flushPending();
  };
  const inspect = () => new Redlock([nodes[0]!.instance], { world: trueClock, prefix }).inspect('job');
  return {
    trueClock,
    start,
    use,
    inspect,
    reconnect,
    warnings: () => [...warnings],
  };
}

it.each([
  [{}, { maxTtlMs: 60_000 }, 'a maxTtlMs of 60000 instead of 10000'],
  [{ maxTtlMs: 60_000 }, {}, 'a maxTtlMs of 10000 instead of 60000'],
])('a client with %j warns once when one with %j starts beside it', async (first, second, text) => {
  const { start, use, warnings } = fixture();
  const running = await start([0], first);
  await start([0], second);
  await use(await use(running));
  expect(warnings()).toEqual([expect.stringMatching(`${text}.* its own prefix`)]);
});

it.each([
  ['a maxTtlMs', [0], { maxTtlMs: 60_000 }, [0]],
  ['a quorum', [0, 1, 2, 3, 4], {}, [0, 1, 2]],
])("there is no warning about %s that isn't used any more", async (_, oldServers, options, servers) => {
  const { trueClock, start, use, reconnect, warnings } = fixture();
  await (await start(oldServers, options)).close();
  if (servers.length > 1) await advanceTime(trueClock, 10_000, 10_000);
  const locks = await start(servers);
  await reconnect();
  await use(locks);
  expect(warnings()).toEqual([]);
});

it.each<[string, readonly number[], RedlockOptions, string]>([
  ['one of the servers alone', [0], {}, ''],
  ['the same servers in another order', [2, 0, 1], {}, ''],
  ['the same servers under other names', [0, 1, 2], {}, '.internal'],
  ['other options', [0, 1, 2], { restart: 'disk', clockRateBound: 0.05, maxTtlMs: 10_000 }, ''],
  ['no grace period', [0, 1, 2], { restart: 'nothing', maxTtlMs: 60_000 }, ''],
])('there is no warning beside a client with %s', async (_, servers, options, suffix) => {
  const { start, use, reconnect, warnings } = fixture();
  const running = await start([0, 1, 2]);
  await start(servers, options, suffix);
  await reconnect();
  await use(running);
  expect(warnings()).toEqual([]);
});

it('there is no warning beside a client that only inspects locks', async () => {
  const { start, use, inspect, warnings } = fixture();
  const running = await start([0], { maxTtlMs: 60_000 });
  await inspect();
  await use(running);
  expect(warnings()).toEqual([]);
});
