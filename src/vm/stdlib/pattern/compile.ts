/**
 * Compiles any pattern to a backtracking matcher. Each pattern item becomes a closure that calls the next, and
 * alternatives are tried in the same order as in lstrlib.c. The matcher counts its steps, and a long search memoises
 * its failures (failure-memo.ts). Many patterns also have a faster RegExp (regexp.ts).
 */
import { raise } from '../../error/error.ts';
import type { CharSet } from './char-set.ts';
import type { FailureMemo } from './failure-memo.ts';
import type { Item, Quantifier } from './parse.ts';

/** Tries to match from a position of the subject. Returns the end of the match, or -1. */
type MatchStep = (at: number) => number;

/**
 * The subject and captures of a match in progress. Each pattern reuses a single instance. That is safe because no Lua
 * code runs during a match, so matches never overlap.
 */
export interface MatchState {
  subject: string;
  /** Start of each capture. */
  readonly starts: number[];
  /** End of each capture. */
  readonly ends: number[];
  /** Number of steps left before `refillSteps` must be called. */
  stepsLeft: number;
  /** Charges fuel for the steps taken, and grants more. May throw. */
  readonly refillSteps: () => void;
  /** Records failed match attempts so that they aren't repeated. Undefined until a search has taken many steps. */
  memo: FailureMemo | undefined;
}

/** Maximum number of pattern items. redis-server crashes with a stack overflow somewhere above 10,000. */
const MAX_PATTERN_ITEMS = 2000;

/** Makes the matcher of a parsed pattern. */
export function buildMatcher(items: readonly Item[], state: MatchState): MatchStep {
  let step: MatchStep = (at) => at;
  let nested = 0;
  for (let i = items.length - 1; i >= 0; i--) {
    const run = unquantifiedRun(items, i);
    step =
      run.length > 1
        ? unquantifiedRunStep(run, state, step)
        : buildStep({ item: items[i]!, itemIndex: i, state, next: step });
    i -= Math.max(0, run.length - 1);
    if (++nested > MAX_PATTERN_ITEMS) return () => raise('pattern too complex');
  }
  return step;
}

/** The run of consecutive unquantified items that ends at index `last`. */
function unquantifiedRun(items: readonly Item[], last: number): readonly SetItem[] {
  const run: SetItem[] = [];
  for (let i = last; i >= 0; i--) {
    const item = items[i];
    if (item?.kind !== 'set' || item.quantifier !== 'once') break;
    run.push(item);
  }
  return run.reverse();
}

/** Matches a run of unquantified items in a single step. */
function unquantifiedRunStep(run: readonly SetItem[], state: MatchState, next: MatchStep): MatchStep {
  if (run.every(({ singleByte }) => singleByte >= 0))
    return literalStep(run.map(({ singleByte }) => String.fromCharCode(singleByte)).join(''), state, next);
  const { length } = run;
  return (at) => {
    const { subject } = state;
    if (at + length > subject.length) return -1;
    for (let i = 0; i < length; i++) if (run[i]!.set[subject.charCodeAt(at + i)] !== 1) return -1;
    return next(at + length);
  };
}

function literalStep(run: string, state: MatchState, next: MatchStep): MatchStep {
  const length = run.length;
  return (at) => (state.subject.startsWith(run, at) ? next(at + length) : -1);
}

type SetItem = Extract<Item, { kind: 'set' }>;

/** The inputs for compiling one item. `itemIndex` is its index in the pattern, and `next` matches the rest. */
interface ItemContext {
  readonly item: Item;
  readonly itemIndex: number;
  readonly state: MatchState;
  readonly next: MatchStep;
}

function buildStep(link: ItemContext): MatchStep {
  const { item, state, next } = link;
  switch (item.kind) {
    case 'set':
      return STEP_BY_QUANTIFIER[item.quantifier]({ ...link, set: item.set });
    case 'open':
      return openCaptureStep(item.index, state, next);
    case 'close':
      return closeCaptureStep(item.index, state, next);
    case 'back':
      return item.isPosition ? () => -1 : backReferenceStep(item.index, state, next);
    case 'balance':
      return balanceStep(item, link);
    case 'frontier':
      return frontierStep(item.set, state, next);
    case 'end':
      return (at) => (at === state.subject.length ? at : -1);
    case 'fault':
      return () => raise(item.message);
    default:
      return item satisfies never;
  }
}

interface SetItemContext extends ItemContext {
  readonly set: CharSet;
}

const STEP_BY_QUANTIFIER: Readonly<Record<Quantifier, (link: SetItemContext) => MatchStep>> = {
  once:
    ({ set, state, next }) =>
    (at) =>
      at < state.subject.length && set[state.subject.charCodeAt(at)] === 1 ? next(at + 1) : -1,
  '?': (link) => (at) => matchOptional(link, at),
  '*': (link) => (at) => matchGreedy(link, at, 0),
  '+': (link) => (at) => matchGreedy(link, at, 1),
  '-': (link) => (at) => matchLazy(link, at),
};

function matchOptional({ set, itemIndex, state, next }: SetItemContext, at: number): number {
  const failed = state.memo?.failuresOf(itemIndex);
  if (failed?.[at] === 1) return -1;
  if (--state.stepsLeft < 0) state.refillSteps();
  if (at < state.subject.length && set[state.subject.charCodeAt(at)] === 1) {
    const end = next(at + 1);
    if (end >= 0) return end;
  }
  const end = next(at);
  if (end < 0 && failed !== undefined) failed[at] = 1;
  return end;
}

/** Greedy `*` and `+`: matches as many bytes as possible, then backtracks down to `min`, which is 0 or 1. */
function matchGreedy(link: SetItemContext, from: number, min: number): number {
  const { set, state, next } = link;
  if (state.memo !== undefined) return matchGreedyMemoized(link, state.memo, from, min);
  const subject = state.subject;
  const length = subject.length;
  let at = from;
  while (at < length && set[subject.charCodeAt(at)] === 1) at++;
  state.stepsLeft -= at - from + 1;
  if (state.stepsLeft < 0) state.refillSteps();
  for (; at >= from + min; at--) {
    const end = next(at);
    if (end >= 0) return end;
  }
  return -1;
}

/**
 * Greedy `*` and `+` with memoisation. If the repetition has already failed when starting from some position, every end
 * position beyond that one has been tried, so the scan stops there. If it fails now, it would also fail from every
 * position that it consumed, so all of them are marked.
 */
function matchGreedyMemoized(
  { set, itemIndex, state, next }: SetItemContext,
  memo: FailureMemo,
  from: number,
  min: number,
): number {
  const failed = memo.failuresOf(itemIndex);
  if (failed[from] === 1) return -1;
  const { subject } = state;
  let at = from;
  while (at < subject.length && set[subject.charCodeAt(at)] === 1 && failed[++at] !== 1);
  const stop = at;
  state.stepsLeft -= stop - from + 1;
  if (state.stepsLeft < 0) state.refillSteps();
  if (failed[stop] === 1) at += min - 1;
  for (; at >= from + min; at--) {
    const end = next(at);
    if (end >= 0) return end;
  }
  failed.fill(1, from, stop + 1);
  return -1;
}

/** Lazy `-`: matches as few bytes as possible, then extends one byte at a time. */
function matchLazy({ set, itemIndex, state, next }: SetItemContext, from: number): number {
  const { subject } = state;
  const failed = state.memo?.failuresOf(itemIndex);
  for (let at = from; ; at++) {
    if (failed?.[at] === 1) return recordFailure(failed, from, at);
    if (--state.stepsLeft < 0) state.refillSteps();
    const end = next(at);
    if (end >= 0) return end;
    if (at >= subject.length || set[subject.charCodeAt(at)] !== 1) return recordFailure(failed, from, at);
  }
}

function recordFailure(failed: Uint8Array | undefined, from: number, to: number): -1 {
  failed?.fill(1, from, to + 1);
  return -1;
}

/** Records the start of a capture. Backtracking needn't undo this, because every new attempt sets it again. */
function openCaptureStep(index: number, state: MatchState, next: MatchStep): MatchStep {
  return (at) => {
    state.starts[index] = at;
    return next(at);
  };
}

function closeCaptureStep(index: number, state: MatchState, next: MatchStep): MatchStep {
  return (at) => {
    state.ends[index] = at;
    return next(at);
  };
}

function backReferenceStep(index: number, state: MatchState, next: MatchStep): MatchStep {
  return (at) => {
    const text = state.subject.slice(state.starts[index], state.ends[index]);
    state.stepsLeft -= text.length + 1;
    if (state.stepsLeft < 0) state.refillSteps();
    return state.subject.startsWith(text, at) ? next(at + text.length) : -1;
  };
}

function balanceStep(
  { openByte: open, closeByte: close }: { openByte: number; closeByte: number },
  { itemIndex, state, next }: ItemContext,
): MatchStep {
  return (from) => {
    const subject = state.subject;
    if (from >= subject.length || subject.charCodeAt(from) !== open) return -1;
    const failed = state.memo?.failuresOf(itemIndex);
    if (failed?.[from] === 1) return -1;
    const after = balancedEnd(subject, from, { open, close });
    state.stepsLeft -= (after < 0 ? subject.length : after) - from;
    if (state.stepsLeft < 0) state.refillSteps();
    const end = after < 0 ? -1 : next(after);
    if (end < 0 && failed !== undefined) failed[from] = 1;
    return end;
  };
}

/** The position after the bracket that closes the one at `from`, or -1 if there is none. */
function balancedEnd(
  subject: string,
  from: number,
  { open, close }: { open: number; close: number },
): number {
  let depth = 1;
  for (let at = from + 1; at < subject.length; at++) {
    const code = subject.charCodeAt(at);
    if (code === close) {
      if (--depth === 0) return at + 1;
    } else if (code === open) depth++;
  }
  return -1;
}

/** `%f`. As in C Lua, the subject is treated as having a NUL before its start and after its end. */
function frontierStep(set: CharSet, state: MatchState, next: MatchStep): MatchStep {
  return (at) => {
    const subject = state.subject;
    const before = at === 0 ? 0 : subject.charCodeAt(at - 1);
    const after = at < subject.length ? subject.charCodeAt(at) : 0;
    return set[before] === 0 && set[after] === 1 ? next(at) : -1;
  };
}
