/** Runs the command that the first wait prints, `tidelock resume-locks --new-server`, on real servers. */

import { execFile } from 'node:child_process';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Cluster, Redis } from 'ioredis';
import { createClient, createClientPool, createCluster, createSentinel } from 'redis';
import { describe, expect, it, onTestFinished } from 'vitest';
import DropIn from '../../../src/node-redlock.ts';
import { type LockClient, Redlock } from '../../../src/redlock.ts';
import { LAST_RELEASE } from '../../locks/redlock/released/index.ts';
import { buildCommandLine } from '../../support/cli/command-line.ts';
import { quickOrFull } from '../../support/effort.ts';
import { requireFirstWait } from '../../support/first-wait.ts';
import { freePort } from '../../support/redis/guarded-server.ts';
import { oracleAvailable } from '../../support/redis/oracle.ts';
import { clusterAvailable, startCluster } from '../../support/redis/redis-cluster.ts';
import { RedisProcess } from '../../support/redis/redis-process.ts';
import { askSentinel, MASTER_NAME, startSentinel } from '../../support/redis/redis-sentinel.ts';
import { captureWarnings } from '../../support/warnings.ts';

requireFirstWait();
const cli = await buildCommandLine();
const host = '127.0.0.1';
const HOUR = { maxTtlMs: 3_600_000, instanceTimeoutMs: 10_000 };
const NO_WAIT = { waitMs: 0 };
const grant = () => 'granted';

async function start(...args: string[]): Promise<RedisProcess> {
  const server = await RedisProcess.start(args);
  onTestFinished(() => server.stop());
  return server;
}

function open({ port }: { readonly port: number }, options: object = {}): Redis {
  const client = new Redis({ host, port, ...options }).on('error', () => {});
  onTestFinished(() => client.disconnect());
  return client;
}

async function connect<Client extends { connect(): Promise<unknown>; destroy(): unknown }>(client: Client) {
  await client.connect();
  onTestFinished(async () => void (await client.destroy()));
  return client;
}

function createLocks(clients: readonly LockClient[], Locks = Redlock): Redlock {
  const locks = new Locks(clients, HOUR);
  onTestFinished(() => locks.close());
  return locks;
}

const findCommand = (message = '') => /`npx tidelock (resume-locks .*?)`/.exec(message)?.[1];

/** Runs the command in a message, through a shell. */
function runPrinted(message = '', env: Readonly<Record<string, string>> = {}) {
  const line = `${findCommand(message)}`.replaceAll('npx tidelock', '"$0" "$1"');
  const args = ['-c', `"$0" "$1" ${line}`, process.execPath, cli.path];
  return promisify(execFile)('sh', args, { env: { ...process.env, ...env } });
}

const resume = (...servers: readonly { readonly port: number }[]) =>
  cli.run([
    'resume-locks',
    '--new-server',
    ...servers.flatMap(({ port }) => ['-u', `redis://${host}:${port}`]),
  ]);

/** Returns the message of a call that the server refuses. */
const readRefusal = (locks: Redlock, name = 'job') =>
  locks.acquire(name, NO_WAIT).then(
    () => 'granted',
    (error: Error) => error.message,
  );

/** A call that is granted within seconds, after the round that recovers the counters. */
const takeSoon = (locks: Redlock, name = 'job') => locks.using(name, { waitMs: 10_000 }, grant);

describe.skipIf(!oracleAvailable)('a new server with a maxTtlMs of an hour (needs redis-server)', () => {
  describe.each([1, 3])('on %i servers', (count) => {
    async function fixture() {
      const warnings = captureWarnings('TIDELOCK_NEW_SERVER');
      const servers = await Promise.all(Array.from({ length: count }, () => start()));
      const pod = (Locks = Redlock) =>
        createLocks(
          servers.map((server) => open(server)),
          Locks,
        );
      return { warnings, servers, pod };
    }

    it('the printed command ends the wait of a waiting call, and of later processes', async () => {
      const { warnings, pod } = await fixture();
      const waiting = pod().using('job', grant);
      await expect.poll(() => warnings).toHaveLength(1);
      expect(warnings[0]).toMatch(/Never run .* restarted, been emptied/);
      expect(findCommand(await readRefusal(pod()))).toBe(findCommand(warnings[0]));
      await runPrinted(warnings[0]);
      expect(await waiting).toBe('granted');
      for (const locks of [pod(), pod(LAST_RELEASE.Redlock)]) expect(await takeSoon(locks)).toBe('granted');
    });

    it('the command works before the first client, and twice', async () => {
      const { warnings, servers, pod } = await fixture();
      expect(await resume(...servers)).toMatchObject({ code: 0, stderr: '' });
      expect(await (await pod().acquire('job', NO_WAIT)).release()).toMatchObject({ wasHeld: true });
      expect((await resume(...servers)).stdout).toContain('nothing was changed');
      expect([await takeSoon(pod(LAST_RELEASE.Redlock)), warnings]).toEqual(['granted', []]);
    });

    it.each(['an empty restart', 'a restart from a snapshot of before the first client'])(
      "the command doesn't excuse %s",
      async (fault) => {
        const { servers, pod } = await fixture();
        await resume(...servers);
        if (fault.includes('snapshot')) for (const server of servers) await server.call('SAVE');
        const holder = pod();
        await takeSoon(holder);
        await holder.close();
        for (const server of servers) await server.restart();
        expect(await readRefusal(pod())).toContain('grants new ones again in 36');
      },
    );
  });

  it('the command refuses a server that shows a restart or a move', async () => {
    const [restarted, paused] = await Promise.all([start(), start()]);
    await resume(restarted);
    await restarted.call('SAVE');
    await restarted.restart();
    await cli.run(['pause-locks', '1m', '--url', `redis://${host}:${paused.port}`]);
    for (const server of [restarted, paused]) {
      expect(await resume(server)).toEqual({
        code: 1,
        stdout: '',
        stderr: expect.stringContaining("isn't new"),
      });
      expect(await readRefusal(createLocks([open(server)]))).toMatch(/^(?!.*--new-server).*grace period/);
    }
  });

  it('the command refuses a quorum in which only some servers are empty', async () => {
    captureWarnings();
    const servers = await Promise.all([start(), start(), start()]);
    const pod = () => createLocks(servers.map((server) => open(server)));
    await resume(...servers);
    const holder = pod();
    await takeSoon(holder);
    await holder.close();
    for (const server of servers.slice(1)) await server.restart();
    expect(await resume(...servers)).toEqual({
      code: 1,
      stdout: '',
      stderr: expect.stringContaining("isn't new"),
    });
    expect(await readRefusal(pod())).toContain('grace period');
  });

  it('the command refuses a quorum in which only a cluster has kept its data', async () => {
    const busPort = String(await freePort());
    const clusterArgs = [
      '--cluster-enabled',
      'yes',
      '--cluster-port',
      busPort,
      '--cluster-announce-ip',
      host,
    ];
    const [node, ...others] = await Promise.all([start(...clusterArgs), start(), start()]);
    await node.call('CLUSTER', 'ADDSLOTSRANGE', '0', '16383');
    await expect.poll(() => node.call('CLUSTER', 'INFO'), { timeout: 30_000 }).toContain('cluster_state:ok');
    const cluster = new Cluster([{ host, port: node.port }]);
    onTestFinished(() => cluster.disconnect());
    const holder = new Redlock([cluster, ...others.map((server) => open(server))], {
      quarantineNewServers: false,
    });
    await takeSoon(holder);
    await holder.close();
    for (const server of others) await server.restart();
    expect(await resume(node, ...others)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("isn't new"),
    });
  });

  it("a client that has seen the server lose its data doesn't suggest the command", async () => {
    const warnings = captureWarnings('TIDELOCK_NEW_SERVER');
    const server = await start();
    await resume(server);
    const client = open(server);
    const locks = createLocks([client]);
    await takeSoon(locks);
    await server.restart();
    await client.ping();
    const messages = [await readRefusal(locks), ...warnings];
    expect(messages).toEqual([expect.stringContaining('was emptied'), expect.any(String)]);
    expect(messages.map(findCommand)).toEqual([undefined, undefined]);
  });

  const SECRET = 'open-sesame';
  const LOGIN = { password: SECRET, keyPrefix: "it's mine:" };
  const nodeRedisOptions = (port: number) => ({ socket: { host, port }, database: 2, ...LOGIN });

  async function startSentinelOf(port: number) {
    const sentinel = await startSentinel(port);
    onTestFinished(() => sentinel.server.stop());
    await askSentinel(sentinel.port, 'SENTINEL', 'SET', MASTER_NAME, 'auth-pass', SECRET);
    return [{ host, port: sentinel.port }];
  }

  it.each<[string, (port: number, path: string) => LockClient | Promise<LockClient>]>([
    ['ioredis', (port) => open({ port }, { db: 2, ...LOGIN })],
    ['ioredis on a Unix socket', (port, path) => open({ port }, { path, ...LOGIN })],
    [
      'ioredis with Sentinel',
      async (port) =>
        open({ port: 0 }, { sentinels: await startSentinelOf(port), name: MASTER_NAME, db: 2, ...LOGIN }),
    ],
    ['node-redis', (port) => connect(createClient(nodeRedisOptions(port)))],
    [
      'node-redis with a URL',
      (port) => connect(createClient({ url: `redis://:${SECRET}@${host}:${port}/3` })),
    ],
    ['a node-redis pool', (port) => connect(createClientPool(nodeRedisOptions(port)))],
    [
      'node-redis with Sentinel',
      async (port) =>
        connect(
          createSentinel({
            name: MASTER_NAME,
            sentinelRootNodes: await startSentinelOf(port),
            keyPrefix: LOGIN.keyPrefix,
            nodeClientOptions: { password: SECRET, database: 2 },
          }),
        ),
    ],
  ])('the command names the address, database and keyPrefix of %s, but no password', async (_, create) => {
    captureWarnings();
    const path = join(tmpdir(), `tidelock-${crypto.randomUUID()}.sock`);
    const server = await start('--unixsocket', path);
    await server.call('CONFIG', 'SET', 'requirepass', SECRET);
    const locks = createLocks([await create(server.port, path)]);
    const message = await readRefusal(locks);
    expect(message).not.toContain(SECRET);
    await runPrinted(message, { REDISCLI_AUTH: SECRET });
    expect(await takeSoon(locks)).toBe('granted');
  });

  it('the command covers servers whose clients differ in their keyPrefix', async () => {
    captureWarnings();
    const servers = await Promise.all([start(), start()]);
    const locks = createLocks(servers.map((server, index) => open(server, { keyPrefix: `app${index}:` })));
    await runPrinted(await readRefusal(locks));
    expect(await takeSoon(locks)).toBe('granted');
  });

  it("the drop-in's warning and error name its own prefix and database", async () => {
    const warnings = captureWarnings('TIDELOCK_NEW_SERVER');
    const client = open(await start(), { db: 1, keyPrefix: 'app:', commandTimeout: 5_000 });
    const redlock = new DropIn([client], { db: 4, maxTtlMs: HOUR.maxTtlMs, retryCount: 0 });
    const { message } = await redlock.acquire(['job'], 1_000).catch((error) => error);
    expect([findCommand(message), findCommand(warnings[0])]).toEqual(
      Array(2).fill(expect.stringMatching(/\/4 --prefix app:tidelock:$/)),
    );
    await runPrinted(message);
    expect(await redlock.using(['job'], 5_000, async () => 'granted')).toBe('granted');
  });

  it('tidelock lock prints the command, and continues once it has run', async () => {
    const { port } = await start();
    const options = ['--url', `redis://${host}:${port}/5`, '--prefix', '', '--max-ttl', '1h'];
    const waiting = cli.start(['lock', 'job', ...options, '--', process.execPath, '-v']);
    let stderr = '';
    waiting.process.stderr?.on('data', (chunk) => (stderr += chunk));
    await expect.poll(() => findCommand(stderr)).toBeDefined();
    await runPrinted(stderr);
    expect(await waiting.waitForExit()).toMatchObject({ code: 0, stdout: `${process.version}\n` });
  });
});

describe.skipIf(!clusterAvailable)('a new cluster (needs redis-server and redis-cli)', () => {
  const NAMES = Array.from({ length: 30 }, (_, n) => `order:${n}`);

  it.each(quickOrFull(['before'], ['before', 'after']))(
    'the command ends the wait of every hash slot, if it runs %s the first client',
    { timeout: 180_000 },
    async (when) => {
      captureWarnings();
      const cluster = await startCluster();
      onTestFinished(() => cluster.stop());
      const ioredis = new Cluster([...cluster.nodes]);
      onTestFinished(() => ioredis.disconnect());
      const nodeRedis = await connect(
        createCluster({ rootNodes: cluster.nodes.map((socket) => ({ socket })) }),
      );
      const pods = [createLocks([ioredis]), createLocks([nodeRedis])];
      if (when === 'before') expect(await resume(cluster.nodes[0]!)).toMatchObject({ code: 0 });
      else {
        const messages = await Promise.all(pods.map((locks) => readRefusal(locks)));
        const waiting = pods[0]!.using('waiting', grant);
        expect(findCommand(messages[0])).toMatch(/--url redis:\/\/127.0.0.1:\d+$/);
        await runPrinted(messages[1]);
        expect(await waiting).toBe('granted');
      }
      for (const [index, locks] of [...pods, createLocks([ioredis], LAST_RELEASE.Redlock)].entries())
        for (const name of NAMES) expect(await takeSoon(locks, `${name}:${index}`)).toBe('granted');
    },
  );
});
