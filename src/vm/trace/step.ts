/**
 * The instruction handlers for the debugger's interpreter, which runs in generator form. Most instructions reuse the
 * plain handlers (interpret/operation.ts). Those that may call a function are split in two, so that the callee can run,
 * and pause, in between.
 */
import { argA, argB, argC, OP } from '../code/proto.ts';
import type { Frame } from '../interpret/frame.ts';
import {
  areOperandsOrdered,
  branch,
  equals,
  OPERATIONS,
  storeResults,
  valuesFrom,
} from '../interpret/operation.ts';
import type { LuaGenerator, LuaResult } from '../value/value.ts';

/** The two halves of an instruction that may call a function. */
export interface SplitInstruction {
  /** Returns the result, or a generator or `TailCall` that must be run to get it. */
  begin(frame: Frame, instruction: number): unknown;
  end(frame: Frame, instruction: number, result: unknown): void;
}

/** Indexed by opcode. Undefined for instructions that never call a function. */
export const SPLIT_INSTRUCTIONS: readonly (SplitInstruction | undefined)[] = indexByOpcode([
  // The handlers for these opcodes may leave a metamethod's generator in the target register. The generator is then
  // run, and its result replaces it in the register.
  ...[OP.GETTABUP, OP.GETTABLE, OP.SELF].map(splitRegisterInstruction),
  ...[OP.ADD, OP.SUB, OP.MUL, OP.MOD, OP.POW, OP.DIV, OP.UNM, OP.LEN, OP.CONCAT].map(
    splitRegisterInstruction,
  ),
  ...[OP.SETTABUP, OP.SETTABLE].map((op): [number, SplitInstruction] => [
    op,
    { begin: OPERATIONS[op]!, end: () => undefined },
  ]),
  [OP.EQ, splitComparison(equals)],
  [OP.LT, splitComparison((frame, instruction) => areOperandsOrdered(frame, instruction, 'less'))],
  [OP.LE, splitComparison((frame, instruction) => areOperandsOrdered(frame, instruction, 'lessEqual'))],
  [
    OP.CALL,
    {
      begin: call,
      end: (frame, instruction, result) => storeCallResults(frame, instruction, argC(instruction), result),
    },
  ],
  [
    OP.TAILCALL,
    { begin: tailCall, end: (frame, instruction, result) => storeCallResults(frame, instruction, 0, result) },
  ],
  [OP.TFORCALL, { begin: callIterator, end: storeLoopVariables }],
]);

function indexByOpcode(
  steps: readonly (readonly [number, SplitInstruction])[],
): readonly (SplitInstruction | undefined)[] {
  const table: (SplitInstruction | undefined)[] = new Array(OPERATIONS.length).fill(undefined);
  for (const [op, step] of steps) table[op] = step;
  return table;
}

function splitRegisterInstruction(op: number): [number, SplitInstruction] {
  const operation = OPERATIONS[op]!;
  const begin = (frame: Frame, instruction: number): unknown => {
    operation(frame, instruction);
    return frame.get(argA(instruction));
  };
  return [
    op,
    { begin, end: (frame, instruction, result) => frame.set(argA(instruction), result as undefined) },
  ];
}

function splitComparison(compare: (frame: Frame, instruction: number) => boolean): SplitInstruction {
  return {
    begin: compare,
    end: (frame, instruction, result) => branch(frame, result === (argA(instruction) !== 0)),
  };
}

function call(frame: Frame, instruction: number): LuaResult | LuaGenerator {
  const { state, calls } = frame.runtime;
  const args = valuesFrom(frame, argA(instruction) + 1, argB(instruction));
  state.at = frame.site;
  return calls.beginCall(frame.get(argA(instruction)), args, frame.site);
}

/**
 * Executes TAILCALL. As in C Lua, a builtin is called normally and the following RETURN executes. Any other function
 * replaces the current frame.
 */
function tailCall(frame: Frame, instruction: number): unknown {
  const { calls } = frame.runtime;
  const callee = frame.get(argA(instruction));
  const fn = typeof callee === 'function' ? callee : calls.metamethod(callee, '__call');
  if (typeof fn === 'function' && fn.isBuiltin === true) return call(frame, instruction);
  frame.finishCall(
    calls.deferTailCall(callee, valuesFrom(frame, argA(instruction) + 1, argB(instruction)), frame.site),
  );
  return undefined;
}

function storeCallResults(frame: Frame, instruction: number, packedCount: number, result: unknown): void {
  if (!frame.isFinished) storeResults(frame, argA(instruction), packedCount, result as LuaResult);
}

function callIterator(frame: Frame, instruction: number): LuaResult | LuaGenerator {
  frame.chargeIteration();
  const { state, calls } = frame.runtime;
  const a = argA(instruction);
  state.at = frame.site;
  return calls.callIteratorGenerator(frame.get(a), frame.get(a + 1), frame.get(a + 2), frame.site);
}

function storeLoopVariables(frame: Frame, instruction: number, result: unknown): void {
  storeResults(frame, argA(instruction) + 3, argC(instruction) + 1, result as LuaResult);
}
