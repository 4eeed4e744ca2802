/**
 * Stops a search before its test times out, even in the middle of a schedule. Otherwise it would keep the clock and the Redis
 * clients while the next test runs.
 *
 * The budget normally ends a search between two schedules. If it doesn't, the watchdog interrupts the schedule and gives the clock
 * back at once. The Redis clients stay redirected for a moment, so that the callers' remaining commands don't reach a real server.
 */
import { realClearTimeout, realSetTimeout } from '../../base/event-loop.ts';
import type { RunningTest } from './environment.ts';
import type { Budget } from './run/budget.ts';
import type { Sandbox } from './schedule/sandbox.ts';

/** The fraction of the time between the interruption and the timeout that the callers get to finish. */
const CLEAN_UP_FRACTION = 0.5;
/** How long the next test waits for a call that is still running. */
const MAX_LEFTOVER_WAIT_MS = 10_000;
/** Node fires a timer with a longer delay at once. */
const MAX_TIMER_DELAY_MS = 2 ** 31 - 1;

/** Returns the function to call once the sandbox has been closed. */
export function startWatchdog(sandbox: Sandbox, budget: Budget, test: RunningTest): () => void {
  const { runtime } = sandbox;
  const { stopInMs, marginMs } = budget;
  const interrupt = () => {
    if (runtime.isInterrupted) return;
    runtime.isInterrupted = true;
    budget.hasTimedOut = true;
    sandbox.restoreClock();
    timers.push(realSetTimeout(() => (runtime.isAbandoned = true), marginMs * CLEAN_UP_FRACTION));
  };
  const timers = stopInMs < MAX_TIMER_DELAY_MS ? [realSetTimeout(interrupt, Math.max(1, stopInMs))] : [];
  // The search may have a budget of its own, or the test less time than it seemed.
  const stopListening = test.onTimeout(interrupt);
  let isClosed = false;
  test.delayNextTest(async () => {
    for (let waitedMs = 0; runtime.isInterrupted && waitedMs < MAX_LEFTOVER_WAIT_MS; waitedMs += 10) {
      if (isClosed && !sandbox.hasRunningCalls) return;
      await new Promise<void>((resolve) => realSetTimeout(resolve, 10));
    }
  });
  return () => {
    isClosed = true;
    stopListening();
    for (const timer of timers) realClearTimeout(timer);
  };
}
