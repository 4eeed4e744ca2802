import { afterAll, beforeAll, describe, it } from 'vitest';
import { Cluster } from '../../../src/embedded/topology/cluster.ts';
import {
  ClusterConnections,
  type ClusterRequest,
  compareClusters,
} from '../../support/cluster/two-clusters.ts';
import { freePort } from '../../support/redis/guarded-server.ts';
import { type Oracle, oracleAvailable, requireOracle } from '../../support/redis/oracle.ts';

/** Parses one request per line, all addressed to the single node. */
function requests(text: string): readonly ClusterRequest[] {
  const lines = text.split('\n').map((line) => line.trim());
  return lines.filter((line) => line !== '').map((line) => [0, ...line.split(' ').map(withoutQuotes)]);
}

function withoutQuotes(arg: string): string {
  return arg === "''" ? '' : arg;
}

const STEPS: readonly (readonly [title: string, text: string])[] = [
  [
    'starts with no slots assigned',
    `CLUSTER SLOTS
     CLUSTER SHARDS
     CLUSTER NODES
     CLUSTER INFO
     SET a 1
     MGET a b
     PING
     CLUSTER COUNTKEYSINSLOT 1
     CLUSTER LINKS
     INFO cluster`,
  ],
  [
    'rejects invalid slots without changing any assignment',
    `CLUSTER ADDSLOTS 1 1
     CLUSTER ADDSLOTS 16384
     CLUSTER ADDSLOTS x
     CLUSTER ADDSLOTS 1 -1
     CLUSTER ADDSLOTSRANGE 5 3
     CLUSTER ADDSLOTSRANGE 1
     CLUSTER ADDSLOTSRANGE 1 2 3
     CLUSTER ADDSLOTSRANGE 6 8 7 9
     CLUSTER DELSLOTS 1
     CLUSTER DELSLOTSRANGE 1 3
     CLUSTER SLOTS`,
  ],
  [
    'assigns and releases slots',
    `CLUSTER ADDSLOTS 1 2 5
     CLUSTER ADDSLOTS 2
     CLUSTER ADDSLOTSRANGE 7 9 11 12
     CLUSTER SLOTS
     CLUSTER DELSLOTS 1 1
     CLUSTER DELSLOTS 1
     CLUSTER DELSLOTSRANGE 7 8
     CLUSTER SLOTS
     CLUSTER FLUSHSLOTS
     CLUSTER SLOTS`,
  ],
  [
    'rejects invalid CLUSTER SETSLOT requests',
    `CLUSTER ADDSLOTS 1
     CLUSTER SETSLOT x
     CLUSTER SETSLOT 1 x
     CLUSTER SETSLOT 99999 stable
     CLUSTER SETSLOT 1 foo bar
     CLUSTER SETSLOT 1 node x
     CLUSTER SETSLOT 1 importing x
     CLUSTER SETSLOT 2 importing x
     CLUSTER SETSLOT 2 migrating x
     CLUSTER SETSLOT 1 migrating x
     CLUSTER SETSLOT 1 migrating <id 0>
     CLUSTER SETSLOT 2 importing <id 0>
     CLUSTER SETSLOT 1 stable
     CLUSTER SETSLOT 1 stable x
     CLUSTER SETSLOT 2 node <id 0>
     CLUSTER SLOTS
     CLUSTER FLUSHSLOTS`,
  ],
  [
    'rejects commands that refer to unknown nodes or invalid addresses',
    `CLUSTER REPLICAS x
     CLUSTER REPLICAS <id 0>
     CLUSTER SLAVES <id 0>
     CLUSTER FORGET x
     CLUSTER FORGET <id 0>
     CLUSTER REPLICATE x
     CLUSTER REPLICATE <id 0>
     CLUSTER COUNT-FAILURE-REPORTS x
     CLUSTER COUNT-FAILURE-REPORTS <id 0>
     CLUSTER MEET x 1
     CLUSTER MEET 127.0.0.1 x
     CLUSTER MEET 127.0.0.1 99999
     CLUSTER MEET 127.0.0.1 1 x
     CLUSTER MEET 127.0.0.1 1 2 3
     CLUSTER FAILOVER
     CLUSTER FAILOVER x
     CLUSTER FAILOVER FORCE
     CLUSTER FAILOVER FORCE x
     CLUSTER MYID x
     CLUSTER NOPE
     CLUSTER NODES`,
  ],
  [
    'accepts CLUSTER SET-CONFIG-EPOCH only once',
    `CLUSTER SET-CONFIG-EPOCH -1
     CLUSTER SET-CONFIG-EPOCH x
     CLUSTER SET-CONFIG-EPOCH 3
     CLUSTER SET-CONFIG-EPOCH 4
     CLUSTER BUMPEPOCH
     CLUSTER SAVECONFIG
     CLUSTER RESET x
     CLUSTER RESET HARD x`,
  ],
  [
    'announces the configured hostname, IP address and ports',
    `CLUSTER ADDSLOTS 1
     CONFIG SET cluster-announce-hostname a_b
     CONFIG SET cluster-announce-hostname ${'a'.repeat(256)}
     CONFIG SET cluster-preferred-endpoint-type hostname
     CLUSTER SLOTS
     CLUSTER SHARDS
     CONFIG SET cluster-announce-hostname node.example
     CLUSTER SLOTS
     CLUSTER SHARDS
     CLUSTER NODES
     CONFIG SET cluster-preferred-endpoint-type unknown-endpoint
     CLUSTER SLOTS
     CLUSTER SHARDS
     CONFIG SET cluster-preferred-endpoint-type ip
     CONFIG SET cluster-announce-ip 10.1.2.3 cluster-announce-port 7777 cluster-announce-bus-port 8888
     CLUSTER SLOTS
     CLUSTER SHARDS
     CLUSTER NODES
     CONFIG SET cluster-announce-port 0 cluster-announce-bus-port 0 cluster-announce-hostname ''
     CONFIG SET cluster-announce-ip 127.0.0.1
     CLUSTER NODES
     CLUSTER FLUSHSLOTS`,
  ],
  [
    'rejects commands that need several databases or keys of any slot',
    `SELECT 0
     SELECT 1
     SELECT x
     MOVE a 1
     SWAPDB 0 1
     SORT_RO a BY w_*
     ASKING
     READONLY
     READWRITE`,
  ],
];

describe.skipIf(!oracleAvailable)(
  'a single cluster node replies like redis-server (needs redis-server)',
  () => {
    let oracle: Oracle;
    let cluster: Cluster;
    let ours: ClusterConnections;
    let theirs: ClusterConnections;

    beforeAll(async () => {
      const settings = ['--cluster-enabled', 'yes', '--cluster-port', String(await freePort())];
      oracle = await requireOracle([...settings, '--cluster-announce-ip', '127.0.0.1']);
      cluster = await Cluster.start({ masters: 0 });
      const { port } = await cluster.addNode();
      theirs = await ClusterConnections.connect([oracle.port]);
      ours = await ClusterConnections.connect([port]);
    });

    afterAll(async () => {
      theirs?.close();
      ours?.close();
      await cluster?.close();
      await oracle?.stop();
    });

    it.each(STEPS)('%s', async (_title, text) => {
      await compareClusters({ ours, theirs }, requests(text));
    });
  },
);
