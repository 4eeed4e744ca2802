/** Branches: how often each condition came out as true and as false. `if a and b` has two conditions. */
import { argC, argSBx, OP, opOf, type Proto } from '../../vm/code/proto.ts';

/** A condition, and how often each of its two outcomes occurred. Of `a and b`, each part is a condition. */
export interface BranchHits {
  readonly line: number;
  readonly hits: readonly [number, number];
}

/** Of a test: how often the next instruction came after it, and how often it jumped; at 2n and 2n + 1. */
type Outcomes = Float64Array;

/** Whether an instruction decides which one comes next. */
export function isTest(op: number): boolean {
  return op >= OP.EQ && op <= OP.TESTSET;
}

export function branchesOf({ code, lines }: Proto, outcomes: Outcomes): BranchHits[] {
  const found: BranchHits[] = [];
  code.forEach((word, pc) => {
    if (!isTest(opOf(word))) return;
    const offset = argSBx(code[pc + 1] as number);
    // Both ways lead to the same place, or only make `true` and `false` of a comparison.
    const next = code[pc + 2] as number;
    if (offset === 0 || (offset === 1 && opOf(next) === OP.LOADBOOL && argC(next) !== 0)) return;
    found.push({
      line: lines[pc] as number,
      hits: [outcomes[2 * pc] as number, outcomes[2 * pc + 1] as number],
    });
  });
  return found;
}
