/** Searches a directory and its ancestors, as Node does for package.json. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** Returns the directory and its ancestors, the nearest first. */
export function listAncestors(directory: string): readonly string[] {
  const parent = dirname(directory);
  return parent === directory ? [directory] : [directory, ...listAncestors(parent)];
}

/** Returns the nearest existing path with one of these relative names, in the directory or above. */
export function findUp(directory: string, ...names: readonly string[]): string | undefined {
  return listAncestors(directory)
    .flatMap((each) => names.map((name) => join(each, name)))
    .find((path) => process.permission?.has('fs.read', path) !== false && existsSync(path));
}
