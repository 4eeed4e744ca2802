/** Redis 8 counts the bytes of an atomic slot migration as replication, although the importing node has never been a replica. */
import { Cluster } from 'ioredis';
import { expect, it, onTestFinished } from 'vitest';
import { slotOf } from '../../../../src/client/transport/key-slot.ts';
import { Redlock } from '../../../../src/redlock.ts';
import { findOnPath } from '../../../support/installed.ts';
import { freePort } from '../../../support/redis/guarded-server.ts';
import { RedisProcess } from '../../../support/redis/redis-process.ts';
import { until } from '../../../support/until.ts';

const HOST = '127.0.0.1';

async function startNode() {
  const bus = String(await freePort());
  const server = await RedisProcess.start(
    ['--cluster-enabled', 'yes', '--cluster-port', bus],
    'redis-server-8.8',
  );
  onTestFinished(() => server.stop());
  return { server, bus };
}

it.skipIf(findOnPath('redis-server-8.8') === undefined)(
  'a node that has imported unused slots grants locks on them at once (needs redis-server-8.8)',
  async () => {
    const [source, added] = [await startNode(), await startNode()];
    await source.server.call('CLUSTER', 'ADDSLOTSRANGE', '0', '16383');
    // The import must raise the added node's epoch, as a promotion would. It doesn't if that is the highest already.
    await source.server.call('CLUSTER', 'SET-CONFIG-EPOCH', '1');
    await added.server.call('CLUSTER', 'MEET', HOST, String(source.server.port), source.bus);
    for (const { server } of [source, added])
      await until('the cluster to form', async () =>
        /state:ok.*known_nodes:2/s.test(await server.call('CLUSTER', 'INFO')),
      );
    const cluster = new Cluster([{ host: HOST, port: source.server.port }]);
    onTestFinished(() => cluster.disconnect());
    const locks = new Redlock([cluster]);
    await locks.using('{f}', () => {});

    const slots = [slotOf('{f}'), slotOf('{b}')].map(String);
    await added.server.call('CLUSTER', 'MIGRATION', 'IMPORT', ...slots);
    await until('the slot to move', async () => (await source.server.call('GET', '{b}')).includes('MOVED'));
    await new Promise((resolve) => cluster.refreshSlotsCache(resolve));
    expect(await locks.using('{b}', { waitMs: 5_000 }, () => 'granted')).toBe('granted');
    await locks.close();
  },
);
