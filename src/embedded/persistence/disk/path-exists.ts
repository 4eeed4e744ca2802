/**
 * Checks whether a file exists. Unlike `existsSync`, this throws on I/O and permission errors, so that an engine
 * doesn't start empty and later overwrite its data.
 */
import { type BigIntStats, statSync } from 'node:fs';
import { retryWhileBusy } from '../../../base/busy-file.ts';

const MISSING_CODES = ['ENOENT', 'ENOTDIR', 'ENAMETOOLONG'];

export function isMissingFileError(error: unknown): boolean {
  return MISSING_CODES.includes((error as NodeJS.ErrnoException).code ?? '');
}

/** Returns undefined if there is no such file. @throws Error if the file system can't tell */
export function statIfExists(path: string): BigIntStats | undefined {
  try {
    return retryWhileBusy(() => statSync(path, { throwIfNoEntry: false, bigint: true }));
  } catch (error) {
    if (isMissingFileError(error)) return undefined;
    throw error;
  }
}

/** @throws Error if the file system can't tell */
export function pathExists(path: string): boolean {
  return statIfExists(path) !== undefined;
}

/** @throws Error if the file system can't tell */
export function isDirectory(path: string): boolean {
  return statIfExists(path)?.isDirectory() === true;
}

/** Identifies a file's contents, or a directory, in a way that survives renaming. Returns undefined if there is none. */
export function readFileFingerprint(path: string): string | undefined {
  const file = statIfExists(path);
  return file && (file.isDirectory() ? `${file.ino}` : `${file.ino} ${file.size} ${file.mtimeNs}`);
}
