/** Follows the `cause` properties of an error that the user's code has thrown. */

/** Ends the walk if the causes form a cycle. */
const MAX_CAUSE_DEPTH = 16;

/** Yields the error itself, then its cause, and so on. Each of them can be any value except undefined. */
export function* walkCauseChain(error: unknown): Iterable<unknown> {
  let current = error;
  for (let depth = 0; depth < MAX_CAUSE_DEPTH && current !== undefined; depth++) {
    yield current;
    current = Object(current).cause;
  }
}
