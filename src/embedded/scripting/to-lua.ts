/**
 * Converts command replies and script arguments to Lua values. Replies for `redis.call` are converted according to the
 * RESP version that the script has selected. The keys and arguments of a script or function call become tables.
 */

import { type ByteString, bytes } from '../../base/bytes.ts';
import { allocationMeter, ESTIMATED_BYTES } from '../../base/memory/allocation-meter.ts';
import { formatG } from '../../base/number/number.ts';
import { formatShortest } from '../../base/number/shortest-double.ts';
import {
  Double,
  isArrayReply,
  MapReply,
  type Reply,
  type SetReply,
  Status,
  type TaggedReply,
  type Verbatim,
} from '../../base/reply.ts';
import type { ScriptArguments } from '../../base/script-call.ts';
import {
  arrayPartSizeFor,
  createArrayTable,
  createSingleFieldTable,
  LuaTable,
  type LuaValue,
  preallocatesArrays,
} from '../../vm/index.ts';
import { stopForMemory } from './run-budget.ts';

/** The heap size of a small Lua table. */
const TABLE_HEAP_BYTES = 256;

function reserveHeap(size: number): void {
  if (!allocationMeter.tryReserve(size)) stopForMemory();
}

/** Converts a reply with the types of RESP2 or RESP3. */
export function toLua(reply: Reply, resp: 2 | 3): LuaValue {
  if (typeof reply === 'string' || typeof reply === 'number') return reply;
  if (reply === null) return resp === 2 ? false : undefined;
  if (typeof reply === 'bigint') return Number(reply);
  if (typeof reply === 'boolean') return resp === 3 ? reply : reply ? 1 : 0;
  if (isArrayReply(reply)) return repliesToTable(reply, resp);
  // Most writes reply with a status, so it is checked before the general case.
  return reply instanceof Status ? createSingleFieldTable('ok', reply.text) : taggedToLua(reply, resp);
}

/** Like `toLua`, for server versions that format doubles with the fewest digits needed. */
export function toLuaWithShortDoubles(reply: Reply, resp: 2 | 3): LuaValue {
  return toLua(resp === 2 ? shortenDoubles(reply) : reply, resp);
}

function shortenDoubles(reply: Reply): Reply {
  reserveHeap(Array.isArray(reply) ? reply.length * ESTIMATED_BYTES.slot : ESTIMATED_BYTES.object);
  if (reply instanceof Double) return reply.text ?? formatShortest(reply.value);
  if (Array.isArray(reply)) return reply.map(shortenDoubles);
  return reply instanceof MapReply ? reply.flat.map(shortenDoubles) : reply;
}

/** In RESP2, maps and sets become flat arrays, and doubles become strings. */
function taggedToLua(reply: Exclude<TaggedReply, Status>, resp: 2 | 3): LuaValue {
  reserveHeap(TABLE_HEAP_BYTES);
  switch (reply.kind) {
    case 'error':
      return createSingleFieldTable('err', reply.text);
    case 'double':
      return resp === 2
        ? (reply.text ?? formatG(reply.value, 17))
        : createSingleFieldTable('double', reply.value);
    case 'map':
      return resp === 2 ? repliesToTable(reply.flat, 2) : createSingleFieldTable('map', mapToTable(reply));
    case 'set':
      return resp === 2 ? repliesToTable(reply.items, 2) : createSingleFieldTable('set', setToTable(reply));
    case 'push':
      return repliesToTable(reply.items, resp);
    case 'verbatim':
      return resp === 2 ? reply.text : createSingleFieldTable('verbatim_string', verbatimToTable(reply));
    case 'big-number':
      return resp === 2 ? reply.digits : createSingleFieldTable('big_number', reply.digits);
    case 'sequence':
      return repliesToTable(reply.replies, resp);
    case 'attributed':
      return toLua(reply.reply, resp);
    case 'null-array':
      return toLua(null, resp);
  }
  // LuaValue includes undefined, so the return type alone wouldn't catch a missing case.
  return reply satisfies never;
}

function repliesToTable(items: readonly Reply[], resp: 2 | 3): LuaTable {
  const { length } = items;
  reserveHeap(TABLE_HEAP_BYTES + length * ESTIMATED_BYTES.pushed);
  const table = new LuaTable(arrayPartSizeFor(length));
  const { array } = table;
  let hasNil = false;
  for (let i = 1; i <= length; i++) {
    const value = toLua(items[i - 1] as Reply, resp);
    if (value === undefined) hasNil = true;
    else if (i < array.length) array[i] = value;
    else table.setNumber(i, value);
  }
  return hasNil && !preallocatesArrays() ? copyIncrementally(table, length) : table;
}

/**
 * Copies an array into a new table, setting one element at a time. This is needed if the array contains nils, because
 * the result of `#` then depends on how the table grew.
 */
function copyIncrementally(list: LuaTable, length: number): LuaTable {
  const table = new LuaTable();
  for (let i = 1; i <= length; i++) table.setNumber(i, list.getNumber(i));
  return table;
}

function mapToTable({ flat }: MapReply): LuaTable {
  reserveHeap(flat.length * ESTIMATED_BYTES.object);
  const table = new LuaTable();
  for (let i = 0; i + 1 < flat.length; i += 2)
    setUnlessNil(table, flat[i] as Reply, toLua(flat[i + 1] as Reply, 3));
  return table;
}

function setToTable({ items }: SetReply): LuaTable {
  reserveHeap(items.length * 2 * ESTIMATED_BYTES.object);
  const table = new LuaTable();
  for (const item of items) setUnlessNil(table, item, true);
  return table;
}

/** Sets an entry, unless the key is nil, which Lua does not allow. */
function setUnlessNil(table: LuaTable, key: Reply, value: LuaValue): void {
  const luaKey = toLua(key, 3);
  if (luaKey !== undefined) table.set(luaKey, value);
}

function verbatimToTable(reply: Verbatim): LuaTable {
  const table = new LuaTable();
  table.set(bytes('string'), reply.text);
  table.set(bytes('format'), bytes(reply.format) as ByteString);
  return table;
}

/** Builds the KEYS table. */
export function buildKeysTable({ argv, firstKeyIndex, firstArgIndex }: ScriptArguments): LuaTable {
  return createArrayTable(argv, firstKeyIndex, firstArgIndex);
}

/** Builds the ARGV table. */
export function buildArgvTable({ argv, firstArgIndex }: ScriptArguments): LuaTable {
  return createArrayTable(argv, firstArgIndex, argv.length);
}
