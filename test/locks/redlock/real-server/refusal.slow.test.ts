/** Servers that can't run the lock scripts. Each only counts as a failed vote, with the server's own error message. */
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { afterEach, describe, expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { type LockClient, LockUnavailable, Redlock } from '../../../../src/redlock.ts';
import { freePort } from '../../../support/redis/guarded-server.ts';
import { oracleAvailable } from '../../../support/redis/oracle.ts';
import { RedisProcess } from '../../../support/redis/redis-process.ts';
import { until } from '../../../support/until.ts';

/** A client for a server that can't grant locks. */
interface FaultyServer {
  readonly client: LockClient;
}

type Cleanups = (() => unknown)[];

async function serverFor(cleanups: Cleanups, args: readonly string[] = []): Promise<RedisProcess> {
  const server = await RedisProcess.start(args);
  cleanups.push(() => server.stop());
  return server;
}

function ioredis(cleanups: Cleanups, port: number, options: object = {}): Redis {
  const client = new Redis({ port, ...options }).on('error', () => {});
  cleanups.push(() => client.disconnect());
  return client;
}

/** Sends the writes of one tick together. If the server resets the connection between two of them, Node drops its reply. */
function coalesceWrites(stream: Redis['stream']): void {
  const write = stream.write.bind(stream);
  stream.write = (data: string | Uint8Array) => {
    stream.cork();
    process.nextTick(() => stream.uncork());
    return write(data);
  };
}

/** Loading takes a minute with `key-load-delay`, so it outlasts the test, which then kills the server. */
const KEYS_TO_LOAD = '60000';
const DELAY_OF_A_KEY_US = '1000';

const FAULTY_SERVERS: readonly (readonly [string, (cleanups: Cleanups) => Promise<FaultyServer>, RegExp])[] =
  [
    [
      'is a replica',
      async (cleanups) => {
        const [master, replica] = [await serverFor(cleanups), await serverFor(cleanups)];
        await replica.call('REPLICAOF', '127.0.0.1', String(master.port));
        return { client: ioredis(cleanups, replica.port) };
      },
      /READONLY You can't write against a read only replica/,
    ],
    [
      'is a replica with replica-read-only no',
      async (cleanups) => {
        const replica = await serverFor(cleanups, ['--replica-read-only', 'no']);
        await replica.call('REPLICAOF', '127.0.0.1', '1');
        return { client: ioredis(cleanups, replica.port) };
      },
      /READONLY locks need the master, and this server is a replica/,
    ],
    [
      'is a disconnected replica with replica-serve-stale-data no',
      async (cleanups) => {
        const replica = await serverFor(cleanups, ['--replica-serve-stale-data', 'no']);
        await replica.call('REPLICAOF', '127.0.0.1', '1');
        return { client: ioredis(cleanups, replica.port, { enableReadyCheck: false }) };
      },
      /MASTERDOWN/,
    ],
    [
      'requires a password',
      async (cleanups) => {
        const { port } = await serverFor(cleanups, ['--requirepass', 'secret']);
        return { client: ioredis(cleanups, port, { enableReadyCheck: false }) };
      },
      /NOAUTH/,
    ],
    [
      'requires a password, and gets no HELLO',
      async (cleanups) => {
        const { port } = await serverFor(cleanups, ['--requirepass', 'secret']);
        const client = ioredis(cleanups, port, { enableReadyCheck: false, protocol: 2 });
        return { client: client.on('connect', () => coalesceWrites(client.stream)) };
      },
      // Instead of NOAUTH: Redis doesn't even read this many arguments from an unauthenticated client.
      /unauthenticated multibulk length/,
    ],
    [
      'denies the user scripting commands',
      async (cleanups) => {
        const server = await serverFor(cleanups);
        await server.call('ACL', 'SETUSER', 'guest', 'on', '>secret', '~*', '&*', '+@all', '-@scripting');
        return { client: ioredis(cleanups, server.port, { username: 'guest', password: 'secret' }) };
      },
      /NOPERM/,
    ],
    [
      'denies the user access to the lock keys',
      async (cleanups) => {
        const server = await serverFor(cleanups);
        await server.call('ACL', 'SETUSER', 'guest', 'on', '>secret', '~cache:*', '&*', '+@all');
        return { client: ioredis(cleanups, server.port, { username: 'guest', password: 'secret' }) };
      },
      /NOPERM/,
    ],
    [
      'is loading',
      async (cleanups) => {
        const server = await serverFor(cleanups, ['--enable-debug-command', 'yes']);
        const client = ioredis(cleanups, server.port, { enableReadyCheck: false });
        await client.ping();
        await server.call('DEBUG', 'POPULATE', KEYS_TO_LOAD);
        await server.call('CONFIG', 'SET', 'loading-process-events-interval-bytes', '1024');
        await server.call('CONFIG', 'SET', 'key-load-delay', DELAY_OF_A_KEY_US);
        server.call('DEBUG', 'RELOAD').catch(() => {});
        await until('the server to be loading', async () =>
          (await client.info('persistence')).includes('loading:1'),
        );
        return { client };
      },
      /LOADING/,
    ],
    [
      'is out of memory',
      async (cleanups) => ({
        client: ioredis(
          cleanups,
          (await serverFor(cleanups, ['--maxmemory', '1', '--maxmemory-policy', 'noeviction'])).port,
        ),
      }),
      /OOM command not allowed/,
    ],
    [
      "stores another type under the lock's key",
      async (cleanups) => {
        const server = await serverFor(cleanups);
        await server.call('HSET', 'lock:record', 'high', '1', 'run', '');
        await server.call('SADD', 'lock:{a}', 'x');
        return { client: ioredis(cleanups, server.port) };
      },
      /WRONGTYPE/,
    ],
    [
      'is a cluster node without hash slots',
      async (cleanups) => ({
        client: ioredis(
          cleanups,
          (
            await serverFor(cleanups, [
              '--cluster-enabled',
              'yes',
              '--cluster-port',
              String(await freePort()),
            ])
          ).port,
          {
            enableReadyCheck: false,
          },
        ),
      }),
      /CLUSTERDOWN|CROSSSLOT/,
    ],
    [
      'is behind a closed ioredis client',
      async (cleanups) => {
        const client = ioredis(cleanups, (await serverFor(cleanups)).port);
        await client.ping();
        client.disconnect();
        return { client };
      },
      /Connection is closed/,
    ],
    [
      'is behind a closed node-redis client',
      async (cleanups) => {
        const { port } = await serverFor(cleanups);
        const client = createClient({ url: `redis://127.0.0.1:${port}` }).on('error', () => {});
        await client.connect();
        client.destroy();
        return { client };
      },
      /closed/,
    ],
    [
      "isn't running",
      async (cleanups) => {
        const server = await serverFor(cleanups);
        await server.kill();
        return { client: ioredis(cleanups, server.port, { maxRetriesPerRequest: 0 }) };
      },
      /ECONNREFUSED|max retries/,
    ],
  ];

describe.skipIf(!oracleAvailable)("servers that can't grant locks (needs redis-server)", () => {
  const cleanups: Cleanups = [];
  afterEach(async () => {
    for (const end of cleanups.splice(0).reverse()) await end();
  });

  it.each(FAULTY_SERVERS)(
    "a server that %s is reported as down with its error, and doesn't block the quorum",
    async (_, make, cause) => {
      const engines = [new Engine(), new Engine()];
      await (await new Redlock(engines).acquire('begin')).release();
      const { client } = await make(cleanups);
      const options = { restart: 'nothing', instanceTimeoutMs: 2_000, waitMs: 0, spareAfterMs: 0 } as const;
      const alone = new Redlock([client], options);
      cleanups.push(() => alone.close());

      const refusal = await alone.acquire('a').catch((error: unknown) => error);
      expect(refusal).toBeInstanceOf(LockUnavailable);
      const [verdict] = (refusal as LockUnavailable).verdicts;
      expect(verdict).toMatchObject({ kind: 'down', cause: { message: expect.stringMatching(cause) } });
      expect((refusal as Error).message).toMatch(cause);

      // A new client: the first may still be resending its release to a server that closes every connection.
      const locks = new Redlock([(await make(cleanups)).client, ...engines], options);
      cleanups.push(() => locks.close());
      const lock = await locks.acquire('a');
      expect(lock.verdicts.slice(1).map(({ kind }) => kind)).toEqual(['granted', 'granted']);
      await until('the verdict', () => lock.verdicts[0]?.kind === 'down');
      const startMs = performance.now();
      const remainingMs = await lock.extend();
      expect(remainingMs).toBeLessThan(10_000);
      expect(remainingMs + (performance.now() - startMs)).toBeGreaterThan(9_800);
      const { wasHeld } = await lock.release();
      expect(wasHeld).toBe(true);
    },
  );
});
