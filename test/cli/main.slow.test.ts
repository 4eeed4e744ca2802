import { readFileSync } from 'node:fs';
import { beforeAll, describe, expect, it } from 'vitest';
import { buildCommandLine, type CommandLine } from '../support/cli/command-line.ts';

const { version } = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8')) as {
  version: string;
};

let tidelock: CommandLine;
beforeAll(async () => {
  tidelock = await buildCommandLine();
});

describe('tidelock', () => {
  it.concurrent.each([
    [
      '--help groups the commands by task',
      ['--help'],
      /Lua scripts:\n {2}eval .*Run Redis:\n {2}exec .*Examples:/s,
    ],
    [
      'serve --help describes its options',
      ['serve', '--help'],
      /--unixsocket .*--requirepass .*--dir .*persist the data.*--appendonly .*--replicaof .*--tls-port .*--port 7000/s,
    ],
    [
      'eval --help describes its options',
      ['eval', '--help'],
      /temporary, empty server.*keys.*--url .*eval - counter , 41/s,
    ],
  ])('%s', async (_title, args, text) => {
    const { code, stdout } = await tidelock.run(args);
    expect(code).toBe(0);
    expect(stdout).toMatch(text);
  });

  it.concurrent('exits cleanly when standard output is closed early, as in `| head`', async () => {
    const long = tidelock.start(['eval', '-'], "return string.rep('line\\n', 1e6)");
    long.process.stdout?.once('data', () => long.process.stdout?.destroy());
    expect(await long.waitForExit()).toMatchObject({ code: 0, stderr: '' });
  });

  it.concurrent('prints its version with --version', async () => {
    const { code, stdout } = await tidelock.run(['--version']);
    expect([code, stdout]).toEqual([0, `${version}\n`]);
  });

  it.concurrent.each([
    ['an unknown command', ['sevre'], /unknown command 'sevre'\n\(Did you mean serve\?\)/],
    ['no command', [], /Usage: tidelock/],
    ['an out-of-range port', ['serve', '--port', '70000'], /'70000' is invalid\. Expected a port number/],
    ['zero databases', ['serve', '--databases', '0'], /integer from 1 to 10000/],
    ['a missing script', ['eval'], /missing required argument 'script'/],
  ])('exits with code 1 for %s, and points to --help', async (_title, args, text) => {
    const { code, stdout, stderr } = await tidelock.run(args);
    expect([code, stdout]).toEqual([1, '']);
    expect(stderr).toMatch(text);
    expect(stderr).toMatch(/--help/);
  });
});
