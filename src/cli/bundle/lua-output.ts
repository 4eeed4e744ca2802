/**
 * Writes a bundled script as a `.lua` file. A header would change the script's SHA1, so nothing in such a file tells
 * an earlier output from a script of the user's. Instead, `bundle` records a digest of what it writes, and backs up
 * anything else before replacing it. A missing record only costs a needless backup.
 */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { tryOrUndefined } from '../../base/error.ts';
import { describeSystemError } from '../../base/system-error.ts';
import { assertReplaceable, writeOutputFile } from '../terminal/output-file.ts';

/** It has a file for each output path, which contains the digest of the last output. */
const RECORD_DIRECTORY = 'node_modules/.cache/tidelock/bundle';

const digest = (data: string | Buffer): string => createHash('sha256').update(data).digest('hex');
const readIfFile = (path: string) =>
  tryOrUndefined(() => (statSync(path).isFile() ? readFileSync(path) : undefined));

/** @throws Error if the file is an input, or can't be backed up or written */
export function writeLuaOutput(path: string, text: string, inputs: ReadonlySet<string>): void {
  const record = join(RECORD_DIRECTORY, digest(resolve(path)));
  const old = readIfFile(path);
  if (old?.toString() !== text) {
    assertReplaceable(path, { inputs, isLua: true });
    if (old !== undefined && old.length > 0 && readIfFile(record)?.toString() !== digest(old))
      console.error(
        `Warning: ${path} may have been written or edited by hand, so its old text was saved as ${backUp(path, old)}. Delete that copy if you don't need it.`,
      );
    writeOutputFile(path, text, { inputs, isLua: true });
  }
  tryOrUndefined(() => {
    mkdirSync(RECORD_DIRECTORY, { recursive: true });
    // A project in another language doesn't ignore node_modules.
    writeFileSync(join(RECORD_DIRECTORY, '.gitignore'), '*\n');
    writeFileSync(record, digest(text));
  });
}

/** Saves the contents under the first free name of `x.bak`, `x.bak2` and so on, and returns that name. */
function backUp(path: string, contents: Buffer): string {
  let backup = `${path}.bak`;
  for (let count = 2; existsSync(backup); count++) backup = `${path}.bak${count}`;
  try {
    writeFileSync(backup, contents, { flag: 'wx' });
  } catch (error) {
    throw new Error(`cannot back up ${path} as ${backup}: ${describeSystemError(error)}`);
  }
  return backup;
}
