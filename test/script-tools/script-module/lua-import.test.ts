/** Runs the modules generated for imported `.lua` files as CommonJS. test/package runs them in the real tools. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { Engine } from '../../../src/index.ts';
import { LuaImporter, readImportedScript } from '../../../src/script-tools/script-module/lua-import.ts';
import * as runtime from '../../../src/scripts.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

const root = createTemporaryDirectory();

function importScript(source: string): { readonly count: runtime.ClientScript; readonly default?: unknown } {
  const path = join(root, 'count.lua');
  writeFileSync(path, source);
  const exported = {};
  const code = new LuaImporter(root, { declarations: false }).load(
    path,
    readImportedScript(path),
    'commonjs',
  );
  new Function('exports', 'require', code)(exported, () => runtime);
  return exported as ReturnType<typeof importScript>;
}

it('exports a script both by name and as the default export', () => {
  const exported = importScript('return 1');
  expect(exported.default).toBe(exported.count);
});

it.each([
  "local seconds = tonumber(ARGV[1]) redis.call('INCR', KEYS[1]) redis.call('EXPIRE', KEYS[1], seconds)",
])('rejects with the name of a missing required argument, and sends nothing: %s', async (source) => {
  const engine = new Engine();
  await expect(importScript(source).count(engine, 'k')).rejects.toThrow(
    new TypeError('count.lua: argument 1 (seconds) is missing'),
  );
  expect(engine.call('DBSIZE')).toBe(0);
});

it.each([
  'return ARGV[1] .. (ARGV[2] or "")',
  "if ARGV[1] == 'set' then redis.call('SET', 'k', ARGV[2]) end return ARGV[1]",
  "if ARGV[2] == 'loud' then return 'GET' end return ARGV[1]",
  'local function show(a, b) if b then return a .. b end return a end return show(ARGV[1], ARGV[2])',
])('sends a call that omits an optional argument: %s', async (source) => {
  expect(await importScript(source).count(new Engine(), 'get')).toBe('get');
});
