/** Runs one script call on an instance. The reply may be synchronous or a promise, and any failure becomes an Error. */
import { isError } from '../../../base/error.ts';
import type { Instance, Script } from '../../../client/instance.ts';

export interface ScriptCall {
  readonly script: Script;
  readonly keys: readonly string[];
  readonly args: readonly string[];
  readonly signal: AbortSignal;
}

type ReplyCallback = (reply: unknown) => void;

/** Calls `settle` once with the reply or the error. Returns true if that will happen asynchronously. */
export function evalScript(
  instance: Instance,
  { script, keys, args, signal }: ScriptCall,
  settle: ReplyCallback,
): boolean {
  let reply: unknown;
  try {
    reply = instance.evaluate(script, keys, args, signal);
  } catch (error) {
    settle(toError(error));
    return false;
  }
  if (typeof reply === 'object' && reply !== null && 'then' in reply && typeof reply.then === 'function') {
    reply.then(settle, (error: unknown) => settle(toError(error)));
    return true;
  }
  settle(reply);
  return false;
}

/** Like `evalScript`, but settles only once the script's writes are on the instance's disk. */
export function evalScriptAndWaitForDisk(
  instance: Instance,
  call: ScriptCall,
  timeoutMs: number,
  settle: ReplyCallback,
): void {
  const { script, keys, args, signal } = call;
  const onDisk = () => instance.evaluateOnDisk?.(script, keys, args, { timeoutMs, signal });
  evalScript({ name: instance.name, evaluate: onDisk }, call, settle);
}

/** Converts any thrown value to an Error. */
export function toError(thrown: unknown): Error {
  return isError(thrown) ? thrown : new Error(String(thrown));
}
