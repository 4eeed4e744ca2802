/**
 * Builds the keys and arguments of a script call: a *head* that is the same for every call of the script, followed by the
 * batched requests and the tag. The head carries the options, and everything in which tidelock/node-redlock differs.
 */
import { formatInteger } from '../../../base/number/format-integer.ts';
import { type KeyLayout, witnessKey } from './key.ts';
import { policyNameOf, type RestartDetection, type RestartPolicy, trustsData } from './restart-policy.ts';

/** The keys and arguments that part/head.lua and part/record.lua read. */
export const HEADS = {
  none: { keys: [], args: [] },
  head: { keys: ['record'], args: ['database', 'naming'] },
  record: { keys: ['record', 'witness'], args: ['database', 'naming', 'detection', 'policy', 'idle_ms'] },
} as const;

/** A Lua script, with the names that its header gives to its keys and arguments. */
export interface ScriptDefinition {
  readonly name: string;
  readonly source: string;
  readonly head: keyof typeof HEADS;
  /** The options that follow the head's arguments. */
  readonly callArgs?: readonly ('tombstone_ms' | 'publish' | 'flags')[];
  /** The keys of each resource. `lastKeys` follow those of all resources of a request. */
  readonly keys: readonly string[];
  readonly lastKeys?: readonly string[];
  /** The arguments of each request. */
  readonly args: readonly string[];
  /** Whether its result only counts if check.lua has run since the last restart and the last reconnect. */
  readonly needsCheck?: boolean;
  /** Whether the option `waitForDisk` applies to its writes. */
  readonly waitsForDisk?: boolean;
  /** Whether it takes only one request. */
  readonly isUnbatched?: boolean;
  /** Whether it never reads its first key, so that a cluster needn't find the record. */
  readonly ignoresRecord?: boolean;
}

export interface CallHead {
  readonly keysFor: (record: string) => readonly string[];
  readonly args: readonly string[];
  /** If set, the result is only accepted once the script's writes are on disk, which may take this long. */
  readonly onDiskWithinMs?: number | undefined;
}

/** Heads are cached, and compared by identity, so that a call to several instances is encoded once. */
export type HeadLookup = (script: ScriptDefinition, detection: Detection) => CallHead;

/** The argument `detection` of part/record.lua. */
type Detection = RestartDetection | `master ${RestartDetection}`;

export interface HeadOptions {
  readonly layout: KeyLayout;
  readonly restartPolicy: RestartPolicy;
  readonly counterIdleMs: number;
  readonly tombstoneMs: number;
  /** Set by `waitForDisk`. */
  readonly diskTimeoutMs: number | undefined;
}

export interface CallArguments {
  readonly head: CallHead;
  /** Also the last of `args`. See reply-tag.ts. */
  readonly tag: number;
  readonly keys: readonly string[];
  readonly args: readonly string[];
}

/** @param publish the command that notifies waiting clients: PUBLISH, or SPUBLISH on a cluster */
export function createHeadLookup(options: HeadOptions, publish: string): HeadLookup {
  const { restartPolicy, layout } = options;
  const usesRunId = restartPolicy.mode === 'record' || restartPolicy.mode === 'run-id';
  const keysFor = {
    none: () => [],
    head: (record: string) => [record],
    record: (record: string) => [record, witnessKey(record, trustsData(restartPolicy))],
  };
  const build: HeadLookup = ({ head, callArgs = [], waitsForDisk }, detection) => {
    const values = {
      database: String(layout.database ?? ''),
      naming: layout.naming,
      detection,
      policy: policyNameOf(restartPolicy),
      idle_ms: String(options.counterIdleMs),
      tombstone_ms: String(options.tombstoneMs),
      publish,
      flags: [usesRunId && 'run-id', !restartPolicy.isOnlyInstance && 'quorum'].filter(Boolean).join(' '),
    };
    const args = [...HEADS[head].args, ...callArgs].map((name) => values[name]);
    return { keysFor: keysFor[head], args, onDiskWithinMs: waitsForDisk ? options.diskTimeoutMs : undefined };
  };
  // Two definitions can share a name, and differ in `waitsForDisk`.
  const built: { [Each in Detection]?: WeakMap<object, CallHead> } = {};
  return (script, detection) => {
    const heads = (built[detection] ??= new WeakMap());
    const known = heads.get(script);
    if (known !== undefined) return known;
    const head = build(script, detection);
    heads.set(script, head);
    return head;
  };
}

export function buildCallArguments(
  request: { readonly keys: readonly string[]; readonly args: readonly string[] },
  head: CallHead,
  record: string,
  tag: number,
): CallArguments {
  const args = concat(head.args, request.args, 1);
  args[args.length - 1] = formatInteger(tag);
  return { head, tag, keys: concat(head.keysFor(record), request.keys, 0), args };
}

/** Faster for short arrays than spreading or `Array.prototype.concat`, which calls into V8's runtime. */
function concat(first: readonly string[], second: readonly string[], spareCount: number): string[] {
  const all = new Array<string>(first.length + second.length + spareCount);
  for (let i = 0; i < first.length; i++) all[i] = first[i]!;
  for (let i = 0; i < second.length; i++) all[first.length + i] = second[i]!;
  return all;
}
