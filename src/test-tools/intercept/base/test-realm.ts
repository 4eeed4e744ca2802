/**
 * Describes the JavaScript realm in which the tests run. The servers read clocks, timers and environment variables from
 * it, because under Jest their own code may run outside the test file's sandbox (see test-runners/jest/setup.ts).
 */
import { findJest, type JestModules } from './jest-modules.ts';
import { mainGlobal, oncePerProcess } from './realm.ts';

export interface TestRealm {
  /** The tests' global object. Read its properties on each use, because tests replace them. */
  readonly global: typeof globalThis;
  readonly jest: JestModules | undefined;
}

/** Returns the realm that loaded this module. */
export function currentRealm(): TestRealm {
  return { global: globalThis, jest: findJest() };
}

/** Jest's legacy fake timers, by the global object of their test file. Only the runtime of `withTidelock` can reach them. */
export function legacyTimersByGlobal(): WeakMap<object, object> {
  return oncePerProcess('legacy Jest timers', () => new mainGlobal.WeakMap());
}

/** For each library file that is patched through `jest.mock`, the function that loads it from Jest's current registry. */
export function jestLoadersByExports(): WeakMap<object, () => object> {
  return oncePerProcess('Jest loaders', () => new mainGlobal.WeakMap());
}

/** Whether the realm's Jest test file has finished. The process may go on to run other files. */
export function haveTestsEnded({ jest }: TestRealm): boolean {
  return jest?.isEnvironmentTornDown?.() === true;
}
