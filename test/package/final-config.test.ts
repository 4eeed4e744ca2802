/** `withTidelock` and the Vitest plugin only add their entries, and other settings can't expose the real server. */
import { readFileSync } from 'node:fs';
import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import { Engine } from '../../src/index.ts';
import { APP, run, tool, writeProject } from './run.ts';

const real = new Engine();
const { port } = await real.listen();
const countConnections = () =>
  Number(/total_connections_received:(\d+)/.exec(String(real.call('INFO')))?.[1]);
beforeEach(() => void real.call('CONFIG', 'RESETSTAT'));
afterAll(() => real.close());

const FLUSH = `async () => { const redis = new (require('ioredis'))(${port}, '127.0.0.1'); await redis.flushall(); redis.disconnect(); }`;
const TEST = `test('flushes', ${FLUSH}, 120_000);`;
const listNotices = (output: string) =>
  output.match(/(?<=^tidelock ).*(?=, so that .*redirect: false)/gm) ?? [];

describe('Jest', () => {
  const head = "const { withTidelock } = require('tidelock/jest'); module.exports =";
  const jest = (directory: string, ...flags: string[]) =>
    run(directory, process.execPath, tool('jest/bin/jest.js'), ...flags);

  it('resolves each form of configuration to the same settings, plus ours, from another directory', async () => {
    const settings = "{ preset: './preset.js', testMatch: ['**/*.check.js'], setupFiles: ['./setup.js'] }";
    const forms = [
      settings,
      `() => (${settings})`,
      `async () => (${settings})`,
      `Promise.resolve(${settings})`,
      `Promise.resolve(() => (${settings}))`,
      "{ rootDir: 'lua', preset: '../preset.js' }",
      "{ preset: './preset.js', transform: {} }",
      "{ preset: './preset.mjs' }",
    ];
    const configs = forms
      .flatMap((form) => [form, `withTidelock(${form})`])
      .map((form, i) => [`api/${i}.cjs`, `${head} ${form};`] as const);
    const preset = "{ moduleFileExtensions: ['js', 'vue'], coveragePathIgnorePatterns: ['generated'] }";
    const root = writeProject('forms', {
      ...Object.fromEntries(configs),
      'api/preset.js': `module.exports = ${preset};`,
      'api/preset.mjs': `export default ${preset};`,
      'api/setup.js': '',
      'api/lua/one.lua': 'return 1',
      'preset.js': "module.exports = { moduleFileExtensions: ['js', 'wrong'] };",
    });
    const output = await jest(root, '--showConfig', '--projects', ...configs.map(([name]) => name));
    const isOurs = (value: unknown) => /tidelock[\\/]dist|^lua$|\\\.lua\\\.ts/.test(String(value));
    const { configs: resolved } = JSON.parse(output, (key, value) => {
      if (['id', 'runtime', 'dependencyExtractor'].includes(key)) return undefined;
      return Array.isArray(value) && Number.isNaN(Number(key))
        ? value.filter((each) => !isOurs(each))
        : value;
    });
    for (const [i, form] of forms.entries()) expect(resolved[2 * i + 1], form).toEqual(resolved[2 * i]);
    for (const entry of [/register\.cjs/g, /"lua"/g]) expect(output.match(entry)).toHaveLength(forms.length);
  });

  const FILES = {
    'a.check.js': TEST,
    'flush.js': `module.exports = ${FLUSH};`,
    'preset.js': "module.exports = { setupFiles: [__dirname + '/flush.js'] };",
    'runtime-preset.js': "module.exports = { runtime: '<rootDir>/runtime.js' };",
    'runtime.js': `module.exports = class extends require('jest-runtime').default {
      constructor(config, environment, ...others) { super(config, environment, ...others); environment.global.ownRuntime = true; }
    };`,
    'needs-runtime.js': 'ownRuntime;',
  };
  const base = (more = '') => `withTidelock({ transform: {}, testRegex: 'check.js$', ${more} })`;

  it('keeps presets, spread configurations and custom runtimes off the real server, and says so once', async () => {
    const projects = [
      base("preset: './preset.js'"),
      `{ ...${base()}, setupFiles: ['./flush.js'] }`,
      `{ ...${base("runtime: './runtime.js'")}, setupFiles: ['./needs-runtime.js'] }`,
      `{ ...withTidelock(${base("preset: './runtime-preset.js'")}), setupFiles: ['./needs-runtime.js'] }`,
    ];
    const root = writeProject('spread', {
      ...FILES,
      'jest.config.js': `${head} { projects: [${projects}] };`,
    });
    const output = await jest(root, '--maxWorkers=2', '--no-cache');
    expect(output).toMatch(/Tests: +4 passed/);
    expect([countConnections(), listNotices(output)]).toEqual([0, ['restored its entry in setupFiles']]);
  });

  it('answers Upstash requests although a preset replaces `fetch`', async () => {
    const root = writeProject('polyfill', {
      'jest.config.js': `process.env.UPSTASH_REDIS_REST_URL = 'https://db.invalid'; ${head} ${base("preset: './preset.js'")};`,
      'preset.js': "module.exports = { setupFiles: [__dirname + '/polyfill.js'] };",
      'polyfill.js': "global.fetch = async () => new Response('from the polyfill');",
      'a.check.js': `test('pings', async () => {
        const response = await fetch('https://db.invalid', { method: 'POST', headers: { authorization: 'Bearer any' }, body: '["ping"]' });
        expect(await response.text()).toContain('PONG');
      }, 120_000);`,
    });
    expect(await jest(root)).toMatch(/Tests: +1 passed/);
  });

  it.each([
    ['withTidelock', base(), 0, 1],
    ['redirect: false', `withTidelock(${base()}, { redirect: false })`, 2, 0],
  ])('--setupFiles respects %s', async (title, config, connections, notices) => {
    const root = writeProject(title, { ...FILES, 'jest.config.js': `${head} ${config};` });
    const output = await jest(root, '--setupFiles', './flush.js');
    expect([countConnections(), listNotices(output).length]).toEqual([connections, notices]);
  });

  it.each([
    ['none', '', '{}', 1],
    ['one', '', `{}, ${base()}`, 0],
    ['only the wrapped part', 'projects: [{}]', '...wrapped.projects, {}', 1],
  ])(
    'fails if needed, when %s of the projects added afterwards has tidelock',
    async (title, settings, projects, errors) => {
      const root = writeProject(title, {
        'jest.config.js': `${head} ((wrapped) => ({ ...wrapped, projects: [${projects}] }))(${base(settings)});`,
      });
      const running = jest(root, '--passWithNoTests');
      if (errors > 0) await expect(running).rejects.toThrow("doesn't apply to 1 of Jest's projects");
      else expect(await running).toContain('No tests found');
    },
  );

  it('withTidelock rejects what is not a configuration', async () => {
    const program = `for (const config of ['jest.config.js', [], null, { projects: [async () => ({})] }])
      try { require('tidelock/jest').withTidelock(config); } catch ({ message }) { console.log(message); }`;
    const output = await run(APP, process.execPath, '-e', program);
    expect(output.match(/needs a Jest configuration|Await it first/g)).toHaveLength(4);
  });
});

describe('Vitest', () => {
  const head = "import { tidelock } from 'tidelock/vitest'; export default";
  const test = "globals: true, include: ['*.check.js']";
  const FILES = {
    'a.check.js': TEST,
    'global.cjs': `module.exports = ${FLUSH};`,
    'setup.js': `await (${FLUSH})();`,
  };
  const inDirectory = (directory: string) =>
    Object.fromEntries(Object.entries(FILES).map(([name, text]) => [`${directory}/${name}`, text]));
  const vitest = (root: string, ...flags: string[]) =>
    run(root, process.execPath, tool('vitest/vitest.mjs'), 'run', ...flags);
  const runScript = (root: string, script: string) =>
    run(
      root,
      process.execPath,
      '--input-type=module',
      '-e',
      `delete process.env.VITEST; const { createVitest } = await import('vitest/node'); ${script}`,
    );

  it('resolves each form of configuration to the same settings, plus ours', async () => {
    const settings = (plugins: string) =>
      `{ plugins: [${plugins}], test: { ${test}, setupFiles: 'setup.js', globalSetup: 'global.cjs', sequence: { seed: 1 } } }`;
    const own = settings('tidelock()');
    const forms = [settings(''), own, `async () => (${own})`, `Promise.resolve(${own})`];
    const root = writeProject('vitest forms', {
      ...FILES,
      ...Object.fromEntries(forms.map((form, i) => [`${i}.mjs`, `${head} ${form};`])),
    });
    const output = await runScript(
      root,
      `for (let i = 0; i < ${forms.length}; i++) {
        const vitest = await createVitest('test', { config: i + '.mjs', watch: false });
        console.log(JSON.stringify({ ...vitest.projects[0].serializedConfig, globalSetup: vitest.config.globalSetup, config: 0 }));
        await vitest.close();
      }`,
    );
    const [plain, ...extended] = output.match(/^\{.*/gm)?.map((line) => JSON.parse(line)) ?? [];
    const setupFiles = [expect.stringContaining('vitest-register.js'), ...plain.setupFiles];
    const globalSetup = [expect.stringContaining('vitest-plugin.js'), ...plain.globalSetup];
    expect(extended).toEqual(forms.slice(1).map(() => ({ ...plain, setupFiles, globalSetup })));
  });

  it.each([
    ['one project', test],
    ['several projects', `projects: [{ test: { ${test} } }]`],
  ])('createVitest with its own setup files and %s stays off the real server', async (title, settings) => {
    const root = writeProject(title, {
      ...FILES,
      'vitest.config.mjs': `${head} { plugins: [tidelock()], test: { ${settings} } };`,
    });
    const output = await runScript(
      root,
      `const vitest = await createVitest('test', { watch: false, setupFiles: ['setup.js'], globalSetup: ['global.cjs'] });
      await vitest.start();
      await vitest.close();`,
    );
    expect(output).toMatch(/Tests +1 passed/);
    expect(countConnections()).toBe(0);
  });

  it('overrides parallel setup files and a plugin that replaces ours, and says so', async () => {
    const other =
      "{ name: 'other', config({ test }) { test.setupFiles = ['setup.js']; test.globalSetup = ['global.cjs']; } }";
    const config = `${head} { plugins: [tidelock(), ${other}], test: { ${test}, sequence: { setupFiles: 'parallel' } } };`;
    const output = await vitest(writeProject('parallel', { ...FILES, 'vitest.config.mjs': config }));
    expect(countConnections()).toBe(0);
    expect(listNotices(output)).toEqual([
      'restored its entry in globalSetup',
      'restored its entry in setupFiles',
      'runs your setup files in order instead of in parallel',
    ]);
  });

  const hasNestedProjects =
    Number.parseInt(JSON.parse(readFileSync(tool('vitest/package.json'), 'utf8')).version, 10) >= 5;
  if (hasNestedProjects)
    it.each([
      ['all of them', '--project=api*', 3, 0],
      ['the one with its own file', '--project=*file*', 1, 0],
      ['them and an uncovered sibling', '--project=*', 4, 2],
    ])('covers nested projects when running %s', async (title, flag, passed, connections) => {
      const project = (name: string) => `test: { name: '${name}', ${test}, globalSetup: 'global.cjs' }`;
      const root = writeProject(title, {
        ...FILES,
        ...inDirectory('api'),
        ...inDirectory('api/file'),
        'vitest.config.mjs': `export default { test: { projects: ['api', { ${project('sibling')} }] } };`,
        'api/vitest.config.mjs': `${head} { plugins: [tidelock()], test: { name: 'api', projects: ['file', { ${project('inline')} }, { extends: false, ${project('apart')} }] } };`,
        'api/file/vitest.config.mjs': `export default { ${project('file')} };`,
      });
      const output = await vitest(root, flag);
      expect(output).toMatch(new RegExp(`Tests +${passed} passed`));
      expect([countConnections(), listNotices(output)]).toEqual([connections, []]);
    });
});
