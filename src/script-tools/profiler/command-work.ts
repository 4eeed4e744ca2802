/**
 * Counts the work that a command makes redis-server do, from its cost model (see embedded/core/command/command.ts), the data
 * before it runs, and its reply. Our own data structures play no part.
 */
import { type ByteString, bytes } from '../../base/bytes.ts';
import { Double, ErrorReply, isArrayReply, MapReply, type Reply, SetReply } from '../../base/reply.ts';
import type { Command, CostModel } from '../../embedded/core/command/command.ts';
import type { Database } from '../../embedded/keyspace/database.ts';
import { HashValue } from '../../embedded/keyspace/value/hash.ts';
import { ListValue } from '../../embedded/keyspace/value/list.ts';
import { SetValue } from '../../embedded/keyspace/value/set.ts';
import { parseStreamId } from '../../embedded/keyspace/value/stream/id.ts';
import { Stream } from '../../embedded/keyspace/value/stream/stream.ts';
import { BYTES_PER_ELEMENT, elementCount, typeOf, type Value } from '../../embedded/keyspace/value/value.ts';
import { ZSetValue } from '../../embedded/keyspace/value/zset.ts';
import { keysOf } from '../../embedded/portable/triggered-rules.ts';
import type { Work } from './work.ts';

interface Request {
  readonly command: Command;
  readonly argv: readonly ByteString[];
  readonly db: Database;
  readonly nowMs: number;
}

/** A request that is about to run, with the values of its keys. */
interface Inputs extends Request {
  readonly values: readonly (Value | undefined)[];
}

/** The number of short elements in a quicklist node of 8 KB. Redis skips whole nodes to reach an index. */
const ELEMENTS_PER_LIST_NODE = 500;
const DEFAULT_SCAN_COUNT = 10;
/** The number of members from which the length of the others is estimated. */
const SAMPLED_MEMBERS = 16;
const COMBINING_MODELS: readonly (CostModel | undefined)[] = ['all-inputs', 'first-input', 'smallest-input'];

const isCollection = (value: Value | undefined): boolean => value !== undefined && typeOf(value) !== 'string';

/** Returns the number of members of a collection, or the length of a string. */
function sizeOf(value: Value | undefined): number {
  if (typeof value !== 'object') return String(value ?? '').length;
  return Math.round(elementCount(value) * (value.type === 'string' ? BYTES_PER_ELEMENT : 1));
}

/** Estimates the bytes in a string, or in all members of a collection. */
function bytesOf(value: Value | undefined): number {
  const size = sizeOf(value);
  if (!isCollection(value)) return size;
  const count = Math.min(size, SAMPLED_MEMBERS);
  let total = 0;
  for (let i = 0; i < count; i++) total += memberLengthAt(value, Math.floor((i * size) / count));
  return count === 0 ? 0 : Math.round((total * size) / count);
}

function memberLengthAt(value: Value | undefined, index: number): number {
  if (value instanceof ListValue) return value.items.get(index)?.length ?? 0;
  if (value instanceof SetValue) return value.memberAt(index).length;
  if (value instanceof HashValue) return value.fieldAt(index).length + value.valueAt(index).length;
  let length = BYTES_PER_ELEMENT;
  if (value instanceof ZSetValue)
    value.entries.range(index, index + 1, (_score, member) => {
      length = member.length;
    });
  return length;
}

const countPendingEntries = (value: Value | undefined): number =>
  value instanceof Stream ? [...value.groups].reduce((sum, { pending }) => sum + pending.size, 0) : 0;

/** Returns how many pending entries XPENDING examines to find enough that have been idle for long enough. */
function pendingSearchLength({ argv, nowMs, values: [stream] }: Inputs): number {
  const group = stream instanceof Stream && argv[2] !== undefined ? stream.group(argv[2]) : undefined;
  if (group === undefined || argv[3]?.toUpperCase() !== 'IDLE') return 0;
  const [minIdleMs, start = '', , count, consumer] = argv.slice(4);
  const list = consumer === undefined ? group.pending : group.consumers.get(consumer)?.pending;
  const from = parseStreamId(bytes(start.replace('(', '')), 0);
  let [examined, found] = [0, 0];
  for (
    let at = from ? list?.ceiling(from) : list?.first();
    at && found < Number(count);
    at = list?.after(at)
  ) {
    examined++;
    if (at.isIdle(Number(minIdleMs), nowMs)) found++;
  }
  return examined;
}

const log2 = (count: number): number => Math.ceil(Math.log2(count + 1));
const treeDepthOf = (value: Value | undefined): number => log2(sizeOf(value));

/** Returns the number after an option such as COUNT. Options start at `from`. */
function optionValue(argv: readonly ByteString[], name: string, from: number): number | undefined {
  const at = argv.findIndex((arg, i) => i >= from && arg.toUpperCase() === name);
  return at < 0 ? undefined : Number(argv[at + 1]) || 0;
}

/** Returns how many elements Redis compares to find `count` matches. A negative count starts at the tail, and 0 finds all. */
function searchLength(list: Value | undefined, element: ByteString | undefined, count: number): number {
  if (!(list instanceof ListValue) || element === undefined) return 0;
  const { items, length } = list;
  if (!count) return length;
  let at = count > 0 ? -1 : length;
  for (let found = 0; found < Math.abs(count); found++) {
    if (count < 0 && at === 0) return length;
    at = count > 0 ? items.indexOf(element, at + 1) : items.lastIndexOf(element, at - 1);
    if (at < 0) return length;
  }
  return count > 0 ? at + 1 : length - at;
}

/** Returns the values that a command reads. One that stores its result names the destination first. */
const sourcesOf = ({ command, values }: Inputs): Inputs['values'] =>
  (command.keys?.length ?? 0) > 1 ? values.slice(1) : values;

const CHARGE_BY_COST_MODEL: Readonly<Record<CostModel, (work: Work, inputs: Inputs) => void>> = {
  'list-index': (work, { argv, values: [list] }) => {
    const index = Math.abs(Number(argv[2]) || 0);
    if (index >= sizeOf(list)) return;
    work.nodes += Math.floor(index / ELEMENTS_PER_LIST_NODE);
    // Within a node, Redis walks from the nearer end.
    const offset = index % ELEMENTS_PER_LIST_NODE;
    work.packedElements += Math.min(offset, ELEMENTS_PER_LIST_NODE - offset);
  },
  'list-remove': (work, { argv, values: [list] }) => {
    work.packedElements += searchLength(list, argv[3], Number(argv[2]));
  },
  'list-insert': (work, { argv, values: [list] }) => {
    work.packedElements += searchLength(list, argv[3], 1);
  },
  'list-find': (work, { argv, values: [list] }) => {
    const [rank = 1, count = 1, maxLength] = ['RANK', 'COUNT', 'MAXLEN'].map((name) =>
      optionValue(argv, name, 3),
    );
    const matches = count === 0 ? 0 : rank + Math.sign(rank) * (count - 1);
    work.packedElements += Math.min(searchLength(list, argv[2], matches), maxLength || Infinity);
  },
  'skiplist-range': (work, inputs) => {
    const [zset] = sourcesOf(inputs);
    const offset = Math.max(0, optionValue(inputs.argv, 'LIMIT', 4) ?? 0);
    work.nodes += treeDepthOf(zset) + Math.min(offset, sizeOf(zset));
  },
  'skiplist-members': (work, { command, argv, values: [zset] }) => {
    // The shortest request, which the arity describes, has one member.
    const argumentsPerMember = Math.abs(command.arity) - 2;
    work.nodes += Math.floor((argv.length - 2) / argumentsPerMember) * treeDepthOf(zset);
  },
  'all-inputs': (work, inputs) => {
    for (const value of sourcesOf(inputs)) work[isCollection(value) ? 'entries' : 'bytes'] += sizeOf(value);
  },
  'first-input': (work, inputs) => {
    const sizes = sourcesOf(inputs).map(sizeOf);
    work.entries += (sizes[0] ?? 0) * sizes.length;
  },
  'smallest-input': (work, inputs) => {
    const sizes = sourcesOf(inputs).map(sizeOf);
    work.entries += sizes.reduce((a, b) => Math.min(a, b), sizes[0] ?? 0) * sizes.length;
  },
  keyspace: (work, { db }) => {
    work.entries += db.size;
  },
  cursor: (work, { argv, db, values }) => {
    const count = optionValue(argv, 'COUNT', 2 + values.length) ?? DEFAULT_SCAN_COUNT;
    const read = Math.max(0, Math.min(count, values.length === 0 ? db.size : sizeOf(values[0])));
    work.entries += read;
    // Redis copies each name into a list before it applies MATCH.
    work.allocations += 2 * read;
  },
  sort: (work, { values: [value] }) => {
    work.transferredValues += sizeOf(value);
    work.calls += sizeOf(value) * treeDepthOf(value);
  },
  'string-product': (work, { values: [a, b] }) => {
    work.instructions += sizeOf(a) * sizeOf(b);
  },
  'area-search': (work, { command, argv, values }) => {
    // This assumes the worst case, in which all members lie in the area.
    const size = sizeOf(values[command.name === 'geosearchstore' ? 1 : 0]);
    const acceptsAny = optionValue(argv, 'ANY', 5) !== undefined;
    const count = acceptsAny ? Math.min(size, optionValue(argv, 'COUNT', 5) ?? size) : size;
    work.entries += count;
    work.allocations += count;
  },
  'pending-range': (work, inputs) => {
    work.packedElements += pendingSearchLength(inputs);
  },
  relink: () => undefined,
};

/** Runs a command with `execute`, and adds its work to `work`. */
export function countCommand(work: Work, request: Request, execute: () => Reply): Reply {
  const { command, argv, db } = request;
  const keys = keysOf(command, argv);
  const values = keys.map((key) => db.peekWithoutDeleting(key));
  const sizes = values.map(sizeOf);
  const pendingCount = countPendingEntries(values[0]);
  if (command.cost !== undefined) CHARGE_BY_COST_MODEL[command.cost](work, { ...request, values });
  const reply = execute();
  work.commands++;
  work.allocations += argv.length;
  const argumentBytes = argv.reduce((sum, { length }) => sum + length, 0);
  work.bytes += argumentBytes;
  chargeTransfer(work, reply);
  if (reply instanceof ErrorReply) return reply;
  if (command.cost === 'relink') {
    // RENAME frees the value that it overwrites.
    if (command.name === 'rename' && values[0] !== values[1]) chargeMembers(work, values[1], sizes[1]!);
    return reply;
  }
  work.changedMembers += Math.abs(countPendingEntries(values[0]) - pendingCount);
  chargeSortedResult(work, command, reply);
  for (const [i, key] of keys.entries()) {
    const [before, after] = [values[i], db.peekWithoutDeleting(key)];
    if (before === after) chargeMembers(work, after, Math.abs(sizeOf(after) - sizes[i]!));
    else {
      chargeMembers(work, before, sizes[i]!);
      chargeMembers(work, after, sizeOf(after));
      // A new value that is larger than the request was copied from other keys.
      if (keys.length > 1) work.bytes += Math.max(0, bytesOf(after) - argumentBytes);
    }
  }
  return reply;
}

/** Charges ZUNION and its relatives for sorting their result. ZINTERCARD only counts it. */
function chargeSortedResult(work: Work, { group, cost, name }: Command, reply: Reply): void {
  if (group !== 'sorted-set' || !COMBINING_MODELS.includes(cost) || name === 'zintercard') return;
  const count = typeof reply === 'number' ? reply : (elementsIn(reply)?.length ?? 0);
  work.calls += count * log2(count);
}

/** Charges for adding or removing members. Lists and streams allocate and free whole nodes. */
function chargeMembers(work: Work, value: Value | undefined, count: number): void {
  if (typeof value !== 'object' || value.type === 'string') return;
  if (value.type === 'list' || value.type === 'stream')
    work.nodes += Math.floor(count / ELEMENTS_PER_LIST_NODE);
  else work.changedMembers += count;
}

function chargeTransfer(work: Work, reply: Reply): void {
  work.transferredValues++;
  if (typeof reply === 'string') work.bytes += reply.length;
  else if (reply instanceof Double) work.conversions++;
  else if (typeof reply === 'object')
    for (const element of elementsIn(reply) ?? []) chargeTransfer(work, element);
}

/** Returns the elements of an array, set or map reply. */
export function elementsIn(reply: Reply): readonly Reply[] | undefined {
  if (reply instanceof MapReply) return reply.flat;
  if (reply instanceof SetReply) return reply.items;
  return isArrayReply(reply) ? reply : undefined;
}
