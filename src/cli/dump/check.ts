/**
 * `tidelock check`: checks whether an RDB file, an AOF or a data directory can be loaded. `--fix` truncates an AOF at
 * the first damaged write.
 */
import { statSync } from 'node:fs';
import { dirname } from 'node:path';
import { RealWorld } from '../../base/world.ts';
import { lockFolder } from '../../persistence/disk/folder-lock.ts';
import { type CheckedFile, checkLog, repairFile, repairLog } from '../../persistence/log/check-log.ts';
import { isLogFile } from '../../persistence/log/load-log.ts';
import { LogFolder } from '../../persistence/log/log-folder.ts';

/** The lines to print, and whether the data is intact. */
export interface Verdict {
  readonly lines: readonly string[];
  readonly isWhole: boolean;
}

/** Checks the AOF in a data directory, or a single AOF file. Returns undefined for an RDB file. */
export async function checkPath(
  path: string,
  { fixes }: { readonly fixes: boolean },
): Promise<Verdict | undefined> {
  const isFolder = statSync(path).isDirectory();
  if (!isFolder && !isLogFile(path)) return undefined;
  const folder = isFolder ? LogFolder.in(path) : undefined;
  const paths = folder === undefined ? [path] : await folder.paths();
  const files = await checkLog(paths);
  const broken = files.find(({ state }) => state !== 'whole');
  const lines = files.map(lineOf);
  if (broken === undefined) return { lines: [...lines, 'No damage found.'], isWhole: true };
  if (!fixes) return { lines: [...lines, adviceOn(broken, paths, path)], isWhole: false };
  const name = new RealWorld().randomName(4);
  const lock = await lockFolder(folder?.dataFolder ?? dirname(path));
  try {
    const kept = folder === undefined ? [await repairFile(broken)] : await repairLog(folder, broken, name);
    const told = `Truncated the AOF at that byte, so it can be loaded again. The original is kept in ${kept.join(' and ')}`;
    return { lines: [...lines, told], isWhole: true };
  } finally {
    await lock.release();
  }
}

function lineOf({ path, size, wholeBytes, commands, state }: CheckedFile): string {
  const found = `${path}: ${size} bytes, ${commands} commands`;
  if (state === 'whole') return found;
  const what = state === 'cut' ? 'the last write was cut off' : 'the next write is damaged';
  return `${found}, intact up to byte ${wholeBytes} (${what})`;
}

function adviceOn({ path, state }: CheckedFile, paths: readonly string[], given: string): string {
  const later = paths.length - 1 - paths.indexOf(path);
  if (state === 'cut' && later === 0)
    return 'The server will drop the incomplete write when it next starts. To drop it now, add --fix.';
  const lost =
    later === 0 ? 'the rest' : `the rest, including ${later} later ${later === 1 ? 'file' : 'files'},`;
  return `This AOF cannot be loaded. \`tidelock check --fix ${given}\` keeps the intact part, and moves ${lost} to a backup.`;
}
