/** Resolves the path given to `tidelock dump`, `tidelock check` or `--data` to the data that should be read. */
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { AofDirectory } from '../../embedded/persistence/aof/aof-directory.ts';
import { isAofOlderThanSnapshot } from '../../embedded/persistence/aof/outdated-aof.ts';

const SNAPSHOT_FILE_NAME = 'dump.rdb';

/**
 * Returns the path to read data from. That is `path` itself if it is a file, or a directory with an up-to-date AOF. If
 * the directory's AOF is missing or outdated, it is the path of the RDB snapshot in that directory.
 * @throws Error if there is no data at the path
 */
export async function resolveDataPath(path: string): Promise<string> {
  if (!existsSync(path)) throw new Error(`cannot read ${path}: no such file or directory`);
  if (!statSync(path).isDirectory()) return path;
  const snapshot = join(path, SNAPSHOT_FILE_NAME);
  const log = AofDirectory.findIn(path);
  if ((await log.readFilePaths()).length > 0 && !(await isAofOlderThanSnapshot(log, snapshot))) return path;
  if (existsSync(snapshot)) return snapshot;
  throw new Error(`${path} contains neither ${SNAPSHOT_FILE_NAME} nor an AOF`);
}
