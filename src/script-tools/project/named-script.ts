/** Reads the script that the user names on the command line or in an editor. */
import type { ExpandedScript } from '../../embedded/scripting/include/expanded-script.ts';
import { parseScriptSelector } from './embedded/script-selector.ts';
import { readScript } from './file/read-script.ts';
import { readEmbeddedScript } from './project.ts';

/**
 * Reads a Lua file, or `FILE:NAME` or `FILE:LINE` for a script in a source file. The file is enough if it contains only one.
 * @throws Error with a one-line message if the script can't be read, or if its text is a guess and `mayGuess` is false
 */
export function readNamedScript(argument: string, { mayGuess = true } = {}): Promise<ExpandedScript> {
  const selector = parseScriptSelector(argument);
  return selector === undefined ? readScript(argument) : readEmbeddedScript(selector, mayGuess);
}
