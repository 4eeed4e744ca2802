/** Tests that repairing an AOF keeps the writes before the damage, backs up the rest, and never leaves a gap. */
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { checkPath } from '../../../src/cli/dump/check.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { AofDirectory } from '../../../src/embedded/persistence/aof/aof-directory.ts';
import { type CheckedFile, checkAof, repairAof } from '../../../src/embedded/persistence/aof/check-aof.ts';
import { type Disk, realDisk } from '../../../src/embedded/persistence/disk/disk.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';
import { expectWarning } from '../../support/warnings.ts';
import { encodeCommands } from '../../support/wire/encode-commands.ts';

const MANIFEST = join('appendonlydir', 'appendonly.aof.manifest');
const BASE = join('appendonlydir', 'appendonly.aof.1.base.aof');
const FIRST = join('appendonlydir', 'appendonly.aof.1.incr.aof');
const SECOND = join('appendonlydir', 'appendonly.aof.2.incr.aof');

const push = (element: string): string => encodeCommands(`RPUSH list ${element}`);
const DAMAGED = `${push('kept')}damage\r\n${push('lost')}`;

function createDataDirectory(files: Readonly<Record<string, string>>): string {
  const dir = createTemporaryDirectory();
  if (MANIFEST in files) mkdirSync(join(dir, 'appendonlydir'));
  for (const [name, content] of Object.entries(files)) writeFileSync(join(dir, name), content);
  return dir;
}

/** Returns the files of an intact AOF with a base and two incremental files. */
function createAofFiles(seal = ''): Readonly<Record<string, string>> {
  return {
    [MANIFEST]: [
      'file appendonly.aof.1.base.aof seq 1 type b\n',
      `file appendonly.aof.1.incr.aof seq 1 type i${seal}\n`,
      'file appendonly.aof.2.incr.aof seq 2 type i\n',
    ].join(''),
    [BASE]: push('base'),
    [FIRST]: push('first'),
    [SECOND]: push('second'),
  };
}

async function readList(dir: string): Promise<unknown> {
  await using engine = await Engine.open({ dir, save: '' });
  return engine.call('LRANGE', 'list', 0, -1);
}

it.each([
  { damaged: BASE, given: '.', list: ['kept'], later: [FIRST, SECOND] },
  { damaged: FIRST, given: FIRST, list: ['base', 'kept'], later: [SECOND] },
  { damaged: 'appendonly.aof', given: '.', list: ['kept'], later: [] },
  { damaged: 'appendonly.aof', given: 'appendonly.aof', list: ['kept'], later: [] },
])('check --fix $given keeps only the writes before the damage in $damaged', async (row) => {
  if (row.damaged === 'appendonly.aof') expectWarning('TIDELOCK_FILE_KEPT');
  const { damaged, given, list, later } = row;
  const files = { ...(later.length > 0 ? createAofFiles() : {}), [damaged]: DAMAGED };
  const dir = createDataDirectory(files);
  const result = await checkPath(join(dir, given), { fixes: true });
  expect(result?.isIntact).toBe(true);
  expect(await readList(dir)).toEqual(list);
  for (const name of [damaged, ...later]) {
    const backup = join(dir, `${name}.damaged`);
    expect(readFileSync(backup, 'latin1')).toBe(files[name]);
    expect(result?.lines.at(-1)).toContain(backup);
  }
});

it('a snapshot with the writes that check --fix has dropped is loaded instead of the AOF', async () => {
  const dir = createDataDirectory({});
  const first = await Engine.open({ dir, appendonly: true });
  first.call('RPUSH', 'list', 'saved');
  await first.close();
  writeFileSync(join(dir, FIRST), DAMAGED);
  await checkPath(dir, { fixes: true });
  const log: string[] = [];
  const second = await Engine.open({ dir, onLog: (message) => void log.push(message) });
  expect(second.call('LRANGE', 'list', 0, -1)).toEqual(['saved']);
  await second.close();
  expect(log).toContainEqual(expect.stringContaining('tidelock restore'));
});

it('check --fix keeps the later files if the damage lies past the length that the manifest records', async () => {
  const dir = createDataDirectory({ ...createAofFiles(` sealed ${push('kept').length}`), [FIRST]: DAMAGED });
  await checkPath(join(dir, FIRST), { fixes: true });
  expect(await readList(dir)).toEqual(['base', 'kept', 'second']);
});

it('check --fix on one file leaves no gap for when an earlier damaged file is restored', async () => {
  const dir = createDataDirectory({ ...createAofFiles(), [BASE]: DAMAGED, [FIRST]: DAMAGED });
  const result = await checkPath(join(dir, FIRST), { fixes: true });
  expect(result).toMatchObject({
    isIntact: false,
    lines: expect.arrayContaining(['Another problem remains:']),
  });
  writeFileSync(join(dir, BASE), push('base'));
  expect(await readList(dir)).toEqual(['base', 'kept']);
});

it('check --fix on one file changes nothing if the manifest is damaged', async () => {
  const dir = createDataDirectory({ ...createAofFiles(), [MANIFEST]: 'damage\n', [FIRST]: DAMAGED });
  await expect(checkPath(join(dir, FIRST), { fixes: true })).rejects.toThrow('appendonly.aof.manifest');
  expect(readFileSync(join(dir, FIRST), 'latin1')).toBe(DAMAGED);
});

it('check --fix without a manifest only repairs a file that no other file follows', async () => {
  const dir = createDataDirectory({
    ...createAofFiles(),
    [BASE]: DAMAGED,
    [FIRST]: DAMAGED,
    [SECOND]: DAMAGED,
  });
  rmSync(join(dir, MANIFEST));
  for (const name of [BASE, FIRST]) {
    await expect(checkPath(join(dir, name), { fixes: true })).rejects.toThrow('would leave a gap');
    expect(readFileSync(join(dir, name), 'latin1')).toBe(DAMAGED);
  }
  await checkPath(join(dir, SECOND), { fixes: true });
  expect(readFileSync(join(dir, SECOND), 'latin1')).toBe(push('kept'));
});

// Windows only lets administrators create symbolic links to files.
it.skipIf(process.platform === 'win32')(
  'check --fix on a symbolic link to a file leaves no gap',
  async () => {
    const dir = createDataDirectory({ ...createAofFiles(), [FIRST]: DAMAGED });
    const link = join(createDataDirectory({}), 'link.aof');
    symlinkSync(join(dir, FIRST), link);
    await checkPath(link, { fixes: true });
    expect(await readList(dir)).toEqual(['base', 'kept']);
  },
);

it('a repair that cannot write the manifest leaves no gap in the AOF, and can be repeated', async () => {
  const dir = createDataDirectory({ ...createAofFiles(), [FIRST]: DAMAGED });
  const directory = AofDirectory.findIn(dir);
  const broken = (await checkAof(await directory.files())).at(-1) as CheckedFile;
  const disk: Disk = {
    ...realDisk,
    create() {
      throw new Error('ENOSPC: no space left on device');
    },
  };
  await expect(repairAof(directory, broken, { disk, name: '00' })).rejects.toThrow('ENOSPC');
  await expect(readList(dir)).rejects.toThrow('check --fix');
  await checkPath(dir, { fixes: true });
  expect(await readList(dir)).toEqual(['base', 'kept']);
});

it.each([FIRST, SECOND])('a repair that cannot back up %s changes nothing', async (blocked) => {
  const files = { ...createAofFiles(), [FIRST]: DAMAGED };
  const dir = createDataDirectory(files);
  mkdirSync(join(dir, `${blocked}.damaged`));
  await expect(checkPath(dir, { fixes: true })).rejects.toThrow('copyfile');
  for (const [name, content] of Object.entries(files))
    expect(readFileSync(join(dir, name), 'latin1')).toBe(content);
});

it('a repair keeps the recorded length of an earlier file, whose former owner wrote past it', async () => {
  const files = { ...createAofFiles(` sealed ${push('first').length}`), [SECOND]: DAMAGED };
  const dir = createDataDirectory({ ...files, [FIRST]: push('first') + push('late') });
  await checkPath(dir, { fixes: true });
  expect(await readList(dir)).toEqual(['base', 'first', 'kept']);
});

it('a repair that cannot write the backup does not truncate the file', async () => {
  const dir = createDataDirectory({ 'appendonly.aof': DAMAGED });
  mkdirSync(join(dir, 'appendonly.aof.damaged'));
  await expect(checkPath(dir, { fixes: true })).rejects.toThrow('copyfile');
  expect(readFileSync(join(dir, 'appendonly.aof'), 'latin1')).toBe(DAMAGED);
});

it('a second repair keeps the backup of the first', async () => {
  const dir = createDataDirectory({ 'appendonly.aof': DAMAGED, 'appendonly.aof.damaged': 'earlier' });
  const result = await checkPath(dir, { fixes: true });
  expect(result?.lines.at(-1)).toContain('appendonly.aof.2.damaged');
  expect(readFileSync(join(dir, 'appendonly.aof.2.damaged'), 'latin1')).toBe(DAMAGED);
  expect(readFileSync(join(dir, 'appendonly.aof.damaged'), 'latin1')).toBe('earlier');
});
