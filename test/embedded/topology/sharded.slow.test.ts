import Redis from 'ioredis';
import { createCluster } from 'redis';
import { afterEach, describe, expect, it } from 'vitest';
import { Cluster } from '../../../src/embedded/topology/cluster.ts';

const closing: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close();
});

/** Moves the slot of the channel to another master. */
async function moveChannel(cluster: Cluster): Promise<void> {
  const from = cluster.masterOf('a');
  const [to = from] = cluster.nodes.filter((node) => node.role === 'master' && node !== from);
  await cluster.moveSlot('a', to).finish();
}

describe('a shard channel subscription survives a slot migration', () => {
  it.each(['over TCP', 'without a socket'])('with ioredis %s', async (way) => {
    const cluster = await Cluster.start({ masters: 3, replicas: 1 });
    closing.push(() => cluster.close());
    const [nodes, options] = way === 'over TCP' ? [cluster.addresses, {}] : cluster.ioredis();
    const redis = new Redis.Cluster(nodes, { ...options, shardedSubscribers: true });
    closing.push(() => redis.disconnect());
    const received: string[] = [];
    redis.on('smessage', (_channel: string, message: string) => received.push(message));
    await redis.ssubscribe('{a}news');
    await redis.spublish('{a}news', 'before');
    await expect.poll(() => received).toEqual(['before']);
    await moveChannel(cluster);
    // The client discovers the move with its next request for that slot.
    await redis.set('a', '1');
    await expect.poll(() => redis.spublish('{a}news', 'after')).toBe(1);
    await expect.poll(() => received).toContain('after');
  });

  it('with node-redis', async () => {
    const cluster = await Cluster.start({ masters: 3, replicas: 1 });
    closing.push(() => cluster.close());
    const redis = createCluster(cluster.nodeRedis());
    redis.on('error', () => {});
    await redis.connect();
    closing.push(() => redis.destroy());
    const received: string[] = [];
    await redis.sSubscribe('{a}news', (message) => received.push(message));
    await redis.sPublish('{a}news', 'before');
    await expect.poll(() => received).toEqual(['before']);
    await moveChannel(cluster);
    await expect.poll(() => redis.sPublish('{a}news', 'after')).toBe(1);
    await expect.poll(() => received).toContain('after');
  });
});
