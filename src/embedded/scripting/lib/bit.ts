/** The `bit` library: LuaBitOp 1.0.2, as in redis-server. Every function uses the low 32 bits of its arguments. */
// biome-ignore-all lint/complexity/noArguments: `arguments.length` tells a missing argument from nil; a rest array is slower.
import {
  badType,
  type LuaHost,
  type LuaTable,
  type LuaValue,
  returnsNumber,
  returnsString,
  toNumber,
} from '../../../vm/index.ts';
import { type Builtin, makeLibraryTable } from './library-table.ts';

const LIBRARY_FUNCTION_COUNT = 12;
/**
 * 2^52 + 2^51. Adding it to a number leaves the number's low 32 bits, rounded to even, in the low bits of the mantissa.
 */
const INT32_CONVERSION_BIAS = 6755399441055744;

const scratchDouble = new Float64Array(1);
const scratchWords = new Int32Array(scratchDouble.buffer);
const LOW_WORD_INDEX = new Int32Array(new Float64Array([INT32_CONVERSION_BIAS + 1]).buffer)[0] === 1 ? 0 : 1;

export function makeBitLibrary(host: LuaHost): LuaTable {
  return makeLibraryTable(host, LIBRARY_FUNCTION_COUNT, {
    tobit: makeUnaryOp((bits) => bits),
    bnot: makeUnaryOp((bits) => ~bits),
    band: makeVariadicOp((a, b) => a & b),
    bor: makeVariadicOp((a, b) => a | b),
    bxor: makeVariadicOp((a, b) => a ^ b),
    lshift: makeShiftOp((bits, n) => bits << n),
    rshift: makeShiftOp((bits, n) => (bits >>> n) | 0),
    arshift: makeShiftOp((bits, n) => bits >> n),
    rol: makeShiftOp((bits, n) => (bits << n) | (bits >>> (32 - n))),
    ror: makeShiftOp((bits, n) => (bits << (32 - n)) | (bits >>> n)),
    bswap: makeUnaryOp(swapBytes),
    tohex: returnsString(tohex),
  });
}

/** Converts an argument to a signed 32-bit integer, like `barg` in lua_bit.c. */
function checkInt32(position: number, value: LuaValue, count: number): number {
  // Return `value | 0` rather than `value`, which may be -0.
  if (typeof value === 'number' && (value | 0) === value) return value | 0;
  const number = toNumber(value);
  if (number === undefined) return badType(position, 'number', value, count);
  scratchDouble[0] = number + INT32_CONVERSION_BIAS;
  return scratchWords[LOW_WORD_INDEX]!;
}

function makeUnaryOp(compute: (bits: number) => number): Builtin {
  return returnsNumber(function apply(x?: LuaValue): number {
    return compute(checkInt32(1, x, arguments.length));
  });
}

function makeShiftOp(compute: (bits: number, n: number) => number): Builtin {
  return returnsNumber(function apply(x?: LuaValue, n?: LuaValue): number {
    const bits = checkInt32(1, x, arguments.length);
    return compute(bits, checkInt32(2, n, arguments.length) & 31);
  });
}

/**
 * Reads the first argument, then the rest from last to first, as the C code does. The order determines which error is
 * raised.
 */
function makeVariadicOp(compute: (a: number, b: number) => number): Builtin {
  return returnsNumber((...args) => {
    let bits = checkInt32(1, args[0], args.length);
    for (let i = args.length - 1; i > 0; i--) bits = compute(bits, checkInt32(i + 1, args[i], args.length));
    return bits;
  });
}

function swapBytes(bits: number): number {
  return (bits << 24) | ((bits & 0xff00) << 8) | ((bits >>> 8) & 0xff00) | (bits >>> 24);
}

const MAX_HEX_DIGITS = 8;

/** bit.tohex. A negative number of digits means upper case. */
function tohex(x?: LuaValue, n?: LuaValue): string {
  const bits = checkInt32(1, x, arguments.length);
  const wanted = arguments.length < 2 ? MAX_HEX_DIGITS : checkInt32(2, n, arguments.length);
  const count = Math.min(Math.abs(wanted), MAX_HEX_DIGITS);
  if (count === 0) return '';
  const digits = (bits >>> 0).toString(16).padStart(MAX_HEX_DIGITS, '0').slice(-count);
  return wanted < 0 ? digits.toUpperCase() : digits;
}
