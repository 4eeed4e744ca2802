/** The warnings about unsafe setups, on real servers: each setup, the same after following its advice, and innocent ones. */
import dns from 'node:dns';
import { Redis, type RedisOptions } from 'ioredis';
import { createClient, createCluster, createSentinel } from 'redis';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import DropIn from '../../../../src/node-redlock.ts';
import { type LockClient, Redlock, type RedlockOptions } from '../../../../src/redlock.ts';
import { buildCommandLine } from '../../../support/cli/command-line.ts';
import { freePort } from '../../../support/redis/guarded-server.ts';
import { clusterAvailable } from '../../../support/redis/redis-cluster.ts';
import { RedisProcess } from '../../../support/redis/redis-process.ts';
import { MASTER_NAME, startSentinel } from '../../../support/redis/redis-sentinel.ts';
import { until } from '../../../support/until.ts';

const LOCAL = '127.0.0.1';
/** `watchWarnings` resolves this name to the loopback address. */
const REMOTE = 'redis.test';
const AOF = ['--appendonly', 'yes'];
const [NO_PERSISTENCE, NO_INFO, DETECTOR, MIN_REPLICAS] = [
  'TIDELOCK_NO_PERSISTENCE',
  'TIDELOCK_NO_INFO',
  'TIDELOCK_FAILOVER_DETECTOR',
  'TIDELOCK_MIN_REPLICAS',
];

const running: { stop(): Promise<unknown> }[] = [];

async function startProcess(args: readonly string[], replicas: number): Promise<RedisProcess> {
  const server = await RedisProcess.start(['--repl-diskless-sync-delay', '0', ...args]);
  running.push(server);
  for (let i = 0; i < replicas; i++) await startServer(['--replicaof', LOCAL, String(server.port)]);
  await until(
    'the replicas to follow',
    async () => (await server.call('INFO', 'replication')).split('state=online').length > replicas,
  );
  return server;
}

const startServer = async (args: readonly string[] = [], replicas = 0) =>
  (await startProcess(args, replicas)).port;

/** Returns the port of a sentinel. */
async function startGroup(replicas: number, args: readonly string[] = []): Promise<number> {
  const { port, server } = await startSentinel(await startServer([...AOF, ...args], replicas));
  running.push(server);
  return port;
}

async function startOneNodeCluster(args: readonly string[] = [], replicas = 0): Promise<number> {
  const settings = ['--cluster-enabled', 'yes', '--cluster-announce-ip', LOCAL];
  const server = await startProcess(
    [...settings, '--cluster-port', String(await freePort()), ...args],
    replicas,
  );
  await server.call('CLUSTER', 'ADDSLOTSRANGE', '0', '16383');
  await until('the cluster to form', async () => (await server.call('CLUSTER', 'INFO')).includes('state:ok'));
  return server.port;
}

const user = (name: string, rules: string) => [
  '--user',
  name,
  ...`on >secret ~* &* +@all ${rules}`.split(' '),
];

async function startAll() {
  const users = [
    ...user('limited', '-@dangerous'),
    ...user('allowed', '-@dangerous +info'),
    ...user('blind', '-@dangerous -object'),
  ];
  return {
    bare: await startServer(),
    others: [await startServer(), await startServer(), await startServer()],
    aof: await startServer([...AOF, ...users]),
    // Managed services have a replica or two instead of an AOF, and no CONFIG.
    managed: await startServer(['--rename-command', 'CONFIG', ''], 2),
    oneReplica: await startGroup(1),
    twoReplicas: await startGroup(2),
    minReplicas: await startGroup(2, ['--min-replicas-to-write', '1']),
    cluster: await startOneNodeCluster(),
    aofCluster: await startOneNodeCluster(AOF),
    replicatedCluster: await startOneNodeCluster([], 1),
  };
}

let ports: Awaited<ReturnType<typeof startAll>>;

function ioredis(options: Omit<RedisOptions, 'replyMapping'>): Redis {
  const client = new Redis({ host: LOCAL, ...options });
  onTestFinished(() => client.disconnect());
  return client;
}

async function connected<Client extends { connect(): Promise<unknown>; destroy(): unknown }>(client: Client) {
  onTestFinished(async () => void (await client.destroy()));
  await client.connect();
  return client;
}

function ioredisCluster(port: number) {
  const client = new Redis.Cluster([{ host: LOCAL, port }]);
  onTestFinished(() => client.disconnect());
  return client;
}

function engine(): Engine {
  const created = new Engine();
  onTestFinished(() => created.close());
  return created;
}

const bare = (host = LOCAL) => ioredis({ host, port: ports.bare });
const asUser = (username: string) =>
  ioredis({ port: ports.aof, username, password: 'secret', enableReadyCheck: false });
const sentinel = (port: number, failoverDetector: boolean, host = LOCAL) =>
  ioredis({ name: MASTER_NAME, sentinels: [{ host, port }], failoverDetector });
// With maintenance notifications, node-redis would look the host up by itself.
const nodeRedis = (host: string) =>
  connected(createClient({ url: `redis://${host}:${ports.bare}`, maintNotifications: 'disabled' }));
const nodeRedisSentinel = (port: number) =>
  connected(createSentinel({ name: MASTER_NAME, sentinelRootNodes: [{ host: LOCAL, port }] }));
const nodeRedisCluster = (port: number) =>
  connected(createCluster({ rootNodes: [{ socket: { host: LOCAL, port } }] }));
const servedEngine = async (host: string) =>
  ioredis({ host, port: Number(new URL((await engine().listen()).url).port) });

/** Imitates a service whose INFO only has these fields, on a client that only runs scripts. */
function withInfo(...fields: string[]): LockClient {
  const client = bare();
  const prelude = `local real = redis
    local redis = setmetatable({}, { __index = real })
    function redis.pcall(name, ...)
      if name == 'INFO' then return '# Server\\r\\n${fields.join('\\r\\n')}\\r\\n' end
      return real.pcall(name, ...)
    end\n`;
  return ({ source }, keys, args) => client.eval(prelude + source, keys.length, ...keys, ...args);
}

type Environment = Readonly<Record<string, string>>;

function watchWarnings(environment: Environment): readonly { code: string; message: string }[] {
  const warnings: { code: string; message: string }[] = [];
  const { lookup } = dns;
  const spies = [
    vi.spyOn(process, 'emitWarning').mockImplementation((message, options) => {
      warnings.push({ code: options?.code ?? '', message: String(message) });
    }),
    vi.spyOn(dns, 'lookup').mockImplementation((_, ...rest) => lookup(LOCAL, ...rest)),
  ];
  for (const name of ['NODE_ENV', 'NODE_TEST_CONTEXT']) vi.stubEnv(name, environment[name]);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    for (const spy of spies) spy.mockRestore();
  });
  return warnings;
}

interface Row {
  readonly options?: Pick<RedlockOptions, 'quarantineNewServers' | 'restart'>;
  /** The default is NODE_ENV=production. */
  readonly env?: Environment;
  /** Part of the first warning. */
  readonly advice?: string;
}

type Clients = () => LockClient | LockClient[] | Promise<LockClient>;

// biome-ignore format: one row for each setup
const SETUPS: readonly (readonly [string, Clients, readonly string[], Row?])[] = [
  ['no AOF and no replica', bare, [NO_PERSISTENCE], { advice: 'quarantineNewServers: true' }],
  ['the same on node-redis', () => nodeRedis(LOCAL), [NO_PERSISTENCE]],
  ['the same with quarantineNewServers', bare, [], { options: { quarantineNewServers: true } }],
  ['the same with its risk accepted', bare, [], { options: { quarantineNewServers: false } }],
  ["the same with restart: 'nothing'", bare, [], { options: { restart: 'nothing' } }],
  ["the same with restart: 'disk'", bare, [NO_PERSISTENCE], { options: { restart: 'disk' }, advice: 'set appendonly yes' }],
  ['an AOF', () => ioredis({ port: ports.aof }), []],
  ['a quorum without AOFs', () => ports.others.map((port) => ioredis({ port })), [NO_PERSISTENCE], { advice: 'empty together' }],
  ['a managed service with replicas', () => ioredis({ port: ports.managed }), [NO_PERSISTENCE]],
  ["an INFO without the AOF's state, as on Azure's Basic tier", () => withInfo('run_id:a1'), [NO_PERSISTENCE]],
  ['an INFO without a run ID either', () => withInfo('redis_version:6.0.14'), [NO_PERSISTENCE]],
  ["Upstash's INFO", () => withInfo('upstash_version:1.19.4', 'run_id:a1'), []],
  ["Upstash's INFO without a run ID", () => withInfo('upstash_version:1.19.4'), []],

  ['a cluster without AOF or replica', () => ioredisCluster(ports.cluster), [NO_PERSISTENCE], { advice: 'set appendonly yes on every node' }],
  ['that cluster on node-redis', () => nodeRedisCluster(ports.cluster), [NO_PERSISTENCE], { advice: `(${LOCAL})` }],
  ['a cluster node with a replica', () => ioredisCluster(ports.replicatedCluster), []],
  ['a cluster with an AOF', () => ioredisCluster(ports.aofCluster), []],

  ['a user without INFO', () => asUser('limited'), [NO_INFO], { advice: '+info' }],
  ['a user without INFO and OBJECT', () => asUser('blind'), ['TIDELOCK_UNKNOWN_SERVER'], { advice: '+info' }],
  ['a user with +info', () => asUser('allowed'), []],

  ['Sentinel without failoverDetector', () => sentinel(ports.oneReplica, false), [DETECTOR], { advice: 'failoverDetector: true' }],
  ['Sentinel with failoverDetector and one replica', () => sentinel(ports.oneReplica, true), []],
  ['Sentinel on node-redis, which has no such option', () => nodeRedisSentinel(ports.oneReplica), []],
  ['Sentinel with two replicas', () => sentinel(ports.twoReplicas, true), [MIN_REPLICAS], { advice: 'min-replicas-to-write 1' }],
  ['those replicas on node-redis', () => nodeRedisSentinel(ports.twoReplicas), [MIN_REPLICAS]],
  ['Sentinel with neither setting', () => sentinel(ports.twoReplicas, false), [DETECTOR, MIN_REPLICAS]],
  ['Sentinel with both settings', () => sentinel(ports.minReplicas, true), []],

  ['a remote server without NODE_ENV', () => bare(REMOTE), [NO_PERSISTENCE], { env: {} }],
  ['that server on node-redis', () => nodeRedis(REMOTE), [NO_PERSISTENCE], { env: {} }],
  ['a remote sentinel without NODE_ENV', () => sentinel(ports.oneReplica, false, REMOTE), [DETECTOR], { env: {} }],
  ['a local server without NODE_ENV, as in the quick start', () => bare('localhost'), [], { env: {} }],
  ['a local server on node-redis without NODE_ENV', () => nodeRedis(LOCAL), [], { env: {} }],
  ['a local cluster without NODE_ENV', () => ioredisCluster(ports.cluster), [], { env: {} }],
  ['a local server with NODE_ENV=prod', bare, [NO_PERSISTENCE], { env: { NODE_ENV: 'prod' } }],
  ['a local server with NODE_ENV=staging', bare, [NO_PERSISTENCE], { env: { NODE_ENV: 'staging' } }],
  ['a remote server with NODE_ENV=qa', () => bare(REMOTE), [NO_PERSISTENCE], { env: { NODE_ENV: 'qa' } }],
  ['a local server with NODE_ENV=qa', bare, [], { env: { NODE_ENV: 'qa' } }],
  ['a container with NODE_ENV=local', () => bare(REMOTE), [], { env: { NODE_ENV: 'local' } }],
  ['a container with NODE_ENV=ci', () => bare(REMOTE), [], { env: { NODE_ENV: 'ci' } }],
  ['a remote server with NODE_ENV=dev', () => bare(REMOTE), [], { env: { NODE_ENV: 'dev' } }],
  ['a remote server in development', () => bare(REMOTE), [], { env: { NODE_ENV: 'development' } }],
  ['a remote server under Jest or Vitest', () => bare(REMOTE), [], { env: { NODE_ENV: 'test' } }],
  ['a remote server under node --test', () => bare(REMOTE), [], { env: { NODE_TEST_CONTEXT: 'child-v8' } }],

  ['an Engine', engine, []],
  ['an Engine behind ioredis', () => ioredis(engine().ioredis()), []],
  ["tidelock's server on this machine", () => servedEngine(LOCAL), []],
  ["tidelock's server under another name, without NODE_ENV", () => servedEngine(REMOTE), [], { env: {} }],
  ["tidelock's server on another machine", () => servedEngine(REMOTE), [NO_PERSISTENCE]],
  ['a service that refuses INFO in scripts, on a client that only runs scripts', () => {
    const service = new Engine({ like: 'redis-cloud' });
    return ({ source }, keys, args) => service.call('EVAL', source, keys.length, ...keys, ...args);
  }, [NO_PERSISTENCE]],
];

let prefixCount = 0;

/** Each takes a lock and releases it. A quarantined server refuses, but has been checked all the same. */
const APIS = {
  Redlock: async (clients: LockClient[], options: Row['options']) => {
    const locks = new Redlock(clients, { ...options, prefix: `lock${prefixCount++}:` });
    await locks.tryUsing('job', () => {}).finally(() => locks.close());
  },
  'the drop-in': async (clients: LockClient[], options: Row['options']) => {
    const tidelockPrefix = `lock${prefixCount++}:`;
    const lock = await new DropIn(clients, { ...options, tidelockPrefix }).acquire([tidelockPrefix], 60_000);
    await lock.release();
  },
};

describe.runIf(clusterAvailable)('warnings about the setup', () => {
  beforeAll(async () => {
    ports = await startAll();
  });
  afterAll(() => Promise.all(running.map((server) => server.stop())));

  describe.each(Object.entries(APIS))('of %s', (api, lockOnce) => {
    for (const [setup, connect, codes, row = {}] of SETUPS)
      it(`${setup} gives ${codes.join(' and ') || 'no warning'}`, async () => {
        const warnings = watchWarnings(row.env ?? { NODE_ENV: 'production' });
        const clients = [await connect()].flat();
        const isQuarantined = api === 'Redlock' && row.options?.quarantineNewServers === true;
        if (isQuarantined) await expect(lockOnce(clients, row.options)).rejects.toThrow('grace period');
        else await lockOnce(clients, row.options);
        // A second object on the same server must not repeat the warning.
        if (codes.length > 0) await lockOnce(clients, row.options);
        expect(warnings.map(({ code }) => code)).toEqual(codes);
        expect(warnings[0]?.message ?? '').toContain(row.advice ?? '');
        for (const { message } of warnings.filter(({ code }) => code !== 'TIDELOCK_UNKNOWN_SERVER'))
          expect(message.split('. ')).toEqual([
            expect.stringMatching(/^Redis at /),
            expect.stringMatching(/^To fix this, /),
            expect.stringMatching(/^To accept the risk, /),
          ]);
      });
  });

  it('a first lock sends the same requests whether or not it warns', async () => {
    const requestsIn = async (mode: string) => {
      vi.stubEnv('NODE_ENV', mode);
      const client = bare();
      await client.ping();
      const send = vi.spyOn(client, 'sendCommand');
      await new Redlock([client], { prefix: `${mode}:` }).acquire('job');
      return send.mock.calls.map(([{ name }]) => name.toLowerCase().replace('evalsha', 'eval'));
    };
    const warnings = watchWarnings({});
    const requests = [await requestsIn('test'), await requestsIn('production')];
    expect([warnings.length, ...requests]).toEqual([1, ['eval', 'eval'], ['eval', 'eval']]);
  });

  it.each([
    ['names its own flag', [], {}, /TIDELOCK_NO_PERSISTENCE.*pass --quarantine-new-servers/],
    ['is silent once the risk is accepted', ['--no-quarantine-new-servers'], {}, /^$/],
    ['is silent in development', [], { NODE_ENV: 'development' }, /^$/],
  ])('tidelock lock %s', async (_, flags, env, stderr) => {
    const cli = await buildCommandLine();
    const url = `redis://${LOCAL}:${ports.bare}`;
    const args = ['lock', 'job', '--url', url, '-q', ...flags, '--', process.execPath, '-e', ''];
    const result = await cli.run(args, '', { NODE_ENV: 'production', ...env });
    expect(result).toMatchObject({ code: 0, stderr: expect.stringMatching(stderr) });
  });

  it("Node's --disable-warning accepts a risk that has no option", async () => {
    const cli = await buildCommandLine();
    const url = `redis+sentinel://${LOCAL}:${ports.twoReplicas}/${MASTER_NAME}`;
    const args = ['lock', 'job', '--url', url, '-q', '--', process.execPath, '-e', ''];
    const run = (NODE_OPTIONS: string) => cli.run(args, '', { NODE_ENV: 'production', NODE_OPTIONS });
    expect((await run('')).stderr).toMatch(/TIDELOCK_MIN_REPLICAS.*--max-ttl/);
    expect(await run(`--disable-warning=${MIN_REPLICAS}`)).toMatchObject({ code: 0, stderr: '' });
  });
});
