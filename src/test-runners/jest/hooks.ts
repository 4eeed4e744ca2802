/** Starts a test file's server from Jest's hooks, for `tidelock/jest`. */
import { loadInstalled } from '../../test-tools/intercept/base/installed-client.ts';
import { servers } from '../../test-tools/testing/global-servers.ts';
import { type Hooks, setUpTestServer } from '../../test-tools/testing/setup.ts';

interface JestGlobals extends Hooks {
  beforeAll(hook: () => Promise<void>): void;
  readonly expect: { getState(): { readonly currentTestName?: string } };
}

/**
 * Jest defines this object in every module. `advanceTimersToNextFrame` exists since Jest 30, so it reveals the version.
 */
declare const jest: { readonly advanceTimersToNextFrame?: unknown } | undefined;

const STARTUP_PROMISE_KEY = Symbol.for('tidelock.jest-setup');
const globalState = globalThis as unknown as Partial<JestGlobals> & { [STARTUP_PROMISE_KEY]?: Promise<void> };

/** Returns Jest's hooks. With `injectGlobals: false` they aren't globals, and have to be imported. */
function jestGlobals(): JestGlobals {
  return (globalState.beforeEach === undefined ? loadInstalled('@jest/globals') : globalState) as JestGlobals;
}

function startTestServer(isSynchronous: boolean): Promise<void> {
  const { beforeEach, afterEach } = jestGlobals();
  return (globalState[STARTUP_PROMISE_KEY] ??= setUpTestServer(
    servers,
    { beforeEach, afterEach, isSynchronous },
    process.env,
  ));
}

/**
 * Starts the test file's server. You don't need to call this: Jest 30 calls the function that a setup file exports, and
 * waits for it.
 */
export async function setUp(): Promise<void> {
  await startTestServer(false);
}

/**
 * Jest 29 and earlier don't call the exported `setUp`, and load the test file immediately. The test file's imports may
 * read `REDIS_URL`, so that variable must be set synchronously.
 */
export function setUpBeforeJest30(): void {
  const isBeforeJest30 = typeof jest !== 'undefined' && jest.advanceTimersToNextFrame === undefined;
  if (
    isBeforeJest30 &&
    globalState[STARTUP_PROMISE_KEY] === undefined &&
    globalState.expect?.getState().currentTestName === undefined
  ) {
    const started = startTestServer(true);
    jestGlobals().beforeAll(() => started);
  }
}
