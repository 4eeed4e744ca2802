/** Branch coverage: how often each condition was true and how often it was false. `if a and b` has two conditions. */
import { argC, argSBx, OP, opOf, type Proto } from '../../../vm/code/proto.ts';

/**
 * Coverage of one condition in a Lua script. Each operand of `and` and `or` is a separate condition, so `if a and b`
 * has two.
 */
export interface BranchHits {
  /** The line of the condition, starting at 1. */
  readonly line: number;
  /** How often each of the condition's two outcomes occurred. The condition is fully covered if neither is 0. */
  readonly hits: readonly [number, number];
}

/** Counts for the test instruction at `pc`: how often it fell through (index `2 * pc`) and jumped (`2 * pc + 1`). */
type BranchCounts = Float64Array;

/** Whether an opcode is a conditional test (EQ, LT, LE, TEST or TESTSET). */
export function isTestOpcode(op: number): boolean {
  return op >= OP.EQ && op <= OP.TESTSET;
}

/** @param firstPc the first instruction to report */
export function branchesOf({ code, lines }: Proto, outcomes: BranchCounts, firstPc: number): BranchHits[] {
  const found: BranchHits[] = [];
  code.forEach((instruction, pc) => {
    if (pc < firstPc || !isTestOpcode(opOf(instruction))) return;
    const offset = argSBx(code[pc + 1]!);
    // Skip tests that aren't real branches: those whose two outcomes lead to the same instruction, and those that only
    // turn a comparison into a boolean value.
    const next = code[pc + 2]!;
    if (offset === 0 || (offset === 1 && opOf(next) === OP.LOADBOOL && argC(next) !== 0)) return;
    found.push({
      line: lines[pc]!,
      hits: [outcomes[2 * pc]!, outcomes[2 * pc + 1]!],
    });
  });
  return found;
}
