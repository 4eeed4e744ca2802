/** Finds a key's name on the server. A client may add a prefix, and a wrapper may rewrite keys, without exposing either. */
import { textOf } from './normalise-reply.ts';
import type { Transport } from './transport/sender.ts';

/** Returns a key as a script receives it. The script writes nothing, so it also runs on a replica. */
export async function fetchServerKey(transport: Pick<Transport, 'send'>, key: string): Promise<string> {
  return textOf(await transport.send('EVAL', 'return KEYS[1]', { keys: [key], args: [] })) ?? key;
}

/** Like `fetchServerKey`, for all keys of a script. */
export async function fetchServerKeys(
  transport: Pick<Transport, 'send'>,
  keys: readonly string[],
): Promise<readonly string[]> {
  const reply = await transport.send('EVAL', 'return KEYS', { keys, args: [] });
  return (reply as readonly unknown[]).map(String);
}
