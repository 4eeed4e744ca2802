/** Locates the files of the built package. */
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';

/** Returns the absolute path of a built file, which also works in a project that doesn't depend on tidelock itself. */
export function resolveTidelockFile(name: string): string {
  return join(dirname(createRequire(import.meta.url).resolve('tidelock/register')), name);
}
