/** A takeover seals the AOF: it records the length of each file in the manifest, and continues in a new one. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { AofDirectory } from '../../../../src/embedded/persistence/aof/aof-directory.ts';
import { checkAof, repairAof } from '../../../../src/embedded/persistence/aof/check-aof.ts';
import { type Disk, realDisk } from '../../../../src/embedded/persistence/disk/disk.ts';
import { lockDirectory } from '../../../../src/embedded/persistence/lock/directory-lock.ts';
import { PersistenceManager } from '../../../../src/embedded/persistence/persistence-manager.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';
import { encodeCommands } from '../../../support/wire/encode-commands.ts';

const MANIFEST = 'appendonly.aof.manifest';
const FIRST = 'appendonly.aof.1.incr.aof';
const SECOND = 'appendonly.aof.2.incr.aof';

function createDataDirectory(files: Readonly<Record<string, string>>): string {
  const dir = createTemporaryDirectory();
  mkdirSync(join(dir, 'appendonlydir'));
  for (const [name, content] of Object.entries(files))
    writeFileSync(join(dir, 'appendonlydir', name), content);
  return dir;
}

it('an engine that takes over a data directory fsyncs the old AOF file before adding its own to the manifest', async () => {
  const directory = createDataDirectory({
    [MANIFEST]: `file ${FIRST} seq 1 type i\n`,
    [FIRST]: `${encodeCommands('RPUSH list old')}`,
  });
  const synced: string[] = [];
  let syncedBeforeManifest: readonly string[] | undefined;
  const disk: Disk = {
    ...realDisk,
    openForAppend(path, size) {
      const file = realDisk.openForAppend(path, size).runSync();
      const sync = file.sync.bind(file);
      file.sync = () => {
        synced.push(basename(path));
        return sync();
      };
      return { runSync: () => file, runAsync: async () => file };
    },
    rename(from, to) {
      if (basename(to) === MANIFEST) syncedBeforeManifest ??= [...synced];
      return realDisk.rename(from, to);
    },
  };
  await using engine = new Engine();
  const lock = await lockDirectory(directory);
  const persistence = new PersistenceManager(engine.core, {
    directory,
    disk,
    lock: { ...lock, isTakeover: true },
  });
  await persistence.load({}, () => {});
  await persistence.close();
  await lock.release();
  expect(syncedBeforeManifest).toEqual([FIRST, SECOND]);
});

it('truncating a damaged AOF file also removes its recorded length from the manifest, so later writes survive', async () => {
  const damaged = `${encodeCommands('RPUSH list old')}damage\r\n${encodeCommands('RPUSH list lost')}`;
  const dir = createDataDirectory({
    [MANIFEST]: `file ${FIRST} seq 1 type i sealed ${damaged.length}\nfile ${SECOND} seq 2 type i\n`,
    [FIRST]: damaged,
    [SECOND]: '',
  });
  const directory = AofDirectory.findIn(dir);
  for (const broken of await checkAof(await directory.files()))
    await repairAof(directory, broken, { disk: realDisk, name: '00' });
  expect(readFileSync(directory.manifestPath, 'utf8')).toBe(`file ${FIRST} seq 1 type i\n`);

  const long = 'x'.repeat(damaged.length);
  const repaired = await Engine.open({ dir, save: '' });
  repaired.call('RPUSH', 'list', long);
  await repaired.close();
  await using reopened = await Engine.open({ dir, save: '' });
  expect(reopened.call('LRANGE', 'list', 0, -1)).toEqual(['old', long]);
});
