import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { buildCommandLine, type CommandLine } from '../../support/cli/command-line.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

const directory = createTemporaryDirectory();
const outsideProject = createTemporaryDirectory();
mkdirSync(join(directory, 'lua'));
writeFileSync(
  join(directory, 'lua/copy.lua'),
  "local key = KEYS[1] .. ':copy'\nreturn redis.call('GET', key)\n",
);
writeFileSync(join(directory, 'lua/read.lua'), "return redis.call('GET', KEYS[1])\n");
writeFileSync(join(directory, 'lua/never.lua'), "return redis.call('TIME')\n");

let tidelock: CommandLine;
beforeAll(async () => {
  tidelock = await buildCommandLine();
});

const running = (file: string, ...args: readonly string[]): readonly string[] => [
  ...[process.execPath, tidelock.path, 'eval', join(directory, file)],
  ...args,
];
const portable = (...args: readonly string[]) => tidelock.run(['portable', '--root', directory, ...args]);

it('runs a command, and exits with code 1 if a script would fail on the target', async () => {
  const ended = await portable('--target', 'cluster', ...running('lua/copy.lua', 'user:1'));
  expect(ended).toMatchObject({ code: 1, stderr: '' });
  expect(ended.stdout).toContain('lua/copy.lua:2:19  GET user:1:copy: the key is not in KEYS');
  expect(ended.stdout).toContain('Not checked, because they did not run: lua/never.lua, lua/read.lua\n');
});

it("doesn't fail for a server version that is too new to check", async () => {
  writeFileSync(join(directory, 'vectors.lua'), "return redis.call('VCARD', KEYS[1])\n");
  const check = (target: string) => portable('--target', target, ...running('vectors.lua', 'k'));
  expect(await check('valkey9.3')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('valkey9.3: unknown'),
  });
  expect(await check('valkey9.1')).toMatchObject({ code: 1 });
  rmSync(join(directory, 'vectors.lua'));
});

it('names a script with includes after its main file', async () => {
  const project = join(directory, 'parts');
  mkdirSync(project);
  writeFileSync(
    join(project, 'touch.lua'),
    "local function touch(key)\n  redis.call('TOUCH', key .. 'x')\nend\n",
  );
  writeFileSync(
    join(project, 'whole.lua'),
    '--- @include "touch"\ntouch(KEYS[1])\ntouch(KEYS[2])\nlocal a = 1\nlocal b = 2\nreturn a + b\n',
  );
  const args = ['portable', '--root', project, ...running('parts/whole.lua', 'a', 'b')];
  const { stdout } = await tidelock.run(args);
  expect(stdout).toContain('whole.lua:2  the keys in KEYS are in different hash slots: a, b\n');
  expect(stdout).toContain('touch.lua:2:14  TOUCH ax: the key is not in KEYS');
  expect(stdout).toContain('script     cluster\nwhole.lua  fails\n');
});

it('monitors a server with --url, whichever client sends the scripts', async () => {
  const engine = new Engine();
  const { port } = await engine.listen({ port: 0 });
  const url = ['--url', `redis://127.0.0.1:${port}`];
  const args = [process.execPath, tidelock.path, 'eval', ...url, join(directory, 'lua/copy.lua'), 'user:1'];
  const ended = await portable(...url, ...args);
  expect(ended).toMatchObject({ code: 1, stderr: '' });
  expect(ended.stdout).toContain('lua/copy.lua:2:19  GET user:1:copy: the key is not in KEYS');
  expect(await portable(...url, process.execPath, '-e', '0')).toEqual({
    code: 2,
    stdout: '',
    stderr: `No script ran on 127.0.0.1:${port}.\n`,
  });
  await engine.close();
});

it.each([
  [
    'gives another result',
    'dragonfly',
    "return redis.call('GET', KEYS[1]) or 'b:' .. tonumber(ARGV[1]) / 2",
    1,
  ],
  ['is only slower', 'upstash', "return redis.call('INCR', KEYS[1] .. ':x')", 0],
])('a script that %s on %s decides the exit code', async (_, target, source, code) => {
  const file = join(outsideProject, `${target}.lua`);
  writeFileSync(file, source);
  const command = [process.execPath, tidelock.path, 'eval', file, 'k', ',', '10'];
  expect(await portable('--target', target, ...command)).toMatchObject({
    code,
    stdout: expect.stringContaining('differs'),
  });
});

it("exits with the command's code if all scripts are portable, and writes the report to a file with -o", async () => {
  expect(await portable('-o', join(directory, 'report.txt'), ...running('lua/read.lua', 'user:1'))).toEqual({
    code: 0,
    stdout: '\n',
    stderr: '',
  });
  expect(await portable(process.execPath, '-e', 'process.exit(7)')).toMatchObject({
    code: 7,
    stderr: expect.stringContaining('No script ran on tidelock'),
  });
});

it.each([
  [
    ['--target', 'cluster,dragonfy', 'node'],
    "unknown target 'dragonfy'; did you mean dragonfly? The targets are cluster, ",
  ],
  [[], 'nothing to check: pass a command, such as npm test, or a server to monitor with --url'],
  [
    ['lua/read.lua'],
    'lua/read.lua is a script, not a command: pass a command that runs it, such as npm test',
  ],
  [['--root', '/no/such/folder', 'node'], 'the --root directory /no/such/folder does not exist'],
  [
    ['-o', 'lua/read.lua/report', 'node'],
    'cannot write lua/read.lua/report: a file with that name already exists',
  ],
  [['-o', 'lua/read.lua', 'node'], "refusing to overwrite lua/read.lua, which tidelock didn't generate"],
  [['no-such-command'], 'cannot run no-such-command'],
])('tidelock portable exits with code 1 and an error message for the arguments %j', async (args, reason) => {
  expect(await tidelock.run(['portable', ...args], '', {}, directory)).toEqual({
    code: 1,
    stdout: '',
    stderr: expect.stringContaining(reason),
  });
});

it("the report has a row for each script embedded in a source file, and lists the scripts that didn't run", async () => {
  const project = join(directory, 'several');
  mkdirSync(project);
  writeFileSync(join(directory, 'count.txt'), "return redis.call('INCR', KEYS[1])");
  writeFileSync(
    join(project, 'a.ts'),
    `const COUNT = "return redis.call('INCR', KEYS[1])";\nconst TOTAL = "return redis.call('GET', 'all')";`,
  );
  const { stdout } = await tidelock.run(['portable', '--root', project, ...running('count.txt', 'a')]);
  expect(stdout).toContain('a.ts:COUNT  ok\n');
  expect(stdout).toContain('Not checked, because they did not run: a.ts:TOTAL\n');
});
