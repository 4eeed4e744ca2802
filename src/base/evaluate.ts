/**
 * Evaluates code in this module's realm, so that the code and this module share the same built-in classes. Node's `vm`
 * compiles for the main realm, but Jest runs modules in another realm, which doesn't recognise the main realm's
 * generators and errors. So outside the main realm, this module uses `eval` instead of `vm`.
 */
import { vm } from './platform/node.ts';

/** Whether this module runs in the main realm, the one that Node's `vm` compiles for. */
export const IS_MAIN_REALM = new vm.Script('Object').runInThisContext() === Object;

/** Evaluates an expression in the realm of this module; `filename` is for stack traces. */
export function evaluateInThisRealm(expression: string, filename: string): unknown {
  if (IS_MAIN_REALM) return new vm.Script(expression, { filename }).runInThisContext();
  // Indirect `eval` (called through another name) sees only global variables.
  // biome-ignore lint/security/noGlobalEval: modules of a simulated process and compiled Lua are code by nature
  const evaluate = eval;
  return evaluate(`${expression}\n//# sourceURL=${filename}`);
}
