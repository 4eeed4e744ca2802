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

const MAX_SENT_SCRIPTS = 1_024;

/** The scripts that a client has sent in full, for callers that can't afford NOSCRIPT on a script's first call. */
export class SentScripts {
  readonly #digests = new Set<string>();

  /** Calls `sendSource` until that has succeeded for this script, and `sendDigest` from then on. */
  evaluate<Reply>(
    { sha1 }: Script,
    sendSource: () => Promise<unknown>,
    sendDigest: () => Reply,
  ): Reply | Promise<unknown> {
    if (this.#digests.has(sha1)) return sendDigest();
    if (this.#digests.size >= MAX_SENT_SCRIPTS) this.#digests.clear();
    return sendSource().then((reply) => {
      this.#digests.add(sha1);
      return reply;
    });
  }
}
