/** Converts per-instruction counts into line, function and branch coverage of a script's source. */

import { LINE_BREAK } from '../../../base/bytes.ts';
import { removeGuard } from '../../../base/fence/fenced-script.ts';
import { startsLineOrBlock } from '../../../vm/code/probe.ts';
import { argA, argB, argBx, argC, CONSTANT_BIT, OP, opOf, type Proto } from '../../../vm/code/proto.ts';
import { findBlocks, lastPcOf } from '../../../vm/compile/flow/block.ts';
import { firstUserPcOf, isFencedBody } from '../fence-guard.ts';
import { type BranchHits, branchesOf, isTestOpcode } from './branch.ts';

/**
 * Coverage of one line of Lua code. Blank lines, comments and lines with only `end` or closing brackets aren't
 * reported.
 */
export interface LineHits {
  /** The line number, starting at 1. */
  readonly line: number;
  /** How often the line ran, or the function was called. */
  readonly hits: number;
}

/** Coverage of one Lua function: `line` is where its definition starts, and `hits` is how often it was called. */
export interface FunctionHits extends LineHits {
  /** The function's name in the source, or `(anonymous)` if it has none. */
  readonly name: string;
}

/**
 * Line, function and branch coverage of one Lua script or function library, as returned by `engine.coverage`.
 *
 * @example
 * ```ts
 * const engine = new Engine({ coverage: true });
 * engine.call('EVAL', 'if ARGV[1] then\n  return 1\nend\nreturn 2', 0);
 *
 * const [script] = engine.coverage;
 * script.lines.filter(({ hits }) => hits === 0); // [{ line: 2, hits: 0 }]
 * ```
 */
export interface ScriptCoverage {
  /** The Lua source. A shebang line (`#!lua …`) is replaced by an empty line, and a fence's check is left out. */
  readonly source: string;
  /** Every line that contains code, in ascending order. */
  readonly lines: readonly LineHits[];
  /** Every function that the script defines, ordered by line. */
  readonly functions: readonly FunctionHits[];
  /** Every condition, ordered by line. */
  readonly branches: readonly BranchHits[];
}

/** The counters that the generated code increments for one function. */
export interface FunctionCounters {
  /** How often the basic block or line that starts at each instruction was reached (see vm/code/probe.ts). */
  readonly blockCounts: Float64Array;
  /** Counts for the test instruction at `pc`: how often it fell through (index `2 * pc`) and jumped (`2 * pc + 1`). */
  readonly branchCounts: Float64Array;
}

export function createFunctionCounters({ code }: Proto): FunctionCounters {
  return { blockCounts: new Float64Array(code.length), branchCounts: new Float64Array(2 * code.length) };
}

/**
 * Matches lines with only `end` and closing brackets. They may have instructions, but users don't think of them as
 * code.
 */
const BLOCK_END_LINE_PATTERN = /^(?:[\s)\]};,]|end\b)*(?:--.*)?$/;

/** @param tallyOf returns a function's counts, or undefined if it was never called */
export function coverageOf(
  main: Proto,
  tallyOf: (proto: Proto) => FunctionCounters | undefined,
): ScriptCoverage {
  const source = Buffer.from(removeGuard(main.chunk.text), 'latin1').toString();
  const lines = new Map<number, number>();
  const functions: FunctionHits[] = [];
  const branches: BranchHits[] = [];
  const add = (proto: Proto): void => {
    const tally = tallyOf(proto) ?? createFunctionCounters(proto);
    const firstPc = firstUserPcOf(proto);
    for (const [line, hits] of countLines(proto, tally, firstPc))
      lines.set(line, Math.max(hits, lines.get(line) ?? 0));
    branches.push(...branchesOf(proto, tally.branchCounts, firstPc));
    proto.code.forEach((instruction, pc) => {
      if (opOf(instruction) !== OP.CLOSURE) return;
      const child = proto.children[argBx(instruction)]!;
      const hits = tallyOf(child)?.blockCounts[0] ?? 0;
      functions.push({ name: inferFunctionName(proto, pc) ?? '(anonymous)', line: child.lineDefined, hits });
      add(child);
    });
  };
  add(main.children.find(isFencedBody) ?? main);
  const text = source.split(LINE_BREAK);
  const byLine = (a: { readonly line: number }, b: { readonly line: number }): number => a.line - b.line;
  return {
    source,
    lines: [...lines]
      .filter(([line]) => !BLOCK_END_LINE_PATTERN.test(text[line - 1] ?? ''))
      .map(([line, hits]) => ({ line, hits }))
      .sort(byLine),
    functions: functions.sort(byLine),
    branches: branches.sort(byLine),
  };
}

/** Returns a function's line counts. A line's count is that of the first instruction on it that was executed. */
function countLines(proto: Proto, tally: FunctionCounters, firstPc: number): ReadonlyMap<number, number> {
  const executed = computeExecutionCounts(proto, tally);
  const own = new Map<number, number>();
  proto.code.forEach((_, pc) => {
    const line = proto.lines[pc]!;
    if (pc >= firstPc && countsTowardsCoverage(proto, pc)) own.set(line, own.get(line) || executed[pc]!);
  });
  return own;
}

/**
 * Execution count of each instruction. Only the first instruction of a basic block or line is counted; the rest inherit
 * its count.
 */
function computeExecutionCounts(proto: Proto, { blockCounts }: FunctionCounters): Float64Array {
  const executed = new Float64Array(proto.code.length);
  for (const block of findBlocks(proto.code)) {
    let hits = 0;
    for (let pc = block.start; pc <= lastPcOf(block); pc++) {
      if (startsLineOrBlock(proto, pc, block.start)) hits = blockCounts[pc]!;
      executed[pc] = hits;
    }
  }
  return executed;
}

const STORE_OPCODES = new Set<number>([OP.MOVE, OP.SETTABUP, OP.SETTABLE, OP.SETUPVAL]);

/**
 * Whether an instruction counts towards its line's coverage. Instructions that only define a function don't, because
 * the function's body may be on the same line. Nor do those that execute together with the previous one or never
 * execute: the jump after a test, the final RETURN, and the RETURN after a tail call.
 */
function countsTowardsCoverage({ code }: Proto, pc: number): boolean {
  const op = opOf(code[pc]!);
  if (pc === code.length - 1 || op === OP.CLOSURE || op === OP.EXTRAARG || op === OP.TFORLOOP) return false;
  if (pc === 0) return true;
  const before = opOf(code[pc - 1]!);
  if (isTestOpcode(before) || before === OP.TAILCALL) return false;
  return !STORE_OPCODES.has(op) || before !== OP.CLOSURE;
}

/**
 * Infers the name of the function defined at `pc` from the variable or field it is stored in, or from
 * `register_function`.
 */
function inferFunctionName({ code, constants, locals, upvalues }: Proto, pc: number): string | undefined {
  const register = argA(code[pc]!);
  let next = pc + 1;
  const text = (operand: number): string | undefined => {
    const constant = (operand & CONSTANT_BIT) === 0 ? undefined : constants[operand & ~CONSTANT_BIT];
    return typeof constant === 'string' ? constant : undefined;
  };
  const instruction = code[next]!;
  const op = opOf(instruction);
  if ((op === OP.SETTABUP || op === OP.SETTABLE) && argC(instruction) === register)
    return text(argB(instruction));
  if (op === OP.SETUPVAL && argA(instruction) === register) return upvalues[argB(instruction)]?.name;
  const before = pc === 0 ? 0 : code[pc - 1]!;
  // For `redis.register_function('name', function …)`, use the string argument as the name.
  if (op === OP.CALL && opOf(before) === OP.LOADK && argA(before) === register - 1)
    return text(CONSTANT_BIT | argBx(before));
  // In `local f, g = function …, function …`, both variables come into scope after the last value.
  const begins = (at: number): boolean => locals.some(({ start }) => start === at);
  while (!begins(next) && loadsValueForLaterLocal(code[next]!, register)) next++;
  // If the function is defined in the last statement of a block, the block's variables are already out of scope at
  // `next`. So compare their end with `pc` instead.
  const active = locals.filter(({ start, end }) => start <= next && pc < end);
  return begins(next) ? active[register]?.name : undefined;
}

const VALUE_LOAD_OPCODES = new Set<number>([OP.CLOSURE, OP.LOADK, OP.LOADNIL, OP.LOADBOOL, OP.MOVE]);

/** Whether an instruction only loads a value for a later variable of the same `local` statement. */
function loadsValueForLaterLocal(instruction: number, register: number): boolean {
  return VALUE_LOAD_OPCODES.has(opOf(instruction)) && argA(instruction) > register;
}
