/** Tests tidelock-redlock, alone and beside tidelock. The programs in locks/ contain their own assertions. */
import { cpSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import ts from 'typescript';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { readShippedLua } from '../../build/lua-text.ts';
import { findOnPath } from '../support/installed.ts';
import { filesBelow, ROOT, readProjectFile } from '../support/project-files.ts';
import { RedisProcess } from '../support/redis/redis-process.ts';
import { createTemporaryDirectory } from '../support/temporary-directory.ts';
import { APP, run, tool, write } from './run.ts';

const INSTALLED = tool('tidelock-redlock');
const MAX_INSTALLED_BYTES = 2_200_000;
const LOCK_SCRIPTS = readdirSync(join(ROOT, 'lua/locks'))
  .filter((name) => name.endsWith('.lua'))
  .map((name) => join(ROOT, 'lua/locks', name));
const INCLUDED_FILES = ['part', 'check'].flatMap((name) =>
  filesBelow(join(ROOT, 'lua/locks', name), /\.lua$/),
);

const readManifest = (name: string) => JSON.parse(readFileSync(tool(`${name}/package.json`), 'utf8'));
const node = (...args: readonly string[]) => run(APP, process.execPath, ...args);

/** Returns the package's JavaScript in one module format, with the lock scripts, which both formats load. */
function readCode(extension: RegExp): string {
  return [...new Set([...filesBelow(INSTALLED, extension), join(INSTALLED, 'dist/lock-scripts.cjs')])]
    .map((file) => readFileSync(file, 'utf8'))
    .join('\n');
}

async function startRedis(): Promise<string> {
  const server = await RedisProcess.start();
  onTestFinished(() => server.stop());
  return `redis://127.0.0.1:${server.port}`;
}

beforeAll(() => cpSync(join(ROOT, 'test/package/locks'), join(APP, 'locks'), { recursive: true }));

describe('the package', () => {
  it("has tidelock's version, and no dependencies or scripts", () => {
    const manifest = readManifest('tidelock-redlock');
    expect(manifest.version).toBe(readManifest('tidelock').version);
    expect(Object.keys(manifest).filter((field) => /dependencies|scripts|bin/i.test(field))).toEqual([]);
  });

  it('takes at most 2.2 MB', () => {
    const bytes = filesBelow(INSTALLED, /./).reduce((sum, file) => sum + statSync(file).size, 0);
    expect(bytes).toBeGreaterThan(0);
    expect(bytes).toBeLessThan(MAX_INSTALLED_BYTES);
  });

  it.each([/\.js$/, /\.cjs$/])(
    'imports only harmless Node modules in %s, and generates no code',
    (extension) => {
      const code = readCode(extension);
      const imported = ts.preProcessFile(code, true, true).importedFiles.map(({ fileName }) => fileName);
      expect(new Set(imported.filter((name) => !name.startsWith('./')))).toEqual(
        new Set(
          ['async_hooks', 'crypto', 'diagnostics_channel', 'events', 'os', 'timers'].map(
            (name) => `node:${name}`,
          ),
        ),
      );
      expect(code).not.toMatch(/\bnew Function\b/);
    },
  );

  it('keeps the comments of its sources, and its Lua as written', () => {
    const code = readCode(/\.js$/);
    const comments = ['src/locks/redlock/call/acquisition.ts', 'src/locks/node-redlock/operation.ts'].flatMap(
      (file) => {
        const options = { target: ts.ScriptTarget.ES2022, module: ts.ModuleKind.ESNext };
        return (
          ts.transpile(readProjectFile(join(ROOT, file)), options).match(/(?<=^ *)(\/\/|\/?\*+) .+/gm) ?? []
        );
      },
    );
    const lua = [...LOCK_SCRIPTS, ...INCLUDED_FILES].flatMap((file) => {
      const [, header = '', rest = ''] =
        /^((?:--(?!- @include ).*\n)*)([\s\S]*)/.exec(readProjectFile(file)) ?? [];
      const fragments = rest.split(/^--- @include .+$/m);
      return [header, ...fragments.map((text) => text.trim().replace(/[\\`]/g, '\\$&'))];
    });
    expect(comments.length).toBeGreaterThan(20);
    expect([...comments, ...lua].filter((line) => !code.includes(line))).toEqual([]);
  });

  it.each(['redlock', 'node-redlock', 'shared'])(
    'points from %s.cjs to the same code with comments',
    (name) => {
      const [commonJs, module] = ['cjs', 'js'].map((extension) =>
        readProjectFile(join(INSTALLED, `dist/${name}.${extension}`)),
      );
      const listFunctions = (code = '') =>
        ts
          .createSourceFile('module.js', code, ts.ScriptTarget.Latest)
          .statements.filter(ts.isFunctionDeclaration)
          .map(({ name }) => name?.text)
          .filter((each) => each !== '_interopNamespace');
      expect(commonJs).toMatch(new RegExp(`^// This is ${name}.js as CommonJS`));
      expect(listFunctions(module).length).toBeGreaterThan(10);
      expect(listFunctions(commonJs)).toEqual(listFunctions(module));
    },
  );

  it('sends Redis the same lock scripts as tidelock', async () => {
    // The package doesn't export this function, so load a copy that does.
    const directory = createTemporaryDirectory();
    const copy = join(directory, 'shared.mjs');
    cpSync(join(INSTALLED, 'dist/lock-scripts.cjs'), join(directory, 'lock-scripts.cjs'));
    const code = readFileSync(join(INSTALLED, 'dist/shared.js'), 'utf8');
    writeFileSync(copy, `${code}\nexport default loadScripts;`);
    const { default: loadScripts } = await import(pathToFileURL(copy).href);
    const expected = LOCK_SCRIPTS.map((file) => [basename(file, '.lua'), { source: readShippedLua(file) }]);
    expect(loadScripts()).toMatchObject(Object.fromEntries(expected));
  });

  it.each([
    ['tidelock-redlock', 'tidelock/redlock'],
    ['tidelock-redlock/node-redlock', 'tidelock/node-redlock'],
  ])('%s has the exports of %s, for import and require', async (small, full) => {
    const program = `
      const describe = (module) => [typeof module, ...Object.entries(module).map(([key, { name }]) => key + ' ' + name).sort()];
      import(process.argv[1]).then((module) => console.log(describe(module), describe(require(process.argv[1]))));`;
    expect(await node('-e', program, small)).toBe(await node('-e', program, full));
  });
});

describe.skipIf(!findOnPath('redis-server'))('on redis-server', () => {
  it("the README's sample runs without tidelock, and without code generation", async () => {
    const directory = createTemporaryDirectory();
    cpSync(INSTALLED, join(directory, 'node_modules/tidelock-redlock'), { recursive: true });
    const [, sample = ''] = /```js\n(.*?)```/s.exec(readProjectFile(join(INSTALLED, 'README.md'))) ?? [];
    const ioredis = pathToFileURL(tool('ioredis/built/index.js'));
    const setup = `process.env.REDIS_URL = '${await startRedis()}';`;
    writeFileSync(join(directory, 'main.mjs'), setup + sample.replace("'ioredis'", `'${ioredis}'`));
    const output = await run(
      directory,
      process.execPath,
      '--disallow-code-generation-from-strings',
      'main.mjs',
    );
    expect(output).toMatch(/^building the report with fencing token \d+\n$/);
  });

  it("the README's command generates typed scripts that run without tidelock", async () => {
    const directory = createTemporaryDirectory();
    const [, command = ''] =
      /`npx tidelock (bundle .*?)`/.exec(readProjectFile(join(INSTALLED, 'README.md'))) ?? [];
    cpSync(INSTALLED, join(directory, 'node_modules/tidelock-redlock'), { recursive: true });
    cpSync(
      join(APP, write('locks/add.lua', "return redis.call('INCR', KEYS[1])")),
      join(directory, 'lua/add.lua'),
    );
    await run(
      directory,
      process.execPath,
      tool('tidelock/dist/cli.js'),
      ...command.replace('.ts', '.mjs').split(' '),
    );
    const program = `
      import { Redis } from '${pathToFileURL(tool('ioredis/built/index.js'))}';
      import { Redlock } from 'tidelock-redlock';
      import { add } from './src/scripts.mjs';
      const redis = new Redis('${await startRedis()}');
      console.log(await new Redlock([redis]).using('stock', () => add(redis, 'stock')));
      await redis.quit();`;
    expect(await run(directory, process.execPath, '--input-type=module', '-e', program)).toBe('1\n');
  });

  it("its locks, fences and drop-in work, and exclude tidelock's locks", async () => {
    expect(await node('locks/service.mjs', await startRedis())).toBe('done\n');
  });
});

describe('in tests that use tidelock', () => {
  it("works with tidelock's engines, faults, clocks, redirection, typed scripts and errors", async () => {
    const flags = ['--import', 'tidelock/register', '--test-reporter=tap'];
    expect(await node(...flags, 'locks/with-tidelock.mjs')).toMatch(/^# pass [1-9]\d*\n# fail 0$/m);
  });

  it("has types that accept tidelock's engines, clocks and typed scripts", async () => {
    const program = write(
      'locks/types.mts',
      `import { Engine, manualClock } from 'tidelock';
      import { defineScript } from 'tidelock/scripts';
      import { type Lock, Redlock, redisFence } from 'tidelock-redlock';
      import DropIn from 'tidelock-redlock/node-redlock';
      const clock = manualClock();
      const engine = new Engine({ clock });
      const add = defineScript<[key: string, amount: number], number>({ name: 'add', source: '', keys: 1 });
      const lock: Lock = await new Redlock([engine], { clock: clock.withRate(1.005) }).acquire('stock');
      export const total: number = await redisFence(engine).eval(lock, add, 'stock', 2);
      // @ts-expect-error: the amount is a number
      await redisFence(engine).eval(lock, add, 'stock', 'many');
      await new DropIn([engine]).acquire(['stock'], 1000);`,
    );
    const flags = '--noEmit --strict --skipLibCheck --module node16 --target es2022 --types node'.split(' ');
    expect(await node(join(ROOT, 'node_modules/typescript7/bin/tsc'), ...flags, program)).toBe('');
  });

  it('works in Jest', async () => {
    const config = write(
      'locks/jest.config.cjs',
      "module.exports = require('tidelock/jest').withTidelock({ testRegex: 'jest.test.cjs$', transform: {} });",
    );
    expect(await node(tool('jest/bin/jest.js'), '--config', config)).toMatch(/Tests: +3 passed, 3 total/);
  });
});
