/** Reads what `explore` needs from its surroundings: the replay code, the test's clock and timeout, and the CI system. */
import { relative, sep } from 'node:path';
import { realDateNow } from '../../base/event-loop.ts';
import { parseFrames } from '../simulation/stack-frame.ts';
import { isUserFrame } from './runtime/call-site.ts';

const SCHEDULE_VARIABLE = 'TIDELOCK_ORDER';

export function readScheduleVariable(): string | undefined {
  return process.env[SCHEDULE_VARIABLE] || undefined;
}

/**
 * Builds the error for a replay code in TIDELOCK_ORDER that doesn't match the test's callers. The variable is usually
 * meant for one test, but applies to every test that runs.
 */
export function explainReplayMismatch(code: string, error: { readonly reason: string }): RangeError {
  return new RangeError(
    `${SCHEDULE_VARIABLE}=${code} cannot be replayed in this test: ${error.reason}. If it is meant for another test, select that one with -t 'its name'`,
    { cause: error },
  );
}

/** The environment variables that the application sees. */
export function applicationEnv(): NodeJS.ProcessEnv {
  return process.env;
}

/** Reads the global clock, which the test may have faked. */
export function readTestClock(): number {
  return Date.now();
}

const MAX_FAKE_CLOCK_LAG_MS = 3_600_000;

/** Whether the test has chosen its time. Fake timers that merely stopped the clock at the present don't count. */
export function isPinnedTime(testClockMs: number): boolean {
  return Math.abs(testClockMs - realDateNow()) > MAX_FAKE_CLOCK_LAG_MS;
}

interface RunningTest {
  readonly timeout?: number;
  readonly startedAt?: number | null;
  readonly result?: { readonly startTime?: number };
}

/** The parts of the global state of Vitest and of Jest that contain timeouts. */
interface RunnerState {
  readonly current?: RunningTest;
  readonly config?: { readonly testTimeout?: number };
  readonly currentlyRunningTest?: RunningTest | null;
  readonly testTimeout?: number;
}

const DEFAULT_TEST_TIMEOUT_MS = 5_000;

/** Returns the time that is left until Vitest or Jest will abort the running test, or Infinity. */
export function readTestTimeoutMs(): number {
  // Not `process.env.VITEST`, which a program that a test has started inherits.
  if (!('__vitest_worker__' in globalThis) && process.env.JEST_WORKER_ID === undefined)
    return Number.POSITIVE_INFINITY;
  const jestKey = Object.getOwnPropertySymbols(globalThis).find(
    (key) => key.description === 'JEST_STATE_SYMBOL',
  );
  const state: RunnerState = Reflect.get(globalThis, jestKey ?? '__vitest_worker__') ?? {};
  const test = state.current ?? state.currentlyRunningTest;
  const shared =
    Reflect.get(globalThis, Symbol.for('TEST_TIMEOUT_SYMBOL')) ?? (state.config ?? state).testTimeout;
  // A timeout of 0 turns it off.
  const timeoutMs = (test?.timeout ?? shared ?? DEFAULT_TEST_TIMEOUT_MS) || Number.POSITIVE_INFINITY;
  const leftMs = timeoutMs - (realDateNow() - (test?.startedAt ?? test?.result?.startTime ?? realDateNow()));
  // A test's start includes its hooks and earlier attempts, which have their own timeouts.
  return Math.min(timeoutMs, Math.max(timeoutMs / 2, leftMs));
}

export function quoteForShell(code: string): string {
  return /^[\w.]+$/.test(code) ? code : `'${code}'`;
}

/** @param stack the stack of the call to `explore`, whose outermost frame in the user's code is the test file */
export function replayCommand(code: string, stack: string): string {
  const assignment =
    process.platform === 'win32'
      ? `$env:${SCHEDULE_VARIABLE}='${code}';`
      : `${SCHEDULE_VARIABLE}=${quoteForShell(code)}`;
  const frame = parseFrames(stack).findLast(isUserFrame);
  if (frame === undefined) return assignment;
  const path = relative(process.cwd(), frame.file).replaceAll(sep, '/');
  const file = /\s/.test(path) ? `"${path}"` : path;
  if (process.env.VITEST !== undefined) return `${assignment} npx vitest run ${file}`;
  if (process.env.JEST_WORKER_ID !== undefined) return `${assignment} npx jest ${file}`;
  return `${assignment} ${/\.[cm]?ts$/.test(path) ? 'npx tsx' : 'node'} ${file}`;
}
