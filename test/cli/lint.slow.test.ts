import { spawn } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { buildCommandLine, type CommandLine, captureOutput } from '../support/cli/command-line.ts';
import { createTemporaryDirectory } from '../support/temporary-directory.ts';

const FILES: Readonly<Record<string, string>> = {
  'good.lua': "return redis.call('GET', KEYS[1])",
  'bad.lua': 'local a = 1\nreturn ARGV[1] > 5\n',
  'deep/warn.lua': 'local a = 1 return KEYS[1]',
  'deep/node_modules/other.lua': 'x = KEYS[1]',
  'deep/game.lua': 'function love.draw() end',
  'parts/main.lua': '--- @include "part/size"\nlocal call = redis.call\nreturn size(KEYS[1]) + missing()\n',
  'parts/part/size.lua':
    'local function unused() end\nlocal function size(key)\n  return call("STRLEN")\nend\n',
};
/** Source code with embedded scripts, and a string that isn't a script. */
const PROGRAM = `const help = "call redis.call('GET') first";
client.defineCommand('size', { lua: \`return redis.call('STRLEN', KEYS[1]\` });
await redis.eval("local n = redis.call('GET', KEYS[1])\\nreturn n > 5", 1, key);
const get = (command) => \`
  return redis.call('\${command}', KEYS[\${position}], 1) == nil
\`;
const copy = \`return redis.call('SET', KEYS[1], \${value}, 'XN')\`;
`;
const directory = createTemporaryDirectory();
const at = (name: string): string => join(directory, name);

let tidelock: CommandLine;
beforeAll(async () => {
  for (const [name, text] of Object.entries(FILES)) {
    mkdirSync(dirname(at(name)), { recursive: true });
    writeFileSync(at(name), text);
  }
  writeFileSync(at('program.ts'), PROGRAM);
  mkdirSync(at('empty'));
  tidelock = await buildCommandLine();
});

describe('tidelock lint', () => {
  const comparison = 'attempt to compare number with string; convert the string with tonumber()';

  it('fails --strict for a script that gives a wrong answer without an error, in every format', async () => {
    const cwd = createTemporaryDirectory();
    writeFileSync(join(cwd, 'id.lua'), String.raw`return string.match(ARGV[1], '\d+')`);
    const run = (...flags: string[]) =>
      captureOutput(
        spawn(process.execPath, [tidelock.path, 'lint', '--strict', ...flags], { cwd }),
      ).waitForExit();
    const listed = { stdout: expect.stringContaining('(unknown-escape)') };
    expect(await run()).toMatchObject({ ...listed, code: 1 });
    expect(await run('--format', 'github')).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('unknown-escape'),
    });
    writeFileSync(join(cwd, 'tidelock.lint.json'), '{ "rules": { "unknown-escape": "off" } }');
    expect(await run()).toMatchObject({ code: 0, stdout: '' });
  });

  it('prints its summary last after a long report, when stdout and stderr share a pipe', async () => {
    const file = join(createTemporaryDirectory(), 'long.lua');
    writeFileSync(file, 'redis.call("GET", ARGV[1] > 5)\n'.repeat(2000));
    const command = '"$0" "$1" lint --all "$2" 2>&1';
    const { stdout } = await captureOutput(
      spawn('sh', ['-c', command, process.execPath, tidelock.path, file]),
    ).waitForExit();
    expect(stdout.length).toBeGreaterThan(400_000);
    expect(stdout.trimEnd().split('\n').at(-1)).toMatch(/^1 file: \d+ errors, \d+ warnings?$/);
  });

  it.each([
    ['stdout', '1', /^cannot write the output/],
    ['stderr', '2', /^$/],
  ])('exits with code 1 if it cannot write to %s', async (_, descriptor, message) => {
    // The file is only open for reading.
    const command = `"$0" "$1" lint --all "$2" ${descriptor}<"$2"`;
    const exit = await captureOutput(
      spawn('sh', ['-c', command, process.execPath, tidelock.path, at('deep/warn.lua')]),
    ).waitForExit();
    expect(exit).toMatchObject({ code: 1, stderr: expect.stringMatching(message) });
  });

  it.concurrent('prints one line per diagnostic with --all, and exits with code 1 if any is an error', async () => {
    expect(await tidelock.run(['lint', '--all', at('bad.lua'), at('good.lua')])).toEqual({
      code: 1,
      stdout: `${at('bad.lua')}:1:7 warning the variable 'a' is never used; remove it, or start its name with _ (unused-local)
${at('bad.lua')}:2:16 error ${comparison} (type-error)
`,
      stderr: '2 files: 1 error, 1 warning\n',
    });
  });

  it.concurrent('only counts style remarks by default, but lists them and fails with --strict', async () => {
    expect(await tidelock.run(['lint', at('deep')])).toEqual({
      code: 0,
      stdout: '',
      stderr:
        'Not listed: 1 style remark (unused-local). Add --all to see them.\n1 file: 0 errors, 0 warnings\n',
    });
    expect(await tidelock.run(['lint', '--strict', at('deep')])).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('(unused-local)'),
    });
  });

  it.concurrent('searches directories for Redis scripts, but skips node_modules', async () => {
    const { code, stdout, stderr } = await tidelock.run(['lint', '--all', at('deep')]);
    expect([code, stderr]).toEqual([0, '1 file: 0 errors, 1 warning\n']);
    expect(stdout).toContain(`${at('deep/warn.lua')}:1:7 warning`);
  });

  it.concurrent.each([
    ['nested directories', '**/{warn,good}.lua', '2 files: 0 errors, 1 warning\n'],
    ['single characters', 'deep/w[a-c]r?.lua', '1 file: 0 errors, 1 warning\n'],
  ])('expands a glob with wildcards for %s', async (_title, pattern, stderr) => {
    expect((await tidelock.run(['lint', '--all', at(pattern)])).stderr).toBe(stderr);
  });

  it.concurrent("reads UTF-16 files with a warning, but doesn't warn about a BOM on standard input", async () => {
    const script = Buffer.from("\uFEFFreturn redis.call('GET', KEYS[1])", 'utf16le');
    writeFileSync(at('utf16.txt'), script);
    const { code, stdout } = await tidelock.run(['lint', at('utf16.txt')]);
    expect([code, stdout]).toEqual([0, expect.stringContaining(':1:1 warning')]);
    const piped = await tidelock.run(['lint', '-'], "\uFEFFreturn redis.call('GET', KEYS[1])");
    expect(piped).toMatchObject({ code: 0, stdout: '' });
  });

  it.concurrent("warns about a configured directory that doesn't exist, without adding a diagnostic", async () => {
    const project = at('configured');
    mkdirSync(project);
    writeFileSync(join(project, 'tidelock.lint.json'), '{ "folders": { "qeue": {} } }');
    const args = ['lint', '--format', 'json', '--max-warnings', '0', at('good.lua')];
    const { code, stdout, stderr } = await tidelock.run(args, '', {}, project);
    expect([code, JSON.parse(stdout)]).toEqual([0, []]);
    expect(stderr).toMatch(/^Warning: .*tidelock\.lint\.json: 'qeue' under "folders" does not exist.*\n$/);
  });

  it.concurrent('checks a script together with its includes', async () => {
    const { stdout, stderr } = await tidelock.run(['lint', '--all', at('parts')]);
    expect(
      stdout,
    ).toBe(`${at('parts/part/size.lua')}:3:10 error unknown global 'call'; did you mean pcall? (unknown-global)
${at('parts/main.lua')}:2:7 warning the variable 'call' is never used; remove it, or start its name with _ (unused-local)
${at('parts/main.lua')}:3:24 error unknown global 'missing' (unknown-global)
`);
    expect(stderr).toBe('2 files: 2 errors, 1 warning\n');
  });

  it.concurrent("reports the files that it can't read, and checks the others", async () => {
    mkdirSync(at('partly'));
    writeFileSync(at('partly/a.lua'), 'return KEYS[1] + missing');
    writeFileSync(at('partly/b.lua'), '\n--- @include "none"\nreturn none(KEYS[1])');
    // Symbolic links are skipped.
    symlinkSync('gone.lua', at('partly/c.lua'));
    symlinkSync('.', at('partly/d.lua'));
    const { code, stdout, stderr } = await tidelock.run(['lint', at('partly')]);
    expect([code, stdout]).toEqual([
      2,
      `${at('partly/a.lua')}:1:18 error unknown global 'missing' (unknown-global)\n`,
    ]);
    expect(
      stderr,
    ).toBe(`cannot read the script ${at('partly/none.lua')}: no such file or directory (included from ${at('partly/b.lua')}:2)
1 file: 1 error, 0 warnings
`);
  });

  it.concurrent('checks scripts that are embedded in a source file', async () => {
    const file = at('program.ts');
    const { stdout } = await tidelock.run(['lint', file]);
    expect(stdout).toBe(`${file}:2:73 error ')' expected near '<eof>' (syntax)
${file}:3:66 error ${comparison} (type-error)
${file}:7:59 error SET has no option 'XN'; did you mean NX? (command-arguments)
`);
  });

  it.concurrent('lints standard input, and applies command-line options', async () => {
    const options = [
      '--globals',
      'shared',
      '--ignore',
      'unused-local,undeclared-key',
      '--target',
      'redis7.0',
    ];
    const script = "local a = shared\nreturn redis.call('HTTL', 'k', 'FIELDS', 1, 'f')";
    expect(await tidelock.run(['lint', '-', ...options], script)).toMatchObject({
      code: 1,
      stdout:
        '<stdin>:2:19 error HTTL is not available in Redis 7.0; it requires Redis 7.4.0 or Valkey 9.0.0 (too-new)\n',
    });
    const quiet = await tidelock.run(['lint', '-', '--quiet', '--max-warnings', '0'], 'local a = 1 return 2');
    expect(quiet).toEqual({ code: 1, stdout: '', stderr: '1 file: 0 errors, 1 warning\n' });
  });

  it.concurrent('prints JSON, GitHub annotations and SARIF', async () => {
    const json = await tidelock.run(['lint', '--format', 'json', '--quiet', at('bad.lua')]);
    expect(json.stderr).toBe('');
    expect(JSON.parse(json.stdout)).toEqual([
      {
        file: at('bad.lua'),
        line: 2,
        column: 16,
        severity: 'error',
        rule: 'type-error',
        message: comparison,
      },
    ]);
    const github = await tidelock.run(['lint', '--format', 'github', '--quiet', at('bad.lua')]);
    expect(github.stdout).toBe(
      `::error file=${at('bad.lua')},line=2,col=16,title=type-error::${comparison}\n`,
    );
    const sarif = await tidelock.run(['lint', '--format', 'sarif', at('bad.lua')]);
    expect(JSON.parse(sarif.stdout)).toMatchObject({
      version: '2.1.0',
      runs: [{ results: [{ ruleId: 'unused-local' }, { ruleId: 'type-error', level: 'error' }] }],
    });
  });

  it.concurrent.each([
    ['a missing file', [at('none.lua')], 'no such file or directory'],
    ['a directory without scripts', [at('empty')], 'no Lua files or source files found in'],
    ['an unknown option', ['--fromat', 'json'], "unknown option '--fromat'"],
    ['a non-numeric --max-warnings', ['--max-warnings', 'few'], 'Expected an integer of 0 or more'],
    ['an unknown format', ['--format', 'xml'], 'text, json, github, sarif, checkstyle'],
    ['an unknown rule', ['--ignore', 'unused', at('good.lua')], "unknown rule 'unused'"],
    ['an unknown target', ['--target', 'mysql', at('good.lua')], "unknown target 'mysql'"],
  ])('exits with code 2 for %s', async (_title, args, text) => {
    const { code, stdout, stderr } = await tidelock.run(['lint', ...args]);
    expect([code, stdout]).toEqual([2, '']);
    expect(stderr).toContain(text);
  });
});

it.each(['text', 'checkstyle'])(
  'counts a skipped script as a warning in the %s format, so --max-warnings 0 fails',
  async (format) => {
    const args = ['lint', '--format', format, '--max-warnings', '0', '--language', 'python', '-'];
    expect(await tidelock.run(args, `LUA = "return redis.call('GET', %s)"`)).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('not checked: this is a template'),
      stderr: '1 file: 0 errors, 1 warning (1 script not fully checked)\n',
    });
  },
);
