/** `tidelock/register` and `tidelock/jest` in Jest 29 and 30, in the situations that real projects create. */
import { cpSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeAll, describe, expect, inject, it } from 'vitest';
import { JEST_FILES, UNCOVERED, uncoveredLines, writeLuaProject } from './lua-project.ts';
import { run } from './run.ts';

const FOLDER = inject('folder');
const TARBALL = join(FOLDER, readdirSync(FOLDER).find((name) => name.endsWith('.tgz')) ?? '');

/** In two parts, because Vitest would apply it to this file. */
const ENVIRONMENT_PRAGMA = ['@jest', 'environment'].join('-');

/** Each file contains one test. */
const FILES: Readonly<Record<string, string>> = {
  'ends-early.test.js': `
    const client = new (require('ioredis'))();
    client.eval('return redis.call("ZADD", "z", 1, cjson.encode({}))', 0).catch(() => {});
    test('ends before the client has connected', () => expect(client.status).not.toBe('ready'));`,
  'ends-early-node-redis.test.js': `
    const client = require('redis').createClient().on('error', () => {});
    client.connect().then(() => client.geoAdd('g', { longitude: 1, latitude: 1, member: 'm' })).then(() => client.close());
    test('ends before node-redis has connected', () => expect(client.isReady).toBe(false));`,
  'jsdom.test.js': `/** ${ENVIRONMENT_PRAGMA} jsdom */
    test('works in jsdom', async () => {
      const client = new (require('ioredis'))();
      await client.set('session', 'alice', 'EX', 60);
      expect(await client.eval("return redis.call('GET', KEYS[1])", 1, 'session')).toBe('alice');
      expect(await client.blpop('empty', 0.01)).toBeNull();
    });`,
  'nested-copy.test.js': `
    const { servers } = require('tidelock/register');
    test('redirects a nested copy of ioredis, clusters included', async () => {
      const Nested = require('queue');
      expect(Nested).not.toBe(require('ioredis'));
      await new Nested(1, '127.0.0.1', undefined).set('key', 'single');
      const cluster = new Nested.Cluster([{ host: 'node', port: 7000 }]);
      await cluster.set('key', 'cluster');
      cluster.disconnect();
      expect([servers.at(1), servers.at('node:7000')].map((each) => each.call('GET', 'key'))).toEqual(['single', 'cluster']);
    });`,
  'automock.test.js': `
    const names = ['ioredis', 'redis', 'worker_threads'];
    for (const name of names) jest.doMock(name);
    test('leaves automatic mocks alone', () => {
      const Redis = require('ioredis');
      new Redis().get('key');
      expect(Redis).toHaveBeenCalledTimes(1);
      expect(Redis.prototype.get).toHaveBeenCalledWith('key');
      expect([require('redis').createClient, require('worker_threads').Worker].every(jest.isMockFunction)).toBe(true);
    });`,
  'reset-modules.test.js': `
    test('keeps the data after resetModules, with fake timers and a mocked fs', async () => {
      await new (require('ioredis'))().set('key', 'value');
      jest.resetModules();
      jest.doMock('node:fs');
      jest.useFakeTimers();
      const client = new (require('ioredis'))();
      expect([await client.get('key'), await client.pfadd('visitors', 'a')]).toEqual(['value', 1]);
    });`,
  'cached-script.test.js': `
    const { servers } = require('tidelock/register');
    test('runs a script from the bytecode cache, which the server does not reveal', () => {
      const engine = servers.at();
      const script = 'local function twice(n) return {n, n} end return twice(#ARGV[1])';
      const sha = require('node:crypto').createHash('sha1').update(script).digest('hex');
      for (const attempt of ['parsed', 'cached']) {
        expect(engine.call('SCRIPT', 'EXISTS', sha)).toStrictEqual([0]);
        expect(engine.eval(script, [], [attempt])).toStrictEqual([6, 6]);
        expect(() => engine.eval(script)).toThrow(Error);
        servers.reset();
      }
      expect(require('node:fs').readdirSync('node_modules/.cache/tidelock-lua')).not.toEqual([]);
    });`,
  'module.test.mjs': `
    import { Redis } from 'ioredis';
    import { createClient } from 'redis';
    import { servers } from 'tidelock/register';
    test('works in ES modules', async () => {
      await new Redis('redis://cache').set('key', 'value');
      const client = await createClient({ url: 'redis://cache' }).connect();
      expect([await client.get('key'), servers.at('cache').call('DBSIZE')]).toEqual(['value', 1]);
      await client.close();
    });`,
  'unregistered/socket.test.js': `
    test('a project without tidelock/register reaches its own server', async () => {
      const server = require('node:net').createServer((socket) => socket.once('data', () => socket.end('+outside\\r\\n')));
      await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
      const options = { enableReadyCheck: false, disableClientInfo: true, retryStrategy: null };
      expect(await new (require('ioredis'))(server.address().port, '127.0.0.1', options).ping()).toBe('outside');
      server.close();
    });`,
};

const CONFIG = {
  testTimeout: 60_000,
  projects: [
    { transform: {}, testMatch: ['<rootDir>/*.test.js'], setupFiles: ['tidelock/register'] },
    { transform: {}, testMatch: ['<rootDir>/unregistered/*.test.js'] },
  ],
};
const MODULE_CONFIG = {
  transform: {},
  testMatch: ['**/*.test.mjs'],
  moduleFileExtensions: ['js', 'mjs', 'cjs', 'json'],
  setupFiles: ['tidelock/register'],
};

describe.each([29, 30])('Jest %i', (version) => {
  const folder = join(FOLDER, `jest-${version}`);
  const write = (name: string, text: string): void => {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  };
  const jest = (nodeFlags: readonly string[], ...flags: readonly string[]) =>
    run(folder, process.execPath, ...nodeFlags, 'node_modules/jest/bin/jest.js', '--ci', ...flags);

  beforeAll(async () => {
    write('package.json', JSON.stringify({ private: true, jest: CONFIG }));
    const packages = [
      TARBALL,
      `jest@${version}`,
      `jest-environment-jsdom@${version}`,
      'ioredis@5',
      'redis@5',
      '@upstash/redis@1',
    ];
    await run(
      folder,
      'npm',
      'install',
      '--no-audit',
      '--no-fund',
      '--prefer-offline',
      '--ignore-scripts',
      ...packages,
    );
    write('node_modules/queue/index.js', "module.exports = require('ioredis');");
    cpSync(join(folder, 'node_modules/ioredis'), join(folder, 'node_modules/queue/node_modules/ioredis'), {
      recursive: true,
    });
    for (const [name, text] of Object.entries(FILES)) write(name, text);
  });

  it.each(['--runInBand', '--maxWorkers=2'])('passes with %s', async (flag) => {
    // Without a cache, Jest can't tell that the tests are quick enough to do without workers.
    const output = await jest([], flag, '--no-cache');
    expect(output).toMatch(/Tests: +8 passed, 8 total/);
    // Jest's notes about slow exits depend on the machine's load. A real leak makes the run in band hang.
    expect(output).not.toMatch(/Error|Warning|JEST-01/);
  });

  it('tidelock/jest sets the variables before imports run, and rolls each test back', async () => {
    write(
      'setup.spec.js',
      `const redis = new (require('ioredis'))(process.env.REDIS_URL ?? 'redis://127.0.0.1:1');
      const upstash = require('@upstash/redis').Redis.fromEnv();
      test.each([1, 2])('starts empty', async () => expect([await redis.incr('n'), await upstash.incr('n')]).toEqual([1, 2]));
      afterAll(() => redis.disconnect());`,
    );
    const config = { transform: {}, testMatch: ['**/setup.spec.js'], setupFilesAfterEnv: ['tidelock/jest'] };
    expect(await jest([], '--config', JSON.stringify(config))).toMatch(/Tests: +2 passed, 2 total/);
  });

  it('imports Lua files, and reports their coverage', async () => {
    const project = join(folder, 'lua-project');
    writeLuaProject(project, JEST_FILES, 'cjs');
    await run(
      project,
      process.execPath,
      join(folder, 'node_modules/jest/bin/jest.js'),
      '--coverage',
      '--coverageThreshold={}',
    );
    expect(uncoveredLines(project)).toEqual(UNCOVERED);
    rmSync(project, { recursive: true });
  });

  it('passes with ES modules', async () => {
    const output = await jest(['--experimental-vm-modules'], '--config', JSON.stringify(MODULE_CONFIG));
    expect(output).toMatch(/Tests: +1 passed, 1 total/);
  });
});
