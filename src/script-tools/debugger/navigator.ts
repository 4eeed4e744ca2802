/**
 * Moves through a script's execution, forwards and backwards: step into, over and out, and continue to a breakpoint or
 * a watched change.
 */

import type { Debuggee, LineEvent } from '../../embedded/scripting/debugger/debuggee.ts';
import { stripPosition } from '../../embedded/scripting/debugger/evaluate.ts';
import { callStackOf } from '../../embedded/scripting/debugger/stack.ts';
import { isTruthy } from '../../vm/index.ts';
import type { ActiveCall } from '../../vm/trace/active-call.ts';
import type { Expression } from './expression.ts';
import { type ChangeTracker, evaluateAt, Watches, type WritePredicate } from './watch.ts';

/** Chunk names of scripts and libraries. Any other chunk comes from `loadstring`. */
const USER_CHUNKS: ReadonlySet<string> = new Set(['user_script', 'user_function']);

/** The script is paused after running this long. The clock is checked every `LINES_PER_CLOCK_CHECK` lines. */
const MAX_UNPAUSED_RUN_MS = 5000;
const LINES_PER_CLOCK_CHECK = 1024;
/** Length of a time slice, after which the caller may interrupt the script. */
const SLICE_MS = 50;

/** Step into, step over, step out, or continue (`on`). */
export type StepKind = 'into' | 'over' | 'out' | 'on';
export type Direction = 'forward' | 'back';

/**
 * Why a script paused before a step or continue command had completed. Code should read `kind`; `text` is only for
 * display.
 */
export interface StopReason {
  /**
   * `watch` means that a watched value or key changed. `entry` means that stepping backwards reached the first line.
   */
  readonly kind: 'breakpoint' | 'watch' | 'pause' | 'entry';
  readonly text: string;
}

export const STOPPED_AT_BREAKPOINT: StopReason = { kind: 'breakpoint', text: 'breakpoint' };
export const INTERRUPTED: StopReason = { kind: 'pause', text: 'interrupted' };
const STOPPED_AT_FIRST_LINE: StopReason = { kind: 'entry', text: 'reached the first line' };
const TIMED_OUT: StopReason = {
  kind: 'pause',
  text: `still running after ${MAX_UNPAUSED_RUN_MS / 1000} s, possibly an infinite loop`,
};

export class Navigator {
  readonly #debuggee: Debuggee;
  readonly #clock: () => number;
  /** Maps each line with a breakpoint to its condition, or to undefined if the breakpoint is unconditional. */
  readonly breakpoints = new Map<number, Expression | undefined>();
  readonly watches: Watches;
  /** Moves forward end at this step, so that they stay within the part of an endless script that has been run. */
  lastStep = Number.POSITIVE_INFINITY;

  constructor(debuggee: Debuggee, isWrite: WritePredicate, clock: () => number) {
    this.#debuggee = debuggee;
    this.#clock = clock;
    this.watches = new Watches(debuggee, isWrite);
  }

  /**
   * Returns an ID for the stack frame at `level`, where 0 is the innermost frame. The ID is the number of the step at
   * which the frame was entered, so it stays the same when the script is replayed.
   */
  frameIdAt(level: number): number {
    const call = callStackOf(this.#debuggee.pausedAt?.call)[level];
    return call === undefined ? 1 : this.#debuggee.frameEntryStepOf(call);
  }

  /** Whether the script is paused at a breakpoint. */
  get isAtBreakpoint(): boolean {
    const { pausedAt } = this.#debuggee;
    return pausedAt !== undefined && this.#stopReasonAt(pausedAt, []) !== undefined;
  }

  /**
   * Steps or continues, forwards or backwards. Returns why the script paused early, or undefined if it reached its
   * destination.
   */
  move(move: StepKind, direction: Direction): StopReason | undefined {
    if (direction === 'back') return this.#moveBack(move);
    const slices = this.moveForwardInSlices(move);
    let slice = slices.next();
    while (slice.done !== true) slice = slices.next();
    return slice.value;
  }

  /**
   * Moves forward in time slices. The script is paused between slices, and stays there if the caller stops iterating. A
   * numeric goal is a step number; breakpoints and watches are ignored on the way to it.
   */
  *moveForwardInSlices(goal: StepKind | number): Generator<undefined, StopReason | undefined> {
    const isFar = typeof goal === 'number';
    const isEnd = isFar ? ({ step }: LineEvent) => step >= goal : this.#pausePredicateFor(goal);
    let trackers = this.watches.createTrackers(this.#debuggee.pausedAt);
    const sinceMs = this.#clock();
    let sliceMs = sinceMs;
    let reason: StopReason | undefined;
    for (let isPaused = true; isPaused;) {
      isPaused = false;
      this.#debuggee.resumeUntil((event) => {
        isPaused = false;
        if (!USER_CHUNKS.has(event.chunkName)) return false;
        reason = isFar ? undefined : this.#stopReasonAt(event, trackers);
        if (reason !== undefined || isEnd(event) || event.step >= this.lastStep) return true;
        if (event.step % LINES_PER_CLOCK_CHECK !== 0) return false;
        const nowMs = this.#clock();
        if (nowMs - sinceMs >= MAX_UNPAUSED_RUN_MS) reason = TIMED_OUT;
        else isPaused = nowMs - sliceMs >= SLICE_MS;
        return isPaused || reason !== undefined;
      });
      if (!isPaused) continue;
      yield;
      // The user may have changed the watches between slices.
      trackers = this.watches.createTrackers(this.#debuggee.pausedAt);
      sliceMs = this.#clock();
    }
    return reason;
  }

  #moveBack(move: StepKind): StopReason | undefined {
    if (move === 'into') return this.#stepBack();
    const isEnd = this.#pausePredicateFor(move);
    const trackers = this.watches.createTrackers(undefined);
    let reason: StopReason | undefined;
    const step = this.#debuggee.findPreviousStep((event) => {
      if (!USER_CHUNKS.has(event.chunkName)) return false;
      const found = this.#stopReasonAt(event, trackers);
      if (found === undefined && !isEnd(event)) return false;
      reason = found;
      return true;
    });
    this.#debuggee.rewindTo(step ?? 1);
    return step === undefined ? STOPPED_AT_FIRST_LINE : reason;
  }

  /**
   * Goes back one line. Unlike other backward moves, this needs no search, because the previous line is simply the
   * previous step.
   */
  #stepBack(): StopReason | undefined {
    const debuggee = this.#debuggee;
    let step = debuggee.reply === undefined ? debuggee.step - 1 : debuggee.step;
    if (step < 1) return STOPPED_AT_FIRST_LINE;
    do debuggee.rewindTo(step--);
    while (step > 0 && !USER_CHUNKS.has(debuggee.pausedAt?.chunkName ?? ''));
    return undefined;
  }

  /**
   * Returns a predicate for the line where a step into, over or out should pause. Stack frames are identified by the
   * step number at which they were entered.
   */
  #pausePredicateFor(move: StepKind): (event: LineEvent) => boolean {
    if (move === 'into') return () => true;
    if (move === 'on') return () => false;
    const running = new Set<number>();
    const { pausedAt } = this.#debuggee;
    if (pausedAt === undefined) running.add(1);
    for (let call: ActiveCall | undefined = pausedAt?.call; call !== undefined; call = call.caller)
      if (move === 'over' || call !== pausedAt?.call) running.add(this.#debuggee.frameEntryStepOf(call));
    return ({ call }) => running.has(this.#debuggee.frameEntryStepOf(call));
  }

  #stopReasonAt(event: LineEvent, trackers: readonly ChangeTracker[]): StopReason | undefined {
    const changes = trackers.flatMap((tracker) => tracker(event) ?? []);
    if (changes.length > 0) return { kind: 'watch', text: changes.join(', ') };
    if (event.isBreakpointRequested) return { kind: 'breakpoint', text: 'redis.breakpoint()' };
    const condition = this.breakpoints.get(event.line);
    if (condition === undefined) return this.breakpoints.has(event.line) ? STOPPED_AT_BREAKPOINT : undefined;
    const result = evaluateAt(this.#debuggee, condition, event);
    // Stop if the condition throws. Otherwise the user would never find out why the breakpoint isn't hit.
    if ('error' in result)
      return {
        kind: 'breakpoint',
        text: `breakpoint, because its condition ${condition.text} failed: ${stripPosition(result.error)}`,
      };
    return isTruthy(result.value) ? { kind: 'breakpoint', text: `breakpoint, ${condition.text}` } : undefined;
  }
}
