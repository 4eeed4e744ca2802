/** Compares the handling of DUMP payloads with every installed server, in the details where their versions differ. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { EngineConnection, REDIS_8_8 } from '../../../support/commands/differential.ts';
import { NEWER_SERVERS, type NewerServer, VALKEY_9 } from '../../../support/redis/newer-server.ts';
import { isInstalled, RawConnection, requireOracle, type ServerName } from '../../../support/redis/oracle.ts';
import { infoOf } from '../../../support/replication/engines.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';
import { until } from '../../../support/until.ts';

const SERVERS: readonly NewerServer[] = [
  { server: 'redis-server', compat: 'redis-7.0' },
  ...NEWER_SERVERS,
  REDIS_8_8,
  { server: VALKEY_9, compat: 'valkey-9.1' },
];
const LIBRARY = "#!lua name=l\nredis.register_function('f', function() return 'f' end)";

async function start(server: ServerName, ...args: string[]) {
  const oracle = await requireOracle(['--repl-diskless-sync-delay', '0', ...args], { server });
  const client = await RawConnection.connect(oracle.port);
  onTestFinished(async () => {
    client.close();
    await oracle.stop();
  });
  return { port: oracle.port, client };
}

const contentOf = (reply: string): string => reply.slice(reply.indexOf('\r\n') + 2, -2);
const withoutChecksum = (reply: string): string => contentOf(reply).slice(0, -8) + '\0'.repeat(8);

/** Returns commands that restore the key `copy` and a library, from payloads of Redis 7.0 whose checksums are zero. */
function uncheckedRestores(): readonly string[][] {
  const source = new EngineConnection(new Engine());
  source.call(['SET', 'k', 'v']);
  source.call(['FUNCTION', 'LOAD', LIBRARY]);
  return [
    ['FUNCTION', 'RESTORE', withoutChecksum(source.call(['FUNCTION', 'DUMP']))],
    ['RESTORE', 'copy', '0', withoutChecksum(source.call(['DUMP', 'k']))],
  ];
}

for (const { server, compat } of SERVERS)
  describe.skipIf(!isInstalled(server))(`compat ${compat} (needs ${server})`, () => {
    it('accepts a checksum of zero only if the server does', async () => {
      const { client } = await start(server);
      const ours = new EngineConnection(new Engine({ compat }));
      for (const request of uncheckedRestores())
        expect(ours.call(request)).toBe(await client.call(...request));
    });

    // With its header, an item of 16,378 bytes has the largest size whose back-length fits into two bytes.
    it.each([16_377, 16_378, 16_379, 2_097_146])(
      'reads and writes a listpack item of %d bytes as the server does',
      async (size) => {
        const { client } = await start(server, '--rdbcompression', 'no');
        const ours = new EngineConnection(new Engine({ compat, config: { rdbcompression: 'no' } }));
        const add = ['XADD', 's', '1-1', 'f', 'x'.repeat(size), 'g', 'y'];
        ours.call(add);
        await client.call(...add);
        const payload = await client.call('DUMP', 's');
        expect(ours.call(['DUMP', 's']) === payload, 'the payloads are equal').toBe(true);

        const reader = new EngineConnection(new Engine());
        expect(reader.call(['RESTORE', 's', '0', contentOf(payload)])).toBe('+OK\r\n');
        expect(reader.call(['XRANGE', 's', '-', '+']).slice(-30)).toBe(
          (await client.call('XRANGE', 's', '-', '+')).slice(-30),
        );
      },
    );
  });

describe.skipIf(!isInstalled(REDIS_8_8.server))(
  `what a master has accepted (needs ${REDIS_8_8.server})`,
  () => {
    async function follow(replica: Engine, port: number): Promise<void> {
      onTestFinished(() => replica.close());
      replica.call('REPLICAOF', '127.0.0.1', port);
      await until('the replica to sync', () => infoOf(replica).master_link_status === 'up');
    }

    it.each([{}, { compat: 'redis-7.0' }, { compat: 'valkey-9.1' }] as const)(
      'is applied by a replica with the options %j, and again from its AOF',
      async (options) => {
        const dir = createTemporaryDirectory();
        const { client, port } = await start(REDIS_8_8.server);
        const replica = await Engine.open({ ...options, dir, appendonly: true });
        await follow(replica, port);
        await until('the AOF rewrite', () =>
          String(replica.call('INFO', 'persistence')).includes('aof_rewrite_in_progress:0'),
        );
        for (const request of uncheckedRestores()) expect(await client.call(...request)).toBe('+OK\r\n');
        await client.call('RESTORE', 'newer', '0', contentOf(await client.call('DUMP', 'copy')));
        await until(
          'the last write',
          () => replica.call('EXISTS', 'newer') === 1 || 'replica_error' in infoOf(replica),
        );
        expect(infoOf(replica).replica_error).toBeUndefined();
        await replica.close();

        await using reopened = await Engine.open({ ...options, dir, appendonly: true });
        expect([reopened.call('MGET', 'copy', 'newer'), reopened.call('FCALL', 'f', 0)]).toEqual([
          ['v', 'v'],
          'f',
        ]);
      },
    );

    it('stops a replica that lacks the type, with an error that names it', async () => {
      const { client, port } = await start(REDIS_8_8.server);
      await client.call('ARSET', 'array', '0', 'x');
      const payload = contentOf(await client.call('DUMP', 'array'));
      await client.call('DEL', 'array');
      const replica = new Engine();
      await follow(replica, port);
      await client.call('RESTORE', 'array', '0', payload);
      await until('the replica to stop', () => 'replica_error' in infoOf(replica));
      expect(infoOf(replica).replica_error).toContain('is an array, which tidelock does not support');
    });
  },
);
