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
  ENVIRONMENT,
  OP,
  opOf,
  type Proto,
  unpackSize,
} from '../code/proto.ts';
import { setList } from '../runtime/access.ts';
import { prepareFor } from '../runtime/arithmetic.ts';
import type { Box, TailCall } from '../runtime/state.ts';
import { hashString } from '../value/hash.ts';
import { first, isTruthy, type LuaResult, LuaTable, type LuaValue, listOf, NONE } from '../value/value.ts';
import type { Frame } from './frame.ts';

export type Operation = (frame: Frame, word: number) => void;

/** The handlers, indexed by opcode. */
export const OPERATIONS: readonly Operation[] = tableOf([
  [OP.MOVE, (frame, word) => frame.set(argA(word), frame.get(argB(word)))],
  [OP.LOADK, (frame, word) => frame.set(argA(word), frame.proto.constants[argBx(word)])],
  [OP.LOADBOOL, loadBoolean],
  [OP.LOADNIL, loadNil],
  [OP.GETUPVAL, (frame, word) => frame.set(argA(word), (frame.upvalues[argB(word)] as Box).v)],
  [OP.SETUPVAL, setUpvalue],
  [OP.GETTABUP, (frame, word) => frame.set(argA(word), read(frame, frame.runtime.state.globals, argC(word)))],
  [OP.GETTABLE, (frame, word) => frame.set(argA(word), read(frame, frame.get(argB(word)), argC(word)))],
  [OP.SETTABUP, (frame, word) => write(frame, frame.runtime.state.globals, word)],
  [OP.SETTABLE, (frame, word) => write(frame, frame.get(argA(word)), word)],
  [OP.NEWTABLE, newTable],
  [OP.SELF, readMethod],
  [OP.ADD, (frame, word) => calculate(frame, word, 'add')],
  [OP.SUB, (frame, word) => calculate(frame, word, 'sub')],
  [OP.MUL, (frame, word) => calculate(frame, word, 'mul')],
  [OP.MOD, (frame, word) => calculate(frame, word, 'mod')],
  [OP.POW, (frame, word) => calculate(frame, word, 'pow')],
  [OP.DIV, (frame, word) => calculate(frame, word, 'div')],
  [OP.UNM, negate],
  [OP.NOT, (frame, word) => frame.set(argA(word), !isTruthy(frame.get(argB(word))))],
  [OP.LEN, measure],
  [OP.CONCAT, concatenate],
  [OP.JMP, (frame) => frame.jump(frame.pc)],
  [OP.EQ, (frame, word) => branch(frame, equals(frame, word) === (argA(word) !== 0))],
  [OP.LT, (frame, word) => branch(frame, isOrdered(frame, word, 'less') === (argA(word) !== 0))],
  [OP.LE, (frame, word) => branch(frame, isOrdered(frame, word, 'lessEqual') === (argA(word) !== 0))],
  [OP.TEST, (frame, word) => branch(frame, isTruthy(frame.get(argA(word))) === (argC(word) !== 0))],
  [OP.TESTSET, testAndSet],
  [OP.CALL, call],
  [OP.TAILCALL, callLast],
  [OP.RETURN, (frame, word) => frame.end(returned(frame, argA(word), argB(word)))],
  [OP.FORLOOP, turnNumeric],
  [OP.FORPREP, beginNumeric],
  [OP.TFORCALL, callIterator],
  [OP.TFORLOOP, turnGeneric],
  [OP.SETLIST, setItems],
  [OP.CLOSURE, makeClosure],
  [OP.VARARG, copyExtra],
  [OP.EXTRAARG, () => undefined],
]);

function tableOf(operations: readonly (readonly [number, Operation])[]): readonly Operation[] {
  const table: Operation[] = [];
  for (const [op, operation] of operations) table[op] = operation;
  return table;
}

/** Returns the next instruction, an EXTRAARG that holds an operand of the current instruction. */
function next({ proto, pc }: Frame): number {
  return proto.code[pc + 1] as number;
}

function loadBoolean(frame: Frame, word: number): void {
  frame.set(argA(word), argB(word) !== 0);
  if (argC(word) !== 0) frame.goTo(frame.pc + 2);
}

function loadNil(frame: Frame, word: number): void {
  for (let i = argA(word); i <= argA(word) + argB(word); i++) frame.set(i, undefined);
}

function setUpvalue(frame: Frame, word: number): void {
  (frame.upvalues[argB(word)] as Box).v = frame.get(argA(word));
}

function read(frame: Frame, object: LuaValue, operand: number): LuaValue {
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
function write(frame: Frame, object: LuaValue, word: number): LuaValue {
  const { access } = frame.runtime;
  const key = frame.operand(argB(word));
  const value = frame.operand(argC(word));
  return (argB(word) & CONSTANT_BIT) !== 0 && typeof key === 'string'
    ? access.setField(object, key, hashString(key), value, frame.site)
    : access.setIndex(object, key, value, frame.site);
}

function newTable(frame: Frame, word: number): void {
  frame.set(argA(word), new LuaTable(unpackSize(argB(word)), unpackSize(argC(word))));
}

function readMethod(frame: Frame, word: number): void {
  const object = frame.get(argB(word));
  frame.set(argA(word) + 1, object);
  frame.set(argA(word), read(frame, object, argC(word)));
}

function calculate(
  frame: Frame,
  word: number,
  operator: 'add' | 'sub' | 'mul' | 'mod' | 'pow' | 'div',
): void {
  const { arithmetic } = frame.runtime;
  const result = arithmetic[operator](frame.operand(argB(word)), frame.operand(argC(word)), frame.site);
  frame.set(argA(word), result);
}

function negate(frame: Frame, word: number): void {
  frame.set(argA(word), frame.runtime.arithmetic.negate(frame.operand(argB(word)), frame.site));
}

function measure(frame: Frame, word: number): void {
  const value = frame.operand(argB(word));
  let length: LuaValue;
  if (value instanceof LuaTable) length = value.length();
  else length = typeof value === 'string' ? value.length : frame.runtime.arithmetic.len(value, frame.site);
  frame.set(argA(word), length);
}

/**
 * Compiled code concatenates up to this many strings inline, without counting the result towards the rope allowance
 * (value/cons-string.ts). The interpreter must do the same, so that both use the same amount of fuel.
 */
const FEW = 3;

/** Concatenates with `+`. Unlike `join`, that copies nothing, so a loop can cheaply append to a long string. */
const joined = (values: readonly string[]): string => values.reduce((text, value) => text + value);

function concatenate(frame: Frame, word: number): void {
  const values: LuaValue[] = [];
  for (let register = argB(word); register <= argC(word); register++) values.push(frame.get(register));
  const isPlain = values.length <= FEW && values.every((value) => typeof value === 'string');
  frame.set(argA(word), isPlain ? joined(values) : frame.runtime.arithmetic.concatAll(values, frame.site));
}

/** Takes or skips the jump that follows a test. */
export function branch(frame: Frame, isTaken: boolean): void {
  if (isTaken) frame.jump(frame.pc + 1);
  else frame.goTo(frame.pc + 2);
}

export function equals(frame: Frame, word: number): boolean {
  const a = frame.operand(argB(word));
  const b = frame.operand(argC(word));
  return a === b || (a instanceof LuaTable && frame.runtime.arithmetic.equalTables(a, b, frame.site));
}

export function isOrdered(frame: Frame, word: number, order: 'less' | 'lessEqual'): boolean {
  return frame.runtime.arithmetic[order](frame.operand(argB(word)), frame.operand(argC(word)), frame.site);
}

function testAndSet(frame: Frame, word: number): void {
  const value = frame.get(argB(word));
  const isTaken = isTruthy(value) === (argC(word) !== 0);
  if (isTaken) frame.set(argA(word), value);
  branch(frame, isTaken);
}

/**
 * Collects `packedCount` − 1 values from register `start` upwards. As in Lua's bytecode, a count of 0 means that the
 * list ends with all results of the previous call or `...`.
 */
export function valuesFrom(frame: Frame, start: number, packedCount: number): LuaValue[] {
  const values: LuaValue[] = [];
  const end = packedCount === 0 ? frame.openStart : start + packedCount - 1;
  for (let register = start; register < end; register++) values.push(frame.get(register));
  if (packedCount === 0) for (const value of frame.open) values.push(value);
  return values;
}

function invoke(frame: Frame, word: number): LuaResult {
  const { state, calls } = frame.runtime;
  const callee = frame.get(argA(word));
  const args = valuesFrom(frame, argA(word) + 1, argB(word));
  state.at = frame.site;
  return typeof callee === 'function' ? callee(...args) : calls.value(callee, args, frame.site);
}

function call(frame: Frame, word: number): void {
  let result = invoke(frame, word);
  if (Array.isArray(result)) {
    // Propagate an error that the callee returned rather than threw.
    if ((result as TailCall).error !== undefined) {
      frame.end(result);
      return;
    }
    result = frame.runtime.calls.finish(result);
  }
  spread(frame, argA(word), argC(word), result);
}

/**
 * Stores the first `packedCount - 1` results in the registers from `start` upwards. If `packedCount` is 0, all results
 * are kept in `frame.open` for the next instruction instead.
 */
export function spread(frame: Frame, start: number, packedCount: number, result: LuaResult): void {
  if (packedCount === 2) frame.set(start, first(result));
  else if (packedCount === 0) {
    frame.open = listOf(result);
    frame.openStart = start;
  } else {
    const values = listOf(result);
    for (let i = 0; i < packedCount - 1; i++) frame.set(start + i, values[i]);
  }
}

/**
 * TAILCALL: every `TAIL_CALLS`-th tail call is trampolined through the caller, as in compiled code (compile/call.ts).
 */
function callLast(frame: Frame, word: number): void {
  const { state, calls } = frame.runtime;
  const callee = frame.get(argA(word));
  const isBuiltin = typeof callee === 'function' && callee.isBuiltin === true;
  if (!isBuiltin && --state.tail < 0) {
    frame.end(calls.postpone(callee, valuesFrom(frame, argA(word) + 1, argB(word)), frame.site));
    return;
  }
  frame.end(invoke(frame, word));
}

function returned(frame: Frame, start: number, packedCount: number): LuaResult {
  if (packedCount === 1) return NONE;
  return packedCount === 2 ? frame.get(start) : valuesFrom(frame, start, packedCount);
}

function beginNumeric(frame: Frame, word: number): void {
  const a = argA(word);
  const [index, limit, step] = prepareFor(frame.get(a), frame.get(a + 1), frame.get(a + 2), frame.site);
  frame.set(a, (index as number) - (step as number));
  frame.set(a + 1, limit);
  frame.set(a + 2, step);
  frame.enterLoop(frame.pc + 1 + argSBx(word));
}

function turnNumeric(frame: Frame, word: number): void {
  if (!frame.arrive()) return;
  const a = argA(word);
  const step = frame.get(a + 2) as number;
  const limit = frame.get(a + 1) as number;
  const index = (frame.get(a) as number) + step;
  frame.set(a, index);
  if (step > 0 ? index <= limit : limit <= index) {
    frame.set(a + 3, index);
    frame.pc += argSBx(word);
  } else frame.goTo(frame.pc + 1);
}

function callIterator(frame: Frame, word: number): void {
  if (!frame.arrive()) return;
  const { state, calls } = frame.runtime;
  const a = argA(word);
  state.at = frame.site;
  const result = calls.iterator(frame.get(a), frame.get(a + 1), frame.get(a + 2), frame.site);
  spread(frame, a + 3, argC(word) + 1, result);
}

function turnGeneric(frame: Frame, word: number): void {
  const a = argA(word);
  const control = frame.get(a + 1);
  if (control === undefined) frame.goTo(frame.pc + 1);
  else {
    frame.set(a, control);
    frame.pc += argSBx(word);
  }
}

/** Number of array items that one SETLIST stores (LFIELDS_PER_FLUSH). */
const BATCH = 50;

function setItems(frame: Frame, word: number): void {
  const a = argA(word);
  const batch = argC(word) === 0 ? argAx(next(frame)) : argC(word);
  const values = valuesFrom(frame, a + 1, argB(word) === 0 ? 0 : argB(word) + 1);
  setList(frame.get(a) as LuaTable, (batch - 1) * BATCH + 1, values);
}

function makeClosure(frame: Frame, word: number): void {
  const child = frame.proto.children[argBx(word)] as Proto;
  const captured = child.upvalues
    .filter(({ name }) => name !== ENVIRONMENT)
    .map(({ inStack, index }) => (inStack ? frame.box(index) : (frame.upvalues[index] as Box)));
  frame.set(argA(word), frame.unit.closure(child, captured));
}

function copyExtra(frame: Frame, word: number): void {
  const count = argB(word) - 1;
  if (count < 0) {
    frame.open = frame.extra;
    frame.openStart = argA(word);
  }
  for (let i = 0; i < count; i++) frame.set(argA(word) + i, frame.extra[i]);
}

/** Runs a frame until it returns or compiled code takes over. error/call-stack.ts recognises this function by name. */
export function interpret(frame: Frame): LuaResult {
  const { recorder } = frame.runtime.state;
  const { code } = frame.proto;
  frame.below = recorder.interpreted;
  recorder.interpreted = frame;
  recorder.depth++;
  try {
    while (!frame.isOver) {
      const word = code[++frame.pc] as number;
      (OPERATIONS[opOf(word)] as Operation)(frame, word);
    }
  } finally {
    recorder.interpreted = frame.below;
    recorder.depth--;
  }
  return frame.result;
}
