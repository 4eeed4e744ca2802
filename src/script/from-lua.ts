/**
 * Converts what a script returns into a reply. Metatables are ignored. Not recursive, because a script may nest tables
 * as deep as the server's Lua stack allows.
 */
import { type ByteString, bytes } from '../base/bytes.ts';
import { oneLine, untilNul } from '../base/error-reply.ts';
import { heapRoomBytes } from '../base/memory/heap.ts';
import {
  BigNumber,
  Double,
  ErrorReply,
  MapReply,
  type Reply,
  SetReply,
  Status,
  Verbatim,
} from '../base/reply.ts';
import { LuaTable, type LuaValue } from '../vm/index.ts';
import { stopForMemory } from './run-budget.ts';

/** Size of the server's Lua stack: deeper values are replaced by an error. */
const MAX_STACK = 7995;
/** How many places of the stack the server uses for a table in a map: as a value, and as a key. */
const VALUE_STACK = 3;
const KEY_STACK = 4;
const TOO_DEEP = new ErrorReply('ERR reached lua stack limit');
/** The heap is checked after this many items. */
const ITEMS_PER_CHECK = 2 ** 15;
/** Room that must remain for each item so far: arrays grow by copying, and `engine.eval` copies the whole reply. */
const BYTES_PER_ITEM = 16;
const INT64_MIN = -(2n ** 63n);

/** A table whose contents must still be converted. */
interface Pending {
  readonly kind: 'list' | 'map' | 'set';
  readonly table: LuaTable;
  readonly into: Reply[];
  /** Places of the Lua stack below it. */
  readonly stack: number;
}

/**
 * Converts a returned value. Booleans depend on `resp`, which the script can choose with redis.setresp.
 * @throws Unwind `not enough memory`: a table that occurs many times is copied each time, so a reply can be far larger
 * than the script's own data
 */
export function fromLua(value: LuaValue, resp: 2 | 3): Reply {
  if (!(value instanceof LuaTable)) return fromPlain(value, resp);
  return fromFlatList(value, resp) ?? new Conversion(resp).convert(value);
}

/** Converts a list without tables in it, which is what most scripts return. Undefined for any other table. */
function fromFlatList(table: LuaTable, resp: 2 | 3): Reply | undefined {
  if (hasFields(table)) return undefined;
  const { array, arraySize } = table;
  const items = new Array<Reply>(arraySize);
  for (let i = 1; i <= arraySize; i++) {
    const value = i < array.length ? array[i] : table.getNumber(i);
    if (value === undefined) return items.slice(0, i - 1);
    if (value instanceof LuaTable) return undefined;
    items[i - 1] = fromPlain(value, resp);
  }
  return items;
}

function fromPlain(value: LuaValue, resp: 2 | 3): Reply {
  if (typeof value === 'string') return bytes(value);
  if (typeof value === 'number') return truncated(value);
  if (typeof value === 'boolean') return resp === 3 ? value : value ? 1 : null;
  return null;
}

/** C's conversion to a 64-bit integer: rounds toward zero; what does not fit becomes the smallest integer. */
function truncated(value: number): number | bigint {
  const whole = Math.trunc(value);
  if (Number.isSafeInteger(whole)) return whole === 0 ? 0 : whole;
  if (!(whole >= -(2 ** 63) && whole < 2 ** 63)) return INT64_MIN;
  return BigInt(whole);
}

class Conversion {
  readonly #resp: 2 | 3;
  readonly #pending: Pending[] = [];
  #itemCount = 0;

  constructor(resp: 2 | 3) {
    this.#resp = resp;
  }

  convert(root: LuaTable): Reply {
    const reply = this.#begin(root, 0);
    for (let next = this.#pending.pop(); next !== undefined; next = this.#pending.pop()) {
      if (next.kind === 'list') this.#fillList(next);
      else this.#fillPairs(next);
    }
    return reply;
  }

  #item(value: LuaValue, stack: number): Reply {
    if (++this.#itemCount % ITEMS_PER_CHECK === 0) this.#checkRoom();
    if (stack >= MAX_STACK) return TOO_DEEP;
    return value instanceof LuaTable ? this.#begin(value, stack) : fromPlain(value, this.#resp);
  }

  #checkRoom(): void {
    const neededBytes = this.#itemCount * BYTES_PER_ITEM;
    if (heapRoomBytes(neededBytes) < neededBytes) stopForMemory();
  }

  /** Makes the reply of a table; its contents are added later. */
  #begin(table: LuaTable, stack: number): Reply {
    return simpleFromTable(table) ?? this.#container(table, stack) ?? this.#list(table, stack);
  }

  #container(table: LuaTable, stack: number): Reply | undefined {
    if (!hasFields(table)) return undefined;
    const map = table.get('map');
    const set = map instanceof LuaTable ? undefined : table.get('set');
    const into: Reply[] = [];
    if (map instanceof LuaTable) {
      this.#pending.push({ kind: 'map', table: map, into, stack });
      return new MapReply(into);
    }
    if (!(set instanceof LuaTable)) return undefined;
    this.#pending.push({ kind: 'set', table: set, into, stack });
    return new SetReply(into);
  }

  #list(table: LuaTable, stack: number): Reply {
    const into: Reply[] = [];
    if (table.getNumber(1) !== undefined) this.#pending.push({ kind: 'list', table, into, stack });
    return into;
  }

  /** Elements from 1 up to the first nil. */
  #fillList({ table, into, stack }: Pending): void {
    for (let i = 1; ; i++) {
      const value = table.getNumber(i);
      if (value === undefined) return;
      into.push(this.#item(value, stack + 1));
    }
  }

  #fillPairs({ kind, table, into, stack }: Pending): void {
    for (let at = table.advance(0); at >= 0; at = table.advance(at)) {
      const isMap = kind === 'map';
      into.push(this.#item(table.keyAt(at) as LuaValue, stack + (isMap ? KEY_STACK : VALUE_STACK)));
      if (isMap) into.push(this.#item(table.valueAt(at), stack + VALUE_STACK));
    }
  }
}

/** Whether a table has a hash part. Without one it has no fields such as `err`; most lists have none. */
function hasFields(table: LuaTable): boolean {
  return table.mask !== 0 || table.nodes[0] !== undefined;
}

/** Replies that contain no others, checked in the server's order. */
function simpleFromTable(table: LuaTable): Reply | undefined {
  if (!hasFields(table)) return undefined;
  const err = table.get('err');
  if (typeof err === 'string') return errorFromTable(err, table);
  const ok = table.get('ok');
  if (typeof ok === 'string') return new Status(bytes(oneLine(untilNul(ok))));
  const double = table.get('double');
  if (typeof double === 'number') return new Double(double);
  const big = table.get('big_number');
  if (typeof big === 'string') return new BigNumber(bytes(oneLine(big)));
  const verbatim = table.get('verbatim_string');
  return verbatim instanceof LuaTable ? fromVerbatim(verbatim) : undefined;
}

function errorFromTable(err: string, table: LuaTable): ErrorReply {
  const isCounted = table.get('ignore_error_stats_update') === true;
  return new ErrorReply(errorLine(err), isCounted);
}

/** The text of an error in one line: line breaks at the end are removed, others become spaces. */
export function errorLine(text: string): string {
  return oneLine(untilNul(text).replace(/[\r\n]+$/, ''));
}

function fromVerbatim(table: LuaTable): Reply | undefined {
  const text = table.get('string');
  const format = table.get('format');
  return typeof text === 'string' && typeof format === 'string'
    ? new Verbatim(bytes(text), (bytes(format) as ByteString).slice(0, 3).padEnd(3))
    : undefined;
}
