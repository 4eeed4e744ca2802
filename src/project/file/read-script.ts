/** Reads a script that a user names, with what it includes. */
import { readWhole } from '../../script/include/expand.ts';
import type { WholeScript } from '../../script/include/whole-script.ts';
import { readText } from './read-text.ts';

/**
 * Reads a script that is to be run. Without one of its parts it may run, too: a line of it may be left from when the parts were
 * put together. @throws Error with one line
 */
export async function readScript(file: string): Promise<WholeScript> {
  const script = await readWhole(file, (each) => readText(each, 'the script'));
  for (const each of script.missing) console.error(`Warning: ${each}`);
  return script;
}
