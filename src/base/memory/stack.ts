/**
 * Checks that the JS stack has space for more calls. On overflow, V8 can throw a RangeError at any point, so code that
 * must not be interrupted halfway checks the stack first.
 */

/** Bytes of stack that are guaranteed to be free after `checkStackRoom` returns. */
export const MIN_FREE_STACK_BYTES = 2 ** 16;

/** Size of a local variable on the stack, in V8's interpreter. */
const BYTES_PER_LOCAL = 8;

/** Number of dummy assignments in the generated function, enough to stop V8 from inlining it. */
const NO_INLINE_STATEMENT_COUNT = 200;

/**
 * After this many stack checks (2 µs each), switch to `createQuickStackCheck`, which takes 30 ms to build its function. Most
 * processes never make that many checks.
 */
const CHECKS_BEFORE_QUICK_CHECK = 2 ** 14;

type StackCheck = (never?: (...values: unknown[]) => void) => void;

let stackCheck: StackCheck | undefined;
let checksUntilQuickCheck = CHECKS_BEFORE_QUICK_CHECK;

/** Checks that MIN_FREE_STACK_BYTES bytes of stack are free. @throws RangeError (V8's stack overflow error) if they aren't */
export function checkStackRoom(): void {
  stackCheck ??= createStackCheck();
  if (checksUntilQuickCheck > 0 && --checksUntilQuickCheck === 0) stackCheck = createQuickStackCheck();
  stackCheck();
}

/**
 * Builds a no-op function whose stack frame needs MIN_FREE_STACK_BYTES bytes, because it contains an unreached call with enough
 * arguments to fill them. V8 checks the stack on entry to a function, so calling it performs the check. It takes only 3
 * ms to build, but V8 doesn't optimise it until it has been called millions of times.
 */
function createStackCheck(): StackCheck {
  const values = '0,'.repeat(MIN_FREE_STACK_BYTES / BYTES_PER_LOCAL - 1);
  return new Function('never', `if(never!==undefined)never(${values}0)`) as StackCheck;
}

/**
 * Like `createStackCheck`, but fills the frame with local variables. A call takes 3 µs at first, because the variables are
 * cleared, and 1 ns once the function is optimised.
 *
 * The body never executes, but is needed for two reasons. It makes the function too large to inline, and V8 wouldn't
 * check the stack for an inlined function. It also contains an unreached call, where optimised code would have to
 * deoptimise, so V8 reserves space for all the variables in optimised code too.
 */
function createQuickStackCheck(): StackCheck {
  const locals = Array.from({ length: MIN_FREE_STACK_BYTES / BYTES_PER_LOCAL }, (_, i) => `v${i}`);
  const bulk = locals.slice(0, NO_INLINE_STATEMENT_COUNT).map((local, i) => `${local}=${locals[i + 1]};`);
  // V8 reserves space for every variable that is referenced, even in unreachable code.
  const text = `var ${locals};if(never!==undefined){${bulk.join('')}never(v0)}return;${locals.join(';')}`;
  return new Function('never', text) as StackCheck;
}
