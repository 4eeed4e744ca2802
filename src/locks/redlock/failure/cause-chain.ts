/** Follows the `cause` properties of an error that the user's code has thrown. */

/** Ends the walk if the causes form a cycle. */
const MAX_CAUSE_DEPTH = 16;
const MAX_WRAPPED_ERRORS = 64;

/** Yields the error itself, then its cause, and so on. Each of them can be any value except undefined. */
export function* walkCauseChain(error: unknown): Iterable<unknown> {
  let current = error;
  for (let depth = 0; depth < MAX_CAUSE_DEPTH && current !== undefined; depth++) {
    yield current;
    current = Object(current).cause;
  }
}

/** Returns the nearest match among an error and those that it wraps, which includes both errors of a `SuppressedError`. */
export function findCause<Match>(
  error: unknown,
  isMatch: (each: unknown) => each is Match,
): Match | undefined {
  // Iterating a Set also visits the entries that are added meanwhile.
  const errors = new Set([error]);
  for (const each of errors) {
    if (isMatch(each)) return each;
    if (errors.size > MAX_WRAPPED_ERRORS) continue;
    for (const key of ['cause', 'error', 'suppressed']) errors.add(Object(each)[key]);
  }
  return undefined;
}
