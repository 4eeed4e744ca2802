/**
 * ScriptCoverage: which lines, functions and branches of a script ran. The counts are of instructions; here they become
 * those of the source.
 */

import { LINE_BREAK } from '../../base/bytes.ts';
import { isBeginning } from '../../vm/code/probe.ts';
import { argA, argB, argBx, argC, CONSTANT_BIT, OP, opOf, type Proto } from '../../vm/code/proto.ts';
import { findBlocks, lastOf } from '../../vm/compile/flow/block.ts';
import { type BranchHits, branchesOf, isTest } from './branch.ts';

/** A line with code, and how often it ran. */
export interface LineHits {
  /** From 1. */
  readonly line: number;
  readonly hits: number;
}

/** A function, by the line in which it begins, and how often it was called. */
export interface FunctionHits extends LineHits {
  /** As in the source; `(anonymous)` where it has none. */
  readonly name: string;
}

/** What ran of a script or a library of functions. */
export interface ScriptCoverage {
  /** Its text. A first line with `#!lua` is empty here. */
  readonly source: string;
  readonly lines: readonly LineHits[];
  readonly functions: readonly FunctionHits[];
  readonly branches: readonly BranchHits[];
}

/** What compiled code counts of a function. */
export interface Tally {
  /** By instruction: how often the block or line was reached that begins there (vm/code/probe.ts). */
  readonly reached: Float64Array;
  /** Of a test: how often the next instruction came after it, and how often it jumped; at 2n and 2n + 1. */
  readonly outcomes: Float64Array;
}

export function emptyTally({ code }: Proto): Tally {
  return { reached: new Float64Array(code.length), outcomes: new Float64Array(2 * code.length) };
}

/** Lines with nothing but the ends of blocks and brackets. They have instructions, but nobody calls them code. */
const ONLY_ENDS = /^(?:[\s)\]};,]|end\b)*(?:--.*)?$/;

/** @param tallyOf the counts of a function; undefined where it was never called */
export function coverageOf(main: Proto, tallyOf: (proto: Proto) => Tally | undefined): ScriptCoverage {
  const source = Buffer.from(main.chunk.text, 'latin1').toString();
  const lines = new Map<number, number>();
  const functions: FunctionHits[] = [];
  const branches: BranchHits[] = [];
  const add = (proto: Proto): void => {
    const tally = tallyOf(proto) ?? emptyTally(proto);
    addLines(proto, tally, lines);
    branches.push(...branchesOf(proto, tally.outcomes));
    proto.code.forEach((word, pc) => {
      if (opOf(word) !== OP.CLOSURE) return;
      const child = proto.children[argBx(word)] as Proto;
      const hits = tallyOf(child)?.reached[0] ?? 0;
      functions.push({ name: nameOf(proto, pc) ?? '(anonymous)', line: child.lineDefined, hits });
      add(child);
    });
  };
  add(main);
  const text = source.split(LINE_BREAK);
  const byLine = (a: { readonly line: number }, b: { readonly line: number }): number => a.line - b.line;
  return {
    source,
    lines: [...lines]
      .filter(([line]) => !ONLY_ENDS.test(text[line - 1] ?? ''))
      .map(([line, hits]) => ({ line, hits }))
      .sort(byLine),
    functions: functions.sort(byLine),
    branches: branches.sort(byLine),
  };
}

/** A line ran as often as the first of its instructions that ran at all. */
function addLines(proto: Proto, tally: Tally, lines: Map<number, number>): void {
  const executed = executedOf(proto, tally);
  const own = new Map<number, number>();
  proto.code.forEach((_, pc) => {
    const line = proto.lines[pc] as number;
    if (isCode(proto, pc)) own.set(line, own.get(line) || (executed[pc] as number));
  });
  for (const [line, hits] of own) lines.set(line, Math.max(hits, lines.get(line) ?? 0));
}

/** How often each instruction was executed: as often as the beginning of its block and line. */
function executedOf(proto: Proto, { reached }: Tally): Float64Array {
  const executed = new Float64Array(proto.code.length);
  for (const block of findBlocks(proto.code)) {
    let hits = 0;
    for (let pc = block.start; pc <= lastOf(block); pc++) {
      if (isBeginning(proto, pc, block.start)) hits = reached[pc] as number;
      executed[pc] = hits;
    }
  }
  return executed;
}

const STORES = new Set<number>([OP.MOVE, OP.SETTABUP, OP.SETTABLE, OP.SETUPVAL]);

/**
 * Whether an instruction counts for its line. Those that only define a function do not, as the line may have its body;
 * nor do those that are executed with another one, or never: the end of a function, what follows a tail call.
 */
function isCode({ code }: Proto, pc: number): boolean {
  const op = opOf(code[pc] as number);
  if (pc === code.length - 1 || op === OP.CLOSURE || op === OP.EXTRAARG || op === OP.TFORLOOP) return false;
  if (pc === 0) return true;
  const before = opOf(code[pc - 1] as number);
  if (isTest(before) || before === OP.TAILCALL) return false;
  return !STORES.has(op) || before !== OP.CLOSURE;
}

/** The name of the function that is defined at `pc`, from where it is stored, or registered. */
function nameOf({ code, constants, locals, upvalues }: Proto, pc: number): string | undefined {
  const register = argA(code[pc] as number);
  let next = pc + 1;
  const text = (operand: number): string | undefined => {
    const constant = (operand & CONSTANT_BIT) === 0 ? undefined : constants[operand & ~CONSTANT_BIT];
    return typeof constant === 'string' ? constant : undefined;
  };
  const word = code[next] as number;
  const op = opOf(word);
  if ((op === OP.SETTABUP || op === OP.SETTABLE) && argC(word) === register) return text(argB(word));
  if (op === OP.SETUPVAL && argA(word) === register) return upvalues[argB(word)]?.name;
  const before = pc === 0 ? 0 : (code[pc - 1] as number);
  // redis.register_function('name', function …)
  if (op === OP.CALL && opOf(before) === OP.LOADK && argA(before) === register - 1)
    return text(CONSTANT_BIT | argBx(before));
  // `local f, g = function …, function …`: both begin to be variables after the last value.
  const begins = (at: number): boolean => locals.some(({ start }) => start === at);
  while (!begins(next) && isFurtherValue(code[next] as number, register)) next++;
  // After the last statement of a block, its variables have ended at `next`.
  const active = locals.filter(({ start, end }) => start <= next && pc < end);
  return begins(next) ? active[register]?.name : undefined;
}

const VALUES = new Set<number>([OP.CLOSURE, OP.LOADK, OP.LOADNIL, OP.LOADBOOL, OP.MOVE]);

/** Whether an instruction only makes a value for one of the next variables. */
function isFurtherValue(word: number, register: number): boolean {
  return VALUES.has(opOf(word)) && argA(word) > register;
}
