/** Joins the requests of a batch into one. */
import type { ScriptDefinition } from '../message/head.ts';
import type { Request } from '../message/request.ts';

/** Concatenates a batch of requests, and caches the result for the other instances that get the same batch. */
export class RequestMerger {
  /** The last two merges of each script, because a batch may be sent in two halves. */
  readonly #lastMergesByScript = new Map<ScriptDefinition, readonly Merge[]>();

  /** Merges several requests for one script into a single request. */
  merge(parts: readonly BatchEntry[]): Request {
    const { script, parse } = parts[0]!.request;
    const merges = this.#lastMergesByScript.get(script) ?? [];
    const known = merges.find((merge) => isSameBatch(parts, merge.parts));
    if (known !== undefined) return known.whole;
    const keys: string[] = [];
    const args: string[] = [];
    for (let i = 0; i < parts.length; i++) {
      const { request } = parts[i]!;
      for (let j = 0; j < request.keys.length; j++) keys.push(request.keys[j]!);
      for (let j = 0; j < request.args.length; j++) args.push(request.args[j]!);
    }
    const whole: Request = { script, keys, args, parse, cachedUnbatchedCall: undefined };
    this.#lastMergesByScript.set(script, [...merges.slice(-1), { parts, whole }]);
    return whole;
  }
}

interface Merge {
  readonly parts: readonly BatchEntry[];
  readonly whole: Request;
}

interface BatchEntry {
  readonly request: Request;
}

function isSameBatch(parts: readonly BatchEntry[], others: readonly BatchEntry[]): boolean {
  if (parts.length !== others.length) return false;
  for (let i = 0; i < parts.length; i++) if (parts[i]?.request !== others[i]?.request) return false;
  return true;
}
