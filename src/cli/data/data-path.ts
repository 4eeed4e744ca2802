/** Resolves the path given to `tidelock dump`, `tidelock check` or `--data` to the data that should be read. */
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { AofDirectory } from '../../embedded/persistence/aof/aof-directory.ts';
import { realDisk } from '../../embedded/persistence/disk/disk.ts';
import { assertNoSwapInProgress } from '../../embedded/persistence/disk/file-swap.ts';
import { type ChoiceOptions, chooseFile } from '../../embedded/persistence/open/choose-file.ts';

const SNAPSHOT_FILE_NAME = 'dump.rdb';

/**
 * Returns the path to read data from. That is `path` itself if it is a file, or a directory with an AOF. Otherwise it is
 * the path of the RDB snapshot in that directory. Prints a warning if the user may have meant the snapshot.
 * @param appendonly true chooses the AOF, even if the snapshot is newer
 * @throws Error if there is no data at the path, or the user has to choose a file
 */
export async function resolveDataPath(
  path: string,
  { appendonly }: Pick<ChoiceOptions, 'appendonly'> = {},
): Promise<string> {
  if (!existsSync(path)) throw new Error(`cannot read ${path}: no such file or directory`);
  if (!statSync(path).isDirectory()) return path;
  const snapshotPath = join(path, SNAPSHOT_FILE_NAME);
  assertNoSwapInProgress(realDisk, path);
  const { load, aof, unloaded } = await chooseFile(realDisk, {
    directory: AofDirectory.findIn(path),
    snapshotPath,
    appendonly,
  });
  if (load === 'nothing') throw new Error(`${path} contains neither ${SNAPSHOT_FILE_NAME} nor an AOF`);
  if (load === 'snapshot' && !(appendonly && aof)) return snapshotPath;
  if (unloaded !== undefined)
    console.error(
      `Warning: reading the AOF in ${path}. The snapshot beside it may contain other data: to read that, pass ${snapshotPath}`,
    );
  return path;
}
