/** Locates the files that a test command's processes preload. */
import { realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** Returns the path of a file that is built next to the command line. */
export function findBuiltFile(name: string): string {
  return join(dirname(realpathSync(process.argv[1] ?? '')), name);
}
