/**
 * Checks whether a file exists. `existsSync` also returns false for an I/O error or a denied access, and an engine that
 * believed it would start empty and later overwrite its data.
 */
import { type BigIntStats, statSync } from 'node:fs';
import { retryWhileBusy } from '../../../base/busy-file.ts';

const MISSING_CODES = ['ENOENT', 'ENOTDIR', 'ENAMETOOLONG'];

/** Returns undefined if there is no such file. @throws Error if the file system can't tell */
export function statIfExists(path: string): BigIntStats | undefined {
  try {
    return retryWhileBusy(() => statSync(path, { throwIfNoEntry: false, bigint: true }));
  } catch (error) {
    if (MISSING_CODES.includes((error as NodeJS.ErrnoException).code ?? '')) return undefined;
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
