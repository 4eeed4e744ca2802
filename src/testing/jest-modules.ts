/** How modules are replaced in Jest, which loads them itself. */
import { createRequire } from 'node:module';

/** The functions of Jest that replace modules. */
export interface JestModules {
  mock(name: string, factory: () => unknown): unknown;
  requireActual(name: string): object;
}

/** The functions of Jest where it defines no globals (`injectGlobals: false`); undefined outside of Jest. */
export function importJest(): JestModules | undefined {
  try {
    return createRequire(import.meta.url)('@jest/globals').jest;
  } catch {
    return undefined;
  }
}
