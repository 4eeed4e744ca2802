/**
 * A compiled pattern. Its first uses go through our own matcher. After that it uses a RegExp, provided that an
 * equivalent one exists and the search can't take long.
 */
import { raise } from '../../error/error.ts';
import { detachSubstring } from '../../runtime/long-string.ts';
import type { LuaValue } from '../../value/value.ts';
import { buildMatcher, type MatchState } from './compile.ts';
import { startsWithWildcard } from './cost.ts';
import { type CaptureKind, type Item, type ParsedPattern, parsePattern } from './parse.ts';
import { regexpSource } from './regexp.ts';
import { type FuelCharger, SearchBudget } from './search-budget.ts';

/** A RegExp is only created after this many uses, because compiling it takes time. */
const USES_BEFORE_REGEXP = 2;

/**
 * Recognises a pattern that is a single class, optionally with `+` and optionally captured, such as `%w+`, `([^,]+)` or
 * `%s`.
 */
function findSingleClass(items: readonly Item[]): SingleClass | undefined {
  const inside = items.length === 3 && items[0]?.kind === 'open' && items[2]?.kind === 'close';
  const item = items[inside ? 1 : 0];
  if ((items.length !== 1 && !inside) || item?.kind !== 'set') return undefined;
  return item.quantifier === 'once' || item.quantifier === '+' ? item : undefined;
}

type SingleClass = Extract<Item, { kind: 'set' }>;

/** A pattern without its `^` anchor. `start`, `end` and the captures describe the last match. */
export class Pattern {
  /** The 0-based start of the last match. */
  start = 0;
  /** The position after the last match. */
  end = 0;
  readonly #captureKinds: readonly CaptureKind[];
  readonly #state: MatchState;
  readonly #matcher: (at: number) => number;
  readonly #parsed: ParsedPattern;
  readonly #budget: SearchBudget;
  /** Whether the pattern starts with `.*` or similar. Computed on the first search. */
  #startsWithWildcard: boolean | undefined = undefined;
  /**
   * Set if the pattern is a single character class, such as `[^,]+`, which scripts use to split strings. For these
   * patterns, a loop over the bytes finds each match twice as fast as a RegExp.
   */
  readonly #singleClass: SingleClass | undefined;
  #useCount = 0;
  #searchRegExp: RegExp | undefined;
  #stickyRegExp: RegExp | undefined;
  /** The RegExp's match, or undefined if our matcher made the last match. */
  #regExpMatch: RegExpExecArray | undefined;

  constructor(text: string, chargeFuel: FuelCharger = () => {}) {
    this.#parsed = parsePattern(text);
    this.#captureKinds = this.#parsed.captures;
    const { items } = this.#parsed;
    this.#budget = new SearchBudget(items, chargeFuel);
    this.#singleClass = this.#captureKinds[0] === 'position' ? undefined : findSingleClass(items);
    this.#state = {
      subject: '',
      starts: this.#captureKinds.map(() => 0),
      ends: this.#captureKinds.map(() => 0),
      stepsLeft: 0,
      refillSteps: () => this.#budget.refillSteps(this.#state),
      memo: undefined,
    };
    this.#matcher = buildMatcher(items, this.#state);
  }

  get captureCount(): number {
    return this.#captureKinds.length;
  }

  /** Finds the first match at `from` or later. */
  search(subject: string, from: number): boolean {
    if (this.#singleClass !== undefined) return this.#findClass(this.#singleClass, subject, from);
    if ((this.#startsWithWildcard ??= startsWithWildcard(this.#parsed.items)))
      return this.matchAt(subject, from);
    if (++this.#useCount > USES_BEFORE_REGEXP) {
      if (this.#useCount === USES_BEFORE_REGEXP + 1) this.#compileRegExps();
      if (this.#searchRegExp !== undefined && this.#budget.allowsRegExp(subject, subject.length - from + 1))
        return this.#execRegExp(this.#searchRegExp, subject, from);
    }
    this.#regExpMatch = undefined;
    const state = this.#state;
    this.#budget.beginSearch(state, subject);
    for (let at = from; at <= subject.length; at++) {
      if (--state.stepsLeft < 0) state.refillSteps();
      const end = this.#matcher(at);
      if (end >= 0) return this.#recordMatch(at, end);
    }
    return false;
  }

  /**
   * Returns a global RegExp for finding every match in `subject`. Call `chargeForAttempts` after using it. Returns
   * undefined if a RegExp can't be used, or if `template` refers to a capture that the pattern doesn't have.
   */
  globalRegExpFor(subject: string, template: readonly (string | number)[]): RegExp | undefined {
    if (this.#searchRegExp === undefined) return undefined;
    if (template.some((piece) => typeof piece === 'number' && piece > this.#captureKinds.length))
      return undefined;
    return this.#budget.allowsRegExp(subject, subject.length + 1) ? this.#searchRegExp : undefined;
  }

  chargeForAttempts(count: number): void {
    this.#budget.chargeRegExpSearch(count, 0);
  }

  /** Matches only at position `at`. */
  matchAt(subject: string, at: number): boolean {
    if (++this.#useCount > USES_BEFORE_REGEXP) {
      if (this.#useCount === USES_BEFORE_REGEXP + 1) this.#compileRegExps();
      if (this.#stickyRegExp !== undefined && this.#budget.allowsRegExp(subject, 1))
        return this.#execRegExp(this.#stickyRegExp, subject, at);
    }
    this.#regExpMatch = undefined;
    this.#budget.beginSearch(this.#state, subject);
    const end = this.#matcher(at);
    return end >= 0 && this.#recordMatch(at, end);
  }

  /** Returns a capture by 0-based index. If the pattern has no captures, index 0 is the whole match. */
  capture(index: number): LuaValue {
    const kind = this.#captureKinds[index];
    if (kind === undefined) {
      if (index !== 0 || this.#captureKinds.length > 0) raise('invalid capture index');
      return this.matchedText();
    }
    const found = this.#regExpMatch;
    if (found !== undefined) return detachSubstring(found[index + 1]!, found.input.length);
    const { subject, starts, ends } = this.#state;
    if (kind === 'text') return detachSubstring(subject.slice(starts[index], ends[index]), subject.length);
    if (kind === 'unfinished') raise('unfinished capture');
    return starts[index]! + 1;
  }

  /** The text of the whole match. */
  matchedText(): string {
    const subject = this.#regExpMatch?.input ?? this.#state.subject;
    return detachSubstring(subject.slice(this.start, this.end), subject.length);
  }

  /** Appends all captures to `into`. If the pattern has none and `orWhole` is true, appends the whole match. */
  pushCaptures(into: LuaValue[], orWhole: boolean): LuaValue[] {
    const count = this.#captureKinds.length;
    if (count === 0 && orWhole) into.push(this.matchedText());
    for (let i = 0; i < count; i++) into.push(this.capture(i));
    return into;
  }

  /** Drops the references to the subject and the match. */
  releaseSubject(): void {
    this.#regExpMatch = undefined;
    this.#state.subject = '';
    this.#state.memo = undefined;
    this.#budget.releaseSubject();
  }

  #findClass({ set, quantifier }: SingleClass, subject: string, from: number): boolean {
    const { length } = subject;
    let start = from;
    while (start < length && set[subject.charCodeAt(start)] === 0) start++;
    if (start >= length) return false;
    let end = start + 1;
    if (quantifier === '+') while (end < length && set[subject.charCodeAt(end)] === 1) end++;
    this.#regExpMatch = undefined;
    this.#state.subject = subject;
    this.#state.starts[0] = start;
    this.#state.ends[0] = end;
    return this.#recordMatch(start, end);
  }

  #recordMatch(start: number, end: number): true {
    this.start = start;
    this.end = end;
    return true;
  }

  #execRegExp(regexp: RegExp, subject: string, from: number): boolean {
    regexp.lastIndex = from;
    const found = regexp.exec(subject);
    if (found === null) {
      this.#budget.chargeRegExpSearch(regexp.sticky ? 1 : subject.length - from + 1, 0);
      return false;
    }
    const { length } = found[0] as string;
    this.#budget.chargeRegExpSearch(found.index - from + 1, length);
    this.#regExpMatch = found;
    this.start = found.index;
    this.end = found.index + length;
    return true;
  }

  #compileRegExps(): void {
    const source = regexpSource(this.#parsed);
    if (source === undefined) return;
    this.#searchRegExp = new RegExp(source, 'g');
    this.#stickyRegExp = new RegExp(source, 'y');
  }
}
