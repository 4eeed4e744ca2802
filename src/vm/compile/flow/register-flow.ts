/**
 * Infers register types with a forward data-flow analysis over the basic blocks. A register may be known to hold a
 * number, a string, a table, or one particular immutable function or table. Numeric loops then need no `typeof` checks,
 * and builtins need no lookup. Nothing is inferred for registers that closures capture.
 */

import {
  argA,
  argB,
  argBx,
  argC,
  CONSTANT_BIT,
  type Constant,
  OP,
  opOf,
  type Proto,
} from '../../code/proto.ts';
import type { FixedGlobals } from '../../value/fixed-globals.ts';
import { type LuaFunction, LuaTable, type LuaValue } from '../../value/value.ts';
import type { Block } from './block.ts';

/** A register's inferred type, or its exact value. */
export type RegisterFact = 'number' | 'string' | 'table' | LuaFunction | LuaTable;
export type RegisterFacts = ReadonlyMap<number, RegisterFact>;

export interface RegisterFlow {
  /** The facts at the start of each block, indexed by rank. */
  readonly factsAtStart: readonly RegisterFacts[];
  /** The transfer function: updates `facts` for the instruction at `pc`. */
  readonly transfer: (facts: Map<number, RegisterFact>, pc: number) => void;
}

/** The function being analysed, its captured registers, and its globals. */
export interface FlowContext {
  readonly proto: Proto;
  readonly capturedRegisters: ReadonlySet<number>;
  readonly globals: FixedGlobals;
}

/** Instructions that write no register. */
const NON_WRITING_OPCODES: ReadonlySet<number> = new Set([
  OP.SETTABUP,
  OP.SETUPVAL,
  OP.SETTABLE,
  OP.JMP,
  OP.EQ,
  OP.LT,
  OP.LE,
  OP.TEST,
  OP.RETURN,
  OP.SETLIST,
  OP.EXTRAARG,
]);

/** Instructions that may write register A and any register above it. */
const MULTI_WRITE_OPCODES: ReadonlySet<number> = new Set([OP.CALL, OP.TAILCALL, OP.VARARG, OP.TFORCALL]);

function constantOf(proto: Proto, operand: number): Constant {
  return (operand & CONSTANT_BIT) === 0 ? undefined : proto.constants[operand & ~CONSTANT_BIT];
}

function isNumber(proto: Proto, facts: RegisterFacts, operand: number): boolean {
  return facts.get(operand) === 'number' || typeof constantOf(proto, operand) === 'number';
}

/** Whether all these registers are known to hold strings or numbers. */
function areStringsOrNumbers(facts: RegisterFacts, from: number, to: number): boolean {
  for (let register = from; register <= to; register++) {
    const fact = facts.get(register);
    if (fact !== 'string' && fact !== 'number') return false;
  }
  return true;
}

function factOf(value: LuaValue): RegisterFact | undefined {
  if (typeof value === 'number') return 'number';
  if (typeof value === 'string') return 'string';
  return typeof value === 'function' || value instanceof LuaTable ? value : undefined;
}

/** The name of the global that a GETTABUP reads, or undefined if the name is in a register. */
export function globalName(proto: Proto, instruction: number): string | undefined {
  const name = constantOf(proto, argC(instruction));
  return typeof name === 'string' ? name : undefined;
}

function globalFact({ proto, globals }: FlowContext, instruction: number): RegisterFact | undefined {
  const name = globalName(proto, instruction);
  if (name === undefined) return undefined;
  return globals.nodeIndexOf(name) === undefined ? factOf(globals.valueOf(name)) : 'table';
}

/** The value that a GETTABLE reads, if it is a constant field of an immutable table. */
export function immutableFieldValue(
  { proto, globals }: FlowContext,
  facts: RegisterFacts,
  instruction: number,
): LuaValue {
  const table = facts.get(argB(instruction));
  const name = constantOf(proto, argC(instruction));
  return table instanceof LuaTable && typeof name === 'string' ? globals.fieldOf(table, name) : undefined;
}

/** The immutable string method that a SELF would read if its object is a string, or undefined if there is none. */
export function immutableStringMethod({ proto, globals }: FlowContext, instruction: number): LuaValue {
  const name = constantOf(proto, argC(instruction));
  return typeof name === 'string' ? globals.methodOf(name) : undefined;
}

/** The fact that an instruction establishes about register A, or undefined if there is none. */
function inferFact(
  context: FlowContext,
  facts: RegisterFacts,
  instruction: number,
): RegisterFact | undefined {
  const { proto } = context;
  switch (opOf(instruction)) {
    case OP.MOVE:
      return facts.get(argB(instruction));
    case OP.LOADK:
      return factOf(proto.constants[argBx(instruction)]);
    case OP.GETTABUP:
      return globalFact(context, instruction);
    case OP.GETTABLE:
      return factOf(immutableFieldValue(context, facts, instruction));
    case OP.ADD:
    case OP.SUB:
    case OP.MUL:
    case OP.MOD:
    case OP.POW:
    case OP.DIV:
      return isNumber(proto, facts, argB(instruction)) && isNumber(proto, facts, argC(instruction))
        ? 'number'
        : undefined;
    case OP.UNM:
      return facts.get(argB(instruction)) === 'number' ? 'number' : undefined;
    case OP.SELF:
      return facts.get(argB(instruction)) === 'string'
        ? factOf(immutableStringMethod(context, instruction))
        : undefined;
    case OP.CONCAT:
      return areStringsOrNumbers(facts, argB(instruction), argC(instruction)) ? 'string' : undefined;
    case OP.CALL: {
      const callee = facts.get(argA(instruction));
      const gives = typeof callee === 'function' && argC(instruction) === 2 ? callee.resultType : undefined;
      return gives === 'value' ? undefined : gives;
    }
  }
  return undefined;
}

/**
 * Returns the highest register that an instruction may write (the lowest is its operand A), or −1 if it writes none.
 */
function highestWrittenRegister(instruction: number): number {
  const a = argA(instruction);
  const op = opOf(instruction);
  if (NON_WRITING_OPCODES.has(op)) return -1;
  if (op === OP.SELF) return a + 1;
  if (op === OP.LOADNIL) return a + argB(instruction);
  return MULTI_WRITE_OPCODES.has(op) ? Number.POSITIVE_INFINITY : a;
}

/** Discards the facts about the registers that an instruction writes. */
function killFacts(facts: Map<number, RegisterFact>, instruction: number): void {
  const a = argA(instruction);
  const last = highestWrittenRegister(instruction);
  if (last === a) facts.delete(a);
  else if (last > a) for (const each of facts.keys()) if (each >= a && each <= last) facts.delete(each);
}

/** The constant string in a register just before `pc`, if it was loaded in the same block, which starts at `start`. */
export function constantStringBefore(
  { code, constants }: Proto,
  pc: number,
  start: number,
  register: number,
): string | undefined {
  for (let before = pc - 1; before >= start; before--) {
    const instruction = code[before]!;
    if (register < argA(instruction) || register > highestWrittenRegister(instruction)) continue;
    const constant = opOf(instruction) === OP.LOADK ? constants[argBx(instruction)] : undefined;
    return typeof constant === 'string' ? constant : undefined;
  }
  return undefined;
}

function transfer(context: FlowContext, facts: Map<number, RegisterFact>, pc: number): void {
  const instruction = context.proto.code[pc]!;
  const a = argA(instruction);
  const learn = (register: number, fact: RegisterFact): void => {
    if (!context.capturedRegisters.has(register)) facts.set(register, fact);
  };
  if (opOf(instruction) === OP.FORPREP) for (let i = a; i < a + 3; i++) learn(i, 'number');
  else if (opOf(instruction) === OP.FORLOOP) learn(a + 3, 'number');
  else {
    const fact = inferFact(context, facts, instruction);
    const object = opOf(instruction) === OP.SELF ? facts.get(argB(instruction)) : undefined;
    killFacts(facts, instruction);
    if (fact !== undefined) learn(a, fact);
    if (object !== undefined) learn(a + 1, object);
  }
}

function intersectFacts(
  a: Map<number, RegisterFact> | undefined,
  b: RegisterFacts,
): Map<number, RegisterFact> {
  if (a === undefined) return new Map(b);
  for (const [register, fact] of a) if (b.get(register) !== fact) a.delete(register);
  return a;
}

/** Computes the facts at the end of a block. */
function factsAtEnd(context: FlowContext, block: Block, atStart: RegisterFacts): Map<number, RegisterFact> {
  const facts = new Map(atStart);
  for (let pc = block.start; pc < block.end; pc++) transfer(context, facts, pc);
  if (block.terminator.kind === 'loop' || block.terminator.kind === 'test')
    transfer(context, facts, block.terminator.pc);
  return facts;
}

export function analyseRegisters(context: FlowContext, blocks: readonly Block[]): RegisterFlow {
  const factsAtStart: Map<number, RegisterFact>[] = [new Map()];
  const atEnd: (Map<number, RegisterFact> | undefined)[] = [];
  for (let changed = true; changed;) {
    changed = false;
    for (const block of blocks) {
      let start: Map<number, RegisterFact> | undefined = block.index === 0 ? new Map() : undefined;
      // A predecessor with no facts yet is a loop's back edge. The next pass takes it into account.
      for (const from of block.predecessors) {
        const facts = atEnd[from];
        if (facts !== undefined) start = intersectFacts(start, facts);
      }
      factsAtStart[block.index] = start ?? new Map();
      const end = factsAtEnd(context, block, factsAtStart[block.index] as RegisterFacts);
      const before = atEnd[block.index];
      if (before === undefined || before.size !== end.size) changed = true;
      atEnd[block.index] = end;
    }
  }
  return { factsAtStart, transfer: (facts, pc) => transfer(context, facts, pc) };
}
