/** Tests what a cluster node rejects, for clients and for scripts, because it does not serve the key or database. */
import { afterAll, beforeAll, describe, it } from 'vitest';
import type { CompatServer } from '../../../../src/embedded/compat/compat.ts';
import { Cluster } from '../../../../src/embedded/topology/cluster.ts';
import { ClusterConnections, compareClusters } from '../../../support/cluster/two-clusters.ts';
import { freePort } from '../../../support/redis/guarded-server.ts';
import { isInstalled, type Oracle, requireOracle, type ServerName } from '../../../support/redis/oracle.ts';
import { until } from '../../../support/until.ts';

/** This node owns the slots of b and c, but not the slot of a. */
const SLOTS = ['0', '8500'];

const script = (source: string, ...keys: readonly string[]): readonly string[] => [
  'EVAL',
  `return ${source}`,
  `${keys.length}`,
  ...keys,
];

const REQUESTS: Readonly<Record<string, readonly (readonly string[])[]>> = {
  'SORT with BY and GET patterns': [
    'SORT b BY w_*',
    'SORT b BY w_{b}*',
    'SORT b BY *{b}',
    'SORT b BY nosort',
    'SORT b BY {b}*->f GET #',
    'SORT_RO b GET x_*',
    'SORT b GET {b}x_* GET #',
    'SORT {b}q BY {b}w_* LIMIT 0 1 GET x',
  ].map((line) => line.split(' ')),
  'commands that use other databases': [
    'COPY b {b}2 DB 1',
    'SELECT 1',
    'SELECT 0',
    'MOVE b 1',
    'SWAPDB 0 1',
  ].map((line) => line.split(' ')),
  'scripts that access keys of other slots': [
    script("redis.call('GET', 'a')"),
    script("redis.call('GET', 'a')", 'b'),
    script("redis.call('MGET', 'b', 'c')"),
    script("redis.call('MGET', 'b', 'c')", 'b'),
    script("redis.pcall('RENAME', 'b', 'a')"),
    script("redis.call('SORT', 'b', 'BY', 'w_*')", 'b'),
    script("redis.call('SORT', 'b', 'BY', '{b}w_*')", 'b'),
    script("redis.call('COPY', 'b', '{b}2', 'DB', '1')", 'b'),
    script("redis.call('SELECT', '1')"),
    ['EVAL', "#!lua\nreturn { redis.call('GET', 'b'), redis.call('GET', 'c') }", '0'],
  ],
};

const SERVERS: readonly (readonly [CompatServer, ServerName])[] = [
  ['redis-7.0', 'redis-server'],
  ['redis-8.0', 'redis-server-8'],
  ['valkey-8.1', 'valkey-server'],
];

// A new redis-server node replies CLUSTERDOWN for two seconds, so the servers wait concurrently.
for (const [compat, server] of SERVERS)
  describe
    .skipIf(!isInstalled(server))
    .concurrent(`a node that owns half of the slots replies like ${compat} (needs ${server})`, () => {
      let oracle: Oracle;
      let cluster: Cluster;
      let ours: ClusterConnections;
      let theirs: ClusterConnections;

      beforeAll(async () => {
        const settings = ['--cluster-enabled', 'yes', '--cluster-port', String(await freePort())];
        oracle = await requireOracle(settings, { server });
        cluster = await Cluster.start({ masters: 0, compat });
        const { port } = await cluster.addNode();
        theirs = await ClusterConnections.connect([oracle.port]);
        ours = await ClusterConnections.connect([port]);
        for (const side of [ours, theirs]) {
          await side.call([0, 'CONFIG', 'SET', 'cluster-require-full-coverage', 'no']);
          await side.call([0, 'CLUSTER', 'ADDSLOTSRANGE', ...SLOTS]);
          await until('the node to serve its slots', async () =>
            (await side.call([0, 'CLUSTER', 'INFO'])).includes('cluster_state:ok'),
          );
        }
      });

      afterAll(async () => {
        theirs?.close();
        ours?.close();
        await cluster?.close();
        await oracle?.stop();
      });

      it.each(Object.entries(REQUESTS))(
        'gives the same replies for %s',
        { concurrent: false },
        async (_title, requests) => {
          await compareClusters(
            { ours, theirs },
            requests.map((args) => [0, ...args]),
          );
        },
      );
    });
