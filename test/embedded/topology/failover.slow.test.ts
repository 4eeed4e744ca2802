import Redis from 'ioredis';
import { afterEach, describe, expect, it } from 'vitest';
import { Cluster } from '../../../src/embedded/topology/cluster.ts';
import type { ClusterNode } from '../../../src/embedded/topology/cluster-node.ts';
import type { ClusterOptions } from '../../../src/embedded/topology/cluster-option.ts';

const closing: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close();
});

async function start(options?: ClusterOptions): Promise<Cluster> {
  const cluster = await Cluster.start({ masters: 3, replicas: 1, clock: 'manual', ...options });
  closing.push(() => cluster.close());
  return cluster;
}

function replicaOf(cluster: Cluster, master: ClusterNode): ClusterNode {
  const [replica] = cluster.replicasOf(master);
  if (replica === undefined) throw new Error('no replica');
  return replica;
}

describe('a cluster replica', () => {
  it("appears in CLUSTER SLOTS, and receives its master's data", async () => {
    const cluster = await start();
    const master = cluster.masterOf('a');
    master.engine.call('SET', 'a', '1');
    expect(replicaOf(cluster, master).engine.call('GET', 'a')).toBe('1');
    const slots = master.engine.call('CLUSTER', 'SLOTS') as unknown[][];
    expect(slots.map((range) => range.length)).toEqual([4, 4, 4]);
  });

  it('serves ioredis reads with scaleReads', async () => {
    const cluster = await start();
    cluster.masterOf('a').engine.call('SET', 'a', '1');
    const [nodes, options] = cluster.ioredis();
    const redis = new Redis.Cluster(nodes, { ...options, scaleReads: 'slave' });
    closing.push(() => redis.disconnect());
    expect(await redis.get('a')).toBe('1');
    await redis.set('a', '2');
    expect(await redis.get('a')).toBe('2');
  });

  it('lags by the time passed to lag()', async () => {
    const cluster = await start();
    const master = cluster.masterOf('a');
    const replica = replicaOf(cluster, master);
    replica.lag(200);
    master.engine.call('SET', 'a', '1');
    cluster.advance(100);
    expect(replica.engine.call('GET', 'a')).toBeNull();
    cluster.advance(100);
    expect(replica.engine.call('GET', 'a')).toBe('1');
  });
});

describe('a cluster failover', () => {
  it('preserves the shard ID', async () => {
    const cluster = await start();
    const shardsOf = (): readonly unknown[] =>
      cluster.nodes.map(({ engine }) => engine.call('CLUSTER', 'MYSHARDID'));
    const before = shardsOf();
    expect(before).toEqual([...before.slice(0, 3), ...before.slice(0, 3)]);
    expect([new Set(before).size, before[0]]).toEqual([3, expect.stringMatching(/^[0-9a-f]{40}$/)]);
    await cluster.failover(cluster.masterOf('a'));
    expect(shardsOf()).toEqual(before);
  });

  it('triggered by failover() with loseLastMs discards the most recent writes', async () => {
    const cluster = await start();
    const old = cluster.masterOf('a');
    old.engine.call('SET', 'a', 'old');
    cluster.advance(100);
    old.engine.call('SET', 'a', 'new');
    cluster.advance(20);
    const next = await cluster.failover(old, { loseLastMs: 50 });
    expect(cluster.masterOf('a')).toBe(next);
    expect(next.engine.call('GET', 'a')).toBe('old');
    expect([old.role, old.engine.call('GET', 'a')]).toEqual(['replica', 'old']);
  });

  it('happens automatically when a master is killed, and clients recover', async () => {
    const cluster = await start();
    const redis = new Redis.Cluster(...cluster.ioredis());
    closing.push(() => redis.disconnect());
    await redis.set('a', '1');
    const old = cluster.masterOf('a');
    await old.kill();
    cluster.advance(5000);
    expect(cluster.masterOf('a')).not.toBe(old);
    expect(await redis.get('a')).toBe('1');
    await old.restart({ memory: 'lost' });
    expect([old.role, old.engine.call('GET', 'a')]).toEqual(['replica', '1']);
  });

  it('can go back to the old master as soon as it has restarted', async () => {
    const cluster = await start();
    const old = cluster.masterOf('a');
    await old.kill();
    cluster.advance(5000);
    const next = cluster.masterOf('a');
    await old.restart();
    expect(cluster.replicasOf(next)).toEqual([old]);
    expect(await cluster.failover(next)).toBe(old);
  });

  it('is not needed if the master restarts before the other nodes notice', async () => {
    const cluster = await start();
    const master = cluster.masterOf('a');
    const redis = new Redis.Cluster(...cluster.ioredis());
    closing.push(() => redis.disconnect());
    await redis.set('a', '1');
    await master.restart();
    expect(master.role).toBe('master');
    expect(await redis.get('a')).toBe('1');
  });

  it.each(['over TCP', 'without a socket'])(
    'is transparent to an ioredis client with default settings %s',
    async (way) => {
      const cluster = await start({ clock: 'real' });
      const redis =
        way === 'over TCP' ? new Redis.Cluster(cluster.addresses) : new Redis.Cluster(...cluster.ioredis());
      closing.push(() => redis.disconnect());
      await redis.set('a', '1');
      await cluster.masterOf('a').kill();
      expect(await redis.get('a')).toBe('1');
    },
  );

  it('is deterministic for a given seed', async () => {
    const run = async (): Promise<readonly string[]> => {
      const cluster = await start({ seed: 7, replicas: 2 });
      const history: string[] = [];
      await cluster.masterOf('a').kill();
      for (let i = 0; i < 20; i++) {
        cluster.advance(100);
        history.push(cluster.nodes.map(({ id, role }) => `${id} ${role}`).join('\n'));
      }
      return history;
    };
    const first = await run();
    expect(new Set(first).size).toBe(2);
    expect(await run()).toEqual(first);
  });

  it('triggered by CLUSTER FAILOVER loses no write', async () => {
    const cluster = await start();
    const old = cluster.masterOf('a');
    const replica = replicaOf(cluster, old);
    old.engine.call('SET', 'a', '1');
    replica.engine.call('CLUSTER', 'FAILOVER');
    await Promise.resolve();
    cluster.advance(200);
    expect(cluster.masterOf('a')).toBe(replica);
    expect(replica.engine.call('GET', 'a')).toBe('1');
  });

  it('replaces a partitioned master, which rejects requests until it rejoins as a replica', async () => {
    const cluster = await start();
    const old = cluster.masterOf('a');
    for (const node of cluster.nodes) if (node !== old) cluster.cut(old, node);
    cluster.advance(3000);
    const next = cluster.masterOf('a');
    expect([next === old, old.role]).toEqual([false, 'master']);
    const client = new Redis(old.port, old.host);
    closing.push(() => client.disconnect());
    await expect(client.set('a', '1')).rejects.toThrow('CLUSTERDOWN The cluster is down');
    cluster.heal();
    cluster.advance(2000);
    expect([cluster.masterOf('a') === next, old.role]).toEqual([true, 'replica']);
  });

  it('does not happen when only the replica is partitioned', async () => {
    const cluster = await start();
    const master = cluster.masterOf('a');
    const replica = replicaOf(cluster, master);
    for (const node of cluster.nodes) if (node !== replica) cluster.cut(replica, node);
    master.engine.call('SET', 'a', '1');
    cluster.advance(5000);
    expect(replica.role).toBe('replica');
    expect(replica.engine.call('GET', 'a')).toBeNull();
    cluster.heal();
    expect(replica.engine.call('GET', 'a')).toBe('1');
  });
});
