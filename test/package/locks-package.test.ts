/** Tests tidelock-redlock, alone and beside tidelock. The programs in locks/ contain their own assertions. */
import { cpSync, mkdtempSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import ts from 'typescript';
import { beforeAll, describe, expect, inject, it, onTestFinished } from 'vitest';
import { readShippedLua } from '../../build/lua-text.ts';
import { findOnPath } from '../support/installed.ts';
import { filesBelow, ROOT, readProjectFile } from '../support/project-files.ts';
import { RedisProcess } from '../support/redis/redis-process.ts';
import { APP, run, tool, write } from './run.ts';

const INSTALLED = tool('tidelock-redlock');
const MAX_INSTALLED_BYTES = 1_500_000;

const readManifest = (name: string) => JSON.parse(readFileSync(tool(`${name}/package.json`), 'utf8'));
const node = (...args: readonly string[]) => run(APP, process.execPath, ...args);

/** Returns the package's JavaScript in one module format. */
function readCode(extension: RegExp): string {
  return filesBelow(INSTALLED, extension)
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

  it('takes at most 1.5 MB', () => {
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

  it.each([/\.js$/, /\.cjs$/])(
    'keeps the comments of its sources, and its Lua as written, in %s',
    (extension) => {
      const code = readCode(extension);
      const comments = ['src/locks/redlock/acquisition.ts', 'src/locks/node-redlock/operation.ts'].flatMap(
        (file) => {
          const options = { target: ts.ScriptTarget.ES2022, module: ts.ModuleKind.ESNext };
          return (
            ts.transpile(readProjectFile(join(ROOT, file)), options).match(/(?<=^ *)(\/\/|\/?\*+) .+/gm) ?? []
          );
        },
      );
      const lua = filesBelow(join(ROOT, 'lua/locks'), /\.lua$/)
        .flatMap((file) => readProjectFile(file).split('\n'))
        .filter((line) => !line.startsWith('--- @include'))
        .map((line) => line.replace(/[\\`]/g, '\\$&'));
      expect(comments.length).toBeGreaterThan(20);
      expect([...comments, ...lua].filter((line) => !code.includes(line))).toEqual([]);
    },
  );

  it('sends Redis the same lock scripts as tidelock', async () => {
    const { loadScripts } = await import(pathToFileURL(join(INSTALLED, 'dist/shared.js')).href);
    const files = readdirSync(join(ROOT, 'lua/locks')).filter((name) => name.endsWith('.lua'));
    expect(loadScripts()).toMatchObject(
      Object.fromEntries(
        files.map((name) => [
          basename(name, '.lua'),
          { source: readShippedLua(join(ROOT, 'lua/locks', name)) },
        ]),
      ),
    );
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
    const directory = mkdtempSync(join(inject('directory'), 'locks-alone-'));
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

  it("its locks, fences and drop-in work, and exclude tidelock's locks", async () => {
    expect(await node('locks/service.mjs', await startRedis())).toBe('done\n');
  });
});

describe('in tests that use tidelock', () => {
  it("works with tidelock's engines, redirection and errors", async () => {
    const flags = ['--import', 'tidelock/register', '--test-reporter=tap'];
    expect(await node(...flags, 'locks/with-tidelock.mjs')).toMatch(/^# pass [1-9]\d*\n# fail 0$/m);
  });

  it('works in Jest', async () => {
    const config = write(
      'locks/jest.config.cjs',
      "module.exports = require('tidelock/jest').withTidelock({ testRegex: 'jest.test.cjs$', transform: {} });",
    );
    expect(await node(tool('jest/bin/jest.js'), '--config', config)).toMatch(/Tests: +1 passed, 1 total/);
  });
});
