/** The drop-in when Redis is slow, restarts or is behind a proxy, on engines with a manual clock. */
import { createHash } from 'node:crypto';
import { Cluster, Redis } from 'ioredis';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { InternalInstance } from '../../../src/client/internal-instance.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import Redlock, { ExecutionError, Lock } from '../../../src/node-redlock.ts';
import { dropInFixture } from '../../support/redlock/drop-in.ts';
import {
  advanceTime,
  advanceUntilSettled,
  DriftingWorld,
  flushPending,
  type LinkBehaviour,
} from '../../support/redlock/quorum.ts';

describe.each([1, 3])('a release on %i servers', (count) => {
  async function released(passage: (nowMs: number) => LinkBehaviour, how: 'using' | 'release') {
    const { trueClock, nodes, pod, everywhere } = dropInFixture(count);
    const redlock = pod();
    const disturb = async () => {
      for (const node of nodes) node.linkBehaviour = () => passage(trueClock.monotonicMs());
      return 'done';
    };
    const release = async () => {
      const lock = await redlock.acquire(['a'], 60_000);
      await disturb();
      return (await lock.release()) && 'done';
    };
    const { value } = await advanceUntilSettled(
      trueClock,
      how === 'using' ? redlock.using(['a'], 60_000, disturb) : release(),
      100,
    );
    return { value, isFree: everywhere('EXISTS', 'a').every((found) => found === 0) };
  }

  it.each<[string, (nowMs: number) => LinkBehaviour]>([
    ['takes 5 s', () => ({ requestDelayMs: 5_000 })],
    ['is refused for a second', (nowMs) => (nowMs < 1_000 ? { fault: 'refused' } : {})],
  ])('frees the lock without an error even if the request %s', async (_, passage) => {
    for (const how of ['using', 'release'] as const)
      expect(await released(passage, how)).toEqual({ value: 'done', isFree: true });
  });

  it.each(['refused', 'request-lost'] as const)(
    'makes release() reject, but not using(), if every request fails with %s',
    async (fault) => {
      expect((await released(() => ({ fault }), 'using')).value).toBe('done');
      expect((await released(() => ({ fault }), 'release')).value).toBeInstanceOf(ExecutionError);
    },
  );

  it('makes using() reject if the lock was lost', async () => {
    const { pod, everywhere } = dropInFixture(count);
    await expect(pod().using(['a'], 60_000, async () => everywhere('DEL', 'a'))).rejects.toThrow(
      ExecutionError,
    );
  });
});

it("doesn't write a lock's key back after a server restart if another process has released that lock", async () => {
  const { trueClock, node, pod } = dropInFixture();
  const { resources, value, expiration } = await pod().acquire(['a'], 120_000);
  await new Lock(pod(), resources, value, [], expiration).release();
  node.restartWith('kept');
  node.reconnect();
  await advanceTime(trueClock, 5_000, 500);
  expect(node.engine.call('EXISTS', 'a')).toBe(0);
});

it("doesn't overwrite a sorted set that one of three servers stores under the lock's name", async () => {
  const { trueClock, node, pod } = dropInFixture(3);
  node.engine.call('ZADD', 'a', 1, 'member');
  const lock = await pod().acquire(['a'], 10_000);
  await advanceTime(trueClock, 100, 20);
  await (await lock.extend(10_000)).release();
  await flushPending();
  expect(node.engine.call('ZRANGE', 'a', 0, -1)).toEqual(['member']);
});

it('does not extend a Lock that was rebuilt from its fields while the server is unreachable', async () => {
  const { trueClock, node, pod } = dropInFixture();
  const { resources, value, expiration } = await pod().acquire(['a'], 60_000);
  const rebuilt = new Lock(pod({ retryCount: 1 }), resources, value, [], expiration);
  node.linkBehaviour = () => ({ fault: 'refused' });
  const extended = await advanceUntilSettled(trueClock, rebuilt.extend(120_000), 50);
  expect(extended.value).toBeInstanceOf(ExecutionError);
  expect(node.engine.call('PTTL', 'a')).toBeLessThanOrEqual(60_000);
});

describe('behind a proxy that chooses the shard by the first key', () => {
  const hashOf = (key = '') => createHash('md5').update(key).digest().readUInt8();

  function proxied(shards: number) {
    const { trueClock, nodes } = dropInFixture(shards);
    const proxy: InternalInstance = {
      name: 'proxy',
      isEngine: true,
      evaluate: (script, keys, ...rest) =>
        nodes[hashOf(keys[0]) % shards]?.instance.evaluate(script, keys, ...rest),
    };
    const client = { ...proxy, [Symbol.for('tidelock.world')]: trueClock };
    const names = Array.from({ length: 60 }, (_, index) => `order:${index}`);
    const isBesideRecord = (name: string) => hashOf(name) % shards === hashOf('tidelock:record') % shards;
    return { nodes, redlock: new Redlock([client]), names, isBesideRecord };
  }

  it("acquire throws a sharding error for a name on another shard than tidelock's metadata key, and leaves no lock", async () => {
    const { nodes, redlock, names, isBesideRecord } = proxied(3);
    // Names on the record's shard come first, and must not convince the client that there is only one.
    for (const name of names.filter(isBesideRecord))
      await redlock.using([name], 1_000, async () => {}).catch(() => {});
    for (const name of names.filter((each) => !isBesideRecord(each))) {
      await expect(redlock.acquire([name], 1_000)).rejects.toThrow('a proxy in front of several shards');
      expect(nodes.map(({ engine }) => engine.call('EXISTS', name))).toEqual([0, 0, 0]);
    }
  });

  it('acquire rejects, and releases the lock, if the check for several shards gets no answer', async () => {
    const { trueClock, node, pod } = dropInFixture();
    node.linkBehaviour = (script) => (script === 'touch' ? { fault: 'refused' } : {});
    const acquired = await advanceUntilSettled(trueClock, pod({ retryCount: 0 }).acquire(['a'], 60_000), 50);
    expect(acquired.value).toBeInstanceOf(ExecutionError);
    expect(node.engine.call('EXISTS', 'a')).toBe(0);
  });

  it('acquire tries again if the lock expires during the check for several shards', async () => {
    const { trueClock, node, pod } = dropInFixture();
    node.linkBehaviour = (script) => {
      if (script === 'touch' && trueClock.monotonicMs() < 100) trueClock.advance(1_500);
      return {};
    };
    const { value } = await advanceUntilSettled(trueClock, pod().acquire(['a'], 1_000), 50);
    expect((value as Lock).expiration).toBeGreaterThan(trueClock.nowMs());
    expect(node.engine.call('GET', 'a')).toBe((value as Lock).value);
  });

  it('works behind several shards with allowShardingProxy', async () => {
    const { redlock, names } = proxied(3);
    const locks = await Promise.all(
      names.map((name) => redlock.acquire([name], 1_000, { allowShardingProxy: true })),
    );
    expect(locks.map(({ resources }) => resources[0])).toEqual(names);
  });

  it('checks only once whether the proxy has several shards, however many acquire calls are concurrent', async () => {
    const { nodes, redlock, names } = proxied(1);
    for (const name of names.slice(0, 8)) await redlock.acquire([name], 1_000);
    await Promise.all(names.slice(8).map((name) => redlock.acquire([name], 1_000)));
    expect(nodes[0]?.receivedScriptNames.filter((script) => script === 'touch').length).toBeLessThanOrEqual(
      names.length + 32,
    );
  });

  it('grants locks if the proxy has only one shard, and stops checking for more shards after a few locks', async () => {
    const { nodes, redlock, names } = proxied(1);
    for (const name of names) await redlock.using([name], 1_000, async () => {});
    expect(nodes[0]?.receivedScriptNames.filter((script) => script === 'touch')).toHaveLength(9 + 32);
  });
});

it("suggests tidelock/ioredis when given a fake client that doesn't run scripts", async () => {
  const client = { evalsha: async () => 1, eval: async () => 1 };
  await expect(new Redlock([client], { retryCount: 0 }).acquire(['a'], 1_000)).rejects.toMatchObject({
    cause: { message: expect.stringMatching(/unexpected answer: 1\. .* fake .* tidelock\/ioredis/) },
  });
});

it('waits for a client that is reconnecting, as redlock does', async () => {
  const { trueClock, node } = dropInFixture();
  const connectionError = () =>
    trueClock.monotonicMs() < 4_000 ? new Error('connect ECONNREFUSED') : undefined;
  node.linkBehaviour = () => ({ requestDelayMs: Math.max(0, 4_000 - trueClock.monotonicMs()) });
  const client = { ...node.instance, connectionError, [Symbol.for('tidelock.world')]: trueClock };
  const { value } = await advanceUntilSettled(
    trueClock,
    new Redlock([client], { retryCount: 0 }).acquire(['a'], 10_000),
    100,
  );
  expect(value).toBeInstanceOf(Lock);
});

describe.each([1, 3])('a first attempt that %i servers grant too late for its TTL', (count) => {
  /** The retry can overtake the release, for example if the server hasn't cached the release script yet. */
  async function acquireWith(release: LinkBehaviour) {
    const { trueClock, nodes } = dropInFixture(count);
    const world = new DriftingWorld(trueClock);
    const clients = nodes.map(({ instance }) => ({ ...instance, [Symbol.for('tidelock.world')]: world }));
    const redlock = new Redlock(clients, { retryCount: 0 });
    await advanceUntilSettled(trueClock, redlock.acquire(['other'], 10_000));
    // Stall the process once: time passes, but no timer fires before the reply is read.
    const stallsMs = [130];
    for (const node of nodes)
      node.linkBehaviour = (script) => {
        world.step(stallsMs.pop() ?? 0);
        return script === 'release' ? release : {};
      };
    const { value } = await advanceUntilSettled(trueClock, redlock.acquire(['a'], 120), 5);
    return value instanceof Lock ? 'acquired' : String(value.cause);
  }

  it('is released and then retried', async () => {
    expect(await acquireWith({ requestDelayMs: 20 })).toBe('acquired');
  });

  it('is reported as too late, not as held by another client, if its release request is lost', async () => {
    expect(await acquireWith({ fault: 'request-lost' })).toContain('the answers came too late for its TTL');
  });
});

it("redlock 4's extend and unlock report a lost lock to their callbacks", async () => {
  const { pod, everywhere } = dropInFixture();
  const lock = await pod().lock('a', 60_000);
  everywhere('SET', 'a', 'another holder');
  const errors = [
    await new Promise((resolve) => lock.extend(60_000, resolve)),
    await new Promise((resolve) => lock.unlock(resolve)),
  ];
  expect(errors).toMatchObject([{ name: 'LockError' }, { name: 'LockError' }]);
  expect(everywhere('GET', 'a')).toEqual(['another holder']);
});

it('a client with only callbacks, such as node-redis 3, grants no lock if it reports an error', async () => {
  const fail = (_: unknown, callback: (error: Error, reply: unknown) => void) =>
    callback(new Error('READONLY'), null);
  const client = { internal_send_command() {}, eval: fail, evalsha: fail };
  await expect(new Redlock([client], { retryCount: 0 }).acquire(['a'], 1_000)).rejects.toThrow(
    ExecutionError,
  );
});

it('clients with different key prefixes each keep their own, unless one of them is a Cluster', async () => {
  const engines = [new Engine(), new Engine()];
  const clients = engines.map((engine, index) => new Redis({ ...engine.ioredis(), keyPrefix: `${index}:` }));
  onTestFinished(() => clients.forEach((client) => void client.disconnect()));
  const lock = await new Redlock(clients).acquire(['a'], 60_000);
  expect(engines.map((engine, index) => engine.call('GET', `${index}:a`))).toEqual([lock.value, lock.value]);
  const cluster = new Cluster([], { keyPrefix: 'other:', lazyConnect: true });
  await expect(new Redlock([...clients, cluster]).acquire(['a'], 60_000)).rejects.toThrow(
    'the same keyPrefix',
  );
});

it('using() resolves if its release ran twice, because the client resent it after a reconnect', async () => {
  const { node, pod } = dropInFixture();
  const resending = (instance: InternalInstance): InternalInstance => ({
    ...instance,
    evaluate: (script, ...rest) => {
      if (script.name === 'unlock') {
        instance.evaluate(script, ...rest);
        node.reconnect();
      }
      return instance.evaluate(script, ...rest);
    },
  });
  expect(await pod({}, resending).using(['a'], 1_000, async () => 'done')).toBe('done');
  expect(node.receivedScriptNames.filter((name) => name === 'release').length).toBeGreaterThan(2);
});
