/**
 * Keeps a test that doesn't await `explore` from passing unchecked. Test runners drop a search that is still running when the file
 * ends. So the test waits for it, and a race then fails the run as an unhandled rejection. Where nothing can wait, the run fails.
 */
import { realSetImmediate } from '../../base/event-loop.ts';
import { warn } from '../../base/input/warning.ts';
import { listPossibleTests, type RunnerTest } from './environment.ts';

const ADVICE = 'Write `await explore(…)`, or return its promise';
const TEST_ENDED = `A test ended while explore() was still running. ${ADVICE}.`;
const PROCESS_ENDED = `The process exited while explore() was still running, so nothing was checked. ${ADVICE}.`;
/** Jest 30 awaits the functions in this list at each event. */
const JEST_HANDLERS_KEY = Symbol.for('EVENT_HANDLERS');

type JestHandler = (event: { readonly name: string; readonly test?: RunnerTest }, state: unknown) => unknown;

/** The searches that are running or queued, each with the tests that may have started it. */
const testsBySearch = new Map<Promise<unknown>, readonly RunnerTest[]>();
const ownJestHandlers = new WeakSet<JestHandler>();

/** @param search a promise that the user doesn't get, because watching it marks its rejection as handled */
export function guardAgainstMissingAwait(search: Promise<unknown>): void {
  const tests = listPossibleTests();
  if (testsBySearch.size === 0) process.on('exit', failExit);
  testsBySearch.set(search, tests);
  const finish = () => {
    testsBySearch.delete(search);
    if (testsBySearch.size === 0) process.off('exit', failExit);
  };
  search.then(finish, finish);
  for (const test of tests)
    if (test.invocations !== undefined) watchJestTest(test);
    else if (test.result?.state === 'run') test.context?.onTestFinished?.(() => waitInVitest(test), 0);
}

function failExit(code: number): void {
  if (code !== 0) return;
  process.stderr.write(`${PROCESS_ENDED}\n`);
  process.exitCode = 1;
}

/** Lists the searches that a test may have started, and that no other running test can be waiting for. */
function listAbandonedSearches(test: RunnerTest): readonly Promise<unknown>[] {
  const isAbandoned = (tests: readonly RunnerTest[]) =>
    tests.includes(test) && tests.every((each) => each === test || hasPassed(each));
  return [...testsBySearch].flatMap(([search, tests]) => (isAbandoned(tests) ? [search] : []));
}

function hasPassed({ result, status, errors }: RunnerTest): boolean {
  return result?.state === 'pass' || (status === 'done' && errors?.length === 0);
}

async function waitFor(searches: readonly Promise<unknown>[]): Promise<void> {
  if (searches.length === 0) return;
  warn('TIDELOCK_NOT_AWAITED', TEST_ENDED);
  await Promise.allSettled(searches);
  // Node only reports an unhandled rejection once the microtasks have run.
  await new Promise<void>((resolve) => realSetImmediate(() => resolve()));
}

/** A test that has timed out didn't forget anything, and has failed anyway. */
async function waitInVitest(test: RunnerTest): Promise<void> {
  if (hasPassed(test)) await waitFor(listAbandonedSearches(test));
}

function watchJestTest(test: RunnerTest): void {
  const handlers: JestHandler[] | undefined = Reflect.get(globalThis, JEST_HANDLERS_KEY);
  const first = handlers?.[0];
  if (handlers === undefined || first === undefined) failIfAbandoned(test);
  // Jest may be iterating over the list, and a later handler collects the unhandled rejections.
  else if (!ownJestHandlers.has(first)) handlers[0] = waitBefore(first);
}

function waitBefore(handler: JestHandler): JestHandler {
  const own: JestHandler = (event, state) => {
    const searches = event.name === 'test_fn_success' && event.test ? listAbandonedSearches(event.test) : [];
    return searches.length > 0 ? waitFor(searches).then(() => handler(event, state)) : handler(event, state);
  };
  ownJestHandlers.add(own);
  return own;
}

/** Older versions of Jest can't be made to wait. They set the status of a test before they read its errors. */
function failIfAbandoned(test: RunnerTest): void {
  let { status } = test;
  Object.defineProperty(test, 'status', {
    configurable: true,
    enumerable: true,
    get: () => status,
    set(next: RunnerTest['status']) {
      status = next;
      if (hasPassed(test) && listAbandonedSearches(test).length > 0) test.errors?.push(new Error(TEST_ENDED));
    },
  });
}
