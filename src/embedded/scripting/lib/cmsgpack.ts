/** The `cmsgpack` library: MessagePack, encoded as lua-cmsgpack 0.4.0 does. */
import { bytes } from '../../../base/bytes.ts';
import {
  badArgument,
  checkNumber,
  checkString,
  type Library,
  type LuaHost,
  LuaTable,
  type LuaValue,
  raise,
} from '../../../vm/index.ts';
import { type DecodeContext, unpackItems } from './cmsgpack-unpack.ts';
import { RecordShapes } from './record-shape.ts';

/** Tables nested deeper than this are packed as nil. */
const MAX_NESTING = 16;
const scratch = new DataView(new ArrayBuffer(8));

/** The low bytes of an integer, most significant first. */
const packUint8 = (value: number): string => String.fromCharCode(value & 0xff);
const packUint16 = (value: number): string => String.fromCharCode((value >> 8) & 0xff, value & 0xff);
const packUint32 = (value: number): string =>
  String.fromCharCode(value >>> 24, (value >> 16) & 0xff, (value >> 8) & 0xff, value & 0xff);

function packString(text: string): string {
  const { length } = text;
  if (length < 32) return String.fromCharCode(0xa0 | length) + text;
  if (length <= 0xff) return `\xd9${packUint8(length)}${text}`;
  if (length <= 0xffff) return `\xda${packUint16(length)}${text}`;
  return `\xdb${packUint32(length)}${text}`;
}

function packInteger(value: number): string {
  if (value >= 0) {
    if (value <= 127) return String.fromCharCode(value);
    if (value <= 0xff) return `\xcc${packUint8(value)}`;
    if (value <= 0xffff) return `\xcd${packUint16(value)}`;
    if (value <= 0xffffffff) return `\xce${packUint32(value)}`;
    return `\xcf${packInt64(value)}`;
  }
  if (value >= -32) return String.fromCharCode(256 + value);
  if (value >= -128) return `\xd0${packUint8(256 + value)}`;
  if (value >= -32768) return `\xd1${packUint16(65536 + value)}`;
  if (value >= -2147483648) return `\xd2${packUint32(2 ** 32 + value)}`;
  return `\xd3${packInt64(value)}`;
}

function packInt64(value: number): string {
  const high = Math.floor(value / 2 ** 32);
  return packUint32(high) + packUint32(value - high * 2 ** 32);
}

function packNumber(value: number): string {
  if (Number.isInteger(value) && value >= -(2 ** 63) && value < 2 ** 63) return packInteger(value);
  if (Math.fround(value) === value) {
    scratch.setFloat32(0, value);
    return `\xca${packUint32(scratch.getInt32(0))}`;
  }
  scratch.setFloat64(0, value);
  return `\xcb${packUint32(scratch.getInt32(0))}${packUint32(scratch.getInt32(4))}`;
}

function packHeader(
  length: number,
  { short, long, longer }: { short: number; long: string; longer: string },
): string {
  if (length <= 15) return String.fromCharCode(short | length);
  return length <= 0xffff ? long + packUint16(length) : longer + packUint32(length);
}

const ARRAY_TAGS = { short: 0x90, long: '\xdc', longer: '\xdd' };
const MAP_TAGS = { short: 0x80, long: '\xde', longer: '\xdf' };

/** Counts a table's entries, and checks whether their keys are 1, 2, 3… with no gaps. */
function inspectTable(table: LuaTable): { readonly count: number; readonly isArray: boolean } {
  let max = 0;
  let count = 0;
  let isArray = true;
  for (let at = table.advanceCursor(0); at >= 0; at = table.advanceCursor(at)) {
    const key = table.keyAt(at);
    count++;
    if (typeof key !== 'number' || key <= 0 || (key | 0) !== key) isArray = false;
    else if (key > max) max = key;
  }
  return { count, isArray: isArray && max === count };
}

/** Packed items are charged to the VM's fuel budget in batches of this size. */
const ITEMS_PER_FUEL_CHARGE = 64;

function packTable(host: LuaHost, table: LuaTable, level: number): string {
  const { count, isArray } = inspectTable(table);
  host.chargeFuel(1 + (count >> 2));
  if (!isArray) return packMap(host, table, count, level);
  const length = table.length();
  let packed = packHeader(length, ARRAY_TAGS);
  for (let i = 1; i <= length; i++) {
    packed += packValue(host, table.getNumber(i), level + 1);
    if (i % ITEMS_PER_FUEL_CHARGE === 0) host.chargeFuel(ITEMS_PER_FUEL_CHARGE);
  }
  return packed;
}

function packMap(host: LuaHost, table: LuaTable, count: number, level: number): string {
  let packed = packHeader(count, MAP_TAGS);
  let turns = 0;
  for (let at = table.advanceCursor(0); at >= 0; at = table.advanceCursor(at)) {
    packed +=
      packValue(host, table.keyAt(at) as LuaValue, level + 1) + packValue(host, table.valueAt(at), level + 1);
    if (++turns % ITEMS_PER_FUEL_CHARGE === 0) host.chargeFuel(2 * ITEMS_PER_FUEL_CHARGE);
  }
  return packed;
}

function packValue(host: LuaHost, value: LuaValue, level: number): string {
  if (typeof value === 'string') return packString(value);
  if (typeof value === 'number') return packNumber(value);
  if (typeof value === 'boolean') return value ? '\xc3' : '\xc2';
  if (value instanceof LuaTable && level < MAX_NESTING) return packTable(host, value, level);
  return '\xc0';
}

function pack(host: LuaHost, args: readonly LuaValue[]): string {
  if (args.length === 0) badArgument(0, 'MessagePack pack needs input.');
  let packed = '';
  for (const arg of args) packed += packValue(host, arg, 0);
  return host.trackConcatResult(packed);
}

/**
 * Decodes up to `limit` items starting at `offset`. The first result is the next offset, or -1 at the end of the data.
 */
function unpackWithOffset(
  decoding: DecodeContext,
  data: string,
  limit: number,
  offset: number,
): readonly LuaValue[] {
  if (offset < 0 || limit < 0)
    raise(`Invalid request to unpack with offset of ${offset} and limit of ${data.length}.`);
  if (offset > data.length) raise(`Start offset ${offset} greater than input length ${data.length}.`);
  if (limit === 0 && offset === 0) return unpackItems(decoding, data, Number.POSITIVE_INFINITY, 0).values;
  const { values, end } = unpackItems(decoding, data, limit, offset);
  return [end === data.length ? -1 : end, ...values];
}

const checkInteger = (position: number, value: LuaValue, count?: number): number =>
  Math.trunc(checkNumber(position, value, count)) | 0;

/** The library's members, in lua-cmsgpack's registration order. */
export function createCmsgpackLibrary(host: LuaHost): Library {
  const decoding = { host, shapes: new RecordShapes() };
  return {
    pack: (...args) => pack(host, args),
    unpack: (...args) => {
      const data = checkString(1, args[0], args.length);
      return unpackItems(decoding, data, Number.POSITIVE_INFINITY, 0).values;
    },
    unpack_one: (...args) => {
      const offset = args[1] === undefined ? 0 : checkInteger(2, args[1]);
      return unpackWithOffset(decoding, checkString(1, args[0], args.length), 1, offset);
    },
    unpack_limit: (...args) => {
      const limit = checkInteger(2, args[1], args.length);
      const offset = args[2] === undefined ? 0 : checkInteger(3, args[2]);
      return unpackWithOffset(decoding, checkString(1, args[0], args.length), limit, offset);
    },
    _NAME: bytes('cmsgpack'),
    _VERSION: bytes('lua-cmsgpack 0.4.0'),
    _COPYRIGHT: bytes('Copyright (C) 2012, Salvatore Sanfilippo'),
    _DESCRIPTION: bytes('MessagePack C implementation for Lua'),
  };
}
