/**
 * Keeps a copy of each script that the tests ran, named after its SHA1. For a script that is assembled at run time, this
 * is the only place where `tidelock explain` and the debugger can find the finished text.
 */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ByteString, fromBuffer, toBuffer } from '../../../base/bytes.ts';
import { describeSystemError } from '../../../base/system-error.ts';
import { sha1Hex } from '../../../embedded/scripting/redis-library.ts';
import { findFiles } from '../file/find-files.ts';

/** Relative to the project's root. */
export const SAVED_SCRIPTS_DIRECTORY = 'node_modules/.cache/tidelock/scripts';

/**
 * Earlier versions of a script are kept, because production may still run them. An application that interpolates values
 * creates new scripts without end, so the directory is emptied once it contains this many.
 */
const MAX_SAVED_SCRIPTS = 2000;

export function savedScriptPath(source: ByteString): string {
  return `${SAVED_SCRIPTS_DIRECTORY}/${sha1Hex(source)}.lua`;
}

const listSavedFiles = (directory: string): readonly string[] => findFiles(['*.lua'], { root: directory });

export function saveScripts(
  sources: readonly ByteString[],
  root: string,
  warn: (message: string) => void,
): void {
  const directory = join(root, SAVED_SCRIPTS_DIRECTORY);
  if (sources.length === 0) return;
  try {
    if (listSavedFiles(directory).length > MAX_SAVED_SCRIPTS) rmSync(directory, { recursive: true });
    mkdirSync(directory, { recursive: true });
    // A project in another language doesn't ignore node_modules.
    writeFileSync(join(directory, '.gitignore'), '*\n');
    for (const source of new Set(sources))
      writeFileSync(join(root, savedScriptPath(source)), toBuffer(source));
  } catch (error) {
    warn(`Warning: cannot save the scripts in ${directory}: ${describeSystemError(error)}`);
  }
}

export function readSavedScripts(root: string): readonly ByteString[] {
  const directory = join(root, SAVED_SCRIPTS_DIRECTORY);
  return listSavedFiles(directory).map((name) => fromBuffer(readFileSync(join(directory, name))));
}
