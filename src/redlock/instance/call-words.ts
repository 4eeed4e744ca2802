/** The keys and arguments of a call: those that every call of the script begins with, then those of its requests. */
import { witnessKey } from './key.ts';
import type { CallWords, Request } from './request.ts';
import type { Sign } from './restart-check.ts';
import type { ScriptName } from './script.ts';

/** The beginning of every call of a script, before the requests. */
export interface CallHead {
  /** The keys that come first: none, the record of the instance, or the record and its witness. */
  readonly keys?: 'record' | 'witness';
  readonly args: readonly string[];
  /** An answer shows that the instance takes part in rounds again. */
  readonly isVote?: boolean;
  /** The answer is only valid if it comes from the server process that the client has checked. */
  readonly needsCheck?: boolean;
  /** How long the instance may take to get the writes on disk, ms; the answer only counts after that. Default: no wait. */
  readonly onDiskWithinMs?: number | undefined;
}

export type CallHeads = Readonly<Record<Exclude<ScriptName, 'check'>, CallHead>>;

/** Instances with the same sign share their heads, and so the words of a call. */
export type HeadsBySign = (sign: Sign) => CallHeads;

/** @param record the key of the instance's record; not used if the script does not need it */
export function wordsOf(request: Request, head: CallHead, record: string): CallWords {
  const { keys } = request;
  return {
    head,
    keys:
      head.keys === 'witness' ? [record, witnessKey(record), ...keys] : head.keys ? [record, ...keys] : keys,
    args: [...head.args, ...request.args],
  };
}

/** Joins a batch of requests once for all instances of a quorum that get it. */
export class Joiner {
  readonly #last = new Map<ScriptName, readonly [parts: readonly Part[], whole: Request]>();

  /** Several requests for one script as one. */
  join(parts: readonly Part[]): Request {
    const { script } = (parts[0] as Part).request;
    const last = this.#last.get(script);
    if (last !== undefined && isSame(parts, last[0])) return last[1];
    const keys: string[] = [];
    const args: string[] = [];
    for (let i = 0; i < parts.length; i++) {
      const { request } = parts[i] as Part;
      for (let j = 0; j < request.keys.length; j++) keys.push(request.keys[j] as string);
      for (let j = 0; j < request.args.length; j++) args.push(request.args[j] as string);
    }
    const whole: Request = { script, keys, args, alone: undefined };
    this.#last.set(script, [parts, whole]);
    return whole;
  }
}

interface Part {
  readonly request: Request;
}

function isSame(parts: readonly Part[], others: readonly Part[]): boolean {
  if (parts.length !== others.length) return false;
  for (let i = 0; i < parts.length; i++) if (parts[i]?.request !== others[i]?.request) return false;
  return true;
}
