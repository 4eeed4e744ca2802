/**
 * string.find, match and gmatch: searching without replacing (lstrlib.c str_find_aux, gmatch_aux).
 */
// biome-ignore-all lint/complexity/noArguments: `arguments.length` tells a missing argument from nil; a rest array is slower.
import { checkInteger, checkString } from '../../runtime/argument.ts';
import type { LuaHost } from '../../runtime/builtin.ts';
import { type LuaFunction, type LuaResult, type LuaValue, NO_VALUES } from '../../value/value.ts';
import type { PatternCache } from '../pattern/pattern-cache.ts';

const SPECIAL_CHARACTERS = /[\^$*+?.([%-]/;
const CARET = 94;

type Builtin = (...args: LuaValue[]) => LuaResult;

/** `find(s, pattern, init, plain)` */
export function makeFind(host: LuaHost, cache: PatternCache): Builtin {
  return function find(s?: LuaValue, p?: LuaValue, init?: LuaValue, plain?: LuaValue): LuaResult {
    const subject = typeof s === 'string' ? s : checkString(1, s, arguments.length);
    const text = typeof p === 'string' ? p : checkString(2, p, arguments.length);
    const from = init === undefined ? 0 : startPosition(init, subject.length);
    if (subject.length > MAX_UNCHARGED_LENGTH) host.chargeFuel(subject.length >> 4);
    if ((plain !== undefined && plain !== false) || !hasSpecials(text)) {
      const at = subject.indexOf(text, from);
      return at < 0 ? undefined : [at + 1, at + text.length];
    }
    const isAnchored = text.charCodeAt(0) === CARET;
    const pattern = cache.get(text, isAnchored);
    const isFound = isAnchored ? pattern.matchAt(subject, from) : pattern.search(subject, from);
    if (!isFound) return undefined;
    const results: LuaValue[] = [pattern.start + 1, pattern.end];
    return pattern.captureCount === 0 ? results : pattern.pushCaptures(results, false);
  };
}

/** `match(s, pattern, init)` */
export function makeMatch(host: LuaHost, cache: PatternCache): Builtin {
  return function match(s?: LuaValue, p?: LuaValue, init?: LuaValue): LuaResult {
    const subject = typeof s === 'string' ? s : checkString(1, s, arguments.length);
    const text = typeof p === 'string' ? p : checkString(2, p, arguments.length);
    const from = init === undefined ? 0 : startPosition(init, subject.length);
    if (subject.length > MAX_UNCHARGED_LENGTH) host.chargeFuel(subject.length >> 4);
    const isAnchored = text.charCodeAt(0) === CARET;
    const pattern = cache.get(text, isAnchored);
    const isFound = isAnchored ? pattern.matchAt(subject, from) : pattern.search(subject, from);
    if (!isFound) return undefined;
    return pattern.captureCount > 1 ? pattern.pushCaptures([], true) : pattern.capture(0);
  };
}

/** `gmatch(s, pattern)`: here `^` is an ordinary character. */
export function makeGmatch(host: LuaHost, cache: PatternCache): Builtin {
  return function gmatch(s?: LuaValue, p?: LuaValue): LuaFunction {
    const subject = checkString(1, s, arguments.length);
    const pattern = cache.get(checkString(2, p, arguments.length));
    let from = 0;
    return host.markAsBuiltin(() => {
      if (from > subject.length || !pattern.search(subject, from)) {
        from = subject.length + 1;
        return NO_VALUES;
      }
      host.chargeFuel(1 + ((pattern.end - from) >> 4));
      from = pattern.end > pattern.start ? pattern.end : pattern.end + 1;
      return pattern.captureCount > 1 ? pattern.pushCaptures([], true) : pattern.capture(0);
    });
  };
}

/** Searching a string up to this length costs no fuel (the VM's budget of work). */
const MAX_UNCHARGED_LENGTH = 64;

/** Converts the `init` argument to a 0-based position, clamped to the subject. */
function startPosition(init: LuaValue, length: number): number {
  const position = checkInteger(3, init);
  if (position > 0) return Math.min(position - 1, length);
  return position === 0 ? 0 : Math.max(0, length + position);
}

/** Whether a pattern contains special characters. Like C's `strpbrk`, this stops at the first NUL. */
function hasSpecials(text: string): boolean {
  const special = text.search(SPECIAL_CHARACTERS);
  if (special < 0) return false;
  const nul = text.indexOf('\0');
  return nul < 0 || special < nul;
}
