/**
 * Stubs for the Node modules that the lab doesn't simulate. Many packages import these without using them, so importing
 * works and constants are real. Calling a function throws an error that names it.
 */
import { createRequire } from 'node:module';
import { createThrowingStub } from './not-simulated.ts';

/**
 * Loads Node's real built-in modules. Any base path works for those, and this file's own path is unknown in a bundle,
 * so the path of the Node executable is used.
 */
const requireReal = createRequire(process.execPath);

/** Properties that packages commonly read at import time, with the values for a plain single process. */
const STUB_VALUES: Readonly<Record<string, object>> = {
  worker_threads: { isMainThread: true, parentPort: null, workerData: null, threadId: 0 },
  cluster: { isPrimary: true, isMaster: true, isWorker: false, workers: {} },
};

/**
 * Modules that are replaced by stubs, because they reach outside the process or use real time. Modules that patch the
 * whole process on import, such as `domain` and `repl`, get no stub, so importing them fails.
 */
export const STUBBED_MODULES = [
  'child_process',
  'cluster',
  'dgram',
  'http',
  'http2',
  'https',
  'readline',
  'readline/promises',
  'vm',
  'worker_threads',
] as const;

/**
 * Creates a stub of a Node module in which every function throws.
 * @param own working replacements for some of its exports
 */
export function createStubModule(name: string, own: object = STUB_VALUES[name] ?? {}): object {
  const real = requireReal(`node:${name}`) as Readonly<Record<string, unknown>>;
  const module: Record<string, unknown> = {};
  for (const member of Object.keys(real)) {
    if (member in own) continue;
    const value = real[member];
    module[member] = typeof value === 'function' ? createThrowingStub(`${name}.${member}`) : value;
  }
  return Object.defineProperties(module, Object.getOwnPropertyDescriptors(own));
}
