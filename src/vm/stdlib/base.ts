/**
 * The base library of Lua 5.1 (lbaselib.c), as Redis exposes it: without print, dofile, loadfile, getfenv, setfenv and
 * newproxy. `pcall` and `xpcall` are in protected.ts; `load` and `loadstring` are in load.ts.
 */
import { untilNul } from '../../base/error-reply.ts';
import { badArgument, LuaError, raise } from '../error/error.ts';
import { nextEntry, READONLY_MESSAGE } from '../runtime/access.ts';
import { checkInteger, checkString, checkTable, optInteger } from '../runtime/argument.ts';
import { type Library, markReturnsOneValue, markReturnsString } from '../runtime/builtin.ts';
import type { InlinedBuiltins } from '../runtime/code-environment.ts';
import type { Host } from '../runtime/host.ts';
import { type State, toReturnedError } from '../runtime/state.ts';
import { numberToString, toNumber } from '../value/number.ts';
import {
  firstResult,
  type LuaGenerator,
  type LuaResult,
  LuaTable,
  type LuaValue,
  NO_VALUES,
  typeName,
} from '../value/value.ts';

/** LUAI_MAXCSTACK: the maximum number of arguments and results of a builtin. */
const MAX_C_STACK_SLOTS = 8000;

function checkAny(position: number, args: readonly LuaValue[]): LuaValue {
  return args.length < position ? badArgument(position, 'value expected') : args[position - 1];
}

/**
 * Creates the builtins that compiled code inlines: the iterators and `select`. They are created before the rest of the
 * library, because compiled code needs references to them.
 */
export function makeInlinedBuiltins(): Omit<InlinedBuiltins, 'yield'> {
  return {
    next: function next(table, key) {
      // biome-ignore lint/complexity/noArguments: only the error message needs it, and a rest array would slow every call
      return nextEntry(checkTable(1, table, arguments.length), key) ?? undefined;
    },
    ipairsStep: (table, index) => {
      const next = (checkInteger(2, index) | 0) + 1;
      const value = checkTable(1, table).getNumber(next);
      return value === undefined ? undefined : [next, value];
    },
    select: function chosen(which, ...rest) {
      // biome-ignore lint/complexity/noArguments: as above
      return select(which, rest, arguments.length);
    },
  };
}

function assert(state: State, args: readonly LuaValue[]): LuaResult {
  const value = checkAny(1, args);
  if (value !== undefined && value !== false) return args.length === 1 ? value : args;
  const message = args[1] === undefined ? 'assertion failed!' : untilNul(checkString(2, args[1]));
  return toReturnedError(new LuaError(message, 'position'), state.at);
}

function error(state: State, value: LuaValue, levelArgument: LuaValue): LuaResult {
  const level = optInteger(2, levelArgument, 1) | 0;
  if ((typeof value !== 'string' && typeof value !== 'number') || level < 1)
    return toReturnedError(new LuaError(value), state.at);
  const text = typeof value === 'string' ? value : numberToString(value);
  if (level === 1) return toReturnedError(new LuaError(text, 'position'), state.at);
  return toReturnedError(new LuaError(`${state.errorPrefixForLevel(level)}${text}`), state.at);
}

const GC_OPTIONS = ['stop', 'restart', 'collect', 'count', 'step', 'setpause', 'setstepmul'];
/** The result of `collectgarbage('count')`. It is a plausible constant, because memory isn't measured per VM. */
const REPORTED_MEMORY_KIB = 42;

function collectGarbage(option: LuaValue): LuaValue {
  const name = option === undefined ? 'collect' : checkString(1, option);
  if (!GC_OPTIONS.includes(name)) badArgument(1, `invalid option '${untilNul(name)}'`);
  if (name === 'count') return REPORTED_MEMORY_KIB;
  return name === 'step' ? true : 0;
}

function getMetatable(host: Host, args: readonly LuaValue[]): LuaValue {
  const metatable = host.metatableOf(checkAny(1, args));
  return metatable?.get('__metatable') ?? metatable;
}

function setMetatable(...args: LuaValue[]): LuaValue {
  const [value, metatable] = args;
  const table = checkTable(1, value, args.length);
  if (args.length < 2 || (metatable !== undefined && !(metatable instanceof LuaTable))) {
    badArgument(2, 'nil or table expected');
  }
  if (table.metatable?.get('__metatable') !== undefined) raise('cannot change a protected metatable');
  if (table.readonly) throw new LuaError(READONLY_MESSAGE);
  table.metatable = metatable as LuaTable | undefined;
  return table;
}

function rawSet(...args: LuaValue[]): LuaValue {
  const table = checkTable(1, args[0], args.length);
  const key = checkAny(2, args);
  checkAny(3, args);
  if (table.readonly) throw new LuaError(READONLY_MESSAGE);
  if (key === undefined) throw new LuaError('table index is nil');
  if (Number.isNaN(key)) throw new LuaError('table index is NaN');
  table.set(key, args[2]);
  return table;
}

function select(which: LuaValue, rest: LuaValue[], count: number): LuaResult {
  if (which === 1) return rest;
  if (typeof which === 'string' && which.startsWith('#')) return rest.length;
  const given = checkInteger(1, which, count) | 0;
  const index = given < 0 ? rest.length + 1 + given : given;
  return index < 1 ? badArgument(1, 'index out of range') : rest.slice(index - 1);
}

/** An integer with up to this many digits is represented exactly by a double, in every base. */
const MAX_EXACT_DIGITS = 10;

/**
 * Fast path for a short string of nothing but digits in `base`. Returns undefined for anything else, even if it is
 * valid.
 */
function parseDigits(text: string, base: number): number | undefined {
  if (text === '' || text.length > MAX_EXACT_DIGITS) return undefined;
  let value = 0;
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    // `| 32` converts a letter to lower case. For a character that isn't a letter or digit, the result is out of range,
    // and the next line rejects it.
    const digit = code < 58 ? code - 48 : (code | 32) - 87;
    if (digit < 0 || digit >= base || (code >= 58 && digit < 10)) return undefined;
    value = value * base + digit;
  }
  return value;
}

const MAX_UINT64 = 0xffffffffffffffffn;

/** Parses an integer in `base`, allowing surrounding whitespace, as C's `strtoul` does. */
function parseInBase(text: string, base: number): LuaValue {
  const match = /^[ \t\n\v\f\r]*([+-]?)(0[xX](?=[0-9a-fA-F]))?([0-9a-zA-Z]+)[ \t\n\v\f\r]*(?:\0|$)/.exec(
    text,
  );
  if (match === null) return undefined;
  const digits = match[2] !== undefined && base !== 16 ? `${match[2]}${match[3]}` : match[3]!;
  let value = 0n;
  for (const digit of digits) {
    const number = Number.parseInt(digit, 36);
    if (number >= base) return undefined;
    // A value that went on growing would make each further digit slower.
    if (value <= MAX_UINT64) value = value * BigInt(base) + BigInt(number);
  }
  const clipped = value > MAX_UINT64 ? MAX_UINT64 : value;
  return Number(match[1] === '-' ? BigInt.asUintN(64, -clipped) : clipped);
}

function toNumberInBase(value?: LuaValue, inBase?: LuaValue): LuaValue {
  const base = inBase === undefined ? 10 : optInteger(2, inBase, 10) | 0;
  if (base === 10) {
    // biome-ignore lint/complexity/noArguments: only the error message needs it, and a rest array would slow every call
    return value === undefined && arguments.length === 0 ? badArgument(1, 'value expected') : toNumber(value);
  }
  // biome-ignore lint/complexity/noArguments: as above
  const text = checkString(1, value, arguments.length);
  if (base < 2 || base > 36) badArgument(2, 'base out of range');
  return parseDigits(text, base) ?? parseInBase(text, base);
}

/** `unpack` charges the VM's fuel budget only if it returns more than this many values. */
const MAX_UNCHARGED_VALUES = 64;

function makeUnpack(state: State): (list?: LuaValue, from?: LuaValue, to?: LuaValue) => LuaResult {
  return function unpack(list, from, to) {
    // biome-ignore lint/complexity/noArguments: only the error message needs it, and a rest array would slow every call
    const table = checkTable(1, list, arguments.length);
    const start = optInteger(2, from, 1) | 0;
    const end = to === undefined ? table.length() : checkInteger(3, to) | 0;
    if (start > end) return NO_VALUES;
    const given = to !== undefined ? 3 : from !== undefined ? 2 : 1;
    if (end - start + 1 + given > MAX_C_STACK_SLOTS) return raise('too many results to unpack');
    if (end - start > MAX_UNCHARGED_VALUES) state.fuel -= end - start;
    const { array } = table;
    if (start > 0 && end < array.length) return array.slice(start, end + 1);
    const results: LuaValue[] = [];
    for (let i = start; i <= end; i++) results.push(table.getNumber(i));
    return results;
  };
}

function* toStringGenerator(host: Host, args: readonly LuaValue[]): LuaGenerator {
  const value = checkAny(1, args);
  const handler = host.metamethod(value, '__tostring');
  return handler === undefined ? host.rawToString(value) : yield* host.callGenerator(handler, value);
}

function toStringBuiltin(host: Host, args: readonly LuaValue[]): LuaValue {
  const value = checkAny(1, args);
  if (typeof value === 'string') return value;
  if (typeof value === 'number') return numberToString(value);
  const handler = host.metamethod(value, '__tostring');
  if (handler === undefined) return host.rawToString(value);
  return firstResult(host.call(handler, value));
}

/** The functions, in lbaselib.c's order. */
export function baseLibrary(host: Host, inlined: Omit<InlinedBuiltins, 'yield'>): Library {
  const { state } = host.runtime;
  return {
    assert: (...args) => assert(state, args),
    collectgarbage: collectGarbage,
    error: (value, level) => error(state, value, level),
    gcinfo: () => REPORTED_MEMORY_KIB,
    getmetatable: markReturnsOneValue((...args) => getMetatable(host, args)),
    next: inlined.next,
    rawequal: (...args) => {
      checkAny(1, args);
      checkAny(2, args);
      return args[0] === args[1];
    },
    rawget: markReturnsOneValue((...args) => {
      const table = checkTable(1, args[0], args.length);
      return table.get(checkAny(2, args));
    }),
    rawset: markReturnsOneValue(rawSet),
    select: inlined.select,
    setmetatable: markReturnsOneValue(setMetatable),
    tonumber: markReturnsOneValue(toNumberInBase),
    tostring: {
      plain: markReturnsOneValue((...args) => toStringBuiltin(host, args)),
      generator: (...args) => toStringGenerator(host, args),
    },
    type: markReturnsString(function type(value?: LuaValue) {
      // biome-ignore lint/complexity/noArguments: only the error message needs it, and a rest array would slow every call
      return arguments.length === 0 ? badArgument(1, 'value expected') : typeName(value);
    }),
    unpack: makeUnpack(state),
    ipairs: (...args) => [inlined.ipairsStep, checkTable(1, args[0], args.length), 0],
    pairs: (...args) => [inlined.next, checkTable(1, args[0], args.length), undefined],
  };
}
