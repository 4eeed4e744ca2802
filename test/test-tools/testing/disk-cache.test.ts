/** The bytecode cache must never change what a script does, whatever is on the disk. */
import assert from 'node:assert';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { DiskCache } from '../../../src/test-tools/testing/disk-cache.ts';
import { parse } from '../../../src/vm/fengari/parser.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';
import { readPrograms } from '../../vm/program.ts';

let directory: string;
beforeEach(() => {
  directory = createTemporaryDirectory();
});

/** Each call simulates a new process. */
const newCache = (build = 'build'): DiskCache => new DiskCache(directory, build);
const files = (): string[] => readdirSync(directory).map((name) => join(directory, name));
const neverCalled = (): never => expect.unreachable('the cache missed');

/** Returns an engine, and the keys that it had to compile. */
function newEngine(): { engine: Engine; misses: string[] } {
  const [engine, cache, misses] = [new Engine(), newCache(), [] as string[]];
  engine.core.compileCache = {
    get: (key, compile) =>
      cache.get(key, () => {
        misses.push(key);
        return compile();
      }),
  };
  return { engine, misses };
}

it('the compiled-script disk cache returns exactly what the Lua parser produced', () => {
  const programs = readPrograms('vm').filter(
    ({ source, expected }) => source.length < 10_000 && !/error|near|stack overflow/.test(expected),
  );
  expect(programs.length).toBeGreaterThan(20);
  for (const { source } of programs) {
    const proto = newCache().get(source, () => parse(source, '@program'));
    assert.deepStrictEqual(newCache().get(source, neverCalled), proto);
  }
});

it.each([
  ['binary strings', String.raw`return ('\0\255\128'):byte(1, 3) + #'é'`, 2],
  [
    'infinite and tiny numbers',
    "return 1e999 .. ' ' .. -1e999 .. ' ' .. 5e-324",
    'inf -inf 4.9406564584125e-324',
  ],
  ['nil and false as constants', 'local t = {a = false} return {t.a == false, t.b == nil}', [1, 1]],
])('a second engine runs a script with %s from the disk cache, without parsing it', (_, script, reply) => {
  const [first, second] = [newEngine(), newEngine()];
  expect([first.engine.eval(script), second.engine.eval(script)]).toEqual([reply, reply]);
  expect([first.misses.length, second.misses.length]).toEqual([1, 0]);
});

it.each([
  ['a runtime error', 'local job\n\nreturn job.id', /user_script:3: attempt to index local 'job'/],
  ['a syntax error', '\nreturn return', /user_script:2: unexpected symbol near 'return'/],
])('a second engine that shares the disk cache reports %s with the same message', (_, script, message) => {
  for (const { engine } of [newEngine(), newEngine()]) expect(() => engine.eval(script)).toThrow(message);
});

it("sharing the disk cache doesn't make another engine's scripts visible to SCRIPT EXISTS and EVALSHA", () => {
  const sha = newEngine().engine.call('SCRIPT', 'LOAD', 'return 1') as string;
  const { engine } = newEngine();
  expect(engine.call('SCRIPT', 'EXISTS', sha)).toEqual([0]);
  expect(() => engine.evalsha(sha)).toThrow(/^NOSCRIPT/);
});

it("doesn't parse a script again after a snapshot is restored", () => {
  const { engine, misses } = newEngine();
  const blank = engine.snapshot();
  engine.eval('return 1');
  engine.restore(blank);
  expect(engine.eval('return 1')).toBe(1);
  expect(misses).toHaveLength(1);
});

it('ignores a cache entry that another build of tidelock wrote', () => {
  newCache('old').get('key', () => 'old');
  expect(newCache('new').get('key', () => 'new')).toBe('new');
  expect(files()).toHaveLength(1);
});

it('ignores a cache file whose contents were written for a different cache key', () => {
  newCache().get('one', () => 1);
  newCache().get('two', () => 2);
  const contents = files().map((path) => readFileSync(path));
  for (const path of files()) writeFileSync(path, contents.pop() as Buffer);
  expect([newCache().get('one', () => 1), newCache().get('two', () => 2)]).toEqual([1, 2]);
});

it('ignores and repairs a file that is truncated or has any byte changed', () => {
  newCache().get('key', () => 'stored');
  const [path] = files() as [string];
  const intact = readFileSync(path);
  for (let at = 0; at < intact.length; at++)
    for (const damaged of [intact.subarray(0, at), intact.map((byte, i) => (i === at ? byte ^ 1 : byte))]) {
      writeFileSync(path, damaged);
      expect(newCache().get('key', () => 'compiled')).toBe('compiled');
    }
  expect(newCache().get('key', neverCalled)).toBe('compiled');
});

it('compiles as usual if the directory cannot be written', () => {
  writeFileSync(join(directory, 'file'), '');
  expect(new DiskCache(join(directory, 'file'), 'build').get('key', () => 'compiled')).toBe('compiled');
});

it('stores neither very long scripts nor an endless series of generated ones', () => {
  const cache = newCache();
  cache.get('x'.repeat(200_000), () => 1);
  expect(files()).toEqual([]);
  for (let script = 0; script < 300; script++) cache.get(`return ${script}`, () => script);
  expect(files().length).toBeLessThanOrEqual(100);
});

it('keeps entries in memory up to a size limit, and reads later ones from disk again', () => {
  const cache = newCache();
  const keys = Array.from({ length: 30 }, (_, index) => String(index).padEnd(100_000));
  for (const key of keys) cache.get(key, () => 'first');
  for (const path of files()) rmSync(path);
  expect([keys[0], keys[29]].map((key) => cache.get(key as string, () => 'again'))).toEqual([
    'first',
    'again',
  ]);
});

it("two engines run a script from the same cache entry without sharing the script's state", () => {
  const cache = newCache();
  const script =
    "local function add() return redis.call('INCR', 'n') end for i = 1, 5000 do add() end return add()";
  for (const engine of [new Engine(), new Engine()]) {
    engine.core.compileCache = cache;
    expect(engine.eval(script)).toBe(5001);
  }
});
