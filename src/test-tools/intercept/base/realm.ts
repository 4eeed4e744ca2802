/**
 * Process-wide state. Jest and Vitest's VM pools run each test file in its own realm, with a fresh copy of this
 * package, but all realms share Node's built-in modules. A hook in a built-in module must therefore be installed only
 * once.
 */
import { runInThisContext } from 'node:vm';

const PROCESS_STATE_KEY = Symbol.for('tidelock.process-state');

/** The global object outside all test sandboxes. */
export const mainGlobal: typeof globalThis & { [PROCESS_STATE_KEY]?: Map<string, unknown> } =
  runInThisContext('globalThis');

/** Calls `compute` only the first time that any realm asks for this name. */
export function oncePerProcess<Result>(name: string, compute: () => Result): Result {
  if (mainGlobal[PROCESS_STATE_KEY] === undefined)
    Object.defineProperty(mainGlobal, PROCESS_STATE_KEY, { value: new mainGlobal.Map() });
  const results = mainGlobal[PROCESS_STATE_KEY] as Map<string, Result>;
  if (!results.has(name)) results.set(name, compute());
  return results.get(name) as Result;
}
