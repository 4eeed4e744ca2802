/** Compares the per-slot statistics of a tidelock node with those of Valkey. */
import { expect, it, onTestFinished } from 'vitest';
import { Cluster } from '../../../../src/embedded/topology/cluster.ts';
import { EngineConnection, splitRequests } from '../../../support/commands/differential.ts';
import { freePort } from '../../../support/redis/guarded-server.ts';
import { NEWER_SERVERS } from '../../../support/redis/newer-server.ts';
import { isInstalled, RawConnection, requireOracle } from '../../../support/redis/oracle.ts';
import { until } from '../../../support/until.ts';

const REQUESTS = splitRequests(
  `CLUSTER SLOT-STATS | CLUSTER SLOT-STATS SLOTSRANGE 0 1 | CLUSTER SLOT-STATS SLOTSRANGE 1 0 | CLUSTER SLOT-STATS SLOTSRANGE 0 16384
   CLUSTER SLOT-STATS SLOTSRANGE x 1 | CLUSTER SLOT-STATS SLOTSRANGE 0 | CLUSTER SLOT-STATS ORDERBY key-count
   CLUSTER SLOT-STATS ORDERBY key-count DESC LIMIT 1 | CLUSTER SLOT-STATS ORDERBY key-count LIMIT 0
   CLUSTER SLOT-STATS ORDERBY key-count LIMIT x | CLUSTER SLOT-STATS ORDERBY foo LIMIT 1
   CLUSTER SLOT-STATS ORDERBY key-count FOO | CLUSTER SLOT-STATS FOO key-count | SET a 1 | SET b 1 | SET {a}x 1
   CLUSTER SLOT-STATS ORDERBY key-count LIMIT 3 | CLUSTER SLOT-STATS ORDERBY key-count LIMIT 3 ASC | HELLO 3
   CLUSTER SLOT-STATS ORDERBY key-count LIMIT 3 DESC | CLUSTER COUNTKEYSINSLOT 15495 | CLUSTER FLUSHSLOT 15495 FOO
   CLUSTER FLUSHSLOT x | CLUSTER FLUSHSLOT 15495 SYNC | CLUSTER COUNTKEYSINSLOT 15495 | DBSIZE`,
);

const [valkey] = NEWER_SERVERS.filter(({ server }) => server === 'valkey-server');

it.skipIf(!isInstalled('valkey-server'))(
  'reports slot statistics and flushes slots like Valkey (needs valkey-server)',
  async () => {
    const settings = ['--cluster-enabled', 'yes', '--cluster-port', String(await freePort())];
    const oracle = await requireOracle(settings, { server: 'valkey-server' });
    onTestFinished(() => oracle.stop());
    const cluster = await Cluster.start({ masters: 1, replicas: 0, compat: valkey?.compat ?? 'valkey-9.1' });
    onTestFinished(() => cluster.close());
    const ours = new EngineConnection(cluster.nodes[0]!.engine);
    const theirs = await RawConnection.connect(oracle.port);
    await theirs.call('CLUSTER', 'ADDSLOTSRANGE', '0', '16383');
    await until('the cluster', async () =>
      (await theirs.call('CLUSTER', 'INFO')).includes('cluster_state:ok'),
    );
    for (const request of REQUESTS) {
      const args = request.split(' ');
      const [actual, expected] = [ours.call(args), await theirs.call(...args)];
      if (args[0] !== 'HELLO') expect(actual, request).toBe(expected);
    }
    theirs.close();
  },
);
