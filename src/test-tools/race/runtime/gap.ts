/** A gap is something that a search couldn't check. Its kind decides whether the test fails (see report/no-verdict.ts). */

export const UNCHECKED_PARTS = [
  'other I/O',
  'one database connection',
  'pending timers',
  'uncompared rows',
] as const;

/** Something that `explore` can't check, and that you can leave out with the `unchecked` option. */
export type UncheckedPart = 'other I/O' | 'one database connection' | 'pending timers' | 'uncompared rows';

/**
 * Why `explore` couldn't judge a test, besides the parts that `unchecked` can leave out:
 *
 * - `'possible race'`: an outcome differs from the serial executions, in a way that is harmless in some applications.
 * - `'uncomparable value'`: a value changes from run to run, or has no comparable form.
 * - `'untested fault'`: a fault that you asked for never happened, or its effect can't be seen.
 * - `'unreached code'`: the callers may never run the code that you want to test.
 * - `'unsupported setup'`: the test's clients, hooks or data keep `explore` from checking some schedules.
 */
export type NoVerdictCause =
  | UncheckedPart
  | 'possible race'
  | 'uncomparable value'
  | 'untested fault'
  | 'unreached code'
  | 'unsupported setup';

export interface Gap {
  /** A `search limit` only says how far the search got, so it never fails a test. */
  readonly kind: NoVerdictCause | 'search limit';
  /** What was seen or left out. It starts in lower case. Neither text ends with a full stop. */
  readonly problem: string;
  /** What the user can do, and under which condition that is right. */
  readonly remedy: string;
}

export function describeGap({ problem, remedy }: Gap): string {
  return `${problem}. ${remedy}`;
}
