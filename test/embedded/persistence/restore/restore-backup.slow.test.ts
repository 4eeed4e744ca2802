/** The backups that `Engine.restoreBackup` accepts and refuses, and what it keeps. Crashes are in crash.slow.test.ts. */
import {
  appendFileSync,
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { resolveDataPath } from '../../../../src/cli/data/data-path.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { IS_WINDOWS } from '../../../support/platform.ts';
import { oracleAvailable, RawConnection, requireOracle } from '../../../support/redis/oracle.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';
import { encodeCommands } from '../../../support/wire/encode-commands.ts';
import { interceptFs, systemError } from '../disk/intercept-fs.ts';
import { AOF, MANIFEST, readTree, readValue, SINGLE_FILE, SNAPSHOT, tidelock } from '../open/directories.ts';

const INCREMENTAL_FILE = join(AOF, 'appendonly.aof.1.incr.aof');

let home = '';
let dir = '';
let log: string[] = [];
let snapshot: Buffer;
const onLog = (message: string): void => void log.push(message);

beforeAll(async () => {
  home = createTemporaryDirectory();
  await tidelock(join(home, 'current'), true, 'SET k stale; SAVE; SET k old; SET other 1');
  await tidelock(join(home, 'backup'), true, 'SET k stale; SAVE; SET k new');
  await tidelock(join(home, 'snapshot'), false, 'SET k new; SAVE');
  snapshot = readFileSync(join(home, 'snapshot', SNAPSHOT));
});
beforeEach(() => {
  dir = copy(join(home, 'current'));
  log = [];
});

function copy(original: string, change: (path: string) => void = () => {}): string {
  const path = createTemporaryDirectory();
  cpSync(original, path, { recursive: true });
  change(path);
  return path;
}

function createFile(name: string, ...contents: readonly (Buffer | string)[]): string {
  const path = join(createTemporaryDirectory(), name);
  for (const content of contents) appendFileSync(path, content);
  return path;
}

const changeBackup = (change: (path: string) => void) => () => copy(join(home, 'backup'), change);
const restore = (backup = join(home, 'snapshot', SNAPSHOT)) => Engine.restoreBackup(backup, { dir, onLog });

describe.each<readonly [string, () => string]>([
  ['a snapshot', () => createFile('backup.rdb', snapshot)],
  ['a gzipped snapshot', () => createFile('backup.gz', gzipSync(snapshot))],
  ['a snapshot with padding', () => createFile('backup.rdb', snapshot, 'padding')],
  ['a directory with a snapshot', () => join(home, 'snapshot')],
  ['a directory with an AOF', () => join(home, 'backup')],
  ["an AOF's own directory", () => join(home, 'backup', AOF)],
  [
    "the AOF's own directory after redis-server has made a single file its base",
    () =>
      copy(join(home, 'backup', AOF), (path) => {
        writeFileSync(join(path, SINGLE_FILE), encodeCommands('SET k stale'));
        const manifest = join(path, `${SINGLE_FILE}.manifest`);
        writeFileSync(manifest, readFileSync(manifest, 'utf8').replace('.1.base.rdb', ''));
      }),
  ],
  ['a single-file AOF', () => createFile(SINGLE_FILE, encodeCommands('SET k new'))],
  [
    'a renamed single-file AOF that begins with a snapshot',
    () => createFile('backup', readFileSync(join(home, 'backup', SNAPSHOT)), encodeCommands('SET k new')),
  ],
])('restoring %s', (_title, createBackup) => {
  it('replaces the data for every appendonly setting, and keeps the AOF on', async () => {
    const backup = createBackup();
    const [before, current] = [readTree(backup), readTree(dir)];
    const { previousDir = '', keysLoaded } = await restore(backup);
    expect([keysLoaded, log, readTree(backup), readTree(previousDir)]).toEqual([1, [], before, current]);
    for (const appendonly of [true, false])
      expect(await readValue({ dir: copy(dir), appendonly })).toBe('new');
    await using engine = await Engine.open({ dir });
    expect(engine.call('MGET', 'k', 'other')).toEqual(['new', null]);
    expect(engine.call('CONFIG', 'GET', 'appendonly')).toEqual({ appendonly: 'yes' });
    expect(readdirSync(dir)).not.toContainEqual(expect.stringContaining('outdated'));
  });

  it.skipIf(!oracleAvailable)('writes an AOF that redis-server loads (needs redis-server)', async () => {
    await restore(createBackup());
    const oracle = await requireOracle(['--appendonly', 'yes'], { dir });
    const connection = await RawConnection.connect(oracle.port);
    const reply = await connection.call('GET', 'k');
    connection.close();
    await oracle.stop();
    expect(reply).toBe('$3\r\nnew\r\n');
  });
});

it('every restore keeps the files that it replaces, and can be undone', async () => {
  const first = await restore();
  await tidelock(dir, true, 'SET k later');
  const second = await restore();
  for (const [{ previousDir = '' }, value] of [
    [first, 'old'],
    [second, 'later'],
  ] as const) {
    await restore(previousDir);
    expect(await readValue({ dir })).toBe(value);
  }
});

it('a snapshot creates a missing directory, and leaves the AOF off', async () => {
  dir = join(dir, 'new');
  expect((await restore()).previousDir).toBeUndefined();
  expect(readTree(dir)).toEqual({ [SNAPSHOT]: snapshot.toString('latin1') });
});

it("the directory's own snapshot can be restored", async () => {
  await restore(join(dir, SNAPSHOT));
  expect(await readValue({ dir })).toBe('stale');
});

it('other file names are used if the options have them, and can be undone', async () => {
  const config = { appenddirname: 'журнал', appendfilename: 'my log' };
  const options = { dir: join(dir, 'named'), dbfilename: 'é.rdb', config };
  const engine = await Engine.open({ ...options, appendonly: true });
  engine.call('SET', 'k', 'old');
  await engine.close();
  const { previousDir = '' } = await Engine.restoreBackup(join(home, 'backup'), options);
  expect(await readValue(options)).toBe('new');
  await Engine.restoreBackup(previousDir, options);
  expect(await readValue(options)).toBe('old');
});

it.each<readonly [string, () => void]>([
  ['snapshot is damaged', () => truncateSync(join(dir, SNAPSHOT), 20)],
  ['AOF is damaged', () => writeFileSync(join(dir, INCREMENTAL_FILE), 'damage\r\n'.repeat(9))],
  ['manifest is damaged', () => writeFileSync(join(dir, MANIFEST), 'damage')],
  ['manifest is missing', () => rmSync(join(dir, MANIFEST))],
])('a restore works if the current %s', async (_title, damage) => {
  damage();
  const before = readTree(dir);
  expect(readTree((await restore()).previousDir ?? '')).toEqual(before);
  expect(readdirSync(dir)).toContain(AOF);
  expect(await readValue({ dir })).toBe('new');
});

it.each<readonly [string, () => string]>([
  ['was cut off', changeBackup((path) => appendFileSync(join(path, INCREMENTAL_FILE), '*3\r\n$3\r\nSE'))],
  ['may contain other data', changeBackup((path) => appendFileSync(join(path, SNAPSHOT), 'more'))],
])('a restore warns that a part of the backup %s', async (warning, createBackup) => {
  await restore(createBackup());
  expect(log).toEqual([expect.stringContaining(warning)]);
  expect(await readValue({ dir, config: { 'aof-load-truncated': false } })).toBe('new');
});

it("a restore of an AOF's base file warns that it leaves out the later writes", async () => {
  await restore(join(home, 'backup', AOF, 'appendonly.aof.1.base.rdb'));
  expect(log).toEqual([expect.stringContaining(`restore the directory ${join(home, 'backup', AOF)}`)]);
});

describe('a restore changes nothing', () => {
  async function expectRefusal(backup: string | undefined, message: RegExp): Promise<void> {
    const before = readTree(dir);
    await expect(restore(backup)).rejects.toThrow(message);
    expect(readTree(dir)).toEqual(before);
  }

  it.each<readonly [string, () => string, RegExp]>([
    ['is missing', () => join(home, 'missing'), /no such file/],
    ['is empty', () => createFile('backup.rdb', ''), /backup\.rdb/],
    ['is truncated', () => createFile('backup.rdb', snapshot.subarray(0, -12)), /backup\.rdb/],
    [
      'is a truncated gzip file',
      () => createFile('backup.gz', gzipSync(snapshot).subarray(0, 50)),
      /backup\.gz/,
    ],
    [
      'is a gzipped AOF',
      () =>
        createFile('backup.gz', gzipSync(Buffer.concat([snapshot, Buffer.from(encodeCommands('DEL k'))]))),
      /decompress it/,
    ],
    ['is an empty directory', () => createTemporaryDirectory(), /neither dump\.rdb nor an AOF/],
    ['is one part of an AOF', () => join(home, 'backup', INCREMENTAL_FILE), /only one part/],
    [
      "has another server's snapshot beside its AOF",
      changeBackup((path) => writeFileSync(join(path, SNAPSHOT), snapshot)),
      /may be outdated.*To read or restore the data, pass/,
    ],
    ['lacks a part', changeBackup((path) => rmSync(join(path, INCREMENTAL_FILE))), /it is missing/],
    [
      'has an unknown command',
      () => createFile(SINGLE_FILE, encodeCommands('BF.ADD a b')),
      /tidelock restore .* --skip/,
    ],
  ])('if the backup %s', (_title, createBackup, message) => expectRefusal(createBackup(), message));

  it('if an engine is using the directory', async () => {
    await using _ = await Engine.open({ dir });
    await expectRefusal(undefined, /is in use/);
  });

  it('if the backup is replaced after the check', async () => {
    const backup = createFile('backup.rdb', snapshot);
    using _ = interceptFs(dir, ({ name }) => void (name === 'mkdir' && writeFileSync(backup, 'other')));
    await expectRefusal(backup, /changed after it was checked/);
  });

  it("if the AOF's directory can't be moved, as when it is a mount point", async () => {
    using _ = interceptFs(join(dir, AOF), (call) => {
      if (call.name === 'rename') throw systemError('EXDEV', call);
    });
    await expectRefusal(undefined, /nothing was restored.*EXDEV/);
  });

  it.skipIf(IS_WINDOWS)('if a data file is a symbolic link', async () => {
    symlinkSync(SNAPSHOT, join(dir, SINGLE_FILE));
    await expectRefusal(undefined, /symbolic link/);
  });
});

describe('after a crash in a restore', () => {
  beforeEach(() => {
    const staged = join(dir, '.tidelock-0123456789abcdef.restore', 'new');
    mkdirSync(staged, { recursive: true });
    writeFileSync(join(staged, SNAPSHOT), snapshot);
    rmSync(join(dir, AOF), { recursive: true });
  });

  it("the directory can't be read or used as a backup until it has been opened", async () => {
    await expect(resolveDataPath(dir)).rejects.toThrow('was interrupted');
    await expect(Engine.restoreBackup(dir, { dir: join(home, 'unused') })).rejects.toThrow('was interrupted');
  });

  it('a snapshot that another server has written since is kept', async () => {
    const written = readTree(join(dir, SNAPSHOT));
    expect(await readValue({ dir, onLog })).toBe('new');
    expect(readTree(join(dir, `${SNAPSHOT}.outdated`))).toEqual(written);
    expect(log).toContainEqual(expect.stringContaining('has now been completed'));
  });
});
