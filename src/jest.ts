/**
 * tidelock/jest: a server for the tests of each file, by one line in Jest's configuration.
 *
 * @example
 * module.exports = { setupFilesAfterEnv: ['tidelock/jest'] };
 */
import { installed } from './testing/installed-client.ts';
import { servers } from './testing/servers.ts';
import { engineOfTests, type Hooks, serveTests } from './testing/setup.ts';

/** The engine behind `REDIS_URL`. */
export const engine = engineOfTests(servers);
export { servers };

interface JestGlobals extends Hooks {
  beforeAll(hook: () => Promise<void>): void;
  readonly expect: { getState(): { readonly currentTestName?: string } };
}

/** Jest defines this object in every module. The method is new in Jest 30. */
declare const jest: { readonly advanceTimersToNextFrame?: unknown } | undefined;

const STARTED = Symbol.for('tidelock.jest-setup');
const home = globalThis as unknown as Partial<JestGlobals> & { [STARTED]?: Promise<void> };

/** With `injectGlobals: false`, they have to be imported. */
function jestGlobals(): JestGlobals {
  return (home.beforeEach === undefined ? installed('@jest/globals') : home) as JestGlobals;
}

function start(isSynchronous: boolean): Promise<void> {
  const { beforeEach, afterEach } = jestGlobals();
  return (home[STARTED] ??= serveTests(servers, { beforeEach, afterEach, isSynchronous }, process.env));
}

/** Jest 30 calls what a setup file exports, and waits for it. */
async function setUp(): Promise<void> {
  await start(false);
}

// Earlier versions ignore the export and load the test file immediately, whose imports may already read the variables.
const isBeforeJest30 = typeof jest !== 'undefined' && jest.advanceTimersToNextFrame === undefined;
if (isBeforeJest30 && home[STARTED] === undefined && home.expect?.getState().currentTestName === undefined) {
  const started = start(true);
  jestGlobals().beforeAll(() => started);
}

export default Object.assign(setUp, { engine, servers });
