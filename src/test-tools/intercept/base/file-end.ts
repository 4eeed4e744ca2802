/** Runs code at the end of a test file, from inside a test or hook, where the runners' own `afterAll` is not allowed. */

/** Jest 30 awaits the functions in this list at each event. Jest 29 doesn't expose them. */
export const JEST_HANDLERS_KEY = Symbol.for('EVENT_HANDLERS');

type Hook = () => void | Promise<void>;
type JestHandler = (event: { readonly name: string }, state: { readonly unhandledErrors: unknown[] }) => void;

interface VitestFile {
  readonly result?: unknown;
}

/** The exports of `vitest`. `TestRunner` is new in 4.1. */
interface VitestApi {
  afterAll(hook: Hook, timeoutMs: number): void;
  readonly TestRunner?: { getSuiteHooks?(suite: VitestFile): { afterAll: unknown[] } | undefined };
}

/** `afterAll` only works while Vitest collects the tests, which is before the file has a result. */
export function runAfterVitestFile(file: VitestFile, hook: Hook, global = globalThis): void {
  const vitest: VitestApi | undefined = Reflect.get(global, '__vitest_index__');
  if (file.result === undefined) vitest?.afterAll(hook, 0);
  else {
    const hooks = vitest?.TestRunner?.getSuiteHooks?.(file);
    // Vitest may be iterating over the list.
    if (hooks !== undefined) hooks.afterAll = [hook, ...hooks.afterAll];
  }
}

/**
 * Returns a function that makes the running test file fail at its end if `check` throws then. It needs Vitest 4.1 or Jest 30,
 * and does nothing elsewhere.
 * @param global the tests' global object
 */
export function createFileEndCheck(global: typeof globalThis, check: () => void): () => void {
  // Without `isolate`, a Vitest worker runs several files.
  const files = new WeakSet<VitestFile>();
  const onJestEvent: JestHandler = ({ name }, { unhandledErrors }) => {
    try {
      if (name === 'run_finish') check();
    } catch (error) {
      unhandledErrors.push(error);
    }
  };
  return () => {
    const handlers: JestHandler[] | undefined = Reflect.get(global, JEST_HANDLERS_KEY);
    if (handlers?.includes(onJestEvent) === false) handlers.push(onJestEvent);
    const file: VitestFile | undefined = Reflect.get(global, '__vitest_worker__')?.current?.file;
    if (file === undefined || files.has(file)) return;
    files.add(file);
    runAfterVitestFile(file, check, global);
  };
}
