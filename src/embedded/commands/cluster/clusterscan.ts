/**
 * CLUSTERSCAN (Valkey 9): scans the keys of a whole cluster, slot by slot. A cursor such as `x7Fk-{a}-12` has three
 * parts: an identifier (`mark`) of the node that issued it, a hash tag for the slot to continue in (so that clients
 * route it to the right node), and an index within that slot, which is only meaningful to the issuing node.
 */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { hashSlotOf, SLOT_COUNT } from '../../../base/cluster/hash-slot.ts';
import { slotOfPattern } from '../../../base/cluster/pattern-slot.ts';
import { ErrorReply, type Reply } from '../../../base/reply.ts';
import { isKeyword } from '../../core/command/argument.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import { parseScanOptions } from '../../core/command/scan.ts';
import { slotArg } from '../../core/command/slot-argument.ts';
import type { ClusterMembership, SlotIndex } from '../../core/port/cluster-membership.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import { typeOf } from '../../keyspace/value/value.ts';
import { CLUSTER_DISABLED } from './dispatch.ts';

const INVALID_CURSOR = new ErrorReply('ERR Invalid cursor');
const DUPLICATE_SLOT_OPTION = new ErrorReply('ERR SLOT option can only be specified once');
const CURSOR_SLOT_MISMATCH = new ErrorReply('ERR Cursor slot mismatch with SLOT argument');
const END_CURSOR = '0';
/**
 * A placeholder for the node identifier in a cursor. It is used in cursors that point to the start of a slot, which are
 * valid on any node.
 */
const ANY_NODE_TAG = '0';
const CURSOR_PATTERN = /^([^-]+)-([^-]+)-(\d+)$/;

interface ScanPosition {
  readonly slot: number;
  readonly keyIndex: number;
}

export const clusterscan = command(
  {
    name: 'clusterscan',
    group: 'cluster',
    summary: 'Iterates over the keys of all nodes.',
    since: '',
    valkeySince: '9.1.0',
    complexity: 'O(1) for each call',
    arity: -2,
    flags: 'readonly',
    acl: 'keyspace read slow',
    tips: ['nondeterministic_output', 'request_policy:special', 'response_policy:special'],
    keys: [keyAt(1, 'not_key')],
    syntax: 'cursor<string> [MATCH match-pattern<pattern>] [COUNT count] [TYPE type] [SLOT slot]',
  },
  (ctx, argv) => {
    const { cluster } = ctx.server;
    return cluster === undefined ? CLUSTER_DISABLED : scan(ctx, cluster, argv.slice(1));
  },
);

function scan(ctx: Context, cluster: ClusterMembership, args: readonly ByteString[]): Reply {
  const { slotKeys: index } = cluster;
  const [cursor = bytes(''), ...others] = args;
  const { slot: wanted, rest } = extractSlotOption(others);
  const { count, matchesPattern, type } = parseScanOptions(ctx.compat, [cursor, cursor, ...rest], 'keys');
  if (type !== undefined && !KEY_TYPE_NAMES.has(type.toLowerCase()))
    throw new ErrorReply(`ERR unknown type name '${type}'`);
  const pattern = findMatchPattern(rest);
  const only = wanted ?? (pattern === undefined ? undefined : slotOfPattern(pattern));
  if (cursor === END_CURSOR) return [formatCursor(index, { slot: only ?? 0, keyIndex: 0 }, ANY_NODE_TAG), []];
  const start = parseCursor(index, cursor);
  if (wanted !== undefined && start.slot !== wanted) throw CURSOR_SLOT_MISMATCH;
  if (only !== undefined && start.slot !== only) return [bytes(END_CURSOR), []];
  const { keys, next } = collectKeys(cluster, start, { count, isWhole: only === undefined });
  const isWanted = (key: ByteString): boolean =>
    (matchesPattern === undefined || matchesPattern(key)) && (type === undefined || hasType(ctx, key, type));
  return [
    next === undefined ? bytes(END_CURSOR) : formatCursor(index, next),
    keys.filter(isWanted) as Reply[],
  ];
}

const KEY_TYPE_NAMES: ReadonlySet<string> = new Set(['string', 'list', 'set', 'zset', 'hash', 'stream']);

function hasType({ keyspace: { databases } }: Context, key: ByteString, type: ByteString): boolean {
  const value = databases[0]?.peek(key);
  return value !== undefined && typeOf(value) === type.toLowerCase();
}

/** Separates the SLOT option, which only CLUSTERSCAN has, from the remaining arguments. */
function extractSlotOption(args: readonly ByteString[]): {
  readonly slot: number | undefined;
  readonly rest: readonly ByteString[];
} {
  let slot: number | undefined;
  const rest: ByteString[] = [];
  for (let i = 0; i < args.length; i += 2) {
    const pair = args.slice(i, i + 2);
    if (pair.length < 2 || !isKeyword(pair[0], 'SLOT')) rest.push(...pair);
    else if (slot !== undefined) throw DUPLICATE_SLOT_OPTION;
    else slot = slotArg(pair[1]!);
  }
  return { slot, rest };
}

function findMatchPattern(args: readonly ByteString[]): ByteString | undefined {
  const at = args.findLastIndex((arg, i) => i % 2 === 0 && isKeyword(arg, 'MATCH'));
  return at < 0 ? undefined : args[at + 1];
}

/**
 * Parses a cursor. If another node issued it, its index is meaningless on this node, so its slot is scanned from the
 * start.
 */
function parseCursor(keys: SlotIndex, cursor: ByteString): ScanPosition {
  const [, mark, , index] = CURSOR_PATTERN.exec(cursor) ?? [];
  if (mark === undefined) throw INVALID_CURSOR;
  return { slot: hashSlotOf(cursor), keyIndex: mark === keys.versionTag ? Number(index) : 0 };
}

function formatCursor(keys: SlotIndex, { slot, keyIndex }: ScanPosition, mark = keys.versionTag): ByteString {
  return bytes(`${slot < SLOT_COUNT ? `${mark}-{${keys.hashTagFor(slot)}}-${keyIndex}` : END_CURSOR}`);
}

/**
 * Collects about `count` keys beginning at `start`, and returns them with the position to resume from. Continues into
 * later slots only if `isWhole` is set.
 */
function collectKeys(
  cluster: ClusterMembership,
  start: ScanPosition,
  { count, isWhole }: { readonly count: number; readonly isWhole: boolean },
): { readonly keys: readonly ByteString[]; readonly next?: ScanPosition } {
  const keys: ByteString[] = [];
  let { slot, keyIndex } = start;
  for (; slot < SLOT_COUNT && cluster.hasKeysOf(slot); slot++) {
    const part = cluster.slotKeys.scanSlot(slot, keyIndex, count - keys.length);
    keys.push(...part.keys);
    if (part.next !== undefined) return { keys, next: { slot, keyIndex: part.next } };
    if (!isWhole) return { keys };
    keyIndex = 0;
    if (keys.length >= count) return { keys, next: { slot: slot + 1, keyIndex } };
  }
  return { keys, next: { slot, keyIndex: 0 } };
}
