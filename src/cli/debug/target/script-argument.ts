/** Decides whether a command-line argument names a script or a command. */
import { statSync } from 'node:fs';
import { selectsNamedScript } from '../../../script-tools/project/embedded/source/script-selector.ts';

/** The execute bits of a file mode. */
const EXECUTE_BITS = 0o111;

/**
 * True for a .lua file, an embedded script such as `src/limit.ts:TAKE`, or any other existing file that isn't
 * executable.
 */
export function isScript(argument: string): boolean {
  if (/\.lua$/i.test(argument) || selectsNamedScript(argument)) return true;
  const found = statSync(argument, { throwIfNoEntry: false });
  return found !== undefined && !found.isDirectory() && (found.mode & EXECUTE_BITS) === 0;
}
