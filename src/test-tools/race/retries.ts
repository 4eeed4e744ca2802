/**
 * Keeps a test failing when Vitest or Jest retries it. A search depends on the machine's speed and on the time of day, so a second
 * one could end without reaching the race that the first has found.
 */
import { realSetImmediate } from '../../base/event-loop.ts';
import { parseFrames } from '../simulation/stack-frame.ts';
import { listPossibleTests, type RunnerTest } from './environment.ts';
import { NoVerdict } from './report/no-verdict.ts';
import { RaceFound } from './report/race-found.ts';
import { UnconfirmedFailure } from './run/confirmation.ts';
import { isUserFrame } from './runtime/call-site.ts';

/** Identifies a call to `explore` across the attempts at a test. */
interface Call {
  /** How many calls the attempt has made before. Unknown in a concurrent test, whose calls are told apart by their location. */
  readonly index: number | undefined;
  readonly location: string;
}

interface TestHistory {
  attempt: string;
  callCount: number;
  readonly failures: (Call & { readonly retryCount: number; readonly error: Error })[];
}

/** The histories are global, because a test may reset its modules before each attempt. */
const HISTORIES_KEY = Symbol.for('tidelock.race.retries');
const globalState = globalThis as { [HISTORIES_KEY]?: WeakMap<RunnerTest, TestHistory> };

/**
 * Runs a search, unless an earlier attempt at the test has found a race with the same call.
 * @param stack the stack of the call to `explore`
 * @throws that race again. A failure that couldn't be judged, or confirmed in time, is thrown again unless this search is conclusive
 */
export async function keepFailureAcrossRetries<Result extends { readonly isConclusive: boolean }>(
  stack: string,
  search: () => Promise<Result>,
): Promise<Result> {
  const tests = listPossibleTests();
  const call = { index: countCall(tests), location: locate(stack) };
  const attempts = tests.map((test) => ({ ...readHistory(test), test, retryCount: countRetries(test) }));
  const earlier = attempts.flatMap(({ test, failures, retryCount }) =>
    failures
      .filter((each) => each.retryCount < retryCount && isSameCall(each, call))
      .filter((each) => isCertain(each, call) || mayHaveFailedWith(test, each.error))
      .map(({ error }) => error),
  );
  const race = earlier.find((error) => error instanceof RaceFound);
  if (race !== undefined) {
    // A test that doesn't await the search must end first, or its runner isn't made to wait for the rejection.
    await new Promise<void>((resolve) => realSetImmediate(() => resolve()));
    throw race;
  }
  const result = await search().catch((error: unknown) => {
    if (error instanceof RaceFound || error instanceof NoVerdict || error instanceof UnconfirmedFailure)
      for (const { failures, retryCount } of attempts) failures.push({ ...call, retryCount, error });
    throw error;
  });
  if (earlier.length > 0 && !result.isConclusive) throw earlier[0];
  return result;
}

function readHistory(test: RunnerTest): TestHistory {
  const historyByTest = (globalState[HISTORIES_KEY] ??= new WeakMap());
  return historyByTest.getOrInsertComputed(test, () => ({ attempt: '', callCount: 0, failures: [] }));
}

function countRetries({ invocations, result }: RunnerTest): number {
  return invocations === undefined ? (result?.retryCount ?? 0) : Math.max(0, invocations - 1);
}

function countCall([test, ...others]: readonly RunnerTest[]): number | undefined {
  if (test === undefined || test.concurrent || others.length > 0) return undefined;
  const history = readHistory(test);
  const attempt = `${countRetries(test)} ${test.result?.repeatCount}`;
  if (history.attempt !== attempt) Object.assign(history, { attempt, callCount: 0 });
  return history.callCount++;
}

/** In Vitest, a race is recorded for every concurrent test that is running, and a retry may skip a call whose race it expected. */
function isCertain(earlier: Call, call: Call): boolean {
  return earlier.index !== undefined && earlier.location === call.location;
}

function mayHaveFailedWith({ result }: RunnerTest, { message }: Error): boolean {
  const isCopy = (error: Partial<Error> | undefined): boolean => error?.message === message;
  return result?.errors?.some((each) => isCopy(each) || isCopy(each.cause as Error | undefined)) ?? true;
}

function locate(stack: string): string {
  return JSON.stringify(parseFrames(stack).filter(isUserFrame));
}

function isSameCall(one: Call, other: Call): boolean {
  const areCounted = one.index !== undefined && other.index !== undefined;
  return areCounted ? one.index === other.index : one.location === other.location;
}
