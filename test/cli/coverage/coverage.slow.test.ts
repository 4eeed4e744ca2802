import { mkdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { buildCommandLine, type CommandLine } from '../../support/cli/command-line.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

const directory = createTemporaryDirectory();
mkdirSync(join(directory, 'lua'));
writeFileSync(join(directory, 'lua/run.lua'), 'if KEYS[1] then\n  return 1\nend\nreturn 2\n');
writeFileSync(join(directory, 'lua/never.lua'), 'return 1\n');
writeFileSync(join(directory, 'lua/broken.lua'), 'return (\n');
writeFileSync(join(directory, 'open.js'), `redis.eval("if redis.call('GET', KEYS[1]) " + rest(), 1, 'a');`);

let tidelock: CommandLine;
beforeAll(async () => {
  tidelock = await buildCommandLine();
});

const table = `\
----------------|---------|----------|---------|-------------------
File            | % Lines | % Branch | % Funcs | Uncovered Line #s
----------------|---------|----------|---------|-------------------
All files       |   33.33 |       50 |     100 |
 lua/broken.lua |       0 |      100 |     100 | 1
 lua/never.lua  |       0 |      100 |     100 | 1
 lua/run.lua    |   66.66 |       50 |     100 | 2
 open.js        |       0 |      100 |     100 | 1
----------------|---------|----------|---------|-------------------
`;

it('reports the coverage of the scripts that a command runs', async () => {
  const cover = ['coverage', '--root', directory, '-o', join(directory, 'out')];
  const script = [process.execPath, tidelock.path, 'eval', join(directory, 'lua/run.lua')];
  const ended = await tidelock.run([...cover, '--lines', '60', '--', ...script]);
  expect(ended).toEqual({
    code: 1,
    stdout: `2\n${table}`,
    stderr: `Coverage for lines (33.33%) does not meet the threshold (60%) in all files.\n`,
  });
  expect(readFileSync(join(directory, 'out/lcov.info'), 'utf8')).toContain(
    'SF:lua/run.lua\nFNF:0\nFNH:0\nDA:1,1\nDA:2,0',
  );
});

it("fails a threshold if a Lua file can't be read", async () => {
  const root = createTemporaryDirectory();
  writeFileSync(join(root, 'run.lua'), 'return 1');
  // Permissions don't stop root, but Node reads no file above 2 GiB. This one is sparse.
  writeFileSync(join(root, 'huge.lua'), '');
  truncateSync(join(root, 'huge.lua'), 2 ** 31);
  const script = [process.execPath, tidelock.path, 'eval', join(root, 'run.lua')];
  const cover = ['coverage', '--root', root, '--reporter', 'text', '--lines', '100'];
  expect(await tidelock.run([...cover, '--', ...script])).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("because huge.lua couldn't be read"),
  });
});

it('exits with code 1 if a coverage threshold is set but no script is found', async () => {
  const script = [process.execPath, tidelock.path, 'eval', join(directory, 'lua/run.lua')];
  const options = ['--root', directory, '-r', 'text', '--include', 'luaa', '--lines', '60'];
  expect(await tidelock.run(['coverage', ...options, ...script])).toEqual({
    code: 1,
    stdout: '2\n',
    stderr: expect.stringContaining('Cannot check the coverage thresholds, because no scripts were found.'),
  });
});

it.each([
  [
    "a --root directory that doesn't exist",
    ['--root', '/no/such/folder', 'node'],
    'the --root directory /no/such/folder does not exist',
  ],
  [
    'a script in place of a command',
    ['lua/run.lua'],
    'lua/run.lua is a script, not a command: pass a command that runs it, such as npm test',
  ],
])(
  'tidelock coverage exits with code 1 before running anything if it is given %s',
  async (_title, args, reason) => {
    expect(await tidelock.run(['coverage', ...args])).toEqual({
      code: 1,
      stdout: '',
      stderr: expect.stringContaining(reason),
    });
  },
);

it("exits with the command's code, and warns if no script ran", async () => {
  const cover = (...command: readonly string[]) => tidelock.run(['coverage', ...command], '', {}, directory);
  expect(await cover(process.execPath, '-e', 'process.exit(7)')).toEqual({
    code: 7,
    stdout: '',
    stderr: expect.stringContaining('No script ran on tidelock'),
  });
  expect(await cover('no-such-command')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('cannot run no-such-command'),
  });
  expect(await cover('npm test')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('do not put quotes around the whole command'),
  });
});

it('warns if the output of tidelock bundle is out of date, and merges a JavaScript report with --merge', async () => {
  const root = createTemporaryDirectory();
  const cover = () =>
    tidelock.run(
      ['coverage', '--merge', 'js.json', process.execPath, tidelock.path, 'eval', 'add.lua'],
      '',
      {},
      root,
    );
  writeFileSync(join(root, 'add.lua'), 'return 1');
  writeFileSync(join(root, 'js.json'), '{ "/a.js": { "statementMap": {} } }');
  await tidelock.run(['bundle', '--out', 'src/scripts.ts'], '', {}, root);
  expect((await cover()).stderr).toBe('');
  writeFileSync(join(root, 'add.lua'), 'return 2');
  expect((await cover()).stderr).toMatch(
    /^src\/scripts.ts is out of date, so your tests did not run the current add.lua/,
  );
  const merged = JSON.parse(readFileSync(join(root, 'coverage/lua/coverage-final.json'), 'utf8'));
  expect(Object.keys(merged)).toEqual(['/a.js', expect.stringMatching(/add\.lua$/)]);
});
