/** Reads a Lua file that the user names, and expands its includes. */
import { readExpanded } from '../../../embedded/scripting/include/expand.ts';
import type { ExpandedScript } from '../../../embedded/scripting/include/expanded-script.ts';
import { readText } from './read-text.ts';

/**
 * Reads a script in order to run it. A missing include is only a warning, because the file may already be expanded and
 * still contain the `@include` line.
 *
 * @throws Error with a one-line message if the file can't be read
 */
export async function readScript(file: string): Promise<ExpandedScript> {
  const script = await readExpanded(file, (each) => readText(each, 'the script'));
  for (const each of script.includeErrors) console.error(`Warning: ${each}`);
  return script;
}
