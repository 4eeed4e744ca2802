/**
 * Bounds the time that searches with one pattern take. A RegExp can't be interrupted, so it is only allowed when its
 * worst case is small. Our own matcher counts its steps, and gets a `FailureMemo` once a search has taken many. Both are
 * charged to the VM's fuel.
 */
import { raise } from '../../error/error.ts';
import type { MatchState } from './compile.ts';
import { longestRun, SearchCost } from './cost.ts';
import { FailureMemo } from './failure-memo.ts';
import type { Item } from './parse.ts';

/** Charges fuel. May throw to stop the script. */
export type FuelCharger = (units: number) => void;

/** If a RegExp search could take more steps than this (a few milliseconds), our matcher is used instead. */
const MAX_REGEXP_STEPS = 2 ** 22;
/** A RegExp search that can't exceed this many steps costs no fuel. */
const MAX_UNCHARGED_STEPS = 2 ** 13;
/**
 * One unit of fuel pays for 2^shift steps. There are separate shifts for a RegExp search, for the scan of the subject
 * that estimates a search's cost, and for our own matcher.
 */
const REGEXP_FUEL_SHIFT = 8;
const ESTIMATE_FUEL_SHIFT = 6;
const MATCHER_FUEL_SHIFT = 2;
/** The maximum subject length for a RegExp search. A longer subject could overflow V8's backtracking stack. */
const MAX_REGEXP_SUBJECT_LENGTH = 2 ** 20;

/** The matcher charges fuel every this many steps. */
const STEPS_PER_CHARGE = 4096;
/**
 * A search fails with "pattern too complex" once it exceeds its step limit. The limit is `BASE_STEP_LIMIT` (about a second)
 * plus `MAX_STEPS_PER_POSITION` × the number of pattern items × the subject's length.
 */
const BASE_STEP_LIMIT = 2 ** 25;
const MAX_STEPS_PER_POSITION = 8;

/** The subject lengths up to which a RegExp search costs no fuel (`maxUnchargedLength`), and is always fast enough (`maxSafeLength`). */
interface LengthLimits {
  readonly maxUnchargedLength: number;
  readonly maxSafeLength: number;
}

/** A pattern's cost model, built when its RegExp is first used. */
interface RegExpCostModel {
  readonly cost: SearchCost;
  readonly lengthLimits: Readonly<Record<'one' | 'all', LengthLimits>>;
}

export class SearchBudget {
  readonly #items: readonly Item[];
  readonly #chargeFuel: FuelCharger;
  #costModel: RegExpCostModel | undefined = undefined;
  /** The estimated steps per RegExp attempt, or 0 if the search is free. */
  #stepsPerAttempt = 0;
  /** A one-entry cache for `#estimateStepsPerAttempt`: the last subject and its result. */
  #estimatedSubject = '';
  #estimateCoversAllStarts = false;
  #estimatedSteps = 0;
  #worstCaseCacheKey = 0;
  #worstCaseSteps = 0;
  #stepsTaken = 0;

  constructor(items: readonly Item[], chargeFuel: FuelCharger) {
    this.#items = items;
    this.#chargeFuel = chargeFuel;
  }

  /** Whether a RegExp may search this subject from `starts` positions. Call `chargeRegExpSearch` after the search. */
  allowsRegExp(subject: string, starts: number): boolean {
    const { length } = subject;
    const { cost, lengthLimits } = (this.#costModel ??= buildCostModel(this.#items));
    const { maxUnchargedLength, maxSafeLength } = starts === 1 ? lengthLimits.one : lengthLimits.all;
    this.#stepsPerAttempt = 0;
    if (length <= maxUnchargedLength) return true;
    if (length > MAX_REGEXP_SUBJECT_LENGTH) return false;
    const price =
      length <= maxSafeLength
        ? this.#worstCaseStepsPerAttempt(cost, length, starts)
        : this.#estimateStepsPerAttempt(cost, subject, starts);
    if (starts * price > MAX_REGEXP_STEPS) return false;
    this.#stepsPerAttempt = price;
    return true;
  }

  /** Charges fuel for a RegExp search that tried `tried` positions and matched `matched` bytes. */
  chargeRegExpSearch(tried: number, matched: number): void {
    const steps = this.#stepsPerAttempt === 0 ? 0 : this.#stepsPerAttempt * tried + matched;
    if (steps > 0) this.#chargeFuel(steps >>> REGEXP_FUEL_SHIFT);
  }

  /**
   * Returns the worst-case number of steps for one match attempt, assuming that every repetition spans the whole
   * subject. The result is cached, because `gsub` needs it again for each match.
   */
  #worstCaseStepsPerAttempt(cost: SearchCost, length: number, starts: number): number {
    const key = starts > 1 ? length : -length;
    if (key !== this.#worstCaseCacheKey) this.#worstCaseSteps = cost.stepsPerAttempt(starts, () => length);
    this.#worstCaseCacheKey = key;
    return this.#worstCaseSteps;
  }

  /** Estimates the steps per attempt from the subject's actual contents. */
  #estimateStepsPerAttempt(cost: SearchCost, subject: string, starts: number): number {
    const isKnown = subject === this.#estimatedSubject && starts > 1 === this.#estimateCoversAllStarts;
    // Store the subject even if it equals the cached one, so that the next comparison is by pointer. V8 compares two
    // equal copies of a string byte by byte.
    this.#estimatedSubject = subject;
    if (isKnown) return this.#estimatedSteps;
    this.#chargeFuel(subject.length >> ESTIMATE_FUEL_SHIFT);
    this.#estimateCoversAllStarts = starts > 1;
    this.#estimatedSteps = cost.stepsPerAttempt(starts, (set) => longestRun(set, subject));
    return this.#estimatedSteps;
  }

  /** Drops the reference to the subject. */
  releaseSubject(): void {
    this.#estimatedSubject = '';
  }

  /** Call this before each search with our matcher. */
  beginSearch(state: MatchState, subject: string): void {
    if (state.memo !== undefined && state.subject !== subject) state.memo = undefined;
    state.subject = subject;
    state.stepsLeft = STEPS_PER_CHARGE;
    this.#stepsTaken = 0;
  }

  /** Called when the matcher has used up its steps. Grants more, or raises an error. */
  refillSteps(state: MatchState): void {
    // A memo cannot be used with back references, because then a match depends on earlier items.
    const items = this.#items.some(({ kind }) => kind === 'back') ? 0 : this.#items.length;
    state.stepsLeft = STEPS_PER_CHARGE;
    this.#stepsTaken += STEPS_PER_CHARGE;
    const places = Math.max(1, items) * state.subject.length;
    if (this.#stepsTaken > BASE_STEP_LIMIT + MAX_STEPS_PER_POSITION * places) raise('pattern too complex');
    if (state.memo === undefined && items > 0 && FailureMemo.fitsMemoryLimit(items, state.subject))
      state.memo = new FailureMemo(items, state.subject);
    this.#chargeFuel(STEPS_PER_CHARGE >> MATCHER_FUEL_SHIFT);
  }
}

function buildCostModel(items: readonly Item[]): RegExpCostModel {
  const cost = new SearchCost(items);
  return {
    cost,
    lengthLimits: { one: computeLengthLimits(cost, 'one'), all: computeLengthLimits(cost, 'all') },
  };
}

function computeLengthLimits(cost: SearchCost, places: 'one' | 'all'): LengthLimits {
  return {
    maxUnchargedLength: cost.maxSubjectLengthWithin(MAX_UNCHARGED_STEPS, places),
    maxSafeLength: cost.maxSubjectLengthWithin(MAX_REGEXP_STEPS, places),
  };
}
