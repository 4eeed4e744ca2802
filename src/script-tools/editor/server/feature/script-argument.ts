/**
 * Handles our custom `tidelock/words` request, which returns the names of a script's keys and arguments as a hint for a
 * user who is about to run it.
 * The format is that of `redis-cli --eval`, with the keys before the comma: `stock , count`.
 */

import { makeSandboxes } from '../../../lint/sandbox/globals.ts';
import { readNamedScript } from '../../../project/named-script.ts';
import { readSignature } from '../../../typed-script/signature/signature.ts';

/**
 * Returns the names of a script's keys and arguments. `program` identifies the script, as in the debugger's launch
 * options. Returns null if the script takes no keys or arguments, or if it can't be read (running it will report why).
 */
export async function readParameterNames(program: string): Promise<string | null> {
  const signature = await readNamedScript(program)
    .then(({ text }) => readSignature(text, makeSandboxes()))
    .catch(() => undefined);
  const { keys = [], args = [] } = signature ?? {};
  const names = (all: readonly { readonly name: string }[]): string => all.map(({ name }) => name).join(' ');
  return (args.length === 0 ? names(keys) : `${names(keys)} , ${names(args)}`.trim()) || null;
}
