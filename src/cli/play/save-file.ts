/** Saves an edited file, so that all of its names show the new contents. */
import { accessSync, constants, readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { fromBuffer } from '../../base/bytes.ts';
import { tryOrUndefined } from '../../base/error.ts';
import { replaceFile } from '../serve/replace-file.ts';

/** @throws Error from node:fs */
export function saveFile(path: string, content: Buffer): void {
  // The rename in `replaceFile` would ignore that the file is write-protected.
  accessSync(path, constants.W_OK);
  // A rename is atomic, but would leave the old contents under the file's other hard links.
  if (statSync(path).nlink > 1) overwrite(path, content);
  else replaceFile(path, fromBuffer(content));
}

function overwrite(path: string, content: Buffer): void {
  const old = readFileSync(path);
  try {
    writeInPlace(path, content);
  } catch (error) {
    tryOrUndefined(() => writeInPlace(path, old));
    throw error;
  }
}

/** Truncates last, so that the old contents still fit if the disk is full. */
function writeInPlace(path: string, content: Buffer): void {
  writeFileSync(path, content, { flag: 'r+', flush: true });
  truncateSync(path, content.length);
}
