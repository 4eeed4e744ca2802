/** Deleting unused jobs on a real cluster, where their keys are on other nodes than the index. */
import { Cluster } from 'ioredis';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Redlock } from '../../../../src/redlock.ts';
import { clusterAvailable, startCluster } from '../../../support/redis/redis-cluster.ts';

describe.skipIf(!clusterAvailable)('on a cluster (needs redis-server and redis-cli)', () => {
  it('runs of one old job delete the unused jobs of all nodes, and keep the others', async () => {
    const cluster = await startCluster();
    onTestFinished(() => cluster.stop());
    const client = new Cluster([...cluster.nodes], { keyPrefix: 'app:' });
    onTestFinished(() => client.disconnect());
    const locks = new Redlock([client], { instanceTimeoutMs: 10_000 });
    onTestFinished(() => locks.close());
    const run = (name: string, periodMs: number) => locks.runOnce(name, { periodMs }, () => {});
    await run('hourly', 3_600_000);
    await run('heartbeat', 100);
    await Promise.all(Array.from({ length: 100 }, (_, n) => run(`report {${n % 50}} ${n}`, 100)));
    const listKeysAfterRun = async () => {
      await run('heartbeat', 100);
      return (
        await Promise.all(client.nodes('master').map((node) => node.keys('*lock:[dr]u*report*')))
      ).flat();
    };
    await expect.poll(listKeysAfterRun, { timeout: 120_000 }).toEqual([]);
    expect(await run('hourly', 3_600_000)).toEqual({ ran: false });
  });
});
