/** Renames data that tidelock won't load again, but must not delete. */
import { lstatSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Disk } from './disk.ts';
import { type DiskProcedure, yieldOperation } from './disk-operation.ts';
import { InputFile } from './input-file.ts';
import { pathExists } from './path-exists.ts';

const CHUNK_BYTES = 256 * 1024;

/**
 * Renames a file or directory to `NAME.outdated`, with a number if that name is taken. Returns the new path. An exact
 * copy of something that was set aside earlier is only kept once, because a script may put it back before every start.
 */
export function* setAside(disk: Disk, path: string): DiskProcedure<string> {
  let kept = `${path}.outdated`;
  for (let count = 2; pathExists(kept) && !(yield* isExactCopy(path, kept)); count++)
    kept = `${path}.outdated.${count}`;
  yield* yieldOperation(pathExists(kept) ? disk.remove(path) : disk.rename(path, kept));
  yield* yieldOperation(disk.syncDirectory(dirname(path)));
  return kept;
}

/** A symbolic link is no copy, because it may lead to the original. */
function* isExactCopy(path: string, other: string): DiskProcedure<boolean> {
  const [own, theirs] = [lstatSync(path), lstatSync(other)];
  if (own.isFile() && theirs.isFile()) return own.size === theirs.size && (yield* hasSameBytes(path, other));
  if (!own.isDirectory() || !theirs.isDirectory()) return false;
  const names = readdirSync(path).sort();
  if (names.join('/') !== readdirSync(other).sort().join('/')) return false;
  for (const name of names) if (!(yield* isExactCopy(join(path, name), join(other, name)))) return false;
  return true;
}

function* hasSameBytes(...paths: readonly [string, string]): DiskProcedure<boolean> {
  const files: InputFile[] = [];
  try {
    for (const path of paths) files.push(new InputFile(path));
    const [own, theirs] = [Buffer.alloc(CHUNK_BYTES), Buffer.alloc(CHUNK_BYTES)];
    for (let position = 0; ;) {
      const count = yield* yieldOperation(files[0]!.read(own, 0, position));
      if (count !== (yield* yieldOperation(files[1]!.read(theirs, 0, position))) || !own.equals(theirs))
        return false;
      if (count === 0) return true;
      position += count;
    }
  } finally {
    for (const file of files) file.close();
  }
}
