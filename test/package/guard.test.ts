/** In Jest and Vitest, the guard covers what the redirection misses, and leaves alone the projects that opt out. */
import { afterAll, afterEach, expect, it } from 'vitest';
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
