/**
 * Computes an upper bound on the steps of a backtracking search. The bound depends on the pattern, and on how many
 * bytes its repetitions can match. A repetition needs no backtracking if the rest of the pattern can't start with a
 * byte that it matches, as in `%d*x`. Otherwise the matcher tries the rest of the pattern for every possible length of
 * the repetition.
 */
import { ANY, type CharSet } from './char-set.ts';
import type { Item } from './parse.ts';

/** Returns the most consecutive bytes that a repetition of this class can match. */
export type MaxRunLengthOf = (set: CharSet) => number;

type SetItem = Extract<Item, { kind: 'set' }>;

/**
 * One pattern item, classified by its cost. `one` costs a single step. `run` costs one step per byte that it repeats
 * over. `runs` may backtrack, so it incurs the cost of all following items for every possible length of the repetition.
 */
interface CostItem {
  readonly kind: 'one' | 'run' | 'runs';
  readonly set: CharSet;
  /** For a `run`, the steps that the following items take to reject one of its bytes. */
  readonly rejectionSteps: number;
}

export class SearchCost {
  /** The items, in reverse order. */
  readonly #items: readonly CostItem[];
  /**
   * Whether a search takes linear time: its match attempts from all start positions, taken together, scan the subject
   * only once.
   */
  readonly #isLinear: boolean;

  constructor(items: readonly Item[]) {
    this.#items = toCostItems(items);
    this.#isLinear = this.#items.every(({ kind }) => kind !== 'runs') && hasDisjointStart(items);
  }

  /** The total steps for attempts from `starts` positions. */
  totalSteps(starts: number, runLength: MaxRunLengthOf): number {
    return starts * this.stepsPerAttempt(starts, runLength);
  }

  /** The steps per attempt, given that there are `starts` attempts. */
  stepsPerAttempt(starts: number, runLength: MaxRunLengthOf): number {
    if (this.#isLinear && starts > 1) return this.#items.length + 2;
    let attempt = 1;
    for (const { kind, set, rejectionSteps } of this.#items) {
      const run = kind === 'one' ? 0 : runLength(set);
      attempt = kind === 'runs' ? (run + 1) * (attempt + 1) : attempt + run * (1 + rejectionSteps) + 1;
    }
    return attempt;
  }

  /**
   * Returns the maximum subject length for which a search never exceeds `limit` steps. `places` says whether the search
   * tries one start position or all of them.
   */
  maxSubjectLengthWithin(limit: number, places: 'one' | 'all'): number {
    let low = 0;
    for (let step = 2 ** 20; step >= 1; step /= 2) {
      const length = low + step;
      if (this.totalSteps(places === 'one' ? 1 : length + 1, () => length) <= limit) low = length;
    }
    return low;
  }
}

/**
 * Whether a pattern starts with `.*` or similar. If such a pattern fails at one position, it fails at all later ones.
 */
export function startsWithWildcard(items: readonly Item[]): boolean {
  const first = firstNonCaptureItem(items);
  if (first?.kind !== 'set' || first.quantifier === 'once' || first.quantifier === '?') return false;
  return !first.set.includes(0) && items.every(({ kind }) => kind !== 'back');
}

function toCostItems(items: readonly Item[]): readonly CostItem[] {
  const parts: CostItem[] = [];
  let canFail = false;
  // The number of repetitions that the rest of the pattern enters before it fails on its first byte.
  let leadingRepetitions = 0;
  for (let i = items.length - 1; i >= 0; i--) {
    const item = items[i]!;
    if (item.kind !== 'set') {
      parts.push({ kind: item.kind === 'back' ? 'run' : 'one', set: ANY, rejectionSteps: 0 });
      canFail ||= item.kind !== 'open' && item.kind !== 'close';
    } else {
      const { set, quantifier } = item;
      const isUnambiguous = !canFail || cannotStartWith(set, items, i + 1);
      const kind = quantifier === 'once' ? 'one' : isUnambiguous ? 'run' : 'runs';
      parts.push({ kind, set, rejectionSteps: canFail ? leadingRepetitions : 0 });
      canFail ||= quantifier === 'once' || quantifier === '+';
      leadingRepetitions = quantifier === 'once' ? 0 : quantifier === '+' ? 1 : leadingRepetitions + 1;
    }
  }
  return parts;
}

/** Whether a match of the items from index `from` onwards can never start with a byte in `set`. */
function cannotStartWith(set: CharSet, items: readonly Item[], from: number): boolean {
  for (let i = from; i < items.length; i++) {
    const item = items[i]!;
    if (item.kind === 'end') return true;
    if (item.kind === 'open' || item.kind === 'close') continue;
    if (item.kind !== 'set' || setsOverlap(set, item.set)) return false;
    if (item.quantifier === 'once' || item.quantifier === '+') return true;
  }
  return true;
}

function setsOverlap(a: CharSet, b: CharSet): boolean {
  return a.some((flag, code) => flag === 1 && b[code] === 1);
}

/**
 * Whether the bytes that a match can start with are disjoint from the bytes that the pattern's repeated items (such as
 * `%d*`) accept.
 */
function hasDisjointStart(items: readonly Item[]): boolean {
  const first = firstNonCaptureItem(items);
  if (first?.kind !== 'set' || first.quantifier !== 'once') return false;
  const repeats = items.filter((item): item is SetItem => item.kind === 'set' && item.quantifier !== 'once');
  return repeats.every(({ set }) => !setsOverlap(set, first.set));
}

function firstNonCaptureItem(items: readonly Item[]): Item | undefined {
  return items.find(({ kind }) => kind !== 'open' && kind !== 'close');
}

/** The length of the longest run of bytes in `subject` that belong to `set`. */
export function longestRun(set: CharSet, subject: string): number {
  let longest = 0;
  let run = 0;
  for (let at = 0; at < subject.length; at++) {
    if (set[subject.charCodeAt(at)] !== 1) run = 0;
    else if (++run > longest) longest = run;
  }
  return longest;
}
