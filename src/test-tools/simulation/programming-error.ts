/** Tells a bug in the code under test from a failure that the code reports. */
import { isError } from '../../base/error.ts';

/** Errors that JavaScript throws when code meets a value that it didn't expect. No code refuses a call with them. */
const PROGRAMMING_ERROR_NAMES: ReadonlySet<string> = new Set(['TypeError', 'ReferenceError', 'SyntaxError']);

export function isProgrammingError(error: unknown): boolean {
  // `fetch` reports network errors, such as an injected lost reply, as a TypeError.
  return isError(error) && PROGRAMMING_ERROR_NAMES.has(error.name) && error.message !== 'fetch failed';
}
