/**
 * Reads from the process's environment whether it runs in production or in a test. That only decides about warnings, and about
 * the first wait on a server without a record.
 */

import { areClientsRedirected } from '../../../base/clock/test-servers.ts';
import type { Host } from '../../../base/host/host.ts';
import { isLoopback } from '../../../base/input/loopback.ts';
import { warnOnce } from '../../../base/input/warning.ts';
import { mayReadVariable } from '../../../base/platform/runtime.ts';

interface TestRunner {
  /** Only this runner sets all of these, but every process that a test starts inherits them. */
  readonly variables: readonly string[];
  /** Whether the runner's own code is in this process. That alone may just be an unused import. */
  readonly isLoaded: () => boolean;
}

/** Jest isn't listed, because its only variable, JEST_WORKER_ID, comes from the general worker pool jest-worker. */
const TEST_RUNNERS: Readonly<Record<string, TestRunner>> = {
  vitest: { variables: ['VITEST', 'VITEST_WORKER_ID'], isLoaded: () => '__vitest_worker__' in globalThis },
  playwright: {
    variables: ['TEST_WORKER_INDEX', 'TEST_PARALLEL_INDEX'],
    isLoaded: () => '__pw_initiator__' in process,
  },
  node: {
    variables: ['NODE_TEST_CONTEXT', 'NODE_TEST_WORKER_ID'],
    isLoaded: () =>
      Reflect.get(process, 'moduleLoadList')?.includes('NativeModule internal/test_runner/harness') === true,
  },
};

/**
 * @param host the server's host, if its client reveals it
 * @param isEngine whether the server is tidelock's own, which tests also reach under the names of their real hosts
 */
export function seemsProduction(host: string | undefined, isEngine: boolean): boolean {
  const isRemote = host !== undefined && host !== '0.0.0.0' && !isLoopback(host);
  if (isProductionMode()) return isRemote || !isEngine;
  if (/^(dev|test|local|ci$)/i.test(readVariable('NODE_ENV'))) return false;
  return isRemote && !isEngine && !runsTests() && listParentRunners().length === 0;
}

export const listNewServerFlags: Host['listNewServerFlags'] = (address) => {
  // In production, a local address may be a proxy in front of a standby.
  if (isProductionMode()) return [];
  const isLocal = isLoopback(address);
  if (areClientsRedirected() || runsTests() || (isLocal && hasTestVariables())) return ['is_test'];
  return isLocal ? ['is_local'] : [];
};

/** Warns that a test advances the clock of its locks, but not that of their server. */
export function warnOfUnsyncedClock(instance: string): void {
  warnOnce(
    'TIDELOCK_CLOCK',
    `This Redlock runs on a manual clock, but Redis at ${instance} doesn't. Its keys won't expire when you advance the ` +
      'clock, so your test can miss bugs. Use new Engine({ clock }), or tidelock/register with manualClock({ fakeTimers: true }).',
  );
}

function isProductionMode(): boolean {
  return /^(prod|stag)/i.test(readVariable('NODE_ENV'));
}

/** Whether a runner is executing test files in this very process. */
function runsTests(): boolean {
  const { describe, context, it, specify } = globalThis as Record<string, unknown>;
  // Any program may define `describe` and `it`. Mocha gives each a second name when it loads a test file.
  const isMocha = typeof it === 'function' && it === specify && describe === context;
  // Jest defines this symbol in the sandbox of each test file.
  const isJest = Symbol.for('jest-native-promise') in globalThis;
  // Without isolation, `node --test` runs the files itself.
  const isNode = process.execArgv?.includes('--test') === true;
  return isMocha || isJest || isNode || listParentRunners().some(({ isLoaded }) => isLoaded());
}

/**
 * Whether this process seems to belong to a test run. Bun, AVA and Jest only pass on NODE_ENV. Variables are inherited, and a
 * deployment may be called `test` too, so they only count for a local server.
 */
function hasTestVariables(): boolean {
  const isDeclared = readVariable('NODE_ENV') === 'test' || readVariable('TIDELOCK_TEST') === '1';
  return isDeclared || listParentRunners().length > 0;
}

/** Returns the runners that have started this process, or one of its ancestors. */
function listParentRunners(): readonly TestRunner[] {
  return Object.values(TEST_RUNNERS).filter(({ variables }) =>
    variables.every((name) => readVariable(name) !== ''),
  );
}

function readVariable(name: string): string {
  return (mayReadVariable(name) && process.env[name]) || '';
}
