/** In Jest and Vitest, the guard covers what the redirection misses, and leaves alone the projects that opt out. */
import { afterAll, afterEach, describe, expect, it } from 'vitest';
import { Engine } from '../../src/index.ts';
import { run, tool, writeProject } from './run.ts';

const real = new Engine();
const { port } = await real.listen();
afterEach(() => void real.call('FLUSHALL'));
afterAll(() => real.close());

const FILES = {
  /** Sets a key, and exits with 1 if it can't. */
  'set.cjs': `const redis = new (require('ioredis'))(+process.argv[2], '127.0.0.1', { retryStrategy: null }).on('error', () => {});
    redis.set(process.argv[3], 1).catch(() => (process.exitCode = 1)).finally(() => redis.disconnect());`,
  'global.cjs': `module.exports = async () => {
    await new Promise((done) => require('child_process').fork(__dirname + '/set.cjs', ['${port}', 'globalSetup'], { stdio: 'ignore' }).on('exit', done));
    const server = await new (require('tidelock').Engine)().listen();
    server.unref();
    process.env.OWN_PORT = server.port;
  };`,
  'unit.check.js': `const set = (port) => new Promise((done) => require('child_process').execFile(process.execPath, ['set.cjs', port, 'unit'], (error) => done(!error)));
    test('children', async () => expect([await set('${port}'), await set(process.env.OWN_PORT)]).toEqual([false, true]), 120_000);`,
  'integration.check.js': `test('real', async () => {
    const redis = new (require('ioredis'))(${port}, '127.0.0.1');
    await redis.set('integration', 1);
    redis.disconnect();
    require('child_process').execFileSync(process.execPath, ['set.cjs', '${port}', 'child of integration']);
  }, 120_000);`,
};

it.each([
  [
    'Jest',
    ['jest/bin/jest.js', '--maxWorkers=2', '--no-cache'],
    'jest.config.cjs',
    `const { withTidelock } = require('tidelock/jest');
    module.exports = withTidelock({ globalSetup: './global.cjs', projects: [
      { testMatch: ['**/unit.check.js'], transform: {} },
      withTidelock({ testMatch: ['**/integration.check.js'], transform: {} }, { redirect: false }),
    ] });`,
  ],
  [
    'Vitest',
    ['vitest/vitest.mjs', 'run'],
    'vitest.config.mjs',
    `import { tidelock } from 'tidelock/vitest';
    const project = (name, plugins) => ({ plugins, test: { name, globals: true, include: [name + '.check.js'] } });
    export default { plugins: [tidelock()], test: { globalSetup: 'global.cjs', projects: [project('unit', []), project('integration', [tidelock({ redirect: false })])] } };`,
  ],
])(
  "%s: child processes reach globalSetup's server, and the real one only from a project that opts out",
  async (title, [program = '', ...args], name, config) => {
    await run(
      writeProject(`guard ${title}`, { ...FILES, [name]: config }),
      process.execPath,
      tool(program),
      ...args,
    );
    expect((real.call('KEYS', '*') as string[]).toSorted()).toEqual(['child of integration', 'integration']);
  },
);

it('jest.isolateModules loads another copy of ioredis, which is redirected too', async () => {
  const root = writeProject('isolate modules', {
    'jest.config.cjs': "module.exports = require('tidelock/jest').withTidelock({ transform: {} });",
    'a.test.js': `const outer = require('ioredis');
      test('isolates', async () => {
        let inner;
        jest.isolateModules(() => { inner = require('ioredis'); });
        expect(inner.Redis).not.toBe(outer.Redis);
        expect(require('ioredis').Redis).toBe(outer.Redis);
        const clients = [new inner.Cluster([${port}]), new outer.Cluster([${port}])];
        await clients[0].set('key', 'shared');
        expect(await clients[1].get('key')).toBe('shared');
        for (const client of clients) client.disconnect();
      });`,
  });
  expect(await run(root, process.execPath, tool('jest/bin/jest.js'))).toMatch(/Tests: +1 passed/);
  expect(real.call('DBSIZE')).toBe(0);
});

describe.each([
  [
    'Jest',
    ['jest/bin/jest.js', '--maxWorkers=2', '--no-cache'],
    "jest.mock('ioredis', () => require('tidelock/ioredis')); require('ioredis');",
  ],
  ['Vitest', ['vitest/vitest.mjs', 'run'], "require('tidelock/ioredis');"],
])('%s with only a module mock', (title, [program = '', ...args], mock) => {
  const files = {
    'jest.config.cjs': "module.exports = { transform: {}, globalSetup: './global.cjs' };",
    'vitest.config.mjs': "export default { test: { globals: true, globalSetup: 'global.cjs' } };",
    'global.cjs': `module.exports = async () => {
      const server = await new (require('tidelock').Engine)().listen();
      server.unref();
      process.env.OWN_PORT = server.port;
    };`,
  };
  const start = (name: string, tests: Record<string, string>) =>
    run(writeProject(`${name} ${title}`, { ...files, ...tests }), process.execPath, tool(program), ...args);

  it.runIf(process.platform === 'linux')(
    "lets other clients reach globalSetup's server, but no older one",
    async () => {
      const test = `${mock}
      const send = (port) => new Promise((done) => {
        const socket = require('net').connect(port, '127.0.0.1').on('error', () => done(false));
        socket.on('data', () => done(true)).end('*3\\r\\n$3\\r\\nSET\\r\\n$1\\r\\nk\\r\\n$1\\r\\nv\\r\\n');
      });
      test('sends', async () => expect([await send(${port}), await send(+process.env.OWN_PORT)]).toEqual([false, true]));`;
      await start('mock', { 'a.test.js': test, 'b.test.js': test });
      expect(real.call('DBSIZE')).toBe(0);
    },
  );

  it('fails a test file whose fault has missed, although it never calls reset()', async () => {
    const test = (fault: string) => `const { Redis, servers } = require('tidelock/ioredis');
      test('passes', async () => {
        const redis = new Redis(6380);
        await redis.ping();
        await servers.${fault};
        redis.disconnect();
      });`;
    const output = await start('missed fault', {
      'address.test.js': test("kill('localhost:6381')"),
      'reply.test.js': test("loseReply('localhost:6380', { command: 'INCR' })"),
      'hit.test.js': test("kill('localhost:6380')"),
    }).then(() => 'passed', String);
    expect(output).toContain('at localhost:6381 affected no client');
    expect(output).toContain('matched no command');
    expect(output).toMatch(/2 failed\W+1 passed/);
  });
});
