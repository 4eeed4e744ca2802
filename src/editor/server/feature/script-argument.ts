/**
 * Handles our custom `tidelock/words` request. It returns the names of a script's keys and arguments, such as `stock ,
 * count`, as a hint for a user who is about to run the script.
 */

import { namedScript } from '../../../project/project.ts';
import { signatureReader } from '../../../typed-script/signature/signature.ts';

/**
 * `program` names the script, as in the debugger's launch options. Returns null if the script takes no keys or
 * arguments, or if it can't be read (running it will report why).
 */
export async function wordNames(program: string): Promise<string | null> {
  const script = await namedScript(program).catch(() => undefined);
  const { keys = [], args = [] } = (script && signatureReader()(script.text)) ?? {};
  const names = (all: readonly { readonly name: string }[]): string => all.map(({ name }) => name).join(' ');
  return (args.length === 0 ? names(keys) : `${names(keys)} , ${names(args)}`.trim()) || null;
}
