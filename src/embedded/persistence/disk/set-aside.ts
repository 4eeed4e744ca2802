/** Renames data that tidelock won't load again, but must not delete. */
import { dirname } from 'node:path';
import type { Disk } from './disk.ts';
import { type DiskProcedure, yieldOperation } from './disk-operation.ts';
import { pathExists } from './path-exists.ts';

/** Renames a file or directory to `NAME.outdated`, with a number if that name is taken. Returns the new path. */
export function* setAside(disk: Disk, path: string): DiskProcedure<string> {
  let kept = `${path}.outdated`;
  for (let count = 2; pathExists(kept); count++) kept = `${path}.outdated.${count}`;
  yield* yieldOperation(disk.rename(path, kept));
  yield* yieldOperation(disk.syncDirectory(dirname(path)));
  return kept;
}
