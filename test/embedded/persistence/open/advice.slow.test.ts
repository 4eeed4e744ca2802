/** Follows the advice in each error about a data directory, word for word, and checks that the promised data is then served. */
import { appendFileSync, cpSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runInThisContext } from 'node:vm';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { splitArguments } from '../../../../src/base/split-arguments.ts';
import { Engine, type OpenOptions } from '../../../../src/embedded/engine/engine.ts';
import { buildCommandLine, type CommandLine } from '../../../support/cli/command-line.ts';
import { RawConnection } from '../../../support/redis/oracle.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';
import { encodeCommands } from '../../../support/wire/encode-commands.ts';
import { AOF, MANIFEST, readValue, restoreAfter, SNAPSHOT, tidelock } from './directories.ts';

const INCREMENTAL = join(AOF, 'appendonly.aof.1.incr.aof');
/** A snapshot in which the key `k` is protected from eviction. */
const UNSUPPORTED_SNAPSHOT = `REDIS0015\xfe\0\xf1\0\x01k\x08snapshot\xff${'\0'.repeat(8)}`;

let cli: CommandLine;
beforeAll(async () => {
  cli = await buildCommandLine();
}, 300_000);

/** Creates a directory whose name needs quotes in a shell, with an AOF in which `k` is `aof`. */
async function createDirectory(): Promise<string> {
  const dir = join(createTemporaryDirectory(), 'my data');
  await tidelock(dir, true, 'SET k aof');
  return dir;
}

async function createDirectoryWithBackup(): Promise<string> {
  const dir = await createDirectory();
  await tidelock(dir, true, 'SET k snapshot; SAVE');
  await restoreAfter(join(dir, SNAPSHOT), () => tidelock(dir, true, 'SET k aof; SAVE'));
  return dir;
}

const open = (dir: string, options: Partial<OpenOptions> = {}) => readValue({ dir, onLog() {}, ...options });
const readRefusal = (dir: string, options?: Partial<OpenOptions>) =>
  open(dir, options).then(
    () => expect.unreachable('the directory has opened'),
    (error: Error) => error.message,
  );
const listCode = (message: string) => Array.from(message.matchAll(/`(.+?)`/g), ([, code = '']) => code);
const parseOptions = (code = ''): OpenOptions => runInThisContext(`({ ${code} })`);
const toWords = (code = '') => splitArguments(code, { continuesAfterQuote: true }) ?? [];

async function run(command: string | undefined): Promise<void> {
  const [program, ...args] = toWords(command);
  expect([program, await cli.run(args)]).toMatchObject(['tidelock', { code: 0 }]);
}

async function readFromServer(args: readonly string[]): Promise<string | undefined> {
  const server = cli.start([...args, '--port', '0']);
  onTestFinished(() => void server.process.kill('SIGKILL'));
  const [, port] = await server.waitForOutput(/Ready.*127\.0\.0\.1:(\d+)/);
  const connection = await RawConnection.connect(Number(port));
  return (await connection.call('GET', 'k').finally(() => connection.close())).split('\r\n')[1];
}

it.each([
  ['aof', 0],
  ['snapshot', 2],
])('a snapshot that was copied in: the option and the flag for the %s', async (expected, at) => {
  const [dir, other] = [await createDirectoryWithBackup(), await createDirectoryWithBackup()];
  const [option, flag] = listCode(await readRefusal(dir)).slice(at);
  expect(await open(dir, parseOptions(option))).toBe(expected);
  expect(await readFromServer(['serve', '--dir', other, ...toWords(flag)])).toBe(expected);
});

it('a snapshot that was copied in: the paths to restore', async () => {
  const [, snapshot = '', aof = ''] =
    /pass (\S[^`]*) or (.*)$/.exec(await readRefusal(await createDirectoryWithBackup())) ?? [];
  for (const [expected, path] of Object.entries({ snapshot, aof })) {
    const dir = createTemporaryDirectory();
    expect(await cli.run(['restore', path, '--dir', dir])).toMatchObject({ code: 0 });
    expect(await open(dir)).toBe(expected);
  }
});

it.each([
  ['snapshot', true],
  ['aof', false],
])('a file that was set aside: the command that restores the %s', async (expected, appendonly) => {
  const dir = await createDirectoryWithBackup();
  const log: string[] = [];
  await open(dir, { appendonly, onLog: (message) => void log.push(message) });
  await run(listCode(log.join('\n')).at(-1));
  expect(await open(dir)).toBe(expected);
});

it('a snapshot that was replaced under a running engine: the command that restores it', async () => {
  const [dir, backup] = [await createDirectory(), await createDirectoryWithBackup()];
  const log: string[] = [];
  const engine = await Engine.open({ dir, onLog: (message) => void log.push(message) });
  cpSync(join(backup, SNAPSHOT), join(dir, SNAPSHOT));
  engine.call('SAVE');
  await engine.close();
  await run(listCode(log.join('\n')).at(-1));
  expect(await open(dir)).toBe('snapshot');
});

it.each([
  ['damage', `damage\r\n${encodeCommands('SET k lost')}`, {}],
  ['a last write that was cut off', '*3\r\n$3\r\nSE', { config: { 'aof-load-truncated': false } }],
])('an AOF with %s: the command that repairs it', async (_, tail, options) => {
  const dir = await createDirectory();
  await tidelock(dir, true, 'SAVE');
  appendFileSync(join(dir, INCREMENTAL), tail);
  await run(listCode(await readRefusal(dir, options))[0]);
  expect(await open(dir, options)).toBe('aof');
});

it('an unsupported command in the AOF: the command and the option that skip it', async () => {
  const [dir, other] = [await createDirectory(), await createDirectory()];
  for (const each of [dir, other]) appendFileSync(join(each, INCREMENTAL), encodeCommands('FT.CREATE index'));
  const [command, option] = listCode(await readRefusal(dir));
  expect(await readFromServer(toWords(command).slice(1))).toBe('aof');
  expect(await open(other, parseOptions(option))).toBe('aof');
});

it('unsupported data in a snapshot: the option and the flag that skip it', async () => {
  const [dir, other] = [createTemporaryDirectory(), createTemporaryDirectory()];
  for (const each of [dir, other]) writeFileSync(join(each, SNAPSHOT), UNSUPPORTED_SNAPSHOT, 'latin1');
  const [, option = '', flag = ''] =
    /set (\w+), or pass (\S+) to tidelock serve/.exec(await readRefusal(dir)) ?? [];
  expect(await open(dir, { [option]: true })).toBe('snapshot');
  expect(await readFromServer(['serve', '--dir', other, flag])).toBe('snapshot');
});

it('an AOF with another name: the option and the flag that select it', async () => {
  const [dir, other] = [createTemporaryDirectory(), createTemporaryDirectory()];
  for (const each of [dir, other]) {
    await using engine = await Engine.open({
      dir: each,
      appendonly: true,
      save: '',
      config: { appendfilename: 'my log.aof' },
    });
    engine.call('SET', 'k', 'aof');
  }
  const [option, flag] = listCode(await readRefusal(dir));
  expect(await open(dir, parseOptions(option))).toBe('aof');
  expect(await readFromServer(['serve', '--dir', other, ...toWords(flag)])).toBe('aof');
});

it('an AOF without its manifest: moving it away', async () => {
  const dir = await createDirectory();
  await tidelock(dir, true, 'SAVE');
  rmSync(join(dir, MANIFEST));
  const [, path = ''] = /move (.*) elsewhere/.exec(await readRefusal(dir)) ?? [];
  renameSync(path, join(createTemporaryDirectory(), 'moved'));
  expect(await open(dir)).toBe('aof');
});

it('one part of an AOF as a backup: the directory to restore instead', async () => {
  const [backup, dir] = [await createDirectory(), createTemporaryDirectory()];
  const { stderr } = await cli.run(['restore', join(backup, INCREMENTAL), '--dir', dir]);
  const [, path = ''] = /restore the directory (.*) instead/.exec(stderr) ?? [];
  expect(await cli.run(['restore', path, '--dir', dir])).toMatchObject({ code: 0 });
  expect(await open(dir)).toBe('aof');
});
