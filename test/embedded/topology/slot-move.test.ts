import Redis from 'ioredis';
import { afterEach, describe, expect, it } from 'vitest';
import { Cluster } from '../../../src/embedded/topology/cluster.ts';
import { RawConnection } from '../../support/wire/raw-connection.ts';

const closing: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close();
});

const KEYS = ['{a}1', '{a}2', '{a}3', '{a}4'];

/** Starts a cluster with four keys in the slot of `{a}`, and picks a target for that slot. */
async function start() {
  const cluster = await Cluster.start({ masters: 3, replicas: 1, clock: 'manual' });
  closing.push(() => cluster.close());
  const from = cluster.masterOf('a');
  const [to = from] = cluster.nodes.filter((node) => node !== from && node.role === 'master');
  const redis = new Redis.Cluster(...cluster.ioredis());
  closing.push(() => redis.disconnect());
  for (const key of KEYS) await redis.set(key, key, 'PX', 60_000);
  return { cluster, from, to, redis };
}

describe('cluster.moveSlot()', () => {
  it('can pause halfway, while clients are served with ASK and TRYAGAIN', async () => {
    const { cluster, from, to, redis } = await start();
    const move = cluster.moveSlot('a', to);
    expect(await move.keys(2)).toBe(2);
    expect([from, to].map(({ engine }) => engine.call('DBSIZE'))).toEqual([2, 2]);
    expect(await Promise.all(KEYS.map((key) => redis.get(key)))).toEqual(KEYS);
    const raw = await RawConnection.connect(from.port);
    closing.push(() => raw.close());
    expect(await raw.call('GET', '{a}4')).toBe(`-ASK 15495 127.0.0.1:${to.port}\r\n`);
    expect(await raw.call('MGET', ...KEYS)).toMatch(/^-TRYAGAIN /);
  });

  it('finish() moves the slot, its keys and their TTLs to the target and its replicas', async () => {
    const { cluster, from, to, redis } = await start();
    const move = cluster.moveSlot(15_495, to);
    await move.finish();
    expect(cluster.masterOf('a')).toBe(to);
    expect([from, to].map(({ engine }) => engine.call('DBSIZE'))).toEqual([0, 4]);
    expect(to.engine.call('PTTL', '{a}1')).toBe(60_000);
    expect(await redis.mget(...KEYS)).toEqual(KEYS);
    const views = cluster.nodes.map(({ engine }) => JSON.stringify(engine.call('CLUSTER', 'SLOTS')));
    expect(new Set(views).size).toBe(1);
    await cluster.failover(to);
    expect(await redis.mget(...KEYS)).toEqual(KEYS);
  });

  it('a key that moves in its last millisecond still expires', async () => {
    const { cluster, from, to } = await start();
    from.engine.call('PEXPIRE', '{a}1', 10);
    cluster.advance(10);
    await cluster.moveSlot('a', to).finish();
    cluster.advance(2);
    expect(to.engine.call('EXISTS', '{a}1')).toBe(0);
  });

  it('cancel() returns the moved keys to the source', async () => {
    const { cluster, from, to } = await start();
    const move = cluster.moveSlot('a', to);
    await move.keys(3);
    await move.cancel();
    expect(cluster.masterOf('a')).toBe(from);
    expect([from, to].map(({ engine }) => engine.call('DBSIZE'))).toEqual([4, 0]);
  });

  it("redirects a client that is blocked on one of the slot's keys", async () => {
    const { cluster, to, redis } = await start();
    const waiting = redis.blpop('{a}list', 0);
    await new Promise((resolve) => setImmediate(resolve));
    await cluster.moveSlot('a', to).finish();
    // The client's only connection to that node is now blocked.
    to.engine.call('RPUSH', '{a}list', 'x');
    expect(await waiting).toEqual(['{a}list', 'x']);
  });

  it('throws if the target is the owner or a replica, or the slot is out of range', async () => {
    const { cluster, from } = await start();
    const replica = cluster.nodes.find(({ role }) => role === 'replica') ?? from;
    expect(() => cluster.moveSlot('a', from)).toThrow(/already the owner/);
    expect(() => cluster.moveSlot('a', replica)).toThrow();
    expect(() => cluster.moveSlot(16_384, from)).toThrow(RangeError);
  });
});
