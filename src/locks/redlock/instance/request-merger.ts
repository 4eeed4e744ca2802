/** Joins the requests of a batch into one. */
import type { Request } from '../core/request.ts';
import type { ScriptName } from '../core/script.ts';

/** Concatenates a batch of requests, and caches the result for the other instances that get the same batch. */
export class RequestMerger {
  readonly #lastMergeByScript = new Map<
    ScriptName,
    readonly [parts: readonly BatchEntry[], whole: Request]
  >();

  /** Merges several requests for one script into a single request. */
  merge(parts: readonly BatchEntry[]): Request {
    const { script } = parts[0]!.request;
    const last = this.#lastMergeByScript.get(script);
    if (last !== undefined && isSameBatch(parts, last[0])) return last[1];
    const keys: string[] = [];
    const args: string[] = [];
    for (let i = 0; i < parts.length; i++) {
      const { request } = parts[i]!;
      for (let j = 0; j < request.keys.length; j++) keys.push(request.keys[j]!);
      for (let j = 0; j < request.args.length; j++) args.push(request.args[j]!);
    }
    const whole: Request = { script, keys, args, cachedUnbatchedCall: undefined };
    this.#lastMergeByScript.set(script, [parts, whole]);
    return whole;
  }
}

interface BatchEntry {
  readonly request: Request;
}

function isSameBatch(parts: readonly BatchEntry[], others: readonly BatchEntry[]): boolean {
  if (parts.length !== others.length) return false;
  for (let i = 0; i < parts.length; i++) if (parts[i]?.request !== others[i]?.request) return false;
  return true;
}
