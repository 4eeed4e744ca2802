/** Opens a client in each place where Jest and Vitest run the user's code, and checks which of them reach the real server. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import { Engine } from '../../src/index.ts';
import { sampleCases } from '../support/effort.ts';
import { run, tool, writeProject } from './run.ts';

const real = new Engine();
const { port } = await real.listen();
beforeEach(() => void real.call('FLUSHALL'));
afterAll(() => real.close());

/** Writes a key that is named after the place, and logs the place once a server has replied. */
const VISIT = `module.exports = async (place) => {
  const redis = new (require('ioredis'))(${port}, '127.0.0.1');
  await redis.set(place, 1);
  redis.disconnect();
  require('node:fs').appendFileSync(__dirname + '/visits', place + '\\n');
};`;
const IMPORT = "import visit from './visit.cjs';";
const REQUIRE = "const visit = require('./visit.cjs');";

async function listVisits(title: string, files: Record<string, string>, args: readonly string[]) {
  const root = writeProject(`places ${title}`, { 'visit.cjs': VISIT, visits: '', ...files });
  const output = await run(root, process.execPath, ...args);
  const all = [...new Set(readFileSync(join(root, 'visits'), 'utf8').trim().split('\n'))].sort();
  return { all, real: (real.call('KEYS', '*') as string[]).sort(), output };
}

describe('Vitest', () => {
  const files = {
    'global.mjs': `${IMPORT} export const setup = () => visit('global setup'), teardown = () => visit('global teardown');`,
    'reporter.mjs': `${IMPORT} export default class { onTestRunEnd() { return visit('reporter'); } }`,
    'environment.mjs': `import { createRequire } from 'node:module'; import { builtinEnvironments } from 'vitest/runtime';
      const visit = createRequire(import.meta.url)('./visit.cjs');
      await visit('environment module');
      const wrap = (method) => async (...args) => {
        await visit('environment setup');
        return { ...(await builtinEnvironments.node[method](...args)), teardown: () => visit('environment teardown') };
      };
      export default { name: 'own', viteEnvironment: 'ssr', setup: wrap('setup'), setupVM: wrap('setupVM') };`,
    'serializer.mjs': `${IMPORT} await visit('serializer'); export default { test: () => false, serialize: () => '' };`,
    'diff.mjs': `${IMPORT} await visit('diff options'); export default {};`,
    'setup.mjs': `${IMPORT} await visit('setup file');`,
    'a.check.mjs': `${IMPORT} test('visits', async () => {
      await visit('test');
      const { servers } = await import('tidelock/ioredis');
      console.log('keys in servers: ' + servers.at(${port}).call('EXISTS', 'test'));
      expect(process.execArgv.join()).not.toContain('vitest-worker');
    }, 60_000);`,
  };
  const test = `globals: true, include: ['*.check.mjs'], globalSetup: 'global.mjs', environment: './environment.mjs',
    snapshotSerializers: ['./serializer.mjs'], diff: './diff.mjs', setupFiles: 'setup.mjs'`;
  const vitest = (title: string, settings: string) =>
    listVisits(
      title,
      {
        ...files,
        'vitest.config.mjs': `import { tidelock } from 'tidelock/vitest';
      export default { plugins: [tidelock()], test: { reporters: ['default', './reporter.mjs'], ${settings} } };`,
      },
      [tool('vitest/vitest.mjs'), 'run'],
    );

  it.each(['forks', ...sampleCases(['threads', 'vmForks', 'vmThreads'], 1)])(
    'redirects every place in the %s pool',
    async (pool) => {
      const visits = await vitest(pool, `${test}, pool: '${pool}'`);
      expect(visits.real).toEqual([]);
      expect(visits.all).toHaveLength(10);
      expect(visits.output).toContain('keys in servers: 1');
    },
  );

  it('redirects no place of a project that opts out', async () => {
    const visits = await vitest(
      'opt-out',
      `projects: [{ plugins: [tidelock({ redirect: false })], test: { ${test} } }]`,
    );
    expect(visits.real).toEqual(visits.all.filter((place) => place !== 'reporter'));
  });
});

describe('Jest', () => {
  const PLACES = ['constructor', 'event', 'global', 'module', 'setup', 'setup file', 'teardown', 'test'];
  const filesOf = (name: string) => ({
    [`${name}.global.cjs`]: `${REQUIRE} module.exports = () => visit('${name} global');`,
    [`${name}.setup.cjs`]: `${REQUIRE} beforeAll(() => visit('${name} setup file'));`,
    [`${name}.check.js`]: `${REQUIRE} test('visits', () => visit('${name} test'));`,
    [`${name}.environment.cjs`]: `${REQUIRE} const loaded = visit('${name} module');
      module.exports = class extends require('jest-environment-node').TestEnvironment {
        constructed = visit('${name} constructor');
        async setup() { await Promise.all([super.setup(), loaded, this.constructed, visit('${name} setup')]); }
        async handleTestEvent({ name }) { if (name === 'run_finish') await visit('${name} event'); }
        async teardown() { await super.teardown(); await visit('${name} teardown'); }
      };`,
  });
  const HEAD = `const { withTidelock } = require('tidelock/jest'), off = { redirect: false };
    const project = (name) => ({ displayName: name, transform: {}, testRegex: name + '.check.js$', testEnvironment: './' + name + '.environment.cjs',
      globalSetup: './' + name + '.global.cjs', globalTeardown: './' + name + '.global.cjs', setupFilesAfterEnv: ['./' + name + '.setup.cjs'] });
    const a = project('a'), b = project('b'), root = { globalSetup: './root.cjs' };
    module.exports =`;
  const jest = (title: string, config: string, flags: readonly string[]) =>
    listVisits(
      title,
      {
        ...filesOf('a'),
        ...filesOf('b'),
        'root.cjs': `${REQUIRE} module.exports = () => visit('root');`,
        'reporter.cjs': `${REQUIRE} module.exports = class { onTestResult() { return visit('reporter'); } };`,
        'transformer.cjs': `${REQUIRE} exports.createTransformer = () => visit('transformer').then(() => ({ process: (code) => ({ code }) }));`,
        'allow.cjs': `require('tidelock/register').servers.configure({ passthrough: ['127.0.0.1:${port}'] });`,
        'on.js': `${HEAD} withTidelock({});`,
        'off.js': `${HEAD} withTidelock({}, off);`,
        'jest.config.js': `${HEAD} ${config};`,
      },
      [tool('jest/bin/jest.js'), '--no-cache', ...flags],
    );
  const placesOf = (name: string) => PLACES.map((place) => `${name} ${place}`);

  it.each([
    ['its main process', ['--runInBand']],
    ['child processes', ['--maxWorkers=2']],
    ['worker threads', ['--maxWorkers=2', '--workerThreads']],
  ])("follows each project's choice in %s", async (title, flags) => {
    const config = `withTidelock({ ...root, reporters: ['default', './reporter.cjs'],
      projects: [{ ...a, transform: { check: './transformer.cjs' } }, withTidelock(b, off)] })`;
    expect(await jest(title, config, flags)).toMatchObject({
      all: [...placesOf('a'), ...placesOf('b'), 'reporter', 'root', 'transformer'],
      real: placesOf('b'),
    });
  });

  it.each([
    [
      'a base',
      '{ projects: [withTidelock(withTidelock(a, off)), withTidelock({ ...withTidelock(b) }, off)] }',
      [],
    ],
    [
      'a preset',
      "{ projects: [withTidelock({ ...a, preset: './off.js' }), withTidelock({ ...b, preset: './on.js' }, off)] }",
      [],
    ],
    ['the root, for a preset', "withTidelock({ projects: [a, { ...b, preset: './off.js' }] })", []],
    ['a root that opts out', 'withTidelock({ ...root, projects: [withTidelock(a), b] }, off)', ['root']],
    ['a root that is wrapped again', 'withTidelock(withTidelock({ ...root, projects: [b] }), off)', ['root']],
  ])('prefers the nearest choice to that of %s', async (title, config, others) => {
    expect((await jest(title, config, ['--runInBand'])).real).toEqual([...placesOf('b'), ...others]);
  });

  it.each([
    ['its main process', '--runInBand', []],
    ['child processes', '--maxWorkers=2', ['a event']],
  ])(
    "applies a test file's passthrough to its environment's setup and teardown in %s",
    async (title, flag, others) => {
      const config = "withTidelock({ projects: [{ ...a, setupFiles: ['./allow.cjs'] }, b] })";
      const visits = await jest(`passthrough ${title}`, config, [flag]);
      expect(visits.all).toEqual([...placesOf('a'), ...placesOf('b')]);
      // Nothing awaits these two clients, so they may connect before or after the setup file runs.
      const awaited = visits.real.filter((place) => place !== 'a constructor' && place !== 'a module');
      expect(awaited).toEqual([...others, 'a setup', 'a setup file', 'a teardown', 'a test']);
    },
  );

  it('redirects a global setup that both kinds of project share, and warns', async () => {
    const config = 'withTidelock({ projects: [withTidelock({ ...b, ...root }, off), { ...a, ...root }] })';
    expect(await jest('shared', config, ['--runInBand'])).toMatchObject({
      real: placesOf('b'),
      output: expect.stringContaining('root.cjs uses embedded servers'),
    });
  });

  it('keeps a tidelock/register that a project with redirect: false lists itself', async () => {
    const visits = await jest('listed', "withTidelock({ ...b, setupFiles: ['tidelock/register'] }, off)", []);
    expect(visits.all).toContain('b test');
    expect(visits.real).not.toContain('b test');
  });
});
