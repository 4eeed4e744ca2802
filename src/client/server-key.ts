/** Finds a key's name on the server. A client may add a prefix, and a wrapper may rewrite keys, without exposing either. */

import { MismatchedReply } from './mismatched-reply.ts';
import type { Transport } from './transport/sender.ts';

/** Returns a key as a script receives it. The script writes nothing, so it also runs on a replica. */
export async function fetchServerKey(transport: Pick<Transport, 'send'>, key: string): Promise<string> {
  return (await fetchServerKeys(transport, [key]))[0] ?? key;
}

/** Like `fetchServerKey`, for all keys of a script. @throws MismatchedReply unless the reply repeats the question */
export async function fetchServerKeys(
  transport: Pick<Transport, 'send'>,
  keys: readonly string[],
): Promise<readonly string[]> {
  const question = JSON.stringify(keys);
  const reply = await transport.send('EVAL', 'return {ARGV[1], KEYS}', { keys, args: [question] });
  if (!Array.isArray(reply) || String(reply[0]) !== question) throw new MismatchedReply();
  return (reply[1] as readonly unknown[]).map(String);
}
