import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { buildCommandLine, type CommandLine } from '../../support/cli/command-line.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

const directory = createTemporaryDirectory();
const file = (name: string, text: string): string => {
  writeFileSync(join(directory, name), text);
  return join(directory, name);
};
const count = file(
  'count.lua',
  "local n = redis.call('INCR', KEYS[1])\nif n ~= 6 then error('changed: ' .. n) end\nfor i = 1, 1e5 do n = n + i % ARGV[1] end\nreturn n",
);

let tidelock: CommandLine;
beforeAll(async () => {
  tidelock = await buildCommandLine();
});

it('runs a script on the given data, and prints its most expensive lines', async () => {
  const output = join(directory, 'new/out.cpuprofile');
  const args = ['-s', '1', '-b', 'SET n 5', '-o', output, count, 'n', ',', '7'];
  const { code, stdout, stderr } = await tidelock.run(['profile', ...args]);
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  expect(stdout).toMatch(/^1 call, an estimated .* ms on redis-server/);
  expect(stdout).toContain(`${count}:3  for i = 1, 1e5 do`);
  expect(JSON.parse(readFileSync(output, 'utf8')).nodes.length).toBeGreaterThan(1);
});

it('profiles a library function when the initial data contains an older version of that library', async () => {
  const text = (reply: string): string =>
    `#!lua name=l\nredis.register_function('f', function()\n  return '${reply}'\nend)`;
  const before = ['-b', `FUNCTION LOAD "${text('old').replaceAll('\n', '\\n')}"`, '-b', 'FCALL f 0'];
  const { code, stdout, stderr } = await tidelock.run([
    'profile',
    ...['-s', '0.5', ...before],
    ...[file('new.lua', text('new')), 'f'],
  ]);
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  expect(stdout).toContain("return 'new'");
  expect(stdout).not.toContain("return 'old'");
});

it('profiles a script that is embedded in a source file', async () => {
  const program = file('limit.ts', "const TAKE = `\nlocal n = redis.call('INCR', KEYS[1])\nreturn n`;");
  const { code, stdout, stderr } = await tidelock.run(['profile', '-s', '0.5', `${program}:TAKE`, 'n']);
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  expect(stdout).toContain(`${program}:2  local n = redis.call('INCR', KEYS[1])`);
});

it('profiles the scripts of a command, and exits with its code', async () => {
  const evaluation = [process.execPath, tidelock.path, 'eval', count, 'n', ',', '7'];
  const { code, stdout, stderr } = await tidelock.run(['profile', '--', ...evaluation], '', {}, directory);
  expect(code).toBe(1);
  expect(stdout).toContain('changed: 1');
  expect(stdout).toContain('1 call, an estimated ');
  expect(stderr).toBe('');
});

it('prints a row for each script of a command, with its growth and its heaviest line', async () => {
  file('size.lua', "local key = KEYS[1]\nreturn #redis.call('LRANGE', key, 0, -1)");
  file('length.lua', "return redis.call('LLEN', KEYS[1])");
  const run = (name: string) => `run(['eval', '-b', 'RPUSH jobs a b', '${name}', 'jobs']);`;
  const tests = `const run = (args) => require('node:child_process').execFileSync(process.execPath, [process.argv[1], ...args]);
    ${['length.lua', 'size.lua', 'size.lua'].map(run).join('')}`;
  const { stdout } = await tidelock.run(
    ['profile', process.execPath, '-e', tests, tidelock.path],
    '',
    {},
    directory,
  );
  expect(stdout).toMatch(
    /^size\.lua +2 .* µs +linear in "jobs" .* µs .* ms .* ms +size\.lua:2\nlength\.lua +1 .* flat /m,
  );
});

it("exits with code 1 and an explanation for a script that it can't profile", async () => {
  const library = file('l.lua', "#!lua name=l\nredis.register_function('f', function() end)");
  for (const [args, reason] of [
    [[count, 'n'], 'changed: 1'],
    [[library], 'add the name of the function'],
    [[join(directory, 'none.lua')], 'no such file or directory'],
  ] as const)
    expect(await tidelock.run(['profile', ...args])).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(reason),
    });
});

it('names scripts in strings as portable does', async () => {
  const cwd = createTemporaryDirectory();
  const script = (command: string) => `"return redis.call('${command}', KEYS[1])"`;
  writeFileSync(join(cwd, 'one.cjs'), `exports.sent = [${script('TTL')}];`);
  writeFileSync(
    join(cwd, 'two.cjs'),
    `const READ = ${script('GET')};\nconst COUNT = ${script('INCR')};\nexports.sent = [READ, COUNT];`,
  );
  const client = `const { port, hostname } = new URL(process.env.REDIS_URL);
    const sent = [...require('./one.cjs').sent, ...require('./two.cjs').sent].map((text) => 'EVAL "' + text + '" 1 k\\r\\n');
    require('node:net').connect(port, hostname).resume().write(sent.join('') + 'QUIT\\r\\n');`;
  writeFileSync(join(cwd, 'client.cjs'), client);
  const command = ['--', process.execPath, 'client.cjs'];
  const portable = await tidelock.run(
    ['portable', '--format', 'json', ...command],
    undefined,
    undefined,
    cwd,
  );
  const names = JSON.parse(portable.stdout).scripts.map(({ name }: { name: string }) => name);
  expect(names.sort()).toEqual(['one.cjs', 'two.cjs:COUNT', 'two.cjs:READ']);
  const { stdout } = await tidelock.run(['profile', ...command], undefined, undefined, cwd);
  for (const name of names) expect(stdout).toMatch(new RegExp(`^${name}  `, 'm'));
});
