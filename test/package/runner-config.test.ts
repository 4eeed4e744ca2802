/** The Vitest plugin and `withTidelock` keep `projects` and `globalSetup` off the real server. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, expect, it } from 'vitest';
import { Engine } from '../../src/index.ts';
import { APP, run, tool, write } from './run.ts';

const real = new Engine();
const { port } = await real.listen();
afterEach(() => expect(real.call('KEYS', '*')).toEqual([]));
afterAll(() => real.close());

const WRITE = `async () => {
  const redis = new (require('ioredis'))(${port}, '127.0.0.1');
  await redis.set('written', 1);
  console.log('wrote', await redis.get('written'));
  redis.disconnect();
}`;

function writeProject(directory: string): void {
  mkdirSync(join(APP, directory, 'api'), { recursive: true });
  write(`${directory}/api/global.cjs`, `module.exports = ${WRITE};`);
  write(`${directory}/api/write.test.js`, `test('writes', ${WRITE});`);
}

it.each([
  ['mjs', "import { tidelock } from 'tidelock/vitest'; export default"],
  ['cjs', "const { tidelock } = require('tidelock/vitest'); module.exports ="],
])(
  'the Vitest plugin redirects Redis clients to the embedded server in the projects and global setup of a vitest.config.%s',
  async (extension, head) => {
    const root = `vitest-projects-${extension}`;
    writeProject(root);
    write(
      `${root}/api/vitest.config.mjs`,
      "export default { test: { globals: true, globalSetup: 'global.cjs' } };",
    );
    write(
      `${root}/vitest.config.${extension}`,
      `${head} { plugins: [tidelock()], test: { projects: ['api'] } };`,
    );
    const output = await run(join(APP, root), process.execPath, tool('vitest/vitest.mjs'), 'run');
    expect(output).toMatch(/Tests +1 passed/);
    expect(output.match(/wrote 1/g)).toHaveLength(2);
  },
);

const PLUGINS = { none: '[]', on: '[tidelock()]', off: '[tidelock({ redirect: false })]' };

it.each([
  ['a sibling of a project with the plugin', { root: 'none', unit: 'on', real: 'none', inherits: false }],
  ['a project that runs alone', { root: 'none', unit: 'on', real: 'none', inherits: false }],
  ['a project that opts out', { root: 'on', unit: 'none', real: 'off', inherits: false }],
  [
    'a project that inherits the plugin and opts out',
    { root: 'on', unit: 'none', real: 'off', inherits: true },
  ],
  [
    'a project that inherits the opt-out that its sibling overrides',
    { root: 'off', unit: 'on', real: 'none', inherits: true },
  ],
] as const)('%s keeps its real server, also in its global setup and teardown', async (title, layout) => {
  const root = `vitest-${title.replaceAll(' ', '-')}`;
  mkdirSync(join(APP, root), { recursive: true });
  const project = (name: 'unit' | 'real'): string => {
    const set = (key: string) => WRITE.replaceAll('written', `${name} ${key}`);
    write(`${root}/${name}.test.js`, `test('writes', ${set('test')});`);
    write(
      `${root}/${name}.cjs`,
      `const loaded = (${set('import')})(); module.exports = async () => { await loaded; await (${set('setup')})(); return ${set('teardown')}; };`,
    );
    const files = { include: [`${name}.test.js`], globalSetup: `${name}.cjs` };
    const test = { name, globals: true, testTimeout: 120_000, ...files };
    return `{ ${layout.inherits ? 'extends: true,' : ''} plugins: ${PLUGINS[layout[name]]}, test: ${JSON.stringify(test)} }`;
  };
  write(
    `${root}/vitest.config.mjs`,
    `import { tidelock } from 'tidelock/vitest';
     export default { plugins: ${PLUGINS[layout.root]}, test: { projects: [${project('unit')}, ${project('real')}] } };`,
  );
  const filter = title.endsWith('alone') ? ['--project', 'real'] : [];
  await run(join(APP, root), process.execPath, tool('vitest/vitest.mjs'), 'run', ...filter);
  const keys = (real.call('KEYS', '*') as string[]).sort();
  real.call('FLUSHALL');
  expect(keys).toEqual(['real import', 'real setup', 'real teardown', 'real test']);
});

it("the plugin leaves a custom pool alone, and keeps the user's setup files", async () => {
  const file = write(
    'custom-pool.cjs',
    `const { setup, tidelock } = require('tidelock/vitest');
     const vite = { config: { plugins: tidelock() } };
     const projects = ['forks', 'cloudflare-pool'].map((pool) => ({ config: { pool, setupFiles: ['own.ts'] }, vite }));
     setup({ vitest: { projects, vite } });
     for (const { config } of projects) console.log(config.setupFiles.map((each) => require('path').basename(each)).join());`,
  );
  expect(await run(APP, process.execPath, file)).toBe('vitest-register.js,own.ts\nown.ts\n');
});

it('under Vitest, a race report has the right lines, whether a file is imported or loaded', async () => {
  mkdirSync(join(APP, 'vitest-lines'), { recursive: true });
  const code =
    "export async function add(redis: any) {\n  const n = await redis.get('n');\n  await redis.set('n', n + 1);\n}";
  write('vitest-lines/add.ts', `interface Unused {\n}\n${code}${'\nconsole.assert(true);'.repeat(60)}`);
  write(
    'vitest-lines/add.test.ts',
    `import { explore } from 'tidelock/race';
     import { add } from './add.ts';
     const clients = [(_, redis) => add(redis), (loaded, redis) => loaded.add(redis)];
     test('races', () => explore({ load: './add.ts', clients }).catch(({ message }) => console.log(message)));`,
  );
  const vitest = [tool('vitest/vitest.mjs'), 'run', '--globals', '--testTimeout=60000', '--root=.'];
  write('vitest-lines/vitest.config.mjs', 'export default {};');
  const output = await run(join(APP, 'vitest-lines'), process.execPath, ...vitest);
  expect(output.match(/(?<=add\.ts:)\d+/g)).toEqual(['4', '4', '5', '5']);
});

function runJest(root: string, config: object): Promise<string> {
  write(
    `${root}/jest.config.js`,
    `module.exports = require('tidelock/jest').withTidelock(${JSON.stringify(config)});`,
  );
  return run(join(APP, root), process.execPath, tool('jest/bin/jest.js'), '--ci');
}

it("withTidelock redirects clients in Jest's projects and global setup, and an open subscriber doesn't hang Jest", async () => {
  writeProject('jest-projects');
  write(
    'jest-projects/api/listen.test.js',
    "test('listens', () => new (require('ioredis'))().subscribe('news'));",
  );
  const output = await runJest('jest-projects', {
    globalSetup: './api/global.cjs',
    projects: [{ transform: {} }],
  });
  expect(output).toMatch(/Tests: +2 passed/);
  expect(output.match(/^\s*wrote 1/gm)).toHaveLength(2);
});

it('withTidelock throws if a Jest project is listed by its path', async () => {
  writeProject('jest-paths');
  await expect(runJest('jest-paths', { projects: ['api'] })).rejects.toThrow(
    "can't change the Jest project 'api'",
  );
});

it.each([
  {
    runner: 'Vitest',
    file: 'vitest.config.mjs',
    config: `import { tidelock } from 'tidelock/vitest';
      export default { plugins: [tidelock()], test: { globals: true, globalSetup: 'global.cjs' } };`,
    args: [tool('vitest/vitest.mjs'), 'run'],
  },
  {
    runner: 'Jest',
    file: 'jest.config.cjs',
    config: "module.exports = require('tidelock/jest').withTidelock({ globalSetup: './global.cjs' });",
    args: [tool('jest/bin/jest.js'), '--config=jest.config.cjs', '--maxWorkers=2', '--no-cache'],
  },
])(
  'in $runner, tests reach a server from the global setup, and a failed run names the other addresses once',
  async ({ runner, file, config, args }) => {
    // Hidden, so that the test runners of other tests don't collect its files.
    const root = `.failing-${runner}`;
    mkdirSync(join(APP, root));
    write(`${root}/${file}`, config);
    write(
      `${root}/global.cjs`,
      `module.exports = async () => {
        const engine = new (require('tidelock').Engine)();
        engine.call('SET', 'owner', 'global setup');
        const server = await engine.listen();
        server.unref();
        process.env.OWN_PORT = server.port;
      };`,
    );
    const read = (port: string): string =>
      `const redis = new (require('ioredis'))(${port}); const reply = await redis.get('owner').finally(() => redis.disconnect());`;
    write(
      `${root}/own.test.js`,
      `test('passes', async () => { ${read('+process.env.OWN_PORT')} expect(reply).toBe('global setup'); });`,
    );
    write(
      `${root}/dead.test.js`,
      `test('fails', async () => { ${read(`${port}`)} expect(reply).toBe('refused'); });`,
    );
    const output = await run(join(APP, root), process.execPath, ...args).catch(String);
    expect(output).toMatch(/Tests:? +1 failed\W+1 passed/);
    expect(output.match(/tidelock answered for .*?\. /g)).toEqual([
      `tidelock answered for localhost:${port}. `,
    ]);
  },
);
