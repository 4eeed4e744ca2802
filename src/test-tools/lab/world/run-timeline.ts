/**
 * Drives a timeline on the real event loop. After each simulated event (a turn), all microtasks and ticks must run.
 * Node's internal `process._tickCallback` does that synchronously, so many turns fit into one event loop iteration (a
 * round). Without it, each turn takes its own round.
 */
import { RealWorld } from '../../../base/world.ts';
import { runBatchWithWatch } from './real-time-watch.ts';
import { isTimeoutError, runWithTimeout } from './time-limit.ts';
import type { Timeline } from './timeline.ts';

const REAL_WORLD = new RealWorld();
/**
 * The number of simulated events (turns) to run before yielding to the real event loop, so that the process stays
 * responsive.
 */
const TURNS_PER_BATCH = 512;
/**
 * Replaces TURNS_PER_BATCH when a time limit is set. The batches are larger because the limit is armed once per batch,
 * and arming it costs as much as running 50 simulated events.
 */
const TURNS_PER_TIMED_BATCH = 16_384;
/**
 * The real clock is read only once per this many simulated events, because one read costs a tenth as much as an event.
 */
const TURNS_PER_CLOCK_READ = 16;
/** The default depth of stack traces: enough to show where an error was thrown. */
const DEFAULT_STACK_TRACE_LIMIT = 1;
/**
 * Yield to the event loop after this fraction of the time limit, so that only a single very long event can reach the
 * limit.
 */
const BATCH_TIME_LIMIT_FRACTION = 0.02;

/** Node's function that runs all ticks and microtasks; internal, but unchanged since Node 11. */
function findTickCallback(): (() => void) | undefined {
  const { _tickCallback: drain } = process as unknown as { _tickCallback?: () => void };
  return typeof drain === 'function' ? () => drain.call(process) : undefined;
}

export interface RunTimelineOptions {
  readonly untilUs: number;
  /** Called after each simulated event. Return true to end the run early. */
  readonly shouldStop?: () => boolean;
  /** Runs each simulated event in its own event loop iteration, as if `process._tickCallback` didn't exist. */
  readonly usesEventLoop?: boolean;
  /**
   * Interrupts a simulated event after this much real time, and reports an error to the process that owns the event.
   * Requires `process._tickCallback`.
   */
  readonly eventTimeoutMs?: number;
  /**
   * The depth of stack traces during the run; 1 by default. It is low because errors are frequent, and histories don't
   * store their stacks. Capturing full stacks would take 10% of a run's time. Even one frame takes 5% with tidelock's
   * locks, which create an error whenever a lock ends.
   */
  readonly stackTraceLimit?: number;
}

/**
 * Runs the timeline until `untilUs`, or until `isRunFinished` returns true. Rejects with any uncaught error that has no
 * listener. Calls must not overlap, because all uncaught errors in the process are attributed to the running
 * simulation.
 */
export async function runTimeline(timeline: Timeline, options: RunTimelineOptions): Promise<void> {
  const stopCapture = captureErrors(timeline);
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = options.stackTraceLimit ?? DEFAULT_STACK_TRACE_LIMIT;
  try {
    await runBatches(timeline, options);
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
    stopCapture();
  }
}

function captureErrors(timeline: Timeline): () => void {
  const mayCapture = !process.hasUncaughtExceptionCaptureCallback();
  const blame = (error: unknown) => {
    timeline.isTurnInterruptedByError = true;
    // If the time limit fires between two events, no simulated process caused it, so ignore it.
    if (timeline.isInTurn || !isTimeoutError(error)) timeline.reportUncaughtError(error);
  };
  if (mayCapture) process.setUncaughtExceptionCaptureCallback(blame);
  const hosts = process.listeners('unhandledRejection');
  process.removeAllListeners('unhandledRejection');
  process.on('unhandledRejection', (reason) => timeline.reportUncaughtError(reason, 'unhandled-rejection'));
  return () => {
    if (mayCapture) process.setUncaughtExceptionCaptureCallback(null);
    process.removeAllListeners('unhandledRejection');
    for (const host of hosts) process.on('unhandledRejection', host);
  };
}

function runBatches(timeline: Timeline, options: RunTimelineOptions): Promise<void> {
  const inner = options.usesEventLoop === true ? undefined : findTickCallback();
  const { eventTimeoutMs } = options;
  return new Promise<void>((resolve) => {
    const round = () => {
      // Schedule the next batch of events first, because an error in a `nextTick` callback aborts this batch. That
      // error must reach Node uncaught, so that Node can unwind its own async context stack.
      const next = timeline.runWithoutOwner(() => setImmediate(round));
      let goesOn = true;
      const turns = () => {
        goesOn =
          inner === undefined ? runTurnOnEventLoop(timeline, options) : runTurns(timeline, options, inner);
      };
      runBatchWithWatch(
        eventTimeoutMs === undefined || inner === undefined
          ? turns
          : () => runWithTimeout(eventTimeoutMs, turns),
      );
      if (goesOn) return;
      clearImmediate(next);
      resolve();
    };
    setImmediate(round);
  }).then(() => {
    if (timeline.failure !== undefined) throw timeline.failure.error;
  });
}

/**
 * Runs a batch of simulated events (turns), and drains the microtask and `nextTick` queues after each one. Returns
 * false when the run is over.
 */
function runTurns(timeline: Timeline, options: RunTimelineOptions, drain: () => void): boolean {
  // An earlier turn may have thrown an error before all its microtasks had run.
  timeline.isTurnInterruptedByError = false;
  if (timeline.isInTurn) drain();
  timeline.endTurn();
  const { eventTimeoutMs } = options;
  const max = eventTimeoutMs === undefined ? TURNS_PER_BATCH : TURNS_PER_TIMED_BATCH;
  const untilMs =
    REAL_WORLD.monotonicMs() + (eventTimeoutMs ?? Number.POSITIVE_INFINITY) * BATCH_TIME_LIMIT_FRACTION;
  for (let i = 0; i < max; i++) {
    if (eventTimeoutMs !== undefined && i % TURNS_PER_CLOCK_READ === 0 && REAL_WORLD.monotonicMs() >= untilMs)
      return true;
    if (isRunFinished(timeline, options) || !timeline.runNextEvent(options.untilUs)) return false;
    if (!timeline.skipsMicrotaskDrain) drain();
    timeline.endTurn();
  }
  return true;
}

/**
 * Runs one simulated event (a turn), and leaves its microtasks and `nextTick` callbacks to the real event loop. Returns
 * false when the run is over.
 */
function runTurnOnEventLoop(timeline: Timeline, options: RunTimelineOptions): boolean {
  timeline.isTurnInterruptedByError = false;
  timeline.endTurn();
  return !isRunFinished(timeline, options) && timeline.runNextEvent(options.untilUs);
}

function isRunFinished(timeline: Timeline, options: RunTimelineOptions): boolean {
  return timeline.failure !== undefined || options.shouldStop?.() === true;
}
