/** `tidelock exec` as users run it. */
import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, it } from 'vitest';
import { buildCommandLine } from '../../support/cli/command-line.ts';
import { freePort } from '../../support/redis/guarded-server.ts';

const cli = await buildCommandLine();

/** The arguments that run `body` as an async function with `Redis` and `env` in scope. */
const node = (body: string): string[] => [
  '--',
  process.execPath,
  '-e',
  `const Redis = require('ioredis'), { env } = process; (async () => { ${body}; process.exit(); })()`,
];

async function listen(): Promise<{ readonly port: number; close(): Promise<unknown> }> {
  const port = await freePort();
  const server = createServer((socket) => socket.destroy()).listen(port, '127.0.0.1');
  await once(server, 'listening');
  return { port, close: () => once(server.close(), 'close') };
}

it('sets REDIS_URL, and exits with the code of the command', async () => {
  const body = 'console.log(await new Redis(env.REDIS_URL).ping()); process.exitCode = 7';
  expect(await cli.run(['exec', ...node(body)])).toEqual({ code: 7, stdout: 'PONG\n', stderr: '' });
});

it('starts independent servers with a password, databases and settings', async () => {
  const options = '--servers 2 -a p@ss/word --databases 32 --config maxmemory=1mb'.split(' ');
  const body = `
    const [one, other] = env.REDIS_URLS.split(',').map((url) => new Redis(url, { db: 31 }));
    await one.set('key', 1);
    const stranger = new Redis(env.REDIS_PORT, env.REDIS_HOST, { protocol: 2, enableReadyCheck: false });
    console.log(await other.get('key'), (await one.config('GET', 'maxmemory'))[1], env.REDIS_PASSWORD);
    console.log(await stranger.get('key').catch((error) => error.message))`;
  const { stdout } = await cli.run(['exec', ...options, ...node(body)]);
  expect(stdout).toBe('null 1048576 p@ss/word\nNOAUTH Authentication required.\n');
});

it('starts a cluster and a Sentinel group side by side', async () => {
  const body = `
    const cluster = new Redis.Cluster(env.REDIS_CLUSTER_NODES.split(','));
    await cluster.set('key', 1);
    const sentinels = env.REDIS_SENTINELS.split(',').map((each) => ({ port: each.split(':')[1] }));
    await new Redis({ sentinels, name: env.REDIS_SENTINEL_NAME }).set('key', 'at the master');
    console.log(cluster.nodes().length, sentinels.length, await new Redis(env.REDIS_URL).get('key'))`;
  const { stdout } = await cli.run(['exec', '--cluster', '--sentinel', '--replicas', '1', ...node(body)]);
  expect(stdout).toBe('6 3 at the master\n');
});

it('rejects a port that is in use, and uses it once it is free', async () => {
  const { port, close } = await listen();
  const command = node(`console.log(await new Redis(${port}).ping())`);
  for (const flag of ['--port', '--cluster-port', '--sentinel-port'])
    expect(await cli.run(['exec', flag, String(port), ...command])).toEqual({
      code: 1,
      stdout: '',
      stderr: expect.stringContaining(`Port ${port} is already in use`),
    });
  await close();
  expect((await cli.run(['exec', '--port', String(port), ...command])).stdout).toBe('PONG\n');
});

it.each(['SIGINT', 'SIGTERM', 'SIGHUP'] as const)(
  'forwards %s to the command, and keeps serving while it cleans up',
  async (signal) => {
    const body = `
    const received = new Promise((resolve) => process.once('${signal}', resolve));
    const redis = new Redis(env.REDIS_URL);
    console.log('waiting');
    console.log(await received, await redis.ping());
    process.exitCode = 3`;
    const running = cli.start(['exec', ...node(body)]);
    await running.waitForOutput(/waiting/);
    running.process.kill(signal);
    expect(await running.waitForExit()).toMatchObject({ code: 3, stdout: `waiting\n${signal} PONG\n` });
  },
);

it.each([
  ['--port 1,1 -- true', 'Two servers would use port 1'],
  ['--port 1, -- true', 'Expected a port number'],
  ['--port 1 --servers 2 -- true', 'Use either --port or --servers'],
  ['--replicas 1 -- true', '--replicas requires --cluster or --sentinel'],
  ['--addresses 6379 -- true', '--addresses requires --redirect'],
  ['--cluster --databases 2 -- true', '--databases only applies to independent servers'],
  ['--config maxmemroy=1 -- true', "no setting 'maxmemroy'"],
])('tidelock exec exits with code 1 and an error message for the arguments %s', async (args, message) => {
  const ended = await cli.run(['exec', ...args.split(' ')]);
  expect(ended).toMatchObject({ code: 1, stderr: expect.stringContaining(message) });
});

it.each([[[]], [['--cluster']]])(
  'sets the Upstash environment variables to a local server, given the options %j',
  async (options) => {
    const body = `
    await require('@upstash/redis').Redis.fromEnv().set('key', 'value');
    console.log(await require('@vercel/kv').kv.get('key'), new URL(env.UPSTASH_REDIS_REST_URL).hostname)`;
    const real = { UPSTASH_REDIS_REST_URL: 'http://localhost:1' };
    expect((await cli.run(['exec', ...options, ...node(body)], '', real)).stdout).toBe('value 127.0.0.1\n');
  },
);

it.each([
  ['no-such-command', 127],
  ['./package.json', 126],
])('exits like a shell if it cannot run %s', async (command, code) => {
  const stderr = expect.stringContaining(`cannot run ${command}`);
  expect(await cli.run(['exec', '--cluster', '--', command])).toMatchObject({ code, stderr });
});
