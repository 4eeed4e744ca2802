/**
 * Finds the fake timers that a test has installed. Other replacements of `setTimeout` are spies and stubs, which the
 * servers ignore.
 */
import { createRequire } from 'node:module';
import nodeTimers from 'node:timers';
import { promisify } from 'node:util';
import { tryOrUndefined } from '../../../base/error.ts';
import { realClearTimeout, realSetTimeout } from '../../../base/event-loop.ts';
import { legacyTimersByGlobal, type TestRealm } from '../../intercept/base/test-realm.ts';

export interface FakeTimers {
  /** The same for as long as these fake timers stay installed. */
  readonly identity: object;
  /** The object whose methods, such as `tick`, advance the time. */
  readonly controls?: object | undefined;
  /** Set in Bun before 1.5, which fakes timers inside the runtime. No real timer can be set until they are removed. */
  readonly isNative?: true;
  readonly timers: {
    setTimeout(callback: () => void, delayMs: number): unknown;
    clearTimeout(handle: never): void;
  };
}

/** The clock of @sinonjs/fake-timers, on which the fake timers of Vitest, Jest and Sinon are built. */
export type SinonClock = FakeTimers['timers'] & {
  readonly now: number;
  /** The names of the globals that it fakes. Empty once it is uninstalled. */
  readonly methods?: readonly string[];
  hrtime?(): readonly [seconds: number, nanoseconds: number];
};

interface Jasmine {
  clock(): object;
  isSpy?(value: unknown): boolean;
}

/** The `jest` and `vi` objects of Bun, which both control its fake timers. Empty in other runtimes. */
export const bunControls: readonly { isFakeTimers?(): boolean }[] = findBunControls();

function findBunControls(): readonly object[] {
  if (!('bun' in process.versions)) return [];
  const { jest, vi } = tryOrUndefined(() => createRequire(import.meta.url)('bun:test')) ?? {};
  return [jest, vi].filter(Boolean);
}

/** Each fake refers to its clock, but a spy on top of it hides that. So look at several. */
const FAKED_GLOBALS = ['setTimeout', 'clearTimeout', 'clearInterval', 'Date'] as const;

/** Returns the installed clock, if it fakes the global called `faked`. */
export function findSinonClock({ global }: TestRealm, faked: string): SinonClock | undefined {
  for (const name of FAKED_GLOBALS) {
    const clock = (global[name] as { readonly clock?: SinonClock } | undefined)?.clock;
    if (clock?.methods?.includes(faked)) return clock;
  }
  return undefined;
}

export function findFakeTimers(realm: TestRealm): FakeTimers | undefined {
  const { setTimeout, clearTimeout } = realm.global;
  const clock = findSinonClock(realm, 'setTimeout');
  if (clock !== undefined) return { identity: clock, controls: clock, timers: clock };
  if (bunControls[0]?.isFakeTimers?.()) return describeBunTimers(realm);
  if (setTimeout === realSetTimeout || typeof setTimeout !== 'function') return undefined;
  if (realm.jest !== undefined) return findLegacyJestTimers(realm);
  const found = { identity: setTimeout, timers: { setTimeout, clearTimeout } };
  const { jasmine } = realm.global as { readonly jasmine?: Jasmine };
  if (jasmine?.isSpy?.(setTimeout) === false) return { ...found, controls: jasmine.clock() };
  // The fake timers of node:test also replace the exports of node:timers.
  if (setTimeout !== nodeTimers.setTimeout) return undefined;
  const { mock } = createRequire(import.meta.url)('node:test');
  return mock?.timers && { ...found, controls: Object.getPrototypeOf(mock.timers) };
}

/** Bun 1.5 replaces the global functions, and marks them with `clock`. Earlier versions fake the original ones. */
function describeBunTimers({ global }: TestRealm): FakeTimers {
  const timers = { setTimeout: unwrapMock(global.setTimeout), clearTimeout: unwrapMock(global.clearTimeout) };
  if (timers.setTimeout !== realSetTimeout && 'clock' in timers.setTimeout)
    return { identity: timers.setTimeout, timers };
  return {
    identity: bunControls,
    isNative: true,
    timers: { setTimeout: realSetTimeout, clearTimeout: realClearTimeout },
  };
}

/** Jest's legacy fake timers are mock functions. Unlike spies, they can be promisified. */
function findLegacyJestTimers({ global }: TestRealm): FakeTimers | undefined {
  const { setTimeout, clearTimeout } = global;
  if (!('_isMockFunction' in setTimeout && promisify.custom in setTimeout)) return undefined;
  const timers = { setTimeout: unwrapMock(setTimeout), clearTimeout: unwrapMock(clearTimeout) };
  return { identity: setTimeout, controls: legacyTimersByGlobal().get(global), timers };
}

/** Returns a mock's implementation, so that the test doesn't count the servers' calls. */
function unwrapMock<Mock extends object>(mock: Mock): Mock {
  return (mock as { getMockImplementation?(): Mock | undefined }).getMockImplementation?.() ?? mock;
}
