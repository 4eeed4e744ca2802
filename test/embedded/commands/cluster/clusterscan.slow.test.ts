/** Tests that CLUSTERSCAN iterates over the keys of all nodes, and compares its replies with Valkey 9. */
import Redis from 'ioredis';
import { expect, it, onTestFinished } from 'vitest';
import { Cluster } from '../../../../src/embedded/topology/cluster.ts';
import { EngineConnection } from '../../../support/commands/differential.ts';
import { freePort } from '../../../support/redis/guarded-server.ts';
import { VALKEY_9 } from '../../../support/redis/newer-server.ts';
import { isInstalled, RawConnection, requireOracle } from '../../../support/redis/oracle.ts';
import { until } from '../../../support/until.ts';

async function start(masters: number): Promise<Cluster> {
  const cluster = await Cluster.start({ masters, replicas: 0, compat: 'valkey-9.1' });
  onTestFinished(() => cluster.close());
  return cluster;
}

it('returns every key of the cluster exactly once as the cursor moves between nodes', async () => {
  const cluster = await start(3);
  const redis = new Redis.Cluster(...cluster.ioredis());
  onTestFinished(() => redis.disconnect());
  const keys = Array.from({ length: 200 }, (_, i) => (i % 2 === 0 ? `key:${i}` : `{same}${i}`));
  for (const key of keys) await redis.set(key, 1);
  const found: string[] = [];
  let cursor = '0';
  let calls = 0;
  do {
    const { engine } = cluster.masterOf(cursor);
    const [next, part] = engine.call('CLUSTERSCAN', cursor, 'COUNT', 7) as [string, string[]];
    found.push(...part);
    cursor = next;
  } while (cursor !== '0' && ++calls < 1000);
  expect(found.toSorted()).toEqual(keys.toSorted());
});

/** Both servers start with the keys a, b and {a}0 to {a}4. */
const REQUESTS =
  `0 SLOT 15495|0 MATCH {a}*|0 MATCH a|x||-1|1|0-{a}|0-{a}-x|0-{a}-0-0|0-{a}-0 SLOT 5|0 SLOT x|0 SLOT 16384|0 SLOT 5 SLOT 6
0 TYPE nosuch|0 COUNT 0|0 COUNT x|0 FOO|0 MATCH|0-{a}-0 SLOT 15495 COUNT 100|0-{a}-0 MATCH {b}* COUNT 100|0-{a}-0 COUNT 100
0-{b}-0 COUNT 100|x-{a}-7 COUNT 100|0-{a}-0 COUNT 100 TYPE list|0-{a}-0 COUNT 100 MATCH {a}[1-3]|0-{a}-0 COUNT 100 MATCH *2`.split(
    /[|\n]/,
  );

it.skipIf(!isInstalled(VALKEY_9))('replies like Valkey (needs valkey-server 9.1)', async () => {
  const settings = ['--cluster-enabled', 'yes', '--cluster-port', String(await freePort())];
  const oracle = await requireOracle(settings, { server: VALKEY_9 });
  onTestFinished(() => oracle.stop());
  const theirs = await RawConnection.connect(oracle.port);
  onTestFinished(() => theirs.close());
  await theirs.call('CLUSTER', 'ADDSLOTSRANGE', '0', '16383');
  await until('the cluster', async () => (await theirs.call('CLUSTER', 'INFO')).includes('cluster_state:ok'));
  const ours = new EngineConnection((await start(1)).nodes[0]!.engine);
  for (const key of ['a', 'b', ...[0, 1, 2, 3, 4].map((i) => `{a}${i}`)]) {
    ours.call(['SET', key, '1']);
    await theirs.call('SET', key, '1');
  }
  const inOrder = (reply: string): string => reply.split('\r\n').toSorted().join(' ');
  for (const request of REQUESTS) {
    const args = ['CLUSTERSCAN', ...request.split(' ')];
    expect(inOrder(ours.call(args)), request).toBe(inOrder(await theirs.call(...args)));
  }
});
