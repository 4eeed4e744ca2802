/**
 * Runs one script call on an instance. The reply may be synchronous or a promise. Any failure becomes an Error, and so does
 * a reply without the call's tag.
 */
import { isError, toError } from '../../../base/error.ts';
import type { InternalInstance } from '../../../client/internal-instance.ts';
import { MismatchedReply } from '../../../client/mismatched-reply.ts';
import type { Script } from '../../../client/transport/script.ts';
import { unexpectedReplyError } from './answer.ts';
import { removeTag } from './reply-tag.ts';

export interface ScriptCall {
  readonly script: Script;
  readonly keys: readonly string[];
  /** The last one is the tag. */
  readonly args: readonly string[];
  readonly tag: number;
  readonly signal: AbortSignal;
  /** If set, the call only settles once its writes are on the instance's disk, which may take this long. */
  readonly onDiskWithinMs?: number | undefined;
}

export interface CalledInstance extends InternalInstance {
  /** Whether a reply has had its tag, which proves that the client is real and authenticated. Only for error messages. */
  hasRunScript?: boolean;
}

/** A reply without its tag, or an error. */
export type CallResult = number | string | Error;

/** Calls `settle` once. Returns true if that will happen asynchronously. */
export function evalScript(
  instance: CalledInstance,
  { script, keys, args, tag, signal, onDiskWithinMs: timeoutMs }: ScriptCall,
  settle: (result: CallResult) => void,
): boolean {
  const onReply = (reply: unknown) => {
    const result = removeTag(reply, tag);
    if (result !== undefined) instance.hasRunScript = true;
    settle(result ?? explainMissingTag(instance, reply));
  };
  let reply: unknown;
  try {
    reply =
      timeoutMs === undefined
        ? instance.evaluate(script, keys, args, signal)
        : instance.evaluateOnDisk?.(script, keys, args, { timeoutMs, signal });
  } catch (error) {
    settle(toError(error));
    return false;
  }
  if (typeof reply === 'object' && reply !== null && 'then' in reply && typeof reply.then === 'function') {
    reply.then(onReply, (error: unknown) => settle(toError(error)));
    return true;
  }
  onReply(reply);
  return false;
}

/** A client that has yet to run a script may be a fake, so the message then names both causes. */
function explainMissingTag(instance: CalledInstance, reply: unknown): Error {
  if (isError(reply)) return reply;
  if (reply === undefined) return unexpectedReplyError(reply);
  const mismatch = new MismatchedReply();
  if (instance.hasRunScript === true) return mismatch;
  const shown = typeof reply === 'number' ? reply : '…';
  return new Error(`${unexpectedReplyError(shown).message}. Otherwise, ${mismatch.message}`);
}
