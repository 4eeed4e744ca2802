/** `struct.unpack`. */
import {
  badArgument,
  checkString,
  detachSubstring,
  type LuaValue,
  optInteger,
  raise,
} from '../../../../vm/index.ts';
import { type FormatCache, type FormatOption, paddingBefore, throwInvalidOption } from './format.ts';

/** The size limit of Lua's C stack (LUAI_MAXCSTACK in luaconf.h). */
const MAX_STACK_SLOTS = 8000;
/** Number of distinct 32-bit values. */
const UINT32_RANGE = 2 ** 32;
/** Scratch space for reading a float. Allocating it for each value would cost more than the rest of the call. */
const scratch = new DataView(new ArrayBuffer(8));

export function unpack(formats: FormatCache, args: readonly LuaValue[]): LuaValue[] {
  const options = formats.read(checkString(1, args[0], args.length));
  const data = checkString(2, args[1], args.length);
  const start = optInteger(3, args[2], 1);
  if (start === 0) badArgument(3, 'offset must be 1 or greater');
  // C reads a negative offset as a very large unsigned one.
  let at = start < 0 ? Number.POSITIVE_INFINITY : start - 1;
  const results: LuaValue[] = [];
  for (const option of options) {
    at += paddingBefore(option, at);
    if (at + option.size > data.length) badArgument(2, 'data string too short');
    if (args.length + results.length + 2 > MAX_STACK_SLOTS) raise('stack overflow (too many results)');
    if (option.kind === 'integer') results.push(readInteger(option, data, at));
    else if (option.kind === 'float') results.push(readFloat(option, data, at));
    else if (option.kind === 'chars') {
      at += readChars(option.size, data, at, results);
      continue;
    } else if (option.kind === 'string') {
      const end = data.indexOf('\0', at);
      if (end < 0) raise('unfinished string in data');
      results.push(detachSubstring(data.slice(at, end), data.length));
      at = end + 1;
      continue;
    } else if (option.kind === 'invalid') throwInvalidOption(option);
    at += option.size;
  }
  results.push(at + 1);
  return results;
}

/** Reads a `c` field and returns its length. For `c0`, the length is the previously unpacked value. */
function readChars(size: number, data: string, at: number, results: LuaValue[]): number {
  let length = size;
  if (size === 0) {
    const before = results.pop();
    const number = typeof before === 'string' ? Number(before) : before;
    if (typeof number !== 'number' || Number.isNaN(number)) raise("format 'c0' needs a previous size");
    length = Math.trunc(number);
    if (length < 0 || at + length > data.length) badArgument(2, 'data string too short');
  }
  results.push(detachSubstring(data.slice(at, at + length), data.length));
  return length;
}

function readInteger(option: FormatOption, data: string, at: number): number {
  const { size, isBigEndian } = option;
  const isSigned = isSignedInteger(option);
  if (size <= 4) {
    const value = readUnsigned(data, at, size, isBigEndian);
    const unused = 32 - 8 * size;
    return isSigned ? (value << unused) >> unused : value;
  }
  if (size === 8) {
    const high = readUnsigned(data, isBigEndian ? at : at + 4, 4, isBigEndian);
    return (
      (isSigned ? high | 0 : high) * UINT32_RANGE +
      readUnsigned(data, isBigEndian ? at + 4 : at, 4, isBigEndian)
    );
  }
  return readLongInteger(option, data, at);
}

/** Upper-case option letters mean unsigned. */
function isSignedInteger({ letter }: FormatOption): boolean {
  return letter >= 'a';
}

/** Reads an unsigned integer of up to four bytes. */
function readUnsigned(data: string, at: number, size: number, isBig: boolean): number {
  let value = 0;
  if (isBig) for (let i = 0; i < size; i++) value = (value << 8) | data.charCodeAt(at + i);
  else for (let i = size - 1; i >= 0; i--) value = (value << 8) | data.charCodeAt(at + i);
  return value >>> 0;
}

/** Reads an integer of an unusual size, which only `i` and `I` allow. */
function readLongInteger(option: FormatOption, data: string, at: number): number {
  const { size, isBigEndian } = option;
  let bits = 0n;
  for (let i = 0; i < size; i++) {
    const code = data.charCodeAt(isBigEndian ? at + i : at + size - 1 - i);
    bits = BigInt.asUintN(64, (bits << 8n) | BigInt(code));
  }
  if (!isSignedInteger(option)) return Number(bits);
  // Sign-extend as the C code does on x86-64, where only the low six bits of a shift count are used.
  const mask = BigInt.asUintN(64, -1n << BigInt((size * 8 - 1) & 63));
  return Number(BigInt.asIntN(64, (bits & mask) === 0n ? bits : bits | mask));
}

function readFloat({ size, isBigEndian }: FormatOption, data: string, at: number): number {
  if (size === 4) {
    scratch.setUint32(0, readUnsigned(data, at, 4, isBigEndian));
    return scratch.getFloat32(0);
  }
  scratch.setUint32(0, readUnsigned(data, isBigEndian ? at : at + 4, 4, isBigEndian));
  scratch.setUint32(4, readUnsigned(data, isBigEndian ? at + 4 : at, 4, isBigEndian));
  return scratch.getFloat64(0);
}
