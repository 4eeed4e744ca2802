/** The names of a script's keys and arguments, for who is about to run it: `stock , count`. A request of our own. */

import { namedScript } from '../../../project/project.ts';
import { signatureReader } from '../../../typed-script/signature/signature.ts';

/** `program` is what the debugger takes. Null for what is no script, which running it will tell, and for one without words. */
export async function wordNames(program: string): Promise<string | null> {
  const script = await namedScript(program).catch(() => undefined);
  const { keys = [], args = [] } = (script && signatureReader()(script.text)) ?? {};
  const names = (all: readonly { readonly name: string }[]): string => all.map(({ name }) => name).join(' ');
  return (args.length === 0 ? names(keys) : `${names(keys)} , ${names(args)}`.trim()) || null;
}
