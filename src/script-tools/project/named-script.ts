/** Reads the script that the user names on the command line or in an editor. */
import type { ExpandedScript } from '../../embedded/scripting/include/expanded-script.ts';
import { parseScript } from '../typed-script/signature/signature.ts';
import { parseScriptSelector } from './embedded/source/script-selector.ts';
import { readScript } from './file/read-script.ts';
import { readText } from './file/read-text.ts';
import { readEmbeddedScript, scriptsIn } from './project.ts';

/**
 * Reads a Lua file, or `FILE:NAME` or `FILE:LINE` for a script in a source file. The file is enough if it contains only one.
 * @throws Error with a one-line message if the script can't be read, or if its text is a guess and `mayGuess` is false
 */
export async function readNamedScript(argument: string, { mayGuess = true } = {}): Promise<ExpandedScript> {
  const selector = parseScriptSelector(argument);
  if (selector === undefined || (selector.name === undefined && (await isPlainLua(selector.file))))
    return readScript(argument);
  return readEmbeddedScript(selector, mayGuess);
}

/** Whether a file contains Lua despite its extension. One with a script in a string may also be valid Lua, as in Python. */
async function isPlainLua(file: string): Promise<boolean> {
  const parsed = parseScript(await readText(file, 'the source file'));
  return parsed !== undefined && (await scriptsIn(file)).length === 0;
}
