/**
 * `tidelock check`: checks whether an RDB file, an AOF or a data directory can be loaded. `--fix` truncates an AOF at
 * the first damaged write.
 */
import { existsSync, lstatSync, realpathSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { RealWorld } from '../../base/world.ts';
import { AofDirectory, findLaterPart } from '../../embedded/persistence/aof/aof-directory.ts';
import {
  type CheckedFile,
  checkAof,
  repairAof,
  repairFile,
} from '../../embedded/persistence/aof/check-aof.ts';
import { AofFileError } from '../../embedded/persistence/aof/file/aof-file-error.ts';
import { type AofFiles, isAofFile } from '../../embedded/persistence/aof/load-aof.ts';
import { describeDroppedData } from '../../embedded/persistence/load/dropped-data.ts';
import { lockDirectory } from '../../embedded/persistence/lock/directory-lock.ts';
import { createReplayEngine, replayInto } from '../data/aof-contents.ts';

/** The lines to print, and whether the data is intact. */
export interface CheckResult {
  readonly lines: readonly string[];
  readonly isIntact: boolean;
}

/** Checks the AOF in a data directory, or a single AOF file. Returns undefined for an RDB file. */
export async function checkPath(
  given: string,
  { fixes }: { readonly fixes: boolean },
): Promise<CheckResult | undefined> {
  const isDirectory = statSync(given).isDirectory();
  const path = isDirectory ? given : followLink(given);
  if (!isDirectory && !isAofFile(path)) return undefined;
  const directory = isDirectory ? AofDirectory.findIn(path) : undefined;
  const check = async (): Promise<CheckedAof> => {
    const listed = directory === undefined ? asSingleFileAof(path) : await directory.files();
    const files = await checkAof(listed);
    return {
      paths: listed.paths,
      lines: files.map(describeCheckedFile),
      brokenFile: files.find(({ state }) => state !== 'whole'),
    };
  };
  const { paths, lines, brokenFile } = await check();
  if (brokenFile !== undefined && !fixes)
    return { lines: [...lines, formatRepairAdvice(brokenFile, paths, path)], isIntact: false };
  const backups = brokenFile === undefined ? undefined : await repairAofUnderLock(check, { path, directory });
  const replayed = await checkCommands(
    directory === undefined ? await findFilesToReplay(path) : await directory.files(),
  );
  const kept = `The original is kept in ${backups?.join(' and ')}`;
  if (replayed.isIntact) {
    const conclusion = backups
      ? `Truncated the AOF at that byte, so it can be loaded again. ${kept}`
      : 'No damage found.';
    return { lines: [...lines, ...replayed.lines, conclusion], isIntact: true };
  }
  const repaired = backups ? [`Truncated the AOF at that byte. ${kept}`, 'Another problem remains:'] : [];
  return { lines: [...lines, ...repaired, ...replayed.lines], isIntact: false };
}

/** Returns the target of a symbolic link, whose directory may have a manifest, unless the link is beside one itself. */
function followLink(path: string): string {
  const isFollowed =
    lstatSync(path).isSymbolicLink() && !isBesideManifest(AofDirectory.findIn(dirname(path)), path);
  return isFollowed ? realpathSync(path) : path;
}

function isBesideManifest(directory: AofDirectory, path: string): boolean {
  return dirname(resolve(path)) === directory.path && existsSync(directory.manifestPath);
}

interface CheckedAof {
  readonly paths: readonly string[];
  readonly lines: readonly string[];
  readonly brokenFile: CheckedFile | undefined;
}

/** Checks again under the directory's lock, because its owner may have written more. Returns the backups' paths. */
async function repairAofUnderLock(
  check: () => Promise<CheckedAof>,
  { path, directory }: { readonly path: string; readonly directory: AofDirectory | undefined },
): Promise<readonly string[] | undefined> {
  const home = directory ?? AofDirectory.findIn(dirname(path));
  const { disk, prepareToRead, release } = await lockDirectory(home.dataDirectory);
  try {
    await prepareToRead(home.manifestPath);
    const { brokenFile } = await check();
    if (brokenFile === undefined) return undefined;
    const name = new RealWorld().randomName(4);
    const brokenPart = directory === undefined ? await findBrokenPart(home, path) : brokenFile;
    return brokenPart === undefined
      ? [await repairFile(brokenFile, disk)]
      : await repairAof(home, brokenPart, { disk, name });
  } finally {
    await release();
  }
}

/**
 * Returns the check result of this file if it is a damaged part of the directory's AOF. Truncating only that file would
 * leave a gap before the later ones.
 * @throws AofFileError if the manifest is damaged or missing, so that later files can't be removed from it
 */
async function findBrokenPart(directory: AofDirectory, path: string): Promise<CheckedFile | undefined> {
  if (!isBesideManifest(directory, path)) {
    const later = findLaterPart(path);
    if (later === undefined) return undefined;
    throw new AofFileError(
      path,
      `its AOF has no manifest, and truncating only this file would leave a gap before ${later}: restore the manifest, or copy the file to another directory and repair it there`,
    );
  }
  const listed = await directory.files();
  const index = listed.paths.indexOf(resolve(path));
  if (index < 0) return undefined;
  const [file] = await checkAof({
    ...listed,
    paths: [resolve(path)],
    sealedBytes: [listed.sealedBytes?.[index]],
  });
  return file?.state === 'whole' ? undefined : file;
}

/**
 * Returns the files that must be replayed to check this one: those before it in its manifest, and itself. Returns
 * undefined for an incremental file without a manifest, whose commands may depend on data that isn't there.
 */
async function findFilesToReplay(path: string): Promise<AofFiles | undefined> {
  const listed = await AofDirectory.findIn(dirname(path))
    .files()
    .catch(() => undefined);
  const index = listed?.paths.indexOf(resolve(path)) ?? -1;
  if (listed !== undefined && index >= 0) return { ...listed, paths: listed.paths.slice(0, index + 1) };
  return path.endsWith('.incr.aof') ? undefined : asSingleFileAof(path);
}

function asSingleFileAof(path: string): AofFiles {
  return { paths: [path], repairCommand: `tidelock check --fix ${path}` };
}

/** Replays the files in a temporary engine, because an intact command may still be one that tidelock can't apply. */
async function checkCommands(files: AofFiles | undefined): Promise<CheckResult> {
  if (files === undefined)
    return {
      lines: ['The commands were not replayed, because the other files of this AOF are missing.'],
      isIntact: true,
    };
  const engine = createReplayEngine();
  try {
    const report = await replayInto(engine.core, files);
    return { lines: describeDroppedData(report), isIntact: true };
  } catch (error) {
    if (!(error instanceof AofFileError)) throw error;
    return { lines: [error.message], isIntact: false };
  } finally {
    await engine.close();
  }
}

function describeCheckedFile({ path, size, intactBytes, commandCount, state }: CheckedFile): string {
  const found = `${path}: ${size} bytes, ${commandCount} commands`;
  if (state === 'whole') return found;
  const what = state === 'cut' ? 'the last write was cut off' : 'the next write is damaged';
  return `${found}, intact up to byte ${intactBytes} (${what})`;
}

function formatRepairAdvice({ path, state }: CheckedFile, paths: readonly string[], given: string): string {
  const later = paths.length - 1 - paths.indexOf(path);
  if (state === 'cut' && later === 0)
    return 'The server will drop the incomplete write when it next starts. To drop it now, add --fix.';
  const lost =
    later === 0 ? 'the rest' : `the rest, including ${later} later ${later === 1 ? 'file' : 'files'},`;
  return `This AOF cannot be loaded. \`tidelock check --fix ${given}\` keeps the intact part, and moves ${lost} to a backup.`;
}
