/**
 * string.gsub (lstrlib.c str_gsub), with a string, a table or a function as the replacement.
 */
import { checkHeapRoom } from '../../../base/memory/heap.ts';
import { badArgument, raise } from '../../error/error.ts';
import { checkInteger, checkString } from '../../runtime/argument.ts';
import type { DualFormBuiltin, LuaHost } from '../../runtime/builtin.ts';
import { indexGenerator } from '../../runtime/generator-metamethod.ts';
import { flatten } from '../../value/cons-string.ts';
import { numberToString } from '../../value/number.ts';
import {
  firstResult,
  isTruthy,
  type LuaGenerator,
  LuaTable,
  type LuaValue,
  typeName,
} from '../../value/value.ts';
import type { Pattern } from '../pattern/pattern.ts';
import type { PatternCache } from '../pattern/pattern-cache.ts';

/** `gsub(s, pattern, replacement, max)` */
export function makeGsub(host: LuaHost, cache: PatternCache): DualFormBuiltin {
  const templates = new TemplateCache();
  return {
    plain(...args) {
      const replaced = replacePlain(host, args);
      if (replaced !== undefined) return replaced;
      const run = new Substitution(host, cache, args);
      const replacement = args[2];
      if (run.tryReplaceWithString(replacement, templates)) return run.results();
      while (run.findNextMatch()) {
        run.appendReplacement(
          typeof replacement === 'function'
            ? firstResult(host.call(replacement, ...run.captures()))
            : host.index(replacement, run.lookupKey()),
        );
      }
      return run.results();
    },
    *generator(...args): LuaGenerator {
      const run = new Substitution(host, cache, args);
      const replacement = args[2];
      if (run.tryReplaceWithString(replacement, templates)) return run.results();
      while (run.findNextMatch()) {
        run.appendReplacement(
          typeof replacement === 'function'
            ? firstResult(yield* host.callGenerator(replacement, ...run.captures()))
            : yield* indexGenerator(host, replacement, run.lookupKey()),
        );
      }
      return run.results();
    },
  };
}

/** Longer subjects go through `Substitution`, which charges fuel for them. */
const MAX_FAST_PATH_LENGTH = 256;
const SPECIAL_CHARACTERS = /[\^$*+?.()[\]%\0-]/;

/**
 * Fast path for replacing a literal string with a literal string, with no limit. Returns undefined in all other cases.
 */
function replacePlain(host: LuaHost, args: readonly LuaValue[]): readonly LuaValue[] | undefined {
  const [subject, pattern, replacement] = args;
  if (typeof subject !== 'string' || typeof pattern !== 'string' || typeof replacement !== 'string')
    return undefined;
  if (args[3] !== undefined || pattern === '' || subject.length > MAX_FAST_PATH_LENGTH) return undefined;
  if (replacement.includes('%') || SPECIAL_CHARACTERS.test(pattern)) return undefined;
  let count = 0;
  let out = '';
  let copied = 0;
  for (let at = subject.indexOf(pattern); at >= 0; at = subject.indexOf(pattern, copied)) {
    count++;
    out += subject.slice(copied, at) + replacement;
    copied = at + pattern.length;
  }
  return [count === 0 ? subject : host.trackConcatResult(out + subject.slice(copied)), count];
}

/** Fuel cost of each replacement, in addition to the search. */
const MATCH_FUEL = 4;
/**
 * The output is flattened after this many matches or bytes, because V8's ropes take much more memory (see
 * value/cons-string.ts).
 */
const MATCHES_PER_FLUSH = 256;
const BYTES_PER_FLUSH = 1 << 16;

/**
 * The state of one `gsub` call. None of it is kept in the `Pattern`, because a replacement function may use the same
 * pattern.
 */
class Substitution {
  readonly #host: LuaHost;
  readonly #subject: string;
  readonly #pattern: Pattern;
  readonly #isAnchored: boolean;
  readonly #maxReplacements: number;
  #matchCount = 0;
  /** The subject has been copied or replaced up to this position. */
  #copiedUpTo = 0;
  /** Where the next search starts. Past the end of the subject once there is nothing left to search. */
  #searchFrom = 0;
  #matchStart = 0;
  #matchEnd = 0;
  #flattenedOutput = '';
  /**
   * The end of the output, which hasn't been flattened yet and may still be a V8 rope, and the number of matches in
   * that part.
   */
  #pendingOutput = '';
  #pendingMatchCount = 0;

  constructor(host: LuaHost, cache: PatternCache, args: readonly LuaValue[]) {
    this.#host = host;
    this.#subject = checkString(1, args[0], args.length);
    const text = checkString(2, args[1], args.length);
    this.#maxReplacements = args[3] === undefined ? this.#subject.length + 1 : checkInteger(4, args[3]) | 0;
    const kind = args[2];
    if (
      typeof kind !== 'string' &&
      typeof kind !== 'number' &&
      typeof kind !== 'function' &&
      !(kind instanceof LuaTable)
    )
      badArgument(3, 'string/function/table expected');
    host.chargeFuel(this.#subject.length >> 4);
    this.#isAnchored = text.charCodeAt(0) === 94;
    this.#pattern = cache.get(text, this.#isAnchored);
  }

  /** Finds the next match. */
  findNextMatch(): boolean {
    if (this.#matchCount >= this.#maxReplacements || this.#searchFrom > this.#subject.length) return false;
    const isFound = this.#isAnchored
      ? this.#matchCount === 0 && this.#pattern.matchAt(this.#subject, 0)
      : this.#pattern.search(this.#subject, this.#searchFrom);
    if (!isFound) return false;
    this.#matchCount++;
    this.#matchStart = this.#pattern.start;
    this.#matchEnd = this.#pattern.end;
    this.#searchFrom = this.#matchEnd > this.#matchStart ? this.#matchEnd : this.#matchEnd + 1;
    return true;
  }

  /** Returns the arguments to pass for the current match, when the replacement is a function. */
  captures(): LuaValue[] {
    return this.#pattern.pushCaptures([], true);
  }

  /** Returns the key to look up for the current match, when the replacement is a table. */
  lookupKey(): LuaValue {
    return this.#pattern.capture(0);
  }

  /** Appends the text before the match, then the replacement. If the replacement is nil or false, the match is kept. */
  appendReplacement(replacement: LuaValue): void {
    if (typeof replacement === 'string') this.#write(replacement);
    else if (typeof replacement === 'number') this.#write(numberToString(replacement));
    else if (isTruthy(replacement)) raise(`invalid replacement value (a ${typeName(replacement)})`);
  }

  /** Performs the whole `gsub` if the replacement is a string or number. Otherwise returns false. */
  tryReplaceWithString(replacement: LuaValue, templates: TemplateCache): boolean {
    if (typeof replacement !== 'string' && typeof replacement !== 'number') return false;
    const text = typeof replacement === 'string' ? replacement : numberToString(replacement);
    if (!text.includes('%')) while (this.findNextMatch()) this.#write(text);
    else {
      const pieces = templates.fragmentsOf(text);
      const regexp = this.#isAnchored ? undefined : this.#pattern.globalRegExpFor(this.#subject, pieces);
      if (regexp !== undefined) this.#replaceMatches(regexp, pieces);
      else while (this.findNextMatch()) this.#write(this.#expandTemplate(pieces));
    }
    return true;
  }

  /**
   * Fast path for a replacement string. It skips the bookkeeping that `findNextMatch` does for each match, which accounts for
   * a fifth of the running time.
   */
  #replaceMatches(regexp: RegExp, pieces: readonly (string | number)[]): void {
    let tried = 0;
    for (regexp.lastIndex = 0; this.#matchCount < this.#maxReplacements; this.#matchCount++) {
      const found = regexp.exec(this.#subject);
      tried += (found?.index ?? this.#subject.length) - this.#matchEnd + 1;
      if (found === null) break;
      this.#matchStart = found.index;
      this.#matchEnd = regexp.lastIndex;
      if (this.#matchEnd === this.#matchStart) regexp.lastIndex++;
      let text = '';
      for (const piece of pieces) text += typeof piece === 'string' ? piece : found[piece];
      this.#write(text);
    }
    this.#pattern.chargeForAttempts(tried);
  }

  results(): readonly LuaValue[] {
    this.#host.chargeFuel(this.#pendingMatchCount * MATCH_FUEL);
    const length =
      this.#flattenedOutput.length + this.#pendingOutput.length + this.#subject.length - this.#copiedUpTo;
    checkHeapRoom(length);
    return [
      this.#host.trackConcatResult(
        this.#flattenedOutput + this.#pendingOutput + this.#subject.slice(this.#copiedUpTo),
      ),
      this.#matchCount,
    ];
  }

  #write(text: string): void {
    this.#pendingOutput += this.#subject.slice(this.#copiedUpTo, this.#matchStart) + text;
    this.#copiedUpTo = this.#matchEnd;
    if (++this.#pendingMatchCount >= MATCHES_PER_FLUSH || this.#pendingOutput.length > BYTES_PER_FLUSH)
      this.#flushPendingOutput();
  }

  #flushPendingOutput(): void {
    this.#host.chargeFuel(this.#pendingMatchCount * MATCH_FUEL + (this.#pendingOutput.length >> 4));
    this.#flattenedOutput += flatten(this.#pendingOutput);
    this.#pendingOutput = '';
    this.#pendingMatchCount = 0;
  }

  #expandTemplate(pieces: readonly (string | number)[]): string {
    let text = '';
    for (const piece of pieces) {
      if (typeof piece === 'string') text += piece;
      else if (piece === 0) text += this.#pattern.matchedText();
      else text += textOf(this.#pattern.capture(piece - 1));
    }
    return text;
  }
}

/** Caches the last parsed replacement string, because loops often reuse it. */
class TemplateCache {
  #text = '';
  #fragments: readonly (string | number)[] = [];

  fragmentsOf(text: string): readonly (string | number)[] {
    if (text !== this.#text) {
      this.#fragments = parseTemplate(text);
      this.#text = text;
    }
    return this.#fragments;
  }
}

function textOf(capture: LuaValue): string {
  return typeof capture === 'number' ? numberToString(capture) : (capture as string);
}

/**
 * Splits a replacement string into literal text and capture numbers (0 is the whole match). As in C Lua, a trailing `%`
 * adds a NUL.
 */
function parseTemplate(text: string): (string | number)[] {
  const pieces: (string | number)[] = [];
  let plain = '';
  for (let i = 0; i < text.length; i++) {
    const char = text[i]!;
    if (char !== '%') {
      plain += char;
      continue;
    }
    const next = text[++i] ?? '\0';
    if (next < '0' || next > '9') plain += next;
    else {
      pieces.push(plain, Number(next));
      plain = '';
    }
  }
  pieces.push(plain);
  return pieces.filter((piece) => piece !== '');
}
