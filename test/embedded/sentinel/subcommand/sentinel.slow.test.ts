/** Compares the replies of a tidelock sentinel with those of redis-sentinel. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ReplicaSet } from '../../../../src/index.ts';
import { oracleAvailable, RawConnection } from '../../../support/redis/oracle.ts';
import {
  MASTER_NAME,
  type SentinelSetup,
  startSentinelSetup,
} from '../../../support/redis/redis-sentinel.ts';
import { parseFrame } from '../../../support/wire/resp-frame.ts';

describe.skipIf(!oracleAvailable)(
  'a tidelock sentinel, compared with redis-sentinel (needs redis-server)',
  () => {
    let theirs: SentinelSetup;
    let ours: ReplicaSet;
    beforeAll(async () => {
      [theirs, ours] = await Promise.all([startSentinelSetup(), ReplicaSet.start({ name: MASTER_NAME })]);
    });
    afterAll(async () => void (await Promise.all([theirs.stop(), ours.close()])));

    /** Sends one request to both sentinels, and returns their replies. */
    async function ask(...argv: string[]): Promise<readonly [theirs: string, ours: string]> {
      return Promise.all([askAt(theirs.sentinels[0]?.port, argv), askAt(ours.sentinels[0]?.port, argv)]);
    }

    it.each(['MASTER', 'REPLICAS', 'SLAVES', 'SENTINELS'])(
      'SENTINEL %s returns the same fields',
      async (subcommand) => {
        const [expected, actual] = await ask('SENTINEL', subcommand, MASTER_NAME);
        expect(fieldNames(actual)).toEqual(fieldNames(expected));
      },
    );

    it.each([
      'SENTINEL MASTER other',
      'SENTINEL REPLICAS other',
      'SENTINEL FAILOVER other',
      'SENTINEL GET-MASTER-ADDR-BY-NAME other',
      `SENTINEL CKQUORUM ${MASTER_NAME}`,
      'SENTINEL nothing',
      'SENTINEL',
      'SENTINEL MASTER',
      'PING',
      'PUBLISH channel message',
      'GET k',
      'ROLE',
    ])('%s returns the same reply', async (request) => {
      const [expected, actual] = await ask(...request.split(' '));
      expect(actual).toBe(expected);
    });

    it('INFO reports sentinel mode and the monitored master', async () => {
      const [expected, actual] = await ask('INFO');
      for (const line of [/redis_mode:\w+/, /master0:name=\w+,status=ok/, /slaves=1,sentinels=3/])
        expect(line.exec(actual)?.[0]).toBe(line.exec(expected)?.[0]);
    });

    it('SENTINEL configuration subcommands return the same replies', async () => {
      const servers = [await theirs.masterPort(), ours.master.port];
      const sentinels = [theirs.sentinels[0]?.port, ours.sentinels[0]?.port];
      const requests = `SET mymaster quorum 0 | SET mymaster quorum x | SET mymaster down-after-milliseconds 0
      SET mymaster down-after-milliseconds 5000 | SET mymaster down-after-period 50 | SET mymaster failover-timeout 0
      SET mymaster failover-timeout 7000 | SET mymaster parallel-syncs 2 | SET mymaster parallel-syncs 0
      SET mymaster auth-pass x auth-user y | SET mymaster auth-pass | SET mymaster auth-pass x auth-user
      SET mymaster nosuch 1 | SET other quorum 1 | SET mymaster notification-script /x | SET mymaster
      SET mymaster rename-command a | SET mymaster rename-command SLAVEOF xx | SET mymaster quorum 3 nosuch 4
      SET mymaster QUORUM 2 | MONITOR mymaster 127.0.0.1 PORT 1 | MONITOR m2 localhost PORT 1 | MONITOR m2 127.0.0.1 99999 1
      MONITOR m2 127.0.0.1 PORT 0 | MONITOR m2 127.0.0.1 x 1 | MONITOR m2 127.0.0.1 PORT x | MONITOR m2 127.0.0.1
      REMOVE other | REMOVE | RESET other* | RESET l* | RESET | FLUSHCONFIG | PENDING-SCRIPTS
      REMOVE mymaster | MASTERS | MASTER mymaster | GET-MASTER-ADDR-BY-NAME mymaster
      MONITOR mymaster 127.0.0.1 PORT 2`.replaceAll('mymaster', MASTER_NAME);
      for (const request of requests.split(/ *[|\n] */)) {
        const [expected, actual] = await Promise.all(
          servers.map((port, side) =>
            askAt(sentinels[side], `SENTINEL ${request.trim().replace('PORT', String(port))}`.split(' ')),
          ),
        );
        expect(actual, request).toBe(expected);
      }
    });
  },
);

async function askAt(port: number | undefined, argv: readonly string[]): Promise<string> {
  const connection = await RawConnection.connect(port as number);
  try {
    return await connection.call(...argv);
  } finally {
    connection.close();
  }
}

/** Returns the names in a flat list of names and values, or in the first of several such lists. */
function fieldNames(reply: string): readonly string[] {
  const node = parseFrame(reply);
  if (node.kind !== 'aggregate') return [];
  const [first] = node.items;
  const fields = first?.kind === 'aggregate' ? first.items : node.items;
  return fields.filter((_, index) => index % 2 === 0).map((item) => (item.kind === 'bulk' ? item.body : ''));
}
