/**
 * The string library of Lua 5.1 (lstrlib.c), with the members that redis-server lists.
 */
// biome-ignore-all lint/complexity/noArguments: `arguments.length` tells a missing argument from nil; a rest array is slower.
import { bytes, isAscii, toLower, toUpper } from '../../base/bytes.ts';
import { badArgument, badType, LuaError, raise } from '../error/error.ts';
import { checkInteger, checkString } from '../runtime/argument.ts';
import { type Library, type LuaHost, markReturnsNumber, markReturnsString } from '../runtime/builtin.ts';
import { detachSubstring } from '../runtime/long-string.ts';
import { type LuaResult, type LuaValue, NO_VALUES } from '../value/value.ts';
import { PatternCache } from './pattern/pattern-cache.ts';
import { FormatCache, formatString } from './string/format.ts';
import { makeFind, makeGmatch, makeMatch } from './string/search.ts';
import { makeGsub } from './string/substitute.ts';

/** V8's maximum string length. Exceeding it raises "not enough memory". */
const MAX_STRING_LENGTH = 0x1fffffe8;
/** luaconf.h LUAI_MAXCSTACK: the maximum number of arguments and results of a builtin. */
const MAX_C_STACK_SLOTS = 8000;

/** Makes the library for one VM. */
export function stringLibrary(host: LuaHost): Library {
  const patterns = new PatternCache((units) => host.chargeFuel(units));
  let formats: FormatCache | undefined;
  const gmatch = makeGmatch(host, patterns);
  return {
    byte,
    char: markReturnsString(char),
    dump: markReturnsString((...args) => dump(host, args)),
    find: makeFind(host, patterns),
    format: markReturnsString((...args) => {
      host.chargeFuel(args.length);
      formats ??= new FormatCache(host);
      return formatString(host, formats, args);
    }),
    gfind: gmatch,
    gmatch,
    gsub: makeGsub(host, patterns),
    len: markReturnsNumber(len),
    lower: makeStringTransformBuiltin(host, (text) =>
      isAscii(text) ? text.toLowerCase() : toLower(bytes(text)),
    ),
    match: makeMatch(host, patterns),
    rep: makeRep(host),
    reverse: makeStringTransformBuiltin(host, reverse),
    sub: markReturnsString(sub),
    upper: makeStringTransformBuiltin(host, (text) =>
      isAscii(text) ? text.toUpperCase() : toUpper(bytes(text)),
    ),
  };
}

/**
 * Resolves a 1-based string position, where negative values count from the end (posrelat). The result is never
 * negative.
 */
function resolvePosition(position: number, length: number): number {
  return position >= 0 ? position : Math.max(0, length + position + 1);
}

function byte(s?: LuaValue, i?: LuaValue, j?: LuaValue): LuaResult {
  const text = typeof s === 'string' ? s : checkString(1, s, arguments.length);
  const given = i === undefined ? 1 : resolvePosition(checkInteger(2, i), text.length);
  const last = Math.min(
    j === undefined ? given : resolvePosition(checkInteger(3, j), text.length),
    text.length,
  );
  const from = Math.max(1, given);
  if (from > last) return NO_VALUES;
  if (from === last) return text.charCodeAt(from - 1);
  if (last - from + 1 + arguments.length > MAX_C_STACK_SLOTS) raise('stack overflow (string slice too long)');
  const codes: LuaValue[] = [];
  for (let at = from - 1; at < last; at++) codes.push(text.charCodeAt(at));
  return codes;
}

function char(...args: LuaValue[]): string {
  let text = '';
  for (let i = 0; i < args.length; i++) {
    const code = checkInteger(i + 1, args[i]) | 0;
    if ((code & 255) !== code) badArgument(i + 1, 'invalid value');
    text += String.fromCharCode(code);
  }
  return text;
}

function dump(host: LuaHost, args: readonly LuaValue[]): string {
  const fn = args[0];
  if (typeof fn !== 'function') badType(1, 'function', fn, args.length);
  if (fn.isBuiltin) raise('unable to dump given function');
  return host.dump(fn);
}

function len(s?: LuaValue): number {
  return typeof s === 'string' ? s.length : checkString(1, s, arguments.length).length;
}

function sub(s?: LuaValue, i?: LuaValue, j?: LuaValue): string {
  const text = typeof s === 'string' ? s : checkString(1, s, arguments.length);
  const from = resolvePosition(checkInteger(2, i, arguments.length), text.length);
  const to = j === undefined ? text.length : resolvePosition(checkInteger(3, j), text.length);
  return from > to ? '' : detachSubstring(text.slice(from < 1 ? 0 : from - 1, to), text.length);
}

function makeRep(host: LuaHost): (...args: LuaValue[]) => LuaResult {
  return markReturnsString(function rep(s?: LuaValue, n?: LuaValue): string {
    const text = checkString(1, s, arguments.length);
    const count = checkInteger(2, n, arguments.length) | 0;
    if (count <= 0 || text === '') return '';
    if (text.length * count > MAX_STRING_LENGTH) throw new LuaError('not enough memory');
    host.chargeFuel((text.length * count) >>> 4);
    return host.trackConcatResult(text.repeat(count));
  });
}

function makeStringTransformBuiltin(
  host: LuaHost,
  map: (text: string) => string,
): (...args: LuaValue[]) => LuaResult {
  return markReturnsString(function mapper(s?: LuaValue): string {
    const text = checkString(1, s, arguments.length);
    host.chargeFuel(text.length >> 4);
    return map(text);
  });
}

/** Up to this length, reversing a string in a loop is faster than reversing it in a Buffer. */
const MAX_LOOP_REVERSE_LENGTH = 32;

function reverse(text: string): string {
  if (text.length > MAX_LOOP_REVERSE_LENGTH) return Buffer.from(text, 'latin1').reverse().latin1Slice();
  let reversed = '';
  for (let i = text.length - 1; i >= 0; i--) reversed += text[i]!;
  return reversed;
}
