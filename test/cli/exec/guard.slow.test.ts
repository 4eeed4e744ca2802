/** Tests can't send commands to a Redis server that they didn't start, however they are run. */

import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, describe, expect, it } from 'vitest';
import { Engine } from '../../../src/index.ts';
import { toInlineFlag } from '../../../src/test-tools/testing/guard/flags.ts';
import { buildCommandLine, captureOutput } from '../../support/cli/command-line.ts';
import { sampleCases } from '../../support/effort.ts';
import { IS_WINDOWS } from '../../support/platform.ts';
import { ROOT } from '../../support/project-files.ts';
import { freePort } from '../../support/redis/guarded-server.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

const cli = await buildCommandLine();
const directory = createTemporaryDirectory();
/** Plays the developer's Redis, on a port of its own. */
const local = new Engine();
const { port } = await local.listen();
local.call('SET', 'precious', 1);
afterEach(() => expect(local.call('KEYS', '*')).toEqual(['precious']));
afterAll(async () => {
  await local.close();
});

const BLOCKED = `tidelock blocked a Redis command to localhost:${port}`;
const PERMISSION = ['--permission', '--allow-net'];
const CONFIG_FLAG = `--experimental-config-file=${join(directory, 'node.json')}`;
writeFileSync(join(directory, 'node.json'), JSON.stringify({ permission: { 'allow-net': true } }));
const ENVIRONMENT = {
  TIDELOCK_LOCAL_PORT: `${port}`,
  TIDELOCK_PASSTHROUGH: '',
  NODE_PATH: join(ROOT, 'node_modules'),
};
const built = (name: string): string => JSON.stringify(join(cli.path, '..', name));

/** Returns a program that sends one command, and prints the first line of its reply, or "blocked". */
const send = (command: string, at: number | string = port): string => `
  const socket = new (require('net').Socket)().connect(${at}, '127.0.0.1');
  socket.on('error', (error) => console.log(error.code ?? 'blocked'));
  socket.on('data', (data) => { console.log(String(data).split('\\r')[0]); socket.destroy(); });
  socket.write('*1\\r\\n$${command.length}\\r\\n${command}\\r\\n');`;
const node = (source: string, ...flags: string[]): string[] => [process.execPath, ...flags, '-e', source];
const spawnChild = (source: string, ...flags: string[]): string =>
  `require('child_process').spawnSync(process.execPath, ${JSON.stringify([...flags, '-e', source])}, { env: {}, stdio: 'inherit' });`;
const run = (args: readonly string[], environment = {}) =>
  cli.run(args, '', { ...ENVIRONMENT, ...environment }, directory);
const runNode = (source: string) =>
  captureOutput(
    spawn(process.execPath, ['-e', source], { env: { ...process.env, ...ENVIRONMENT } }),
  ).waitForExit();

describe.concurrent('a command that runs tests', () => {
  it.each([
    'exec',
    'exec --cluster',
    'coverage',
    ...sampleCases(['fuzz', 'profile', 'portable', 'debug'], 1),
  ])('%s blocks a command to an older server, and names the ways out', async (command) => {
    const { stdout, stderr } = await run([...command.split(' '), ...node(send('FLUSHALL'))]);
    expect(stdout).toContain('blocked\n');
    expect(stderr + stdout).toMatch(
      new RegExp(`${BLOCKED}.*REDIS_URL.*--redirect.*PASSTHROUGH=localhost:${port}`),
    );
  });

  it.each<[string, () => string[]]>([
    ['a child with its own environment', () => node(spawnChild(send('FLUSHALL')))],
    ['a process with --permission', () => node(send('FLUSHALL'), ...PERMISSION)],
    ['a process with permissions in a configuration file', () => node(send('FLUSHALL'), CONFIG_FLAG)],
    ['a child with --permission', () => node(spawnChild(send('FLUSHALL'), ...PERMISSION))],
    [
      'a child with its own environment, of a process with --permission',
      () => node(spawnChild(send('FLUSHALL')), ...PERMISSION, '--allow-child-process'),
    ],
    [
      'a worker thread with its own environment',
      () =>
        node(
          `new (require('worker_threads').Worker)(${JSON.stringify(send('FLUSHALL'))}, { eval: true, env: {} })`,
        ),
    ],
    [
      'an ES module',
      () =>
        node(
          `import { Socket } from 'node:net'; ${send('FLUSHALL').replace("(require('net').Socket)", 'Socket')}`,
          '--input-type=module',
        ),
    ],
    ['a nested command', () => [process.execPath, cli.path, 'exec', ...node(send('FLUSHALL'))]],
  ])('guards %s', async (_, args) => {
    expect((await run(['exec', ...args()])).stdout).toBe('blocked\n');
  });

  it
    .skipIf(IS_WINDOWS)
    .each(['NODE_OPTIONS=--no-warnings node', `node ${PERMISSION.join(' ')}`, `node ${CONFIG_FLAG}`])(
    'guards a script that runs %s',
    async (start) => {
      const args = ['exec', 'sh', '-c', `${start} -e "$0"`, send('FLUSHALL')];
      expect((await run(args, { TIDELOCK_LOCAL_PORT: '0' })).stdout).toBe('blocked\n');
    },
  );

  it("doesn't slow down a process by loading the modules that it patches", async () => {
    const source =
      'console.log(process.moduleLoadList.filter((each) => / (net|child_process|worker_threads)$/.test(each)))';
    expect((await run(['exec', ...node(source)])).stdout).toBe('[]\n');
  });

  it('stops a process whose client keeps reconnecting', async () => {
    const { code, stderr } = await run([
      'exec',
      ...node(`new (require('ioredis'))(${port}).on('error', () => {})`),
    ]);
    expect([code, stderr.split(BLOCKED).length - 1]).toEqual([1, 1]);
  });

  it('allows PING, dead addresses, other protocols, and servers that the tests start', async () => {
    const source = `{ ${send('PING')} }
      { ${send('DBSIZE', await freePort())} }
      require('net').connect(${port}, '127.0.0.1').once('data', () => console.log('text')).end('DBSIZE\\r\\n');
      new (require(${built('index.cjs')}).Engine)().listen().then((server) => { server.unref(); ${send('DBSIZE', 'server.port')} })`;
    const { stdout } = await run(['exec', ...node(source)]);
    expect(stdout.trim().split('\n').toSorted()).toEqual(['+PONG', ':0', 'ECONNREFUSED', 'text']);
  });

  it('allows the server that TIDELOCK_PASSTHROUGH names, also if a task runner drops that variable', async () => {
    const args = ['exec', ...node(spawnChild(send('DBSIZE')))];
    expect((await run(args, { TIDELOCK_PASSTHROUGH: `127.0.0.1:${port}` })).stdout).toBe(':1\n');
  });

  it("lets a nested command use the outer command's server", async () => {
    const inner = [process.execPath, cli.path, 'exec', ...node(send('DBSIZE', 'process.env.OUTER'))];
    const outer = `process.env.OUTER = process.env.REDIS_PORT;
      require('child_process').spawnSync(process.execPath, ${JSON.stringify(inner.slice(1))}, { stdio: 'inherit' })`;
    expect((await run(['exec', ...node(outer)])).stdout).toBe(':0\n');
  });
});

it.skipIf(IS_WINDOWS).concurrent.each(['coverage', 'portable', ...sampleCases(['fuzz', 'profile'], 1)])(
  '%s exits with 130 after Ctrl+C, even if the tests handle it',
  async (command) => {
    const source = `process.on('SIGINT', () => process.exit(0));
      const redis = new (require('ioredis'))(process.env.REDIS_URL);
      redis.eval("return redis.call('GET', KEYS[1])", 1, 'key').then(() => console.log('ready'));`;
    const running = cli.start([command, ...node(source)], '', ENVIRONMENT, directory);
    await running.waitForOutput(/ready/);
    running.process.kill('SIGINT');
    expect(await running.waitForExit()).toMatchObject({ code: 130 });
  },
);

describe.skipIf(IS_WINDOWS).concurrent("while the developer's Redis is running", () => {
  it.each(['exec', 'coverage'])("%s doesn't run a command that isn't Node", async (command) => {
    expect(await run([command, 'sh', '-c', 'echo started'])).toEqual({
      code: 1,
      stdout: '',
      stderr: expect.stringMatching(/^.*was not run.*TIDELOCK_LOCAL_PORT=0.*\n$/),
    });
  });

  it.each([{ TIDELOCK_LOCAL_PORT: '0' }, { TIDELOCK_PASSTHROUGH: 'localhost:*' }])(
    '%j runs it',
    async (variables) => {
      expect((await run(['exec', 'sh', '-c', 'echo started'], variables)).stdout).toBe('started\n');
    },
  );

  it('a script for Node runs', async () => {
    writeFileSync(join(directory, 'tool'), '#!/usr/bin/env node\nconsole.log(42)', { mode: 0o755 });
    expect((await run(['exec', 'env', 'A=1', './tool'])).stdout).toBe('42\n');
  });

  it('redis-cli may only send PING to it', async () => {
    const script = [
      `-p ${port} flushall`,
      `-n 1 -u redis://:secret@localhost:${port}/0 flushall`,
      `-p ${port} del ping -s`,
      `-p ${port} ping`,
      `-u "$REDIS_URL" echo ${port}`,
    ].map((args) => `redis-cli ${args} || echo refused`);
    const source = `require('child_process').execSync(${JSON.stringify(script.join('\n'))}, { stdio: 'inherit' })`;
    expect((await run(['exec', ...node(source)])).stdout).toBe(`refused\nrefused\nrefused\nPONG\n${port}\n`);
  });
});

describe.concurrent.each(['register.cjs', 'ioredis.cjs', 'redis.cjs'])('%s', (entry) => {
  it("guards the clients that it can't redirect, and child processes", async () => {
    const { stdout } = await runNode(
      `require(${built(entry)}); ${spawnChild(send('FLUSHALL'))} ${send('FLUSHALL')}`,
    );
    expect(stdout).toBe('blocked\nblocked\n');
  });
});

describe.concurrent('a program that has nothing to do with Redis', () => {
  it('starts a thread, although NODE_OPTIONS has flags that only a process can have', async () => {
    const source = `new (require('worker_threads').Worker)(${JSON.stringify(send('FLUSHALL'))}, { eval: true, env: { NODE_OPTIONS: '--title app --use-openssl-ca' } })`;
    expect((await run(['exec', ...node(source)])).stdout).toBe('blocked\n');
  });

  it.skipIf(IS_WINDOWS)(
    "passes a child's own variables and NODE_OPTIONS through the wrapper of node",
    async () => {
      const source = `const env = { PATH: process.env.PATH, NODE_OPTIONS: '--title=app', 'INPUT_MY-NAME': 'value' };
      require('child_process').spawnSync('env', ['node', '-p', 'process.title + process.env["INPUT_MY-NAME"]'], { env, stdio: 'inherit' })`;
      expect((await runNode(`require(${built('register.cjs')}); ${source}`)).stdout).toBe('appvalue\n');
    },
  );

  it.skipIf(IS_WINDOWS)('finds the same node in every run, which still works afterwards', async () => {
    const source = `require(${built('register.cjs')});
      require('child_process').execSync('command -v node', { stdio: 'inherit' }); process.kill(process.pid, 'SIGKILL')`;
    const [first, second] = [await runNode(source), await runNode(source)];
    expect(second.stdout).toBe(first.stdout);
    const later = spawn(first.stdout.trim(), ['-p', 'process.env.NODE_OPTIONS'], { env: {} });
    expect((await captureOutput(later).waitForExit()).stdout).toBe('undefined\n');
  });
});

it("the guard's code fits in a variable on Windows, for a process that can't read its file", () => {
  expect(toInlineFlag(JSON.parse(built('guard.cjs'))).length).toBeLessThan(30_000);
});

it("a test's passthrough servers are open to its child processes", async () => {
  const configure = `require(${built('register.cjs')}).servers.configure({ passthrough: [${port}] });`;
  expect((await runNode(`${configure} ${spawnChild(send('DBSIZE'))}`)).stdout).toBe(':1\n');
});
