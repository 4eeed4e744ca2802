/**
 * Describes the JavaScript realm in which the tests run. The servers read clocks, timers and environment variables from
 * it, because under Jest their own code may run outside the test file's sandbox (see jest-setup.ts).
 */
import { findJest, type JestModules } from './jest-modules.ts';

export interface TestRealm {
  /** The tests' global object. Read its properties on each use, because tests replace them. */
  readonly global: typeof globalThis;
  readonly jest: JestModules | undefined;
}

/** Returns the realm that loaded this module. */
export function currentRealm(): TestRealm {
  return { global: globalThis, jest: findJest() };
}

/** Whether the realm's Jest test file has finished. The process may go on to run other files. */
export function haveTestsEnded({ jest }: TestRealm): boolean {
  return jest?.isEnvironmentTornDown?.() === true;
}
