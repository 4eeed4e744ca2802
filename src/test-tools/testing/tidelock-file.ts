/** Locates the files of the built package. */
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { oncePerProcess } from '../intercept/base/realm.ts';
import { GUARD_FILE } from './guard/flags.ts';

/** Returns the absolute path of a built file, which also works in a project that doesn't depend on tidelock itself. */
export function resolveTidelockFile(name: string): string {
  return join(dirname(createRequire(import.meta.url).resolve('tidelock/register')), name);
}

export function findGuardFile(): string {
  return oncePerProcess('guard file', () => resolveTidelockFile(GUARD_FILE));
}
