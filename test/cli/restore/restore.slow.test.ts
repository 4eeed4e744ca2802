/** The output and exit codes of `tidelock restore`. The commands that tidelock prints are run as they are. */
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { readValue, SNAPSHOT, tidelock as writeData } from '../../embedded/persistence/open/directories.ts';
import { buildCommandLine, type CommandLine } from '../../support/cli/command-line.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

const home = createTemporaryDirectory();
const backup = join(home, 'backup', SNAPSHOT);
let tidelock: CommandLine;
beforeAll(async () => {
  await writeData(join(home, 'backup'), false, 'SET k new; SAVE');
  tidelock = await buildCommandLine();
});

function runPrintedCommand(text: string) {
  const words = /tidelock (restore [^`\r\n]*)/.exec(text)?.[1]?.match(/"[^"]*"|'[^']*'|\S+/g) ?? [];
  return tidelock.run(words.map((word) => word.replace(/^['"]|['"]$/g, '')));
}

it('restores a snapshot, and prints the command that undoes it', async () => {
  const options = { dir: join(home, 'my data'), dbfilename: 'my.rdb', config: { appenddirname: 'aof' } };
  const engine = await Engine.open({ ...options, appendonly: true });
  engine.call('SET', 'k', 'old');
  await engine.close();
  const flags = ['--dir', options.dir, '--dbfilename', 'my.rdb', '--appenddirname', 'aof'];
  const { code, stdout } = await tidelock.run(['restore', backup, ...flags]);
  expect([code, stdout]).toEqual([0, expect.stringMatching(/^Restored 1 key from .*before-restore-1/s)]);
  expect(await readValue(options)).toBe('new');
  expect((await runPrintedCommand(stdout)).code).toBe(0);
  expect(await readValue(options)).toBe('old');
});

it.each([
  ['snapshot', true, 'old', 'new'],
  ['AOF', false, 'new', 'old'],
])(
  'the warning about an unloaded %s has the command that restores it',
  async (name, appendonly, loaded, other) => {
    const dir = join(home, `unloaded-${name}`);
    await writeData(dir, true, 'SET k old');
    cpSync(backup, join(dir, SNAPSHOT));
    const log: string[] = [];
    expect(await readValue({ dir, appendonly, onLog: (message) => log.push(message) })).toBe(loaded);
    expect((await runPrintedCommand(log.join('\n'))).code).toBe(0);
    expect(await readValue({ dir, appendonly })).toBe(other);
  },
);

it('exits with 1 if the backup is damaged', async () => {
  writeFileSync(join(home, 'damaged.rdb'), 'REDIS0010');
  expect(
    await tidelock.run(['restore', join(home, 'damaged.rdb'), '--dir', join(home, 'data')]),
  ).toMatchObject({
    code: 1,
    stdout: '',
    stderr: expect.stringContaining('damaged.rdb'),
  });
});
