/** Runs the lock contract tests on redis-server, with each client and version in peerDependencies. */
import { afterAll, beforeAll, describe } from 'vitest';
import { type ClientFixture, lockContract } from '../locks/contract/locks.ts';
import { sampleCases } from '../support/effort.ts';
import { type Oracle, oracleAvailable, RawConnection, requireOracle } from '../support/redis/oracle.ts';
import { CLIENT_ROWS, type OpenClient } from './client-version.ts';
import { clusterOfOne } from './cluster-of-one.ts';
import { FORWARDING_WRAPPERS, wrapRows } from './wrapper.ts';

const WRAPPED_ROWS = wrapRows(CLIENT_ROWS, FORWARDING_WRAPPERS);

describe.skipIf(!oracleAvailable)('locks over redis-server (needs redis-server)', () => {
  let plain: Oracle;
  let cluster: Oracle;
  beforeAll(async () => {
    plain = await requireOracle();
    cluster = await clusterOfOne();
  });
  afterAll(() => Promise.all([plain.stop(), cluster.stop()]));

  for (const { title, isCluster, open } of [...sampleCases(CLIENT_ROWS, 8), ...sampleCases(WRAPPED_ROWS, 3)])
    lockContract(title, async (): Promise<ClientFixture> => {
      const { port } = isCluster ? cluster : plain;
      const admin = await RawConnection.connect(port);
      await admin.call('FLUSHALL');
      const opened: OpenClient[] = [];
      return {
        open: async () => {
          const one = await open(port);
          opened.push(one);
          return one.client;
        },
        listenersOf: async (channel) => {
          const answers = [
            await admin.call('PUBSUB', 'NUMSUB', channel, `app:${channel}`),
            await admin.call('PUBSUB', 'SHARDNUMSUB', channel, `app:${channel}`),
          ];
          return answers.join('').match(/:[1-9]/g)?.length ?? 0;
        },
        close: async () => {
          await Promise.all(opened.map(({ end }) => end()));
          admin.close();
        },
      };
    });
});
