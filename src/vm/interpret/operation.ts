/**
 * The interpreter: one handler per opcode, and the dispatch loop. Anything complex is delegated to the runtime that
 * compiled code (compile/) also uses. Results, errors and fuel consumption are exactly the same in both tiers.
 */
import {
  argA,
  argAx,
  argB,
  argBx,
  argC,
  argSBx,
  CONSTANT_BIT,
  decodeFloatingByte,
  ENVIRONMENT_NAME,
  OP,
  opOf,
} from '../code/proto.ts';
import { setList } from '../runtime/access.ts';
import { prepareFor } from '../runtime/arithmetic.ts';
import type { TailCall } from '../runtime/state.ts';
import { hashString } from '../value/hash.ts';
import {
  firstResult,
  isTruthy,
  type LuaResult,
  LuaTable,
  type LuaValue,
  NO_VALUES,
  resultsAsArray,
} from '../value/value.ts';
import type { Frame } from './frame.ts';

export type Operation = (frame: Frame, instruction: number) => void;

/** The handlers, indexed by opcode. */
export const OPERATIONS: readonly Operation[] = indexByOpcode([
  [OP.MOVE, (frame, instruction) => frame.set(argA(instruction), frame.get(argB(instruction)))],
  [OP.LOADK, (frame, instruction) => frame.set(argA(instruction), frame.proto.constants[argBx(instruction)])],
  [OP.LOADBOOL, loadBoolean],
  [OP.LOADNIL, loadNil],
  [OP.GETUPVAL, (frame, instruction) => frame.set(argA(instruction), frame.upvalues[argB(instruction)]!.v)],
  [OP.SETUPVAL, setUpvalue],
  [
    OP.GETTABUP,
    (frame, instruction) =>
      frame.set(argA(instruction), readIndexed(frame, frame.runtime.state.globals, argC(instruction))),
  ],
  [
    OP.GETTABLE,
    (frame, instruction) =>
      frame.set(argA(instruction), readIndexed(frame, frame.get(argB(instruction)), argC(instruction))),
  ],
  [OP.SETTABUP, (frame, instruction) => writeIndexed(frame, frame.runtime.state.globals, instruction)],
  [OP.SETTABLE, (frame, instruction) => writeIndexed(frame, frame.get(argA(instruction)), instruction)],
  [OP.NEWTABLE, newTable],
  [OP.SELF, readMethod],
  [OP.ADD, (frame, instruction) => arithmeticOperation(frame, instruction, 'add')],
  [OP.SUB, (frame, instruction) => arithmeticOperation(frame, instruction, 'sub')],
  [OP.MUL, (frame, instruction) => arithmeticOperation(frame, instruction, 'mul')],
  [OP.MOD, (frame, instruction) => arithmeticOperation(frame, instruction, 'mod')],
  [OP.POW, (frame, instruction) => arithmeticOperation(frame, instruction, 'pow')],
  [OP.DIV, (frame, instruction) => arithmeticOperation(frame, instruction, 'div')],
  [OP.UNM, negate],
  [OP.NOT, (frame, instruction) => frame.set(argA(instruction), !isTruthy(frame.get(argB(instruction))))],
  [OP.LEN, lengthOperation],
  [OP.CONCAT, concatenate],
  [OP.JMP, (frame) => frame.executeJumpAt(frame.pc)],
  [OP.EQ, (frame, instruction) => branch(frame, equals(frame, instruction) === (argA(instruction) !== 0))],
  [
    OP.LT,
    (frame, instruction) =>
      branch(frame, areOperandsOrdered(frame, instruction, 'less') === (argA(instruction) !== 0)),
  ],
  [
    OP.LE,
    (frame, instruction) =>
      branch(frame, areOperandsOrdered(frame, instruction, 'lessEqual') === (argA(instruction) !== 0)),
  ],
  [
    OP.TEST,
    (frame, instruction) =>
      branch(frame, isTruthy(frame.get(argA(instruction))) === (argC(instruction) !== 0)),
  ],
  [OP.TESTSET, testAndSet],
  [OP.CALL, call],
  [OP.TAILCALL, tailCall],
  [
    OP.RETURN,
    (frame, instruction) => frame.finishCall(returnValues(frame, argA(instruction), argB(instruction))),
  ],
  [OP.FORLOOP, stepNumericFor],
  [OP.FORPREP, prepareNumericFor],
  [OP.TFORCALL, callIterator],
  [OP.TFORLOOP, stepGenericFor],
  [OP.SETLIST, setListOperation],
  [OP.CLOSURE, makeClosure],
  [OP.VARARG, copyVarargs],
  [OP.EXTRAARG, () => undefined],
]);

function indexByOpcode(operations: readonly (readonly [number, Operation])[]): readonly Operation[] {
  const table: Operation[] = [];
  for (const [op, operation] of operations) table[op] = operation;
  return table;
}

/** Returns the next instruction, an EXTRAARG that holds an operand of the current instruction. */
function readExtraArg({ proto, pc }: Frame): number {
  return proto.code[pc + 1]!;
}

function loadBoolean(frame: Frame, instruction: number): void {
  frame.set(argA(instruction), argB(instruction) !== 0);
  if (argC(instruction) !== 0) frame.goTo(frame.pc + 2);
}

function loadNil(frame: Frame, instruction: number): void {
  for (let i = argA(instruction); i <= argA(instruction) + argB(instruction); i++) frame.set(i, undefined);
}

function setUpvalue(frame: Frame, instruction: number): void {
  frame.upvalues[argB(instruction)]!.v = frame.get(argA(instruction));
}

function readIndexed(frame: Frame, object: LuaValue, operand: number): LuaValue {
  const { access } = frame.runtime;
  const key = frame.operand(operand);
  return (operand & CONSTANT_BIT) !== 0 && typeof key === 'string'
    ? access.getField(object, key, hashString(key), frame.site)
    : access.getIndex(object, key, frame.site);
}

/**
 * Stores a table entry. When the script runs in resumable mode, which uses generators, the return value may be the
 * generator of a `__newindex` metamethod.
 */
function writeIndexed(frame: Frame, object: LuaValue, instruction: number): LuaValue {
  const { access } = frame.runtime;
  const key = frame.operand(argB(instruction));
  const value = frame.operand(argC(instruction));
  return (argB(instruction) & CONSTANT_BIT) !== 0 && typeof key === 'string'
    ? access.setField(object, key, hashString(key), value, frame.site)
    : access.setIndex(object, key, value, frame.site);
}

function newTable(frame: Frame, instruction: number): void {
  frame.set(
    argA(instruction),
    new LuaTable(decodeFloatingByte(argB(instruction)), decodeFloatingByte(argC(instruction))),
  );
}

function readMethod(frame: Frame, instruction: number): void {
  const object = frame.get(argB(instruction));
  frame.set(argA(instruction) + 1, object);
  frame.set(argA(instruction), readIndexed(frame, object, argC(instruction)));
}

function arithmeticOperation(
  frame: Frame,
  instruction: number,
  operator: 'add' | 'sub' | 'mul' | 'mod' | 'pow' | 'div',
): void {
  const { arithmetic } = frame.runtime;
  const result = arithmetic[operator](
    frame.operand(argB(instruction)),
    frame.operand(argC(instruction)),
    frame.site,
  );
  frame.set(argA(instruction), result);
}

function negate(frame: Frame, instruction: number): void {
  frame.set(argA(instruction), frame.runtime.arithmetic.negate(frame.operand(argB(instruction)), frame.site));
}

function lengthOperation(frame: Frame, instruction: number): void {
  const value = frame.operand(argB(instruction));
  let length: LuaValue;
  if (value instanceof LuaTable) length = value.length();
  else length = typeof value === 'string' ? value.length : frame.runtime.arithmetic.len(value, frame.site);
  frame.set(argA(instruction), length);
}

/**
 * Compiled code concatenates up to this many strings inline, without counting the result towards the rope allowance
 * (value/cons-string.ts). The interpreter must do the same, so that both use the same amount of fuel.
 */
const MAX_INLINE_CONCAT = 3;

/** Concatenates with `+`. Unlike `join`, that copies nothing, so a loop can cheaply append to a long string. */
const concatStrings = (values: readonly string[]): string => values.reduce((text, value) => text + value);

function concatenate(frame: Frame, instruction: number): void {
  const values: LuaValue[] = [];
  for (let register = argB(instruction); register <= argC(instruction); register++)
    values.push(frame.get(register));
  const isPlain = values.length <= MAX_INLINE_CONCAT && values.every((value) => typeof value === 'string');
  frame.set(
    argA(instruction),
    isPlain ? concatStrings(values) : frame.runtime.arithmetic.concatAll(values, frame.site),
  );
}

/** Takes or skips the jump that follows a test. */
export function branch(frame: Frame, isTaken: boolean): void {
  if (isTaken) frame.executeJumpAt(frame.pc + 1);
  else frame.goTo(frame.pc + 2);
}

export function equals(frame: Frame, instruction: number): boolean {
  const a = frame.operand(argB(instruction));
  const b = frame.operand(argC(instruction));
  return a === b || (a instanceof LuaTable && frame.runtime.arithmetic.equalTables(a, b, frame.site));
}

export function areOperandsOrdered(frame: Frame, instruction: number, order: 'less' | 'lessEqual'): boolean {
  return frame.runtime.arithmetic[order](
    frame.operand(argB(instruction)),
    frame.operand(argC(instruction)),
    frame.site,
  );
}

function testAndSet(frame: Frame, instruction: number): void {
  const value = frame.get(argB(instruction));
  const isTaken = isTruthy(value) === (argC(instruction) !== 0);
  if (isTaken) frame.set(argA(instruction), value);
  branch(frame, isTaken);
}

/**
 * Collects `packedCount` − 1 values from register `start` upwards. As in Lua's bytecode, a count of 0 means that the
 * list ends with all results of the previous call or `...`.
 */
export function valuesFrom(frame: Frame, start: number, packedCount: number): LuaValue[] {
  const values: LuaValue[] = [];
  const end = packedCount === 0 ? frame.multiValueStart : start + packedCount - 1;
  for (let register = start; register < end; register++) values.push(frame.get(register));
  if (packedCount === 0) for (const value of frame.multiValues) values.push(value);
  return values;
}

function invokeCallee(frame: Frame, instruction: number): LuaResult {
  const { state, calls } = frame.runtime;
  const callee = frame.get(argA(instruction));
  const args = valuesFrom(frame, argA(instruction) + 1, argB(instruction));
  state.at = frame.site;
  return typeof callee === 'function' ? callee(...args) : calls.callValue(callee, args, frame.site);
}

function call(frame: Frame, instruction: number): void {
  let result = invokeCallee(frame, instruction);
  if (Array.isArray(result)) {
    // Propagate an error that the callee returned rather than threw.
    if ((result as TailCall).error !== undefined) {
      frame.finishCall(result);
      return;
    }
    result = frame.runtime.calls.finish(result);
  }
  storeResults(frame, argA(instruction), argC(instruction), result);
}

/**
 * Stores the first `packedCount - 1` results in the registers from `start` upwards. If `packedCount` is 0, all results
 * are kept in `frame.open` for the next instruction instead.
 */
export function storeResults(frame: Frame, start: number, packedCount: number, result: LuaResult): void {
  if (packedCount === 2) frame.set(start, firstResult(result));
  else if (packedCount === 0) {
    frame.multiValues = resultsAsArray(result);
    frame.multiValueStart = start;
  } else {
    const values = resultsAsArray(result);
    for (let i = 0; i < packedCount - 1; i++) frame.set(start + i, values[i]);
  }
}

/**
 * TAILCALL: every `TAIL_CALLS_PER_TRAMPOLINE`-th tail call is trampolined through the caller, as in compiled code (compile/call.ts).
 */
function tailCall(frame: Frame, instruction: number): void {
  const { state, calls } = frame.runtime;
  const callee = frame.get(argA(instruction));
  const isBuiltin = typeof callee === 'function' && callee.isBuiltin === true;
  if (!isBuiltin && --state.tail < 0) {
    frame.finishCall(
      calls.deferTailCall(callee, valuesFrom(frame, argA(instruction) + 1, argB(instruction)), frame.site),
    );
    return;
  }
  frame.finishCall(invokeCallee(frame, instruction));
}

function returnValues(frame: Frame, start: number, packedCount: number): LuaResult {
  if (packedCount === 1) return NO_VALUES;
  return packedCount === 2 ? frame.get(start) : valuesFrom(frame, start, packedCount);
}

function prepareNumericFor(frame: Frame, instruction: number): void {
  const a = argA(instruction);
  const [index, limit, step] = prepareFor(frame.get(a), frame.get(a + 1), frame.get(a + 2), frame.site);
  frame.set(a, (index as number) - (step as number));
  frame.set(a + 1, limit);
  frame.set(a + 2, step);
  frame.enterLoop(frame.pc + 1 + argSBx(instruction));
}

function stepNumericFor(frame: Frame, instruction: number): void {
  if (!frame.chargeIteration()) return;
  const a = argA(instruction);
  const step = frame.get(a + 2) as number;
  const limit = frame.get(a + 1) as number;
  const index = (frame.get(a) as number) + step;
  frame.set(a, index);
  if (step > 0 ? index <= limit : limit <= index) {
    frame.set(a + 3, index);
    frame.pc += argSBx(instruction);
  } else frame.goTo(frame.pc + 1);
}

function callIterator(frame: Frame, instruction: number): void {
  if (!frame.chargeIteration()) return;
  const { state, calls } = frame.runtime;
  const a = argA(instruction);
  state.at = frame.site;
  const result = calls.callIterator(frame.get(a), frame.get(a + 1), frame.get(a + 2), frame.site);
  storeResults(frame, a + 3, argC(instruction) + 1, result);
}

function stepGenericFor(frame: Frame, instruction: number): void {
  const a = argA(instruction);
  const control = frame.get(a + 1);
  if (control === undefined) frame.goTo(frame.pc + 1);
  else {
    frame.set(a, control);
    frame.pc += argSBx(instruction);
  }
}

/** Number of array items that one SETLIST stores (LFIELDS_PER_FLUSH). */
const ITEMS_PER_FLUSH = 50;

function setListOperation(frame: Frame, instruction: number): void {
  const a = argA(instruction);
  const batch = argC(instruction) === 0 ? argAx(readExtraArg(frame)) : argC(instruction);
  const values = valuesFrom(frame, a + 1, argB(instruction) === 0 ? 0 : argB(instruction) + 1);
  setList(frame.get(a) as LuaTable, (batch - 1) * ITEMS_PER_FLUSH + 1, values);
}

function makeClosure(frame: Frame, instruction: number): void {
  const child = frame.proto.children[argBx(instruction)]!;
  const captured = child.upvalues
    .filter(({ name }) => name !== ENVIRONMENT_NAME)
    .map(({ inStack, index }) => (inStack ? frame.box(index) : frame.upvalues[index]!));
  frame.set(argA(instruction), frame.loadedFunction.closure(child, captured));
}

function copyVarargs(frame: Frame, instruction: number): void {
  const count = argB(instruction) - 1;
  if (count < 0) {
    frame.multiValues = frame.varargs;
    frame.multiValueStart = argA(instruction);
  }
  for (let i = 0; i < count; i++) frame.set(argA(instruction) + i, frame.varargs[i]);
}

/** Runs a frame until it returns or compiled code takes over. error/call-stack.ts recognises this function by name. */
export function interpret(frame: Frame): LuaResult {
  const { recorder } = frame.runtime.state;
  const { code } = frame.proto;
  frame.outerCall = recorder.innermostInterpretedCall;
  recorder.innermostInterpretedCall = frame;
  recorder.interpretedCallDepth++;
  try {
    while (!frame.isFinished) {
      const instruction = code[++frame.pc]!;
      OPERATIONS[opOf(instruction)]!(frame, instruction);
    }
  } finally {
    recorder.innermostInterpretedCall = frame.outerCall;
    recorder.interpretedCallDepth--;
  }
  return frame.result;
}
