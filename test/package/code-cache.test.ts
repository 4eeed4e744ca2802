/** The package's V8 code cache is shared between processes if the program opts in, and never breaks one. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, renameSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { beforeEach, expect, it } from 'vitest';
import { createTemporaryDirectory } from '../support/temporary-directory.ts';
import { APP, tool, write } from './run.ts';

const ENGINE = join(APP, 'node_modules/tidelock/dist/part/engine.cjs');

const PROGRAM = `
const { Engine } = require('tidelock');
const engine = new Engine();
engine.call('SET', 'key', 'value');
console.log(engine.eval("return redis.call('GET', KEYS[1])", ['key'], []));
`;

let directory: string;
beforeEach(() => {
  directory = createTemporaryDirectory();
});

function run(program = PROGRAM, env: NodeJS.ProcessEnv = { NODE_COMPILE_CACHE: directory }): string {
  const options = { cwd: APP, encoding: 'utf8', env: { ...process.env, ...env } } as const;
  return execFileSync(process.execPath, ['-e', program], options).trim();
}

/** Replaces the file atomically, because other test files run the same installation at the same time. */
function replaceEngine(text: string): void {
  writeFileSync(`${ENGINE}.new`, text);
  renameSync(`${ENGINE}.new`, ENGINE);
}

/** Returns all cache files that the package has written. */
function listCacheFiles(): readonly string[] {
  return readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((path) => /tidelock-.+[/\\]/.test(path))
    .map((path) => join(directory, path));
}

/** Returns the cache files, keyed by the part of the package that each belongs to. */
function cacheFilesByPart(): ReadonlyMap<string, string> {
  return new Map(listCacheFiles().map((path) => [path.replace(/^.*[/\\]([a-z]+)-.*$/, '$1'), path]));
}

it('the V8 code cache is updated by the first four processes that load the package, and only read by later ones', () => {
  const writers = [1, 2, 3, 4, 5, 6].map(() => {
    expect(run()).toBe('value');
    return readFileSync(cacheFilesByPart().get('lua') as string).at(-1);
  });
  expect(writers).toEqual([1, 2, 3, 4, 4, 4]);
});

it('the V8 code cache is written for a lazily loaded module, even in a Vitest worker that is killed at the end', () => {
  const file = write(
    'late-script.test.mjs',
    `import { setTimeout } from 'node:timers/promises';
    import { Engine } from 'tidelock';
    import { test } from 'vitest';
    test('runs its first script after the early write', async () => {
      const engine = new Engine();
      await setTimeout(100);
      engine.eval('return 1');
    });`,
  );
  const env = { ...process.env, NODE_OPTIONS: '', NODE_COMPILE_CACHE: directory };
  execFileSync(process.execPath, [tool('vitest/vitest.mjs'), 'run', file], { cwd: APP, env });
  expect([...cacheFilesByPart().keys()]).toContain('lua');
});

it("the V8 code cache keeps growing while programs call functions that aren't in it yet", () => {
  const writers = () => readFileSync(cacheFilesByPart().get('lua') as string).at(-1);
  run();
  run();
  expect(writers()).toBe(2);
  run(
    PROGRAM.replace(
      'return redis',
      'local t = {3, 1} table.sort(t) while #t > 2 do t[#t] = nil end return redis',
    ),
  );
  expect(writers()).toBe(1);
});

it.each([
  ['different V8 flags', { NODE_OPTIONS: '--expose-gc' }],
  ['V8 coverage', { NODE_V8_COVERAGE: 'coverage' }],
])('a process with %s gets a separate V8 code cache', (_, env) => {
  run();
  const plain = listCacheFiles();
  // Compares strings, because `toEqual` takes seconds for Buffers of this size.
  const contents = () => plain.map((path) => readFileSync(path, 'latin1'));
  const whole = contents();
  const others = { ...env, NODE_COMPILE_CACHE: directory };
  if ('NODE_V8_COVERAGE' in others) others.NODE_V8_COVERAGE = join(directory, 'coverage');
  run(PROGRAM, others);
  expect(listCacheFiles()).toHaveLength(2 * plain.length);
  expect(contents()).toEqual(whole);
});

it("a program that changes V8's flags doesn't overwrite the V8 code cache with code that others reject", () => {
  run();
  const contents = () => listCacheFiles().map((path) => readFileSync(path, 'latin1'));
  const before = contents();
  expect(run(`${PROGRAM} require('node:v8').setFlagsFromString('--expose-gc');`)).toBe('value');
  expect(contents()).toEqual(before);
});

it("`tidelock serve` uses the V8 code cache, although it changes V8's flags", async () => {
  const cli = join(APP, 'node_modules/tidelock/dist/cli.js');
  const env = { ...process.env, NODE_COMPILE_CACHE: directory };
  for (let start = 0; start < 6; start++) {
    const server = spawn(process.execPath, [cli, 'serve', '--port', '0', '--save', ''], { env });
    let output = '';
    for await (const chunk of server.stdout.iterator({ destroyOnReturn: false }))
      if (/Ready to accept.*:\d+\n/.test((output += chunk))) break;
    const client = new Redis(Number(/Ready to accept.*:(\d+)/.exec(output)![1]));
    // Makes the young generation grow to its limit, at which the server changes a flag.
    await client.eval("for i = 1, 1e5 do redis.call('SET', i, i .. ' is a number') end", 0);
    await client.quit();
    server.kill();
    await once(server, 'exit');
  }
  // A process that rejects a file starts its count of writers again.
  const engineFiles = listCacheFiles().filter((path) => /[/\\]engine-\w+$/.test(path));
  expect(engineFiles.map((path) => readFileSync(path).at(-1)! > 1)).toEqual([true]);
});

it("the V8 code cache is replaced when the package is reinstalled, so its directory doesn't grow", () => {
  run();
  const before = listCacheFiles();
  const { atime, mtimeMs } = statSync(ENGINE);
  utimesSync(ENGINE, atime, mtimeMs / 1000 + 1);
  run();
  expect(listCacheFiles()).toEqual(before);
  expect(readFileSync(cacheFilesByPart().get('engine') as string).at(-1)).toBe(1);
});

it('the V8 code cache is not used when the package is bundled into an application', () => {
  const [source, bundle] = [join(directory, 'app.cjs'), join(directory, 'server.cjs')];
  writeFileSync(source, `${PROGRAM} engine.listen().then(() => engine.close());`);
  run(`require('esbuild').buildSync({ entryPoints: [${JSON.stringify(source)}], outfile: ${JSON.stringify(bundle)},
    bundle: true, platform: 'node', format: 'cjs', nodePaths: ['node_modules'] })`);
  expect(run(`require(${JSON.stringify(bundle)})`)).toBe('value');
  expect(cacheFilesByPart().size).toBe(0);
});

it('the V8 code cache adds no timers or warnings when the package is loaded repeatedly', () => {
  const program = `
    process.on('warning', ({ name }) => console.log(name));
    const real = setTimeout;
    let timers = 0;
    globalThis.setTimeout = Object.assign(() => timers++, { clock: { _setTimeout: real } });
    for (let i = 0; i < 12; i++) {
      for (const path in require.cache) delete require.cache[path];
      new (require('tidelock').Engine)();
    }
    process.nextTick(() => console.log(timers));`;
  expect(run(program)).toBe('0');
});

it('the V8 code cache is not written without NODE_COMPILE_CACHE or with NODE_DISABLE_COMPILE_CACHE', () => {
  run(PROGRAM, {});
  run(PROGRAM, { NODE_COMPILE_CACHE: directory, NODE_DISABLE_COMPILE_CACHE: '1' });
  expect(cacheFilesByPart().size).toBe(0);
});

it('a corrupt V8 code cache file is ignored and rewritten', () => {
  run();
  const [engine, scripts] = ['engine', 'lua'].map((part) => cacheFilesByPart().get(part) as string) as [
    string,
    string,
  ];
  const whole = readFileSync(engine);
  writeFileSync(engine, whole.fill(0, 8_192, 16_384));
  writeFileSync(scripts, 'short');
  expect(run()).toBe('value');
  expect(readFileSync(engine).at(-1)).toBe(1);
});

it('the V8 code cache is ignored after the package is patched, even if the file length is unchanged', () => {
  const program = `
    const { Engine } = require('tidelock');
    try { new Engine({ databases: 'many' }); } catch ({ message }) { console.log(message); }`;
  const before = run(program);
  const whole = readFileSync(ENGINE, 'utf8');
  try {
    replaceEngine(whole.replace('databases must be at least 1', 'databases must be at LEAST 1'));
    expect(run(program)).toBe(before.replace('least', 'LEAST'));
  } finally {
    replaceEngine(whole);
  }
});

it("the package works if the V8 code cache can't be written", () => {
  const file = join(directory, 'file');
  writeFileSync(file, '');
  expect(run(PROGRAM, { NODE_COMPILE_CACHE: file })).toBe('value');
  expect(readdirSync(directory)).toEqual(['file']);
});

it('stack traces are the same with and without the V8 code cache', () => {
  const program = `
    const { Engine } = require('tidelock');
    try { new Engine({ databases: 'many' }); } catch (error) { console.log(error.stack); }`;
  const plain = run(program, {});
  expect(plain).toContain('engine.cjs');
  run();
  expect(run(program)).toBe(plain);
});
