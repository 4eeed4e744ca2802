/**
 * Builds the keys and arguments of a script call: a CallPrefix that is the same for every call of the script, followed
 * by the batched requests and the tag. The prefix carries the options, and everything in which tidelock/node-redlock differs.
 */

import { formatInteger } from '../../../base/number/format-integer.ts';
import {
  policyNameOf,
  type RestartDetection,
  type RestartPolicy,
  trustsData,
} from '../core/restart-check.ts';
import { type KeyLayout, witnessKey } from './key.ts';
import type { CallArguments, Request } from './request.ts';

/** The keys and arguments that begin every call of a script, and how to treat its reply. */
export interface CallPrefix {
  /**
   * The first key, before those of the requests. `any` is for a script that doesn't read it, so that a cluster needn't
   * find the record.
   */
  readonly firstKey?: 'record' | 'any';
  /** Returns the witness key, if that follows the record. */
  readonly witnessOf?: (record: string) => string;
  readonly args: readonly string[];
  /** Whether the reply is only valid if check.lua has run since the last restart and the last reconnect. */
  readonly needsCheck?: boolean;
  /** If set, the reply is only accepted once the script's writes are on disk, which may take this long. */
  readonly onDiskWithinMs?: number | undefined;
  /** Whether the script takes only one request. */
  readonly isUnbatched?: boolean;
}

export type CallPrefixes = Readonly<Record<Request['script'], CallPrefix>>;

/** Returns the prefixes for one way of detecting restarts. They are cached, so a call to several instances is encoded once. */
export type CallPrefixLookup = (detection: RestartDetection) => CallPrefixes;

export interface CallPrefixOptions {
  readonly layout: KeyLayout;
  readonly restartPolicy: RestartPolicy;
  readonly counterIdleMs: number;
  readonly tombstoneMs: number;
  /** Set by `waitForDisk`. */
  readonly diskTimeoutMs: number | undefined;
}

/** Returns the arguments of part/head.lua. */
export function layoutArgsOf({ database, naming }: KeyLayout): readonly string[] {
  return [String(database ?? ''), naming];
}

/** @param publish the command that notifies waiting clients: PUBLISH, or SPUBLISH on a cluster */
export function createCallPrefixes(options: CallPrefixOptions, publish: string): CallPrefixLookup {
  const { restartPolicy, diskTimeoutMs: onDiskWithinMs } = options;
  const layout = layoutArgsOf(options.layout);
  const usesRunId = restartPolicy.mode === 'record' || restartPolicy.mode === 'run-id';
  const recovery: CallPrefix = {
    firstKey: 'record',
    args: [
      ...layout,
      [usesRunId && 'run-id', !restartPolicy.isOnlyInstance && 'quorum'].filter(Boolean).join(' '),
    ],
    isUnbatched: true,
  };
  const witnessOf = (record: string) => witnessKey(record, trustsData(restartPolicy));
  const build = (detection: RestartDetection): CallPrefixes => {
    const args = [...layout, detection, policyNameOf(restartPolicy), String(options.counterIdleMs)];
    const withRecord = { firstKey: 'record', witnessOf, args } as const;
    const followUp = { ...withRecord, onDiskWithinMs };
    const vote = { ...followUp, needsCheck: true };
    return {
      acquire: vote,
      share: vote,
      wait: vote,
      adopt: vote,
      extend: vote,
      join: vote,
      raise: followUp,
      touch: { firstKey: 'any', args: layout, onDiskWithinMs, isUnbatched: true },
      'touch-backup': { firstKey: 'record', args: layout, onDiskWithinMs, isUnbatched: true },
      release: { ...withRecord, args: [...args, String(options.tombstoneMs), publish] },
      unlock: { firstKey: 'record', args: [...layout, publish] },
      inspect: recovery,
      admit: recovery,
      peek: { ...withRecord, needsCheck: true },
      want: { firstKey: 'record', args: [...layout, publish] },
      identify: { firstKey: 'record', args: layout, isUnbatched: true },
      scan: { firstKey: 'record', args: layout, isUnbatched: true },
      queue: { firstKey: 'record', args: [...layout, publish] },
      // Behind a proxy, a schedule is stored on the shard of its own key.
      schedule: { args: [], onDiskWithinMs, isUnbatched: true },
    };
  };
  const built: { [Each in RestartDetection]?: CallPrefixes } = {};
  return (detection) => (built[detection] ??= build(detection));
}

/** Builds the keys and arguments of a call. @param first the first key, if the prefix has one */
export function buildCallArguments(
  request: Request,
  callPrefix: CallPrefix,
  first: string,
  tag: number,
): CallArguments {
  const { firstKey, witnessOf } = callPrefix;
  const keys = witnessOf ? [first, witnessOf(first)] : firstKey ? [first] : NO_KEYS;
  const args = concat(callPrefix.args, request.args, 1);
  args[args.length - 1] = formatInteger(tag);
  return { callPrefix, tag, keys: concat(keys, request.keys, 0), args };
}

const NO_KEYS: readonly string[] = [];

/** Faster for short arrays than spreading or `Array.prototype.concat`, which calls into V8's runtime. */
function concat(first: readonly string[], second: readonly string[], spareCount: number): string[] {
  const all = new Array<string>(first.length + second.length + spareCount);
  for (let i = 0; i < first.length; i++) all[i] = first[i]!;
  for (let i = 0; i < second.length; i++) all[first.length + i] = second[i]!;
  return all;
}
