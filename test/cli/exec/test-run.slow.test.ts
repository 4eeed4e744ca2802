/** Every command that wraps a test run gives it a server. guard.slow.test.ts covers the developer's own Redis. */

import { join } from 'node:path';
import { afterAll, afterEach, describe, expect, it } from 'vitest';
import { Engine } from '../../../src/index.ts';
import { buildCommandLine } from '../../support/cli/command-line.ts';
import { sampleCases } from '../../support/effort.ts';
import { IS_WINDOWS } from '../../support/platform.ts';
import { ROOT } from '../../support/project-files.ts';
import { freePort } from '../../support/redis/guarded-server.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

const NO_CLIENT_WARNING = /^Warning: no client connected .*REDIS_URL.*\n$/;
const cli = await buildCommandLine();
const directory = createTemporaryDirectory();
/** Plays the developer's Redis, on a port of its own. */
const local = new Engine();
const { port } = await local.listen();
afterEach(() => expect(local.call('KEYS', '*')).toEqual([]));
afterAll(async () => {
  await local.close();
});

const program = (body: string): string =>
  `const Redis = require('ioredis'), { env } = process; (async () => { ${body}; process.exit(); })()`;
const node = (body: string): string[] => [process.execPath, '-e', program(body)];
const runScript = (at: number): string[] =>
  node(`console.log('reply', await new Redis(${at}).eval("return redis.call('INCR', KEYS[1])", 1, 'n'))`);
const run = (args: readonly string[], localPort = port) =>
  cli.run(
    args,
    '',
    { TIDELOCK_LOCAL_PORT: `${localPort}`, NODE_PATH: join(ROOT, 'node_modules') },
    directory,
  );

describe.concurrent.each(['exec', ...sampleCases(['fuzz', 'coverage', 'profile', 'portable', 'debug'], 1)])(
  '%s',
  (command) => {
    it('starts a server for the tests, and names it in REDIS_URL', async () => {
      const body = `console.log('reply', await new Redis(env.REDIS_URL).eval("return redis.call('INCR', KEYS[1])", 1, 'n'))`;
      const { stdout, stderr } = await run(
        [command, ...node(`if (!env.REDIS_URL) process.exit(1); ${body}`)],
        0,
      );
      expect(stdout).toContain('reply 1');
      expect(stderr).not.toContain('No script ran');
    });

    it('suggests --port if the tests fail while nothing listens there', async () => {
      const free = await freePort();
      expect((await run([command, ...node('process.exit(1)')], free)).stderr).toContain(
        `add --port ${free}.`,
      );
    });

    it('suggests --port if one client uses REDIS_URL, and another one is refused there', async () => {
      const free = await freePort();
      const body = `await new Redis(env.REDIS_URL).eval("return redis.call('GET', KEYS[1])", 1, 'n');
        await new Promise((done) => new Redis(${free}).on('error', done)); process.exit(1)`;
      expect((await run([command, ...node(body)], free)).stderr).toContain(`add --port ${free}.`);
    });

    it("doesn't suggest --port if the tests fail on a script that ran on tidelock", async () => {
      const body = `await new Redis(env.REDIS_URL).eval("return redis.call('GET')", 0).catch(() => console.log(6 * 7)); process.exit(1)`;
      const { stdout, stderr } = await run([command, ...node(body)], await freePort());
      expect(stdout).toContain('42');
      expect(stderr).not.toContain('nothing listens');
    });

    it("doesn't suggest --port if it was given", async () => {
      const { stdout, stderr } = await run(
        [command, '--port', '0', ...node('console.log(6 * 7); process.exit(1)')],
        await freePort(),
      );
      expect(stdout).toContain('42');
      expect(stderr).not.toContain('add --port');
    });

    it('runs the scripts of a client with a fixed address on tidelock, with --redirect', async () => {
      const { stdout, stderr } = await run([command, '--redirect', ...runScript(port)]);
      expect(stdout).toContain('reply 1');
      expect(stderr).not.toContain('No script ran');
    });
  },
);

it('starts a server for coverage with --port, and refuses a port that is in use', async () => {
  const free = await freePort();
  const { stdout, stderr } = await run(['coverage', '--port', `${free}`, ...runScript(free)], free);
  expect(stdout).toContain('reply 1');
  expect(stderr).toContain('1 other script ran');
  const refused = await run(['coverage', '--port', `${port}`, ...runScript(port)]);
  expect(refused).toMatchObject({ code: 1, stdout: '', stderr: expect.stringContaining('already in use') });
});

it('leaves the default port to tests that start their own server', async () => {
  const free = await freePort();
  const listen = node(
    `await new Promise((done) => require('net').createServer().listen(${free}, '127.0.0.1', done))`,
  );
  expect(await run(['exec', ...listen], free)).toEqual({
    code: 0,
    stdout: '',
    stderr: expect.stringMatching(NO_CLIENT_WARNING),
  });
});

it.each(['--servers=2', '--redirect', '--sentinel', '--cluster --replicas=1'])(
  'exec %s warns only if no client has connected',
  async (flags) => {
    const exec = async (body: string) => (await run(['exec', ...flags.split(' '), ...node(body)], 0)).stderr;
    expect(await exec('')).toMatch(NO_CLIENT_WARNING);
    expect(await exec("await new Redis(env.REDIS_URL).config('RESETSTAT')")).toBe('');
  },
);

describe('--redirect', () => {
  it('gives each address a server that all processes share, whatever the client', async () => {
    const child = JSON.stringify(program(`await new Redis(${port}).set('key', 'from the child')`));
    const body = `
      require('child_process').execFileSync(process.execPath, ['-e', ${child}]);
      const nodeRedis = await require('redis').createClient({ url: 'redis://localhost:${port}' }).connect();
      const tls = new Redis('rediss://user:secret@localhost:${port}');
      const cluster = new Redis.Cluster([{ host: '127.0.0.1', port: ${port} }]);
      const other = new Redis(env.REDIS_URL);
      for (const client of [nodeRedis, tls, cluster, other]) console.log(await client.get('key'));
      console.log(/\\baddr=127.0.0.1:\\d+ /.test(await tls.client('INFO')))`;
    const { stdout } = await run(['exec', '--redirect', ...node(body)]);
    expect(stdout).toBe(`${'from the child\n'.repeat(3)}null\ntrue\n`);
  });

  it.skipIf(IS_WINDOWS)('survives a script that overwrites NODE_OPTIONS', async () => {
    const script = 'NODE_OPTIONS=--no-warnings node -e "$0"';
    const body = program(`console.log(await new Redis(${port}).set('key', 1))`);
    expect((await run(['exec', '--redirect', 'sh', '-c', script, body], 0)).stdout).toBe('OK\n');
  });

  it('covers children and worker threads that have their own environment', async () => {
    const child = JSON.stringify(program(`await new Redis(${port}).incr('children')`));
    const body = `
      const cp = require('child_process'), { Worker } = require('worker_threads'), { once } = require('events');
      const options = { env: { NODE_PATH: env.NODE_PATH } }, args = ['-e', ${child}];
      cp.spawnSync(process.execPath, args, options);
      await require('util').promisify(cp.execFile)(process.execPath, args, options);
      await once(new Worker(args[1], { ...options, eval: true }), 'exit');
      delete env.NODE_OPTIONS;
      await new Promise((done) => cp.execFile(process.execPath, args, done));
      console.log(await new Redis(${port}).get('children'))`;
    expect((await run(['exec', '--redirect', ...node(body)])).stdout).toBe('4\n');
  });

  it("still runs a child that isn't allowed to load the hook", async () => {
    const body = `console.log(require('child_process').spawnSync(process.execPath, ['--permission', '-p', '1'], { env: {} }).status)`;
    expect((await run(['exec', '--redirect', ...node(body)])).stdout).toBe('0\n');
  });

  it('accepts TLS and a user name at REDIS_URL, and says nothing if the command passes', async () => {
    const body = `
      const options = { username: 'app', password: 'secret' }, host = env.REDIS_HOST, port = +env.REDIS_PORT;
      console.log(await new Redis({ ...options, host, port, tls: {} }).incr('n'));
      console.log(await (await require('redis').createClient({ ...options, socket: { host, port, tls: true } }).connect()).incr('n'));
      console.log(await new Redis('redis://cache:1').incr('n'))`;
    expect(await run(['exec', '--redirect', ...node(body)], 0)).toEqual({
      code: 0,
      stdout: '1\n2\n1\n',
      stderr: '',
    });
  });

  it('refuses an address that TIDELOCK_ADDRESSES does not list', async () => {
    const body = `
      console.log(await new Promise((done) => new Redis(${port}).on('error', (error) => done(error.message))));
      const socket = { port: ${port}, reconnectStrategy: false };
      await require('redis').createClient({ socket }).on('error', () => {}).connect().catch((error) => console.log(error.message));
      console.log(await new Redis(env.REDIS_URL).ping(), await new Redis('redis://cache').ping())`;
    const { stdout } = await cli.run(['exec', '--redirect', ...node(body)], '', {
      TIDELOCK_ADDRESSES: 'cache:6379',
      TIDELOCK_LOCAL_PORT: '0',
    });
    expect(stdout).toBe(`${`connect ECONNREFUSED 127.0.0.1:${port}\n`.repeat(2)}PONG PONG\n`);
  });

  it("connects clients to the tests' own proxy in another process, and the proxy to tidelock", async () => {
    const proxy = `const net = require('net');
      const server = net.createServer((client) => {
        process.send('accepted');
        server.close(); // open connections stay open
        client.pipe(new net.Socket().connect(6379, 'cache.invalid')).pipe(client);
      }).listen(0, '127.0.0.1', () => process.send(server.address().port));
      process.on('disconnect', () => process.exit())`;
    const body = `
      const { once } = require('events'), stdio = ['ignore', 'ignore', 'ignore', 'ipc'];
      const child = require('child_process').spawn(process.execPath, ['-e', ${JSON.stringify(proxy)}], { stdio });
      const [port] = await once(child, 'message');
      const [[message]] = await Promise.all([once(child, 'message'), new Redis(port).set('key', 'proxied')]);
      console.log(message, await new Redis('redis://cache.invalid').get('key'))`;
    expect((await run(['exec', '--redirect', ...node(body)])).stdout).toBe('accepted proxied\n');
  });

  it('names the other addresses and the accepted password once if the command fails', async () => {
    const body = `await new Redis(env.REDIS_URL).ping(); await new Redis().ping();
      for (const host of ['dead', 'dead', 'other']) await new Redis({ host, password: 'wrong' }).ping();
      process.exit(3)`;
    const { code, stderr } = await run(['exec', '--redirect', ...node(body)], 0);
    expect([code, ...stderr.trim().split('\n')]).toEqual([
      3,
      expect.stringMatching(/^tidelock answered for dead:6379, other:6379\. .*--addresses=/),
      expect.stringContaining('leave out --redirect'),
      expect.stringMatching(/^tidelock accepted a password .*--requirepass/),
    ]);
  });

  it('names the addresses that --addresses does not list if the command fails', async () => {
    const body = `await new Redis('redis://cache').ping();
      new Redis('redis://forgotten').on('error', () => process.exit(3)); await new Promise(() => {})`;
    const { stderr } = await run(['exec', '--redirect', '--addresses', 'cache:6379', ...node(body)], 0);
    expect(stderr).toMatch(/^\ntidelock refused connections to forgotten:6379, which .* to --addresses\.\n/);
  });

  it('blocks a client that it cannot redirect', async () => {
    const body = `await new Promise((done) => require('net').connect(${port}, '127.0.0.1')
      .on('error', (error) => done(console.log(error.message))).write('*3\\r\\n$3\\r\\nSET\\r\\n$1\\r\\nk\\r\\n$1\\r\\nv\\r\\n'))`;
    expect((await run(['exec', '--redirect', ...node(body)])).stdout).toContain(
      '--redirect blocked a Redis command',
    );
  });

  it('leaves tests that load tidelock/register their own servers', async () => {
    const register = JSON.stringify(join(cli.path, '../register.cjs'));
    const body = `await new Redis(${port}).set('key', 'own'); console.log(servers.at(${port}).call('GET', 'key'))`;
    const source = `const { servers } = require(${register}); ${program(body)}`;
    expect((await run(['exec', '--redirect', process.execPath, '-e', source])).stdout).toBe('own\n');
  });
});

describe.concurrent('one tool under another', () => {
  const tests = node(
    `await new Redis(env.REDIS_URL).eval("return redis.call('GET', ARGV[1])", 0, 'undeclared')`,
  );

  it('reports the script to both', async () => {
    const inner = [process.execPath, cli.path, 'portable', '--target', 'dragonfly', ...tests];
    const { stdout, stderr } = await run(['profile', ...inner], 0);
    expect(stdout).toMatch(/undeclared.*\b1 call\b/s);
    expect(stderr).not.toContain('No script ran');
  });

  it.each([
    ['debug', 'fuzz', "tidelock fuzz can't run under tidelock debug or play"],
    ['portable', 'debug', "tidelock debug or play can't run under tidelock portable"],
    ['coverage', 'coverage', "tidelock coverage can't run under tidelock coverage"],
  ])('under %s, refuses %s', async (outer, inner, message) => {
    const { code, stderr } = await run([outer, process.execPath, cli.path, inner, ...tests], 0);
    expect(stderr).toContain(message);
    expect(code).not.toBe(0);
  });
});
