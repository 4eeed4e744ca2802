/** Resolves the path given to `tidelock dump`, `tidelock check` or `--data` to the data that should be read. */
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { AofDirectory } from '../../embedded/persistence/aof/aof-directory.ts';
import { realDisk } from '../../embedded/persistence/disk/disk.ts';
import { mayBeBackup, relateSnapshot } from '../../embedded/persistence/open/choose-file.ts';
import { stampOf } from '../../embedded/persistence/snapshot/snapshot-stamp.ts';

const SNAPSHOT_FILE_NAME = 'dump.rdb';

/**
 * Returns the path to read data from. That is `path` itself if it is a file, or a directory with an AOF. Otherwise it is
 * the path of the RDB snapshot in that directory. Prints a warning if the user may have meant the snapshot.
 * @throws Error if there is no data at the path
 */
export async function resolveDataPath(path: string): Promise<string> {
  if (!existsSync(path)) throw new Error(`cannot read ${path}: no such file or directory`);
  if (!statSync(path).isDirectory()) return path;
  const snapshotPath = join(path, SNAPSHOT_FILE_NAME);
  const snapshot = realDisk.peek(snapshotPath);
  const aof = AofDirectory.findIn(path);
  const manifest = await aof.readManifest();
  const { paths } = aof.filesOf(manifest);
  if (paths.length === 0) {
    if (snapshot !== undefined) return snapshotPath;
    throw new Error(`${path} contains neither ${SNAPSHOT_FILE_NAME} nor an AOF`);
  }
  if (
    snapshot !== undefined &&
    mayBeBackup(relateSnapshot(snapshotPath, stampOf(snapshot), { manifest, paths }, realDisk))
  )
    console.error(
      `Warning: reading the AOF in ${path}. The snapshot beside it may contain other data: to read that, pass ${snapshotPath}`,
    );
  return path;
}
