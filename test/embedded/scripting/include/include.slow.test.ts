/** Tests how the CLI commands that run scripts handle scripts that span several files. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { buildCommandLine, type CommandLine } from '../../../support/cli/command-line.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

const directory = createTemporaryDirectory();
const at = (name: string): string => join(directory, name);
const FILES: Readonly<Record<string, string>> = {
  'main.lua': `--- @include "parts/size"
--- @include "parts/limit"
local free = limit - size(KEYS[1])
return free
`,
  'parts/size.lua': `--- @include "limit"
local function size(key)
  return redis.call('STRLEN', key) + ARGV[1]
end
`,
  'parts/limit.lua': 'local limit = 10',
  'library.lua': `#!lua name=room
--- @include "parts/limit"
redis.register_function('free', function(keys, args) return limit - args[1] end)
`,
  'bare-cr.lua': '-- A comment.\r--- @include "parts/limit"\rreturn limit\r',
  'left.lua': '--- @include "none"\nreturn 5',
  'broken.lua': '--- @include "parts/size"\nreturn (',
};

let tidelock: CommandLine;
beforeAll(async () => {
  mkdirSync(at('parts'));
  for (const [name, text] of Object.entries(FILES)) writeFileSync(at(name), text);
  tidelock = await buildCommandLine();
});

it.concurrent('eval runs a script with includes, and maps an error to its file and line', async () => {
  expect(await tidelock.run(['eval', at('main.lua'), 'k', ',', '3'])).toEqual({
    code: 0,
    stdout: '7\n',
    stderr: '',
  });
  const { code, stdout, stderr } = await tidelock.run(['eval', at('main.lua'), 'k', ',', 'x']);
  expect([code, stdout]).toEqual([
    1,
    expect.stringContaining('user_script:5: attempt to perform arithmetic'),
  ]);
  expect(stderr).toBe(`user_script:5 is ${at('parts/size.lua')}:3\n`);
});

it.concurrent('eval expands the includes of a file whose lines end with a bare CR', async () => {
  expect(await tidelock.run(['eval', at('bare-cr.lua')])).toEqual({ code: 0, stdout: '10\n', stderr: '' });
});

it.concurrent.each(['eval', 'debug'])("%s doesn't run a script whose include is missing", async (command) => {
  expect(await tidelock.run([command, at('left.lua')], '', {}, directory)).toEqual({
    code: 1,
    stdout: '',
    stderr: expect.stringContaining(
      `no such file or directory (included from ${at('left.lua')}:1)\nCorrect the name`,
    ),
  });
});

it.concurrent('eval runs the output of bundle, which still contains the @include lines', async () => {
  const run = (line: string) => tidelock.run(line.split(' '), '', {}, directory);
  await run('bundle main.lua --out out/main.lua');
  expect(await run('eval out/main.lua k , 3')).toEqual({ code: 0, stdout: '7\n', stderr: '' });
});

it.concurrent('debug shows included files and lines, and stops at breakpoints in them', async () => {
  const typed = ['break size.lua:2', 'b main.lua:1', 'c', 'bt', 'b other.lua:1', 'b -3', 'c'];
  const { stdout } = await tidelock.run(['debug', at('main.lua'), 'k', ',', 'x'], typed.join('\n'));
  const shown = stdout.replaceAll(`${directory}/`, '').replace(/ script: .*/g, '');
  const inSize = "  #parts/size.lua:3   return redis.call('STRLEN', key) + ARGV[1]\n";
  const inMain = '  #main.lua:3 local free = limit - size(KEYS[1])\n';
  expect(shown).toBe(`parts/limit.lua:1, step 1
-> 1   local limit = 10
${inSize}${inSize}${inMain}Stopped: breakpoint
main.lua:3, step 3
   1   --- @include "parts/size"
   2   --- @include "parts/limit"
->#3   local free = limit - size(KEYS[1])
   4   return free
limit = 10
(script), main.lua:3
main.lua does not include other.lua
${inSize}${inMain}${inSize}Stopped: breakpoint
parts/size.lua:3 in size, step 4
   1   --- @include "limit"
   2   local function size(key)
->#3     return redis.call('STRLEN', key) + ARGV[1]
   4   end
key = "k"
`);
});

it.concurrent('profile reports the file and line of included code', async () => {
  const { stdout } = await tidelock.run(['profile', '--seconds', '2', at('main.lua'), 'k', ',', '3']);
  expect(stdout).toContain(`${at('parts/size.lua')}:3`);
  const failed = await tidelock.run(['profile', at('broken.lua')]);
  expect(failed.stderr).toContain(`\nuser_script:7 is ${at('broken.lua')}:2\n`);
});

it.concurrent('eval loads a function library that spans several files', async () => {
  expect(await tidelock.run(['eval', at('library.lua'), 'free', ',', '3'])).toMatchObject({ stdout: '7\n' });
});
