/** Runs a script through a client's method for raw commands. */
import type { Send } from './direct-command.ts';
import type { Script } from './instance.ts';
import { isNoScriptError } from './normalise-reply.ts';

/** Runs a script by its digest, and sends its source if the server doesn't have it. */
export async function evaluateWith(
  send: Send,
  { sha1, source }: Script,
  keys: readonly string[],
  args: readonly string[],
): Promise<unknown> {
  const argv = [String(keys.length), ...keys, ...args];
  try {
    return await send(['EVALSHA', sha1, ...argv]);
  } catch (error) {
    if (!isNoScriptError(error)) throw error;
    return send(['EVAL', source, ...argv]);
  }
}
