import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { bytes } from '../../../../src/base/bytes.ts';
import { hashSlotOf } from '../../../../src/base/cluster/hash-slot.ts';
import { Cluster } from '../../../../src/embedded/topology/cluster.ts';
import {
  ClusterConnections,
  type ClusterRequest,
  compareClusters,
} from '../../../support/cluster/two-clusters.ts';
import { clusterAvailable, type RedisCluster, startCluster } from '../../../support/redis/redis-cluster.ts';
import { until } from '../../../support/until.ts';

/** The slot of `{a}` is migrating from SOURCE to TARGET. `{a}here` is still on SOURCE, and `{a}moved` has moved. */
const SLOT = '15495';
const TARGET = 0;
const OTHER = 1;
const SOURCE = 2;
/** The replica of SOURCE. */
const REPLICA = 5;
/** Keys of two other slots of SOURCE. */
const FIRST = 'key:3';
const SECOND = 'key:7';

const START_MIGRATION: readonly ClusterRequest[] = [
  [SOURCE, 'MSET', '{a}here', '1', '{a}moved', '2'],
  [TARGET, 'CLUSTER', 'SETSLOT', SLOT, 'IMPORTING', `<id ${SOURCE}>`],
  [SOURCE, 'CLUSTER', 'SETSLOT', SLOT, 'MIGRATING', `<id ${TARGET}>`],
  [SOURCE, 'DEL', '{a}moved'],
  [TARGET, 'ASKING'],
  [TARGET, 'SET', '{a}moved', '2'],
];

const get = (key: string): string => `return redis.call('GET', '${key}')`;

const ROWS: readonly (readonly [title: string, ...requests: ClusterRequest[]])[] = [
  [
    'the source node replies ASK for keys that have moved',
    [SOURCE, 'GET', '{a}here'],
    [SOURCE, 'GET', '{a}moved'],
    [SOURCE, 'SET', '{a}new', '1'],
    [SOURCE, 'MGET', '{a}here', '{a}here'],
    [SOURCE, 'MGET', '{a}here', '{a}moved'],
    [SOURCE, 'MGET', '{a}moved', '{a}new'],
    [SOURCE, 'MGET', '{a}here', FIRST],
    [SOURCE, 'BLPOP', '{a}list', '1'],
    [SOURCE, 'SORT', '{a}set', 'STORE', '{a}moved'],
    [SOURCE, 'XREAD', 'STREAMS', '{a}stream', '0'],
  ],
  [
    'the target node serves one command after each ASKING',
    [TARGET, 'GET', '{a}moved'],
    [TARGET, 'ASKING'],
    [TARGET, 'GET', '{a}moved'],
    [TARGET, 'GET', '{a}moved'],
    [TARGET, 'ASKING'],
    [TARGET, 'PING'],
    [TARGET, 'GET', '{a}moved'],
    [TARGET, 'ASKING'],
    [TARGET, 'MGET', '{a}here', '{a}moved'],
    [TARGET, 'ASKING'],
    [TARGET, 'MGET', '{a}moved', '{a}moved'],
    [TARGET, 'ASKING'],
    [TARGET, 'GET', '{a}here'],
  ],
  [
    'other nodes redirect to the source node',
    [OTHER, 'GET', '{a}here'],
    [OTHER, 'ASKING'],
    [OTHER, 'GET', '{a}moved'],
    [OTHER, 'READONLY'],
    [OTHER, 'GET', '{a}here'],
    [OTHER, 'READWRITE'],
  ],
  [
    'a redirected command aborts its transaction',
    [SOURCE, 'MULTI'],
    [SOURCE, 'GET', '{a}here'],
    [SOURCE, 'GET', '{a}moved'],
    [SOURCE, 'EXEC'],
    [SOURCE, 'MULTI'],
    [SOURCE, 'GET', '{a}here'],
    [SOURCE, 'EXEC'],
  ],
  [
    'ASKING applies to a whole transaction',
    [TARGET, 'ASKING'],
    [TARGET, 'MULTI'],
    [TARGET, 'GET', '{a}moved'],
    [TARGET, 'GET', '{a}moved'],
    [TARGET, 'EXEC'],
    [TARGET, 'GET', '{a}moved'],
    [TARGET, 'ASKING'],
    [TARGET, 'MULTI'],
    [TARGET, 'GET', '{a}moved'],
    [TARGET, 'DISCARD'],
    [TARGET, 'GET', '{a}moved'],
  ],
  [
    'EXEC checks that all queued keys are in one slot',
    [SOURCE, 'MULTI'],
    [SOURCE, 'GET', FIRST],
    [SOURCE, 'GET', SECOND],
    [SOURCE, 'EXEC'],
    [SOURCE, 'EXEC'],
    [SOURCE, 'MULTI'],
    [SOURCE, 'PING'],
    [SOURCE, 'EXEC'],
  ],
  [
    'scripts are routed by their declared keys',
    [SOURCE, 'EVAL', "return redis.call('GET', KEYS[1])", '1', '{a}here'],
    [SOURCE, 'EVAL', "return redis.call('GET', KEYS[1])", '1', '{a}moved'],
    [SOURCE, 'EVAL', 'return 1', '2', '{a}here', '{a}moved'],
    [SOURCE, 'EVAL', 'return 1', '2', FIRST, SECOND],
    [TARGET, 'EVAL', 'return 1', '1', '{a}here'],
    [TARGET, 'ASKING'],
    [TARGET, 'EVAL', "return redis.call('GET', KEYS[1])", '1', '{a}moved'],
    [SOURCE, 'EVALSHA', '0'.repeat(40), '1', '{a}moved'],
    [SOURCE, 'EVAL', 'return 1', '0'],
  ],
  [
    'scripts can access undeclared keys only if this node serves them',
    [SOURCE, 'EVAL', get('{a}here'), '0'],
    [SOURCE, 'EVAL', get('{a}moved'), '0'],
    [SOURCE, 'EVAL', get('b'), '0'],
    [SOURCE, 'EVAL', `return redis.pcall('GET', 'b').err`, '0'],
    [SOURCE, 'EVAL', `${get(FIRST).replace('return ', '')} ${get(SECOND)}`, '0'],
    [SOURCE, 'EVAL', `${get(SECOND)}`, '1', FIRST],
    [SOURCE, 'EVAL', "return redis.call('SELECT', '1')", '0'],
  ],
  [
    'scripts with a shebang are limited to one slot unless they set allow-cross-slot-keys',
    [SOURCE, 'EVAL', `#!lua\n${get(SECOND)}`, '1', FIRST],
    [SOURCE, 'EVAL', `#!lua\n${get(FIRST)}`, '1', FIRST],
    [SOURCE, 'EVAL', `#!lua\n${get(FIRST).replace('return ', '')} ${get(SECOND)}`, '0'],
    [SOURCE, 'EVAL', `#!lua flags=allow-cross-slot-keys\n${get(SECOND)}`, '1', FIRST],
    [SOURCE, 'EVAL', '#!lua flags=no-cluster\nreturn 1', '0'],
    [SOURCE, 'EVAL', `#!lua flags=no-writes\n${get(SECOND)}`, '1', FIRST],
  ],
  [
    'functions are routed and restricted like scripts',
    [
      SOURCE,
      'FUNCTION',
      'LOAD',
      `#!lua name=lib
       redis.register_function('get', function(keys, args) return redis.call('GET', args[1]) end)
       redis.register_function{function_name='alone', callback=function() return 1 end, flags={'no-cluster'}}`,
    ],
    [SOURCE, 'FCALL', 'get', '1', '{a}here', '{a}here'],
    [SOURCE, 'FCALL', 'get', '1', '{a}moved', '{a}moved'],
    [SOURCE, 'FCALL', 'get', '1', FIRST, SECOND],
    [SOURCE, 'FCALL', 'get', '0', 'b'],
    [SOURCE, 'FCALL', 'alone', '0'],
  ],
  [
    'shard channels are served by the source node',
    [SOURCE, 'SPUBLISH', '{a}channel', 'x'],
    [TARGET, 'SPUBLISH', '{a}channel', 'x'],
    [TARGET, 'ASKING'],
    [TARGET, 'SPUBLISH', '{a}channel', 'x'],
    [OTHER, 'SSUBSCRIBE', '{a}channel'],
    [OTHER, 'PUBLISH', '{a}channel', 'x'],
  ],
  [
    'a replica redirects to its master, but serves reads after READONLY',
    [REPLICA, 'GET', '{a}here'],
    [REPLICA, 'READONLY'],
    [REPLICA, 'GET', '{a}here'],
    [REPLICA, 'GET', '{a}moved'],
    [REPLICA, 'SET', '{a}here', '2'],
    [REPLICA, 'GET', 'b'],
    [REPLICA, 'MULTI'],
    [REPLICA, 'GET', '{a}here'],
    [REPLICA, 'EXEC'],
    [REPLICA, 'MULTI'],
    [REPLICA, 'SET', '{a}here', '2'],
    [REPLICA, 'EXEC'],
    [REPLICA, 'EVAL', "return redis.call('GET', KEYS[1])", '1', '{a}here'],
    [REPLICA, 'EVAL_RO', "return redis.call('GET', KEYS[1])", '1', '{a}here'],
    [REPLICA, 'EVAL', "return redis.call('SET', KEYS[1], '2')", '1', '{a}here'],
    [REPLICA, 'EVAL', "#!lua\nreturn redis.call('GET', KEYS[1])", '1', '{a}here'],
    [REPLICA, 'EVAL', get('b'), '0'],
    [REPLICA, 'READWRITE'],
    [REPLICA, 'GET', '{a}here'],
    [REPLICA, 'SPUBLISH', '{a}channel', 'x'],
    [REPLICA, 'CLUSTER', 'COUNTKEYSINSLOT', SLOT],
    [REPLICA, 'CLUSTER', 'SETSLOT', SLOT, 'STABLE'],
    [REPLICA, 'CLUSTER', 'ADDSLOTS', SLOT],
  ],
  [
    'masters and replicas report the slot map and reject invalid topology changes',
    [TARGET, 'CLUSTER', 'SLOTS'],
    [REPLICA, 'CLUSTER', 'SLOTS'],
    [TARGET, 'CLUSTER', 'REPLICAS', `<id ${REPLICA}>`],
    [TARGET, 'CLUSTER', 'REPLICATE', `<id ${SOURCE}>`],
    [TARGET, 'CLUSTER', 'REPLICATE', `<id ${REPLICA}>`],
    [TARGET, 'CLUSTER', 'SETSLOT', '0', 'MIGRATING', `<id ${REPLICA}>`],
    [REPLICA, 'CLUSTER', 'FORGET', `<id ${SOURCE}>`],
    [TARGET, 'CLUSTER', 'SET-CONFIG-EPOCH', '9'],
    [TARGET, 'CLUSTER', 'FLUSHSLOTS'],
    [TARGET, 'CLUSTER', 'RESET'],
  ],
  [
    'a slot cannot be reassigned while it contains keys',
    [SOURCE, 'CLUSTER', 'COUNTKEYSINSLOT', SLOT],
    [SOURCE, 'CLUSTER', 'GETKEYSINSLOT', SLOT, '10'],
    [TARGET, 'CLUSTER', 'GETKEYSINSLOT', SLOT, '10'],
    [SOURCE, 'CLUSTER', 'SETSLOT', SLOT, 'NODE', `<id ${TARGET}>`],
    [SOURCE, 'CLUSTER', 'SETSLOT', SLOT, 'IMPORTING', `<id ${TARGET}>`],
  ],
];

/** The ports of the three masters, then those of their replicas in the same order. */
async function portsOf({ servers }: RedisCluster): Promise<readonly number[]> {
  const masters = servers.slice(0, 3);
  const replicas = masters.map(async (master) => {
    const id = /[0-9a-f]{40}/.exec(await master.call('CLUSTER', 'MYID'))?.[0] ?? '';
    const readPort = async () => Number(/:(\d+)@/.exec(await master.call('CLUSTER', 'REPLICAS', id))?.[1]);
    await until('the master to hear of its replica', async () => (await readPort()) > 0);
    return readPort();
  });
  return [...masters.map(({ port }) => port), ...(await Promise.all(replicas))];
}

/** Moves an empty slot from OTHER to TARGET, and returns what its blocked and subscribed clients receive. */
async function loseSlot(side: ClusterConnections): Promise<readonly string[]> {
  const slot = String(hashSlotOf(bytes('z')));
  const [waiter, listener] = await Promise.all([side.open(OTHER), side.open(OTHER)]);
  await listener.call('SSUBSCRIBE', '{z}channel');
  waiter.send('BLPOP {z}list 0\r\n');
  await until('the client to wait', async () =>
    (await side.call([OTHER, 'INFO', 'clients'])).includes('blocked_clients:1'),
  );
  await side.call([TARGET, 'CLUSTER', 'SETSLOT', slot, 'IMPORTING', `<id ${OTHER}>`]);
  await side.call([OTHER, 'CLUSTER', 'SETSLOT', slot, 'MIGRATING', `<id ${TARGET}>`]);
  for (const node of [TARGET, OTHER])
    await side.call([node, 'CLUSTER', 'SETSLOT', slot, 'NODE', `<id ${TARGET}>`]);
  const told = [await waiter.read(), await listener.read()];
  waiter.close();
  listener.close();
  return told.map((reply) => side.maskIdsAndPorts(reply));
}

describe.skipIf(!clusterAvailable)(
  'during a slot migration, each node replies like redis-server (needs redis-server and redis-cli)',
  () => {
    let real: RedisCluster;
    let cluster: Cluster;
    let ours: ClusterConnections;
    let theirs: ClusterConnections;

    beforeAll(async () => {
      real = await startCluster();
      cluster = await Cluster.start({ masters: 3, replicas: 1 });
      theirs = await ClusterConnections.connect(await portsOf(real));
      ours = await ClusterConnections.connect(cluster.addresses.map(({ port }) => port));
      await compareClusters({ ours, theirs }, START_MIGRATION);
      await theirs.call([REPLICA, 'READONLY']);
      await until('the replica to have the data', async () => {
        const reply = await theirs.call([REPLICA, 'EXISTS', '{a}here', '{a}moved']);
        return reply === ':1\r\n';
      });
      await theirs.call([REPLICA, 'READWRITE']);
      for (const node of [TARGET, REPLICA])
        await until('all replicas to be listed', async () => {
          const slots = await theirs.call([node, 'CLUSTER', 'SLOTS']);
          return [3, 4, 5].every((replica) => slots.includes(`<id ${replica}>`));
        });
    }, 60_000);

    afterAll(async () => {
      theirs?.close();
      ours?.close();
      await cluster?.close();
      await real?.stop();
    });

    for (const [title, ...requests] of ROWS) it(title, () => compareClusters({ ours, theirs }, requests));

    it('redirections honor cluster-preferred-endpoint-type', async () => {
      const prefer = (type: string): ClusterRequest => [
        ...([OTHER, 'CONFIG', 'SET', 'cluster-preferred-endpoint-type', type] as const),
      ];
      const asked: ClusterRequest = [OTHER, 'GET', '{a}here'];
      await compareClusters({ ours, theirs }, [prefer('unknown-endpoint'), asked, prefer('hostname'), asked]);
      for (const side of [ours, theirs]) {
        await side.call([SOURCE, 'CONFIG', 'SET', 'cluster-announce-hostname', 'source.example']);
        await until('the node to know the name', async () =>
          (await side.call([OTHER, 'CLUSTER', 'NODES'])).includes('source.example'),
        );
        // Redis leaves a replica out until it has heard of its replication offset.
        await until(
          'the node to list all six',
          async () => (await side.call([OTHER, 'CLUSTER', 'SLOTS'])).match(/^\$40/gm)?.length === 6,
        );
      }
      await compareClusters({ ours, theirs }, [asked, [OTHER, 'CLUSTER', 'SLOTS'], prefer('ip'), asked]);
    });

    it('blocked and subscribed clients are notified when their slot moves to another node', async () => {
      const [here, there] = await Promise.all([ours, theirs].map(loseSlot));
      expect(here).toEqual(there);
    });
  },
);
