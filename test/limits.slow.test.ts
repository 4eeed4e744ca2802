/** Tests the manual's table of input limits. Each command runs under a cap on its heap and on its CPU time. */
import { spawn } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { Engine } from '../src/embedded/engine/engine.ts';
import { Redlock } from '../src/locks/redlock.ts';
import { buildCommandLine, captureOutput } from './support/cli/command-line.ts';
import { readProjectFile } from './support/project-files.ts';
import { createTemporaryDirectory } from './support/temporary-directory.ts';

const MAX_HEAP_MB = 192;
/** Each case needs about a second. Unlike a timeout, this cap doesn't depend on the machine's load. */
const MAX_CPU_SECONDS = 20;
const MANUAL = readProjectFile('docs/script-tools/limits.md') + readProjectFile('docs/embedded/limits.md');
const CYCLE = 'local node = { 1 } node[2] = node return node';

type Files = Readonly<Record<string, string>>;

const createLua = (mb: number): string =>
  "redis.call('SET', KEYS[1], ARGV[1] .. 123456789)\n".repeat((mb * 1e6) / 49);
const createSource = (mb: number): string =>
  `const S = "return redis.call('GET', KEYS[1])";\n${'f(a, [1]);'.repeat(mb * 1e5)}`;
const createComments = (mb: number): string => '# comment\n'.repeat(mb * 1e5);
const nestTables = (depth: number): string => `local t = {} for i = 2, ${depth} do t = { t } end`;
const chainIncludes = (depth: number): Files =>
  Object.fromEntries(
    Array.from({ length: depth + 1 }, (_, i) => [
      `${i}.lua`,
      i < depth ? `--- @include "${i + 1}"` : 'return 7',
    ]),
  );

async function runCapped(command: string, files: Files) {
  const directory = createTemporaryDirectory();
  for (const [name, text] of Object.entries({ 'package.json': '{}', ...files })) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
  const node = [process.execPath, `--max-old-space-size=${MAX_HEAP_MB}`, (await buildCommandLine()).path];
  const script = `ulimit -t ${MAX_CPU_SECONDS} && exec "$@" ${command}`;
  const { code, stdout, stderr } = await captureOutput(
    spawn('sh', ['-c', script, 'sh', ...node], { cwd: directory }),
  ).waitForExit();
  return { code, output: stdout + stderr };
}

describe.skipIf(process.platform === 'win32')('under a cap on memory and time', () => {
  const twoParts = () => ({ 'a.lua': `--- @include "b"\n${createLua(1.5)}`, 'b.lua': createLua(1.5) });

  it.each<[command: string, limit: string, createFiles: () => Files, message?: string]>([
    ['lint a.lua', '2 MB', () => ({ 'a.lua': createLua(10) })],
    ['lint - < a.lua', '2 MB', () => ({ 'a.lua': createLua(10) })],
    ['lint - < /dev/zero', '16 MB', () => ({})],
    ['bundle a.lua --out a.ts', '2 MB', twoParts],
    ['lint a.js', '5 MB', () => ({ 'a.js': createSource(10) })],
    ['bundle a.js', '5 MB', () => ({ 'a.js': createSource(10) })],
    ['eval /dev/zero', '16 MB', () => ({})],
    ['eval 0.lua', '100 levels', () => chainIncludes(101), 'nested more than 100 deep'],
    ['eval a.lua', '200 levels', () => ({ 'a.lua': `return ${'('.repeat(1e6)}` }), 'too many syntax levels'],
    [
      'eval a.lua',
      '1,000 levels',
      () => ({ 'a.lua': `${nestTables(1e5)} cjson.encode(t)` }),
      'excessive nesting (1001)',
    ],
    [
      'eval a.lua',
      '1,000 levels',
      () => ({ 'a.lua': "cjson.decode(string.rep('[', 1e7))" }),
      'nested data structures (1001)',
    ],
    ['eval a.lua', '1,024 levels', () => ({ 'a.lua': CYCLE }), 'more than 1024 levels'],
    ['serve a.conf --port 0', '16 MB', () => ({ 'a.conf': createComments(17) })],
    ['serve a.conf --port 0', '16 MB', () => ({ 'a.conf': 'save ""\naclfile /dev/zero' })],
    ['serve a.conf --port 0', '16 levels', () => ({ 'a.conf': 'include a.conf' }), 'more than 16 deep'],
  ])('%s refuses input past %s (%#)', async (command, limit, createFiles, message = `limit of ${limit}`) => {
    expect(MANUAL).toContain(`| ${limit} |`);
    expect(await runCapped(command, createFiles())).toEqual({
      code: expect.toBeOneOf([1, 2]),
      output: expect.stringContaining(message),
    });
  });

  it.each<[command: string, createFiles: () => Files, output: string]>([
    ['lint a.lua', () => ({ 'a.lua': createLua(0.2) }), '0 errors'],
    ['lint a.js', () => ({ 'a.js': createSource(0.3) }), '0 errors'],
    ['lint .', () => ({ 'a.js': 'f();'.repeat(2e6), 'UPPER.LUA': createLua(0.001) }), '1 file: 0 errors'],
    ['eval a.lua k , v', () => ({ 'a.lua': `${createLua(2.5)} return 7` }), '7'],
    ['eval 0.lua', () => chainIncludes(100), '7'],
    [
      'eval a.lua',
      () => ({ 'a.lua': "return tostring(tonumber(string.rep('f', 2e6), 16))" }),
      '1.844674407371e+19',
    ],
    ['eval a.lua', () => ({ 'a.lua': `${nestTables(1000)} return #cjson.encode(t)` }), '2000'],
  ])('%s accepts large input below the limit (%#)', async (command, createFiles, output) => {
    expect(await runCapped(command, createFiles())).toEqual({
      code: 0,
      output: expect.stringContaining(output),
    });
  });
});

it.each([
  ['array', CYCLE],
  ['map', 'local node = {} node.map = { a = node } return node'],
  ['key', 'local node = {} node.map = { [node] = 1 } return node'],
  ['set', 'local node = {} node.set = { [node] = true } return node'],
])('engine.eval names the limit for a reply that contains itself (%s)', (_, script) => {
  expect(() => new Engine().eval(script)).toThrow('nested more than 1024 levels');
});

it('engine.eval returns a reply of 1,024 levels, but not one of 1,025', () => {
  const evaluate = (depth: number) => new Engine().eval(`${nestTables(depth)} return t`);
  expect(JSON.stringify(evaluate(1024))).toHaveLength(2048);
  expect(() => evaluate(1025)).toThrow('nested more than 1024 levels');
});

it('a lock takes the longest names and prefix, and transfers them in a ticket', async () => {
  await using engine = new Engine();
  const prefix = 'p'.repeat(1024);
  expect(() => new Redlock([engine], { prefix: `${prefix}p` })).toThrow('at most 1024');
  await using locks = new Redlock([engine], { prefix });
  const names = Array.from({ length: 256 }, (_, i) => `${i}`.padEnd(1024, '\x01'));
  await expect(locks.acquire([...names, 'one more'])).rejects.toThrow('256');
  await expect(locks.acquire(`${names[0]}x`)).rejects.toThrow(/1,?024/);
  const ticket = await (await locks.acquire(names)).transfer();
  await expect(locks.adopt(ticket.repeat(30))).rejects.toThrow('at most 3000000');
  await using adopted = await locks.adopt(ticket);
  expect(adopted.resources).toHaveLength(256);
});
