/**
 * SearchBudget: limits the time of searches with one pattern. It decides when a RegExp may be used, which cannot be
 * stopped while it runs; and it counts the steps of our own matcher. Both use fuel of the VM. A search that takes many
 * steps gets a Memo, which makes it faster.
 */
import { raise } from '../../error/error.ts';
import type { MatchState } from './compile.ts';
import { longestRun, SearchCost } from './cost.ts';
import { Memo } from './memo.ts';
import type { Item } from './parse.ts';

/** Uses fuel. May throw, to stop the script. */
export type Charge = (units: number) => void;

/** If a search may take more steps than this with a RegExp (some ms), our matcher is used instead. */
const MAX_REGEXP_STEPS = 2 ** 22;
/** A RegExp search that cannot take more steps uses no fuel. */
const FREE_STEPS = 2 ** 13;
/**
 * How many steps cost one unit of fuel, as a power of two: of a RegExp, of reading the subject for an estimate, of our
 * matcher.
 */
const REGEXP_SHIFT = 8;
const ESTIMATE_SHIFT = 6;
const MATCHER_SHIFT = 2;
/** For longer subjects, V8's stack for backtracking may not be enough. */
const MAX_REGEXP_SUBJECT = 2 ** 20;

/** The matcher reports its steps after this many. */
const CHUNK = 4096;
/**
 * A search ends with an error after this many steps (about a second), plus some for each item of the pattern and byte
 * of the subject.
 */
const MAX_STEPS = 2 ** 25;
const MAX_STEPS_A_PLACE = 8;

/** Up to which length of the subject a RegExp uses no fuel, and up to which it is always fast enough. */
interface Lengths {
  readonly free: number;
  readonly safe: number;
}

/** The estimate for a pattern; made when its RegExp is first used. */
interface Estimate {
  readonly cost: SearchCost;
  readonly lengths: Readonly<Record<'one' | 'all', Lengths>>;
}

export class SearchBudget {
  readonly #items: readonly Item[];
  readonly #charge: Charge;
  #estimate: Estimate | undefined = undefined;
  /** The steps of one attempt of the RegExp; 0 if it uses no fuel. */
  #price = 0;
  /** The last subject for which an estimate was made, and the result. */
  #estimatedSubject = '';
  #isEstimatedForAll = false;
  #estimatedPrice = 0;
  #worstCaseKey = 0;
  #worstCasePrice = 0;
  #taken = 0;

  constructor(items: readonly Item[], charge: Charge) {
    this.#items = items;
    this.#charge = charge;
  }

  /** Whether a RegExp may search this subject from this many positions. Call `settle` after the search. */
  allowsRegExp(subject: string, starts: number): boolean {
    const { length } = subject;
    const { cost, lengths } = (this.#estimate ??= estimateOf(this.#items));
    const { free, safe } = starts === 1 ? lengths.one : lengths.all;
    this.#price = 0;
    if (length <= free) return true;
    if (length > MAX_REGEXP_SUBJECT) return false;
    const price =
      length <= safe ? this.#worstCase(cost, length, starts) : this.#estimateFor(cost, subject, starts);
    if (starts * price > MAX_REGEXP_STEPS) return false;
    this.#price = price;
    return true;
  }

  /** Uses fuel for a search of the RegExp, which has tried and matched this much. */
  settle(tried: number, matched: number): void {
    const steps = this.#price === 0 ? 0 : this.#price * tried + matched;
    if (steps > 0) this.#charge(steps >>> REGEXP_SHIFT);
  }

  /** The steps of an attempt if every run is as long as the subject. Cached, because gsub asks again for each match. */
  #worstCase(cost: SearchCost, length: number, starts: number): number {
    const key = starts > 1 ? length : -length;
    if (key !== this.#worstCaseKey) this.#worstCasePrice = cost.aStart(starts, () => length);
    this.#worstCaseKey = key;
    return this.#worstCasePrice;
  }

  /** Estimates the steps of an attempt from the actual bytes of the subject. */
  #estimateFor(cost: SearchCost, subject: string, starts: number): number {
    const isKnown = subject === this.#estimatedSubject && starts > 1 === this.#isEstimatedForAll;
    // Keeps the same string object, with which the next comparison is fast; other equal ones are compared byte by byte.
    this.#estimatedSubject = subject;
    if (isKnown) return this.#estimatedPrice;
    this.#charge(subject.length >> ESTIMATE_SHIFT);
    this.#isEstimatedForAll = starts > 1;
    this.#estimatedPrice = cost.aStart(starts, (set) => longestRun(set, subject));
    return this.#estimatedPrice;
  }

  /** Drops the reference to the subject. */
  release(): void {
    this.#estimatedSubject = '';
  }

  /** To be called before a search of the matcher. */
  begin(state: MatchState, subject: string): void {
    if (state.memo !== undefined && state.subject !== subject) state.memo = undefined;
    state.subject = subject;
    state.steps = CHUNK;
    this.#taken = 0;
  }

  /** Called when the matcher has used its steps: gives it more, or raises an error. */
  spend(state: MatchState): void {
    // A memo cannot be used with back references, because then a match depends on earlier items.
    const items = this.#items.some(({ kind }) => kind === 'back') ? 0 : this.#items.length;
    state.steps = CHUNK;
    this.#taken += CHUNK;
    const places = Math.max(1, items) * state.subject.length;
    if (this.#taken > MAX_STEPS + MAX_STEPS_A_PLACE * places) raise('pattern too complex');
    if (state.memo === undefined && items > 0 && Memo.isAffordable(items, state.subject))
      state.memo = new Memo(items, state.subject);
    this.#charge(CHUNK >> MATCHER_SHIFT);
  }
}

function estimateOf(items: readonly Item[]): Estimate {
  const cost = new SearchCost(items);
  return { cost, lengths: { one: lengthsOf(cost, 'one'), all: lengthsOf(cost, 'all') } };
}

function lengthsOf(cost: SearchCost, places: 'one' | 'all'): Lengths {
  return {
    free: cost.lengthWithin(FREE_STEPS, places),
    safe: cost.lengthWithin(MAX_REGEXP_STEPS, places),
  };
}
