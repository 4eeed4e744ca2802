/**
 * Keeps a test that doesn't await `explore` from passing unchecked. Test runners drop a search that is still running when the file
 * ends. So the test or its file waits for it, and a race then fails the run as an unhandled rejection. Where nothing can wait,
 * the run fails.
 */
import { realSetImmediate } from '../../base/event-loop.ts';
import { warn } from '../../base/input/warning.ts';
import { JEST_HANDLERS_KEY, runAfterVitestFile } from '../intercept/base/file-end.ts';
import { listPossibleTests, type RunnerTest, readRunnerGlobals } from './environment.ts';

const ADVICE = 'Write `await explore(…)`, or return its promise';
const TEST_ENDED = `A test ended while explore() was still running. ${ADVICE}.`;
const FILE_ENDED = `The test file ended while explore() was still running. ${ADVICE}, unless its test has timed out.`;
const PROCESS_ENDED = `The process exited while explore() was still running, so nothing was checked. ${ADVICE}.`;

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
    if (test.invocations !== undefined) waitAfterJestTests();
    else if (test.result?.state === 'run') test.context?.onTestFinished?.(() => waitInVitest(test), 0);
  // A search may also start in a hook, or at the top level of a file.
  const { current, unhandledErrors, parentProcess } = readRunnerGlobals() ?? {};
  if (current?.file !== undefined)
    runAfterVitestFile(current.file, () => waitFor(testsBySearch.has(search) ? [search] : [], FILE_ENDED));
  if (unhandledErrors !== undefined) void guardJestFile(search, unhandledErrors, parentProcess);
  else if (current === undefined) void guardProcess(search);
}

function failExit(code: number, message = PROCESS_ENDED): void {
  if (code !== 0) return;
  process.stderr.write(`${message}\n`);
  process.exitCode = 1;
}

/** Fails the process if nobody handles the search's rejection, because Mocha 12 ignores unhandled rejections. */
async function guardProcess(search: Promise<unknown>): Promise<void> {
  const [result] = await Promise.allSettled([search]);
  // Without a listener, Node exits with the error, which adding one would prevent.
  if (result.status === 'fulfilled' || process.listenerCount('unhandledRejection') === 0) return;
  const fail = (code: number) => failExit(code, `${result.reason}\n\nNothing awaited this error. ${ADVICE}.`);
  // Mocha sets the exit code in a listener of its own, so this one must be the last.
  const failLast = () => void process.off('exit', fail).on('exit', fail);
  const record = (reason: unknown, promise: Promise<unknown>) => {
    if (reason !== result.reason) return;
    failLast();
    process.off('beforeExit', failLast).on('beforeExit', failLast);
    process.on('rejectionHandled', (handled) => {
      if (handled === promise) process.off('exit', fail).off('beforeExit', failLast);
    });
  };
  process.on('unhandledRejection', record);
  await waitForUnhandledRejections();
  process.off('unhandledRejection', record);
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

async function waitFor(searches: readonly Promise<unknown>[], warning = TEST_ENDED): Promise<void> {
  if (searches.length === 0) return;
  warn('TIDELOCK_NOT_AWAITED', warning);
  await Promise.allSettled(searches);
  await waitForUnhandledRejections();
}

/** Node only reports an unhandled rejection once the microtasks have run. */
function waitForUnhandledRejections(): Promise<void> {
  return new Promise((resolve) => realSetImmediate(() => resolve()));
}

/** A test that has timed out didn't forget anything, and has failed anyway. */
async function waitInVitest(test: RunnerTest): Promise<void> {
  if (hasPassed(test)) await waitFor(listAbandonedSearches(test));
}

/** Jest 29 doesn't expose its handlers, so it can't be made to wait. */
function waitAfterJestTests(): void {
  const handlers: JestHandler[] = Reflect.get(globalThis, JEST_HANDLERS_KEY) ?? [];
  const [first] = handlers;
  // Jest may be iterating over the list, and a later handler collects the unhandled rejections.
  if (first !== undefined && !ownJestHandlers.has(first)) handlers[0] = waitBefore(first);
}

function waitBefore(handler: JestHandler): JestHandler {
  const own: JestHandler = (event, state) => {
    const searches = event.name === 'test_fn_success' && event.test ? listAbandonedSearches(event.test) : [];
    return searches.length > 0 ? waitFor(searches).then(() => handler(event, state)) : handler(event, state);
  };
  ownJestHandlers.add(own);
  return own;
}

/**
 * Fails the file if it ends during the search, or if nobody handles the search's rejection. Jest would blame that on whichever test
 * is running, and a retry of that test would pass.
 */
async function guardJestFile(
  search: Promise<unknown>,
  fileErrors: unknown[],
  realProcess: NodeJS.Process | undefined,
): Promise<void> {
  const unfinished = new Error(FILE_ENDED);
  fileErrors.push(unfinished);
  const [result] = await Promise.allSettled([search]);
  fileErrors.splice(fileErrors.indexOf(unfinished), 1);
  if (result.status === 'fulfilled') return;
  // The reason may be another error, such as that of an `expect` around the search.
  const record = (reason: unknown) => void fileErrors.push(reason);
  realProcess?.on('unhandledRejection', record);
  await waitForUnhandledRejections();
  realProcess?.off('unhandledRejection', record);
}
