/** Guesses whether this process runs in production. The guess may only decide whether to print a warning. */
import { isLoopback } from '../../../base/input/loopback.ts';
import { mayReadVariable } from '../../../base/platform/runtime.ts';

/**
 * @param host the server's host, if its client reveals it
 * @param isEngine whether the server is tidelock's own, which tests also reach under the names of their real hosts
 */
export function seemsProduction(host: string | undefined, isEngine: boolean): boolean {
  const isRemote = host !== undefined && host !== '0.0.0.0' && !isLoopback(host);
  const mode = (mayReadVariable('NODE_ENV') && process.env.NODE_ENV) || '';
  if (/^(prod|stag)/i.test(mode)) return isRemote || !isEngine;
  if (/^(dev|test|local|ci$)/i.test(mode)) return false;
  // Unlike Jest and Vitest, `node --test` doesn't set NODE_ENV.
  const isTest = mayReadVariable('NODE_TEST_CONTEXT') && process.env.NODE_TEST_CONTEXT !== undefined;
  return isRemote && !isEngine && !isTest;
}
