/**
 * `tidelock check`: checks whether an RDB file, an AOF or a data directory can be loaded. `--fix` truncates an AOF at
 * the first damaged write.
 */
import { statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { RealWorld } from '../../base/world.ts';
import { lockFolder } from '../../persistence/disk/folder-lock.ts';
import { describeLosses } from '../../persistence/load/dropped-data.ts';
import { type CheckedFile, checkLog, repairFile, repairLog } from '../../persistence/log/check-log.ts';
import { AofFileError } from '../../persistence/log/file/aof-file-error.ts';
import { isLogFile } from '../../persistence/log/load-log.ts';
import { LogFolder } from '../../persistence/log/log-folder.ts';
import { replayEngine, replayInto } from '../data/log-contents.ts';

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
  if (broken !== undefined && !fixes)
    return { lines: [...lines, adviceOn(broken, paths, path)], isWhole: false };
  const outcome =
    broken === undefined
      ? 'No damage found.'
      : `Truncated the AOF at that byte, so it can be loaded again. The original is kept in ${(await repair(broken, folder)).join(' and ')}`;
  const replayed = await checkCommands(folder === undefined ? await filesUpTo(path) : await folder.paths());
  if (replayed.isWhole) return { lines: [...lines, ...replayed.lines, outcome], isWhole: true };
  return { lines: [...lines, ...(broken === undefined ? [] : [outcome]), ...replayed.lines], isWhole: false };
}

/** Returns the paths of the backups. */
async function repair(broken: CheckedFile, folder: LogFolder | undefined): Promise<readonly string[]> {
  const name = new RealWorld().randomName(4);
  const lock = await lockFolder(folder?.dataFolder ?? dirname(broken.path));
  try {
    return folder === undefined ? [await repairFile(broken)] : await repairLog(folder, broken, name);
  } finally {
    await lock.release();
  }
}

/**
 * Returns the files that must be replayed to check this one: those before it in its manifest, and itself. Returns
 * undefined for an incremental file without a manifest, whose commands may depend on data that isn't there.
 */
async function filesUpTo(path: string): Promise<readonly string[] | undefined> {
  const listed = await LogFolder.in(dirname(path))
    .paths()
    .catch(() => [] as readonly string[]);
  const index = listed.indexOf(resolve(path));
  if (index >= 0) return listed.slice(0, index + 1);
  return path.endsWith('.incr.aof') ? undefined : [path];
}

/** Replays the files in a temporary engine, because an intact command may still be one that tidelock can't apply. */
async function checkCommands(paths: readonly string[] | undefined): Promise<Verdict> {
  if (paths === undefined)
    return {
      lines: ['The commands were not replayed, because the other files of this AOF are missing.'],
      isWhole: true,
    };
  const engine = replayEngine();
  try {
    const report = await replayInto(engine.core, { paths, repair: 'tidelock check --fix' });
    return { lines: describeLosses(report), isWhole: true };
  } catch (error) {
    if (!(error instanceof AofFileError)) throw error;
    return { lines: [error.message], isWhole: false };
  } finally {
    await engine.close();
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
