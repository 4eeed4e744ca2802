/** Reads the replay code from the environment, and works out the command that reruns a test with one. */
import { relative } from 'node:path';
import { isUserFrame, parseFrames } from './runtime/source-line.ts';

const VARIABLE = 'TIDELOCK_ORDER';

export function readOrderVariable(): string | undefined {
  return process.env[VARIABLE] || undefined;
}

/**
 * Builds the error for a replay code in TIDELOCK_ORDER that doesn't match the test's callers. The variable is usually
 * meant for one test, but applies to every test that runs.
 */
export function explainMisfit(code: string, error: { readonly reason: string }): RangeError {
  return new RangeError(
    `${VARIABLE}=${code} cannot be replayed in this test: ${error.reason}. If it is meant for another test, select that one with -t 'its name'`,
    { cause: error },
  );
}

/** The environment variables that the application sees. */
export function environment(): NodeJS.ProcessEnv {
  return process.env;
}

export function quoteForShell(code: string): string {
  return /^[\w.]+$/.test(code) ? code : `'${code}'`;
}

/** @param stack the stack of the call to `explore`, whose outermost frame in the user's code is the test file */
export function replayCommand(code: string, stack: string): string {
  const assignment = `${VARIABLE}=${quoteForShell(code)}`;
  const frame = parseFrames(stack).findLast(isUserFrame);
  if (frame === undefined) return assignment;
  const file = relative(process.cwd(), frame.file);
  if (process.env.VITEST !== undefined) return `${assignment} npx vitest run ${file}`;
  if (process.env.JEST_WORKER_ID !== undefined) return `${assignment} npx jest ${file}`;
  return `${assignment} ${/\.[cm]?ts$/.test(file) ? 'npx tsx' : 'node'} ${file}`;
}
