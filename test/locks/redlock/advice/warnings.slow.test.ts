/** Follows the fix in each warning about safety to the letter, and then causes the fault that it warns of. */
import { spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, describe, expect, vi } from 'vitest';
import { captureOutput } from '../../../support/cli/command-line.ts';
import { freePort } from '../../../support/redis/guarded-server.ts';
import { oracleAvailable } from '../../../support/redis/oracle.ts';
import type { RedisProcess } from '../../../support/redis/redis-process.ts';
import { askSentinel, MASTER_NAME } from '../../../support/redis/redis-sentinel.ts';
import { until } from '../../../support/until.ts';
import {
  APIS,
  expectOneHolder,
  itInScene,
  LOCAL,
  parseOptions,
  runLockCommand,
  type Scene,
} from './scene.ts';

const TTL_MS = 10_000;
const warnings: string[] = [];

/** Returns the fix in the warning that has this code and mentions `subject`, such as a port. */
function findFix(code: string, subject: string | number, messages: readonly string[] = warnings): string {
  const warning = messages.find((message) => message.includes(code) && message.includes(String(subject)));
  if (warning === undefined) throw new Error(`no ${code} for ${subject}`);
  return /To fix this, (.*) To accept/.exec(warning)?.[1] ?? warning;
}

/** Returns the settings that a fix names, as arguments of redis-server. */
function parseSettings(fix: string): string[] {
  const settings = fix.matchAll(/(appendonly|appendfsync|io-threads|min-replicas-[a-z-]+) (?:at )?(\w+)/g);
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
          .createLocks([scene.connectThroughSentinel(sentinel)], { prefix: 'before:' })
          .using('job', () => {});
        const fix = findFix('TIDELOCK_MIN_REPLICAS', MASTER_NAME);
        const settings = parseSettings(fix).map((word) => word.replace('--', ''));
        for (const server of [master, ...replicas])
          expect(await server.call('CONFIG', 'SET', ...settings)).toContain('OK');
        expect(fix).toContain('set maxTtlMs to your longest TTL');
        const options = { ttlMs, ...(ttlMs > TTL_MS && { maxTtlMs: ttlMs }) };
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

  itInScene('TIDELOCK_FAILOVER_DETECTOR leaves one holder after SENTINEL FAILOVER', async (scene) => {
    const master = await scene.startServer();
    await scene.startReplicas(1, master.port);
    const sentinel = await scene.startSentinel(master.port, 1);
    const connect = (options: object) =>
      scene.connectThroughSentinel(sentinel, { failoverDetector: false, ...options });
    await scene.createLocks([connect({})]).using('other', () => {});
    const options = parseOptions(findFix('TIDELOCK_FAILOVER_DETECTOR', MASTER_NAME));
    const clients = [connect(options), connect(options)] as const;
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

  for (const ioredis of ['ioredis5', 'ioredis-6.0', 'ioredis'])
    itInScene(`TIDELOCK_FAILOVER_DETECTOR lets a script exit, with ${ioredis}`, async (scene) => {
      const sentinel = await scene.startSentinel((await scene.startServer()).port, 0);
      const staying = scene.connectThroughSentinel(sentinel, { failoverDetector: false });
      await scene.createLocks([staying]).using('job', () => {});
      const fix = findFix('TIDELOCK_FAILOVER_DETECTOR', MASTER_NAME);
      const options = {
        name: MASTER_NAME,
        sentinels: [{ host: LOCAL, port: sentinel }],
        ...parseOptions(fix),
      };
      const source = `const redis = new (require('${ioredis}'))(${JSON.stringify(options)});
        redis.ping().then(() => setTimeout(() => redis.${/close that client with (\w+\(\))/.exec(fix)?.[1]}, 200));`;
      const child = spawn(process.execPath, ['-e', source], { timeout: 60_000 });
      expect(await captureOutput(child).waitForExit()).toMatchObject({ code: 0 });
    });

  for (const [name, api] of Object.entries(APIS)) {
    for (const [deployment, deploy] of Object.entries(DEPLOYMENTS))
      itInScene(
        `TIDELOCK_NO_PERSISTENCE leaves one holder if ${deployment} restarts empty, for ${name}`,
        async (scene) => {
          const servers = await deploy(scene);
          const ports = servers.map(({ port }) => port);
          const printed = name === 'tidelock lock' ? [(await runLockCommand(ports, [])).stderr] : warnings;
          const deadline = await api.hold(scene, ports, TTL_MS, '');
          const fix = findFix('TIDELOCK_NO_PERSISTENCE', `:${ports[0]}`, printed);
          await Promise.all(servers.map((server) => server.restartEmpty()));
          expect(await api.acquire(scene, ports, fix)).toBeGreaterThan(deadline);
        },
      );

    itInScene(
      `TIDELOCK_OTHER_SETUP leaves one holder of a long lock after a restart, for ${name}`,
      async (scene) => {
        const server = await scene.startServer();
        const sameLimit = '{ maxTtlMs: 20_000 }, or --max-ttl 20s';
        await api.acquire(scene, [server.port], sameLimit);
        await server.call('SAVE');
        const deadline = await api.hold(scene, [server.port], 20_000, sameLimit);
        // The snapshot no longer remembers that limit, so only the rival's own option protects the lock.
        await server.kill();
        await server.restart();
        for (const record of ['lock:record', 'tidelock:record']) await server.call('HDEL', record, 'grace');
        expect(await api.acquire(scene, [server.port], sameLimit)).toBeGreaterThan(deadline);
      },
    );
  }

  itInScene('without that fix, an empty restart gives two holders', async (scene) => {
    const server = await scene.startServer();
    const deadline = await APIS.Redlock.hold(scene, [server.port], 300_000, '');
    await server.restartEmpty();
    expect(await APIS.Redlock.acquire(scene, [server.port], '')).toBeLessThan(deadline);
  });

  itInScene(
    "TIDELOCK_NO_PERSISTENCE leaves one holder after a crash, with restart: 'disk'",
    async (scene) => {
      const server = await scene.startServer();
      const create = (redis: Redis) => scene.createLocks([redis], { restart: 'disk' });
      await create(scene.connectOnce({ port: server.port })).using('job', () => {});
      const settings = parseSettings(findFix('TIDELOCK_NO_PERSISTENCE', `:${server.port}`));
      expect(settings).toContain('always');
      await server.restart(settings);
      const holder = await create(scene.connectOnce({ port: server.port })).acquire('job');
      await server.restart(settings);
      await expectOneHolder(holder, create(scene.connect({ port: server.port })));
    },
  );

  itInScene('TIDELOCK_NO_PERSISTENCE leaves one holder after a crash of a cluster node', async (scene) => {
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
    await (await connect(false)).using('job', () => {});
    const settings = parseSettings(findFix('TIDELOCK_NO_PERSISTENCE', 'on every node'));
    await server.restart(settings);
    const holder = await (await connect(false)).acquire('job');
    await server.restart(settings);
    await expectOneHolder(holder, await connect(true));
  });

  for (const [code, rules] of [
    ['TIDELOCK_NO_INFO', ['-@dangerous']],
    ['TIDELOCK_UNKNOWN_SERVER', ['-@dangerous', '-object']],
  ] as const)
    itInScene(`${code} leaves one holder after a restart from an older snapshot`, async (scene) => {
      const server = await scene.startServer();
      const setUser = (...more: string[]) =>
        server.call('ACL', 'SETUSER', 'app', 'on', '>secret', '~*', '&*', '+@all', ...rules, ...more);
      const user = { port: server.port, username: 'app', password: 'secret', enableReadyCheck: false };
      await setUser();
      await scene.createLocks([scene.connectOnce(user)], { prefix: 'before:' }).using('job', () => {});
      const [permission = ''] = /\+\w+/.exec(findFix(code, `:${server.port}`)) ?? [];
      await setUser(permission);
      const locks = scene.createLocks([scene.connectOnce(user)]);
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
      const holder = await scene.createLocks([hide(scene.connectOnce({ port: server.port }))]).acquire('job');
      expect(findFix('TIDELOCK_CLIENT', 'reconnects')).toContain('set quarantineNewServers');
      await server.restartEmpty();
      const rival = scene.createLocks([hide(scene.connect({ port: server.port }))], {
        quarantineNewServers: true,
      });
      await expectOneHolder(holder, rival);
    },
  );

  itInScene('TIDELOCK_EVICTION keeps a lock when memory is full', async (scene) => {
    const server = await scene.startServer('--maxmemory', '4mb', '--maxmemory-policy', 'volatile-lru');
    const redis = scene.connect({ port: server.port });
    const locks = scene.createLocks([redis], { maxTtlMs: 300_000, ttlMs: 300_000 });
    const survivesFullMemory = async (name: string) => {
      await locks.acquire(name);
      const fill = Array.from({ length: 100 }, (_, index) => redis.set(`page:${index}`, 'x'.repeat(100_000)));
      await Promise.allSettled(fill);
      await redis.del(fill.map((_, index) => `page:${index}`));
      return (await redis.exists(`lock:{${name}}`)) === 1;
    };
    expect(await survivesFullMemory('before')).toBe(false);
    const [, name = '', value = ''] =
      /Set (\S+) to (\w+)/.exec(findFix('TIDELOCK_EVICTION', `:${server.port}`)) ?? [];
    await redis.config('SET', name, value);
    expect(await survivesFullMemory('after')).toBe(true);
  });
});
