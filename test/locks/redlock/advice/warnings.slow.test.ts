/** Follows the fix in each warning about safety to the letter, and then causes the fault that it warns of. An empty restart needs no fix. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, describe, expect, vi } from 'vitest';
import { freePort } from '../../../support/redis/guarded-server.ts';
import { oracleAvailable } from '../../../support/redis/oracle.ts';
import type { RedisProcess } from '../../../support/redis/redis-process.ts';
import { askSentinel, MASTER_NAME } from '../../../support/redis/redis-sentinel.ts';
import { until } from '../../../support/until.ts';
import { APIS, expectOneHolder, itInScene, LOCAL, type Scene } from './scene.ts';

const TTL_MS = 10_000;
/** Spares a holder on a server that has just started its first wait. */
const NO_FIRST_WAIT = '{ quarantineNewServers: false }, or --no-quarantine-new-servers';
const warnings: string[] = [];

/** Returns the fix in the warning that has this code and mentions `subject`, such as a port. */
function findFix(code: string, subject: string | number): string {
  const warning = warnings.find((message) => message.includes(code) && message.includes(String(subject)));
  if (warning === undefined) throw new Error(`no ${code} for ${subject}`);
  return /To fix this, (.*) To accept/.exec(warning)?.[1] ?? warning;
}

/** Returns the settings that a fix names, as arguments of redis-server. */
function parseSettings(fix: string): string[] {
  const settings = fix.matchAll(/(min-replicas-[a-z-]+) (?:at )?(\w+)/g);
  return [...settings].flatMap(([, name, value]) => [`--${name}`, value!]);
}

const DEPLOYMENTS: Record<string, (scene: Scene) => Promise<RedisProcess[]>> = {
  'one server': async (scene) => [await scene.startServer()],
  'a master with replicas': async (scene) => {
    const master = await scene.startServer();
    await scene.startReplicas(2, master.port);
    return [master];
  },
  'a quorum': (scene) => Promise.all([1, 2, 3].map(() => scene.startServer())),
};

describe.runIf(oracleAvailable)('the fix in a warning (needs redis-server)', () => {
  beforeAll(() => {
    vi.stubEnv('NODE_ENV', 'production');
    const spy = vi.spyOn(process, 'emitWarning').mockImplementation((message, options) => {
      warnings.push(`${options?.code} ${message}`);
    });
    return () => spy.mockRestore();
  });
  afterAll(() => void vi.unstubAllEnvs());

  // These take longest, so they start first.
  for (const ttlMs of [TTL_MS, 30_000])
    itInScene(
      `TIDELOCK_MIN_REPLICAS leaves one holder in a partition, with a TTL of ${ttlMs} ms`,
      async (scene) => {
        const master = await scene.startServer();
        const masterLink = await scene.startProxy(master.port);
        const replicas = await scene.startReplicas(2, masterLink.port);
        const sentinel = await scene.startSentinel(masterLink.port, 2, 5_000);
        await scene
          .createLocks([scene.connectThroughSentinel(sentinel)], {
            prefix: 'before:',
            quarantineNewServers: false,
          })
          .using('job', () => {});
        const fix = findFix('TIDELOCK_MIN_REPLICAS', MASTER_NAME);
        const settings = parseSettings(fix).map((word) => word.replace('--', ''));
        for (const server of [master, ...replicas])
          expect(await server.call('CONFIG', 'SET', ...settings)).toContain('OK');
        expect(fix).toContain('set maxTtlMs to your longest TTL');
        const options = { ttlMs, quarantineNewServers: false, ...(ttlMs > TTL_MS && { maxTtlMs: ttlMs }) };
        const cutOff = scene.createLocks([scene.connect({ port: master.port })], options);
        const rival = scene.createLocks([scene.connectThroughSentinel(sentinel)], options);
        await rival.using('other', () => {});
        for (const replica of replicas)
          await until(
            'the replica to have the record',
            async () => (await replica.keys('lock:record')).length > 0,
          );
        masterLink.partition();
        const holder = await cutOff.acquire('job', { renew: true });
        // Keep extending for as long as the old master allows it.
        const extending = setInterval(() => holder.extend().catch(() => {}), 500);
        scene.defer(() => clearInterval(extending));
        await expectOneHolder(holder, rival);
      },
    );

  itInScene('clients without failoverDetector leave one holder after SENTINEL FAILOVER', async (scene) => {
    const master = await scene.startServer();
    await scene.startReplicas(1, master.port);
    const sentinel = await scene.startSentinel(master.port, 1);
    const connect = () => scene.connectThroughSentinel(sentinel, { failoverDetector: false });
    await scene.createLocks([connect()]).using('other', () => {});
    const clients = [connect(), connect()] as const;
    const holder = await scene.createLocks([clients[0]]).acquire('job', { renew: true });
    await clients[1].ping();
    const granted = expectOneHolder(holder, scene.createLocks([clients[1]]));
    await until('the failover to start', async () =>
      (await askSentinel(sentinel, 'SENTINEL', 'FAILOVER', MASTER_NAME)).includes('OK'),
    );
    // By then, the lock has expired on the old master.
    await Promise.race([granted, sleep(1.5 * TTL_MS)]);
    await holder.release();
    await granted;
  });

  for (const [name, api] of Object.entries(APIS)) {
    for (const [deployment, deploy] of Object.entries(DEPLOYMENTS))
      itInScene(
        `default options leave one holder if ${deployment} restarts empty, for ${name}`,
        async (scene) => {
          const servers = await deploy(scene);
          const ports = servers.map(({ port }) => port);
          const deadline = await api.hold(scene, ports, TTL_MS, NO_FIRST_WAIT);
          await Promise.all(servers.map((server) => server.restartEmpty()));
          expect(await api.acquire(scene, ports, '')).toBeGreaterThan(deadline);
        },
      );

    itInScene(
      `TIDELOCK_OTHER_SETUP leaves one holder of a long lock after a restart, for ${name}`,
      async (scene) => {
        const server = await scene.startServer();
        const sameLimit = '{ maxTtlMs: 20_000 }, or --max-ttl 20s';
        const atOnce =
          '{ maxTtlMs: 20_000, quarantineNewServers: false }, or --max-ttl 20s --no-quarantine-new-servers';
        await api.acquire(scene, [server.port], atOnce);
        await server.call('SAVE');
        const deadline = await api.hold(scene, [server.port], 20_000, atOnce);
        // The snapshot no longer remembers that limit, so only the rival's own option protects the lock.
        await server.kill();
        await server.restart();
        for (const record of ['lock:record', 'tidelock:record']) await server.call('HDEL', record, 'grace');
        expect(await api.acquire(scene, [server.port], sameLimit)).toBeGreaterThan(deadline);
      },
    );
  }

  itInScene('with quarantineNewServers: false, an empty restart gives two holders', async (scene) => {
    const server = await scene.startServer();
    const deadline = await APIS.Redlock.hold(scene, [server.port], TTL_MS, NO_FIRST_WAIT);
    await server.restartEmpty();
    expect(await APIS.Redlock.acquire(scene, [server.port], NO_FIRST_WAIT)).toBeLessThan(deadline);
  });

  itInScene('default options leave one holder if a cluster node restarts empty', async (scene) => {
    const cluster = [
      '--cluster-enabled',
      'yes',
      '--cluster-announce-ip',
      LOCAL,
      '--cluster-port',
      String(await freePort()),
    ];
    const server = await scene.startServer(...cluster);
    const connect = async (reconnects: boolean) => {
      await until('the cluster to form', async () =>
        (await server.call('CLUSTER', 'INFO')).includes('state:ok'),
      );
      const client = new Redis.Cluster(
        [{ host: LOCAL, port: server.port }],
        reconnects ? {} : { clusterRetryStrategy: () => null },
      );
      scene.defer(() => client.disconnect());
      return scene.createLocks([client.on('error', () => {})]);
    };
    await server.call('CLUSTER', 'ADDSLOTSRANGE', '0', '16383');
    const holder = await (await connect(false)).acquire('job');
    await server.restartEmpty();
    await expectOneHolder(holder, await connect(true));
  });

  for (const [code, rules] of [
    ['TIDELOCK_NO_INFO', ['-@dangerous']],
    ['UNSUPPORTED', ['-@dangerous', '-object']],
  ] as const)
    itInScene(`${code} leaves one holder after a restart from an older snapshot`, async (scene) => {
      const server = await scene.startServer();
      const setUser = (...more: string[]) =>
        server.call('ACL', 'SETUSER', 'app', 'on', '>secret', '~*', '&*', '+@all', ...rules, ...more);
      const user = { port: server.port, username: 'app', password: 'secret', enableReadyCheck: false };
      await setUser();
      await scene
        .createLocks([scene.connectOnce(user)], { prefix: 'before:', quarantineNewServers: false })
        .using('job', () => {})
        .catch(({ message }: Error) => warnings.push(message));
      const [permission = ''] = /\+\w+/.exec(findFix(code, `:${server.port}`)) ?? [];
      await setUser(permission);
      const locks = scene.createLocks([scene.connectOnce(user)], { quarantineNewServers: false });
      await locks.using('job', () => {});
      await server.call('SAVE');
      const holder = await locks.acquire('job');
      await server.restart();
      await setUser(permission);
      await expectOneHolder(holder, scene.createLocks([scene.connect(user)]));
    });

  itInScene(
    'TIDELOCK_CLIENT leaves one holder after an empty restart, with a client that hides reconnects',
    async (scene) => {
      const server = await scene.startServer();
      const hide = (redis: Redis) => ({ eval: redis.eval.bind(redis), evalsha: redis.evalsha.bind(redis) });
      const holder = await scene
        .createLocks([hide(scene.connectOnce({ port: server.port }))], { quarantineNewServers: false })
        .acquire('job');
      expect(findFix('TIDELOCK_CLIENT', 'reconnects')).toContain('remove quarantineNewServers: false');
      await server.restartEmpty();
      const rival = scene.createLocks([hide(scene.connect({ port: server.port }))]);
      await expectOneHolder(holder, rival);
    },
  );

  itInScene("TIDELOCK_EVICTION's policy keeps a lock without a pause when memory is full", async (scene) => {
    const server = await scene.startServer('--maxmemory-policy', 'allkeys-lru');
    const create = () =>
      scene.createLocks([scene.connect({ port: server.port })], { quarantineNewServers: false });
    await create().using('before', () => {});
    await server.evict();
    await create().using('before', () => {});
    const [, family] = /to (\w+)-\*/.exec(findFix('TIDELOCK_EVICTION', `:${server.port}`)) ?? [];
    await server.call('CONFIG', 'SET', 'maxmemory-policy', `${family}-lru`);
    await create().acquire('after');
    await server.evict();
    await expect(create().acquire('after', { waitMs: 0 })).rejects.toMatchObject({ isContention: true });
  });
});
