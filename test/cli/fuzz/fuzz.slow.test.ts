import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { buildCommandLine, type CommandLine } from '../../support/cli/command-line.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

const cwd = createTemporaryDirectory();
const FILES = {
  'lua/lib/price.lua': "local function price(key)\n  return redis.call('GET', key) + 0\nend\n",
  'lua/sell.lua': '--- @include "lib/price"\nredis.call(\'INCR\', KEYS[1])\nreturn price(KEYS[2])\n',
  'tidelock.lint.json': '{ "folders": { "lua/old.lua": { "rules": { "runtime-error": "off" } } } }',
  'lua/old.lua': "return redis.call('GET', KEYS[1]) + 1\n",
  'lua/add.lua': "return redis.call('INCRBY', KEYS[1], ARGV[1])\n",
};
mkdirSync(join(cwd, 'lua/lib'), { recursive: true });
for (const [name, text] of Object.entries(FILES)) writeFileSync(join(cwd, name), text);

let tidelock: CommandLine;
beforeAll(async () => {
  tidelock = await buildCommandLine();
});

const evaluating = (...args: readonly string[]) => ['--', process.execPath, tidelock.path, 'eval', ...args];
const fuzz = (...args: readonly string[]) => tidelock.run(['fuzz', ...args], '', {}, cwd);

it('reports a runtime error at its line in an included Lua file, and --debug replays that call in the debugger', async () => {
  const ended = await fuzz(...evaluating('--before', 'SET price 5', 'lua/sell.lua', 'sold', 'price'));
  expect(ended.code).toBe(1);
  expect(
    ended.stdout,
  ).toContain(`lua/lib/price.lua:2  error  attempt to perform arithmetic on a boolean value (runtime-error)
  When "price" is missing.
  After GET "price" returned nil.
  Not rolled back: "sold" is 1, without a TTL
  To reproduce: npx tidelock fuzz --debug 1`);
  expect(ended.stdout).toContain('No test ran lua/add.lua, lua/old.lua.');
  const debugged = await tidelock.run(['fuzz', '--debug', '1'], 'continue\n', {}, cwd);
  expect(debugged.stdout).toMatch(/When "price" is missing.*\n.*attempt to perform arithmetic/s);
});

it("exits with code 1 for a warning only with --strict, and keeps the command's own output out of the JSON report", async () => {
  const command = evaluating('lua/add.lua', 'count', ',', '1');
  expect((await fuzz(...command)).code).toBe(0);
  const { code, stdout } = await fuzz('--strict', '--format', 'json', ...command);
  expect(code).toBe(1);
  expect(JSON.parse(stdout).findings).toMatchObject([{ file: 'lua/add.lua', line: 1, severity: 'warning' }]);
});

it('skips a rule that tidelock.lint.json turns off', async () => {
  expect(await fuzz(...evaluating('--before', 'SET n 1', 'lua/old.lua', 'n'))).toMatchObject({ code: 0 });
});

it('explain reads a log from standard input', async () => {
  const failed = await tidelock.run(['eval', 'lua/old.lua', 'n'], '', {}, cwd);
  expect(await tidelock.run(['explain'], failed.stdout + failed.stderr, {}, cwd)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('lua/old.lua:1  attempt to perform arithmetic'),
  });
});

it('exits with code 2 if no script ran', async () => {
  expect(await fuzz('--', process.execPath, '-e', '')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('No script ran'),
  });
});
