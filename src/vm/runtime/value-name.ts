/**
 * Finds variable names for error messages, such as "local 'x'", "global 'f'" and "field 'y'" (getobjname in Lua 5.1's
 * ldebug.c). A register's name is derived from the instruction that last wrote to it, which is found by symbolic
 * execution.
 */
import { argA, argB, argBx, argC, argSBx, CONSTANT_BIT, OP, opOf, type Proto } from '../code/proto.ts';

export interface ValueName {
  readonly kind: 'local' | 'global' | 'field' | 'upvalue' | 'method';
  readonly name: string;
}

/** The name of the n-th local variable (from 1) that is in scope at `pc`. */
function localName(proto: Proto, n: number, pc: number): string | undefined {
  let left = n;
  for (const { name, start, end } of proto.locals) {
    if (start > pc) break;
    if (pc < end && --left === 0) return name;
  }
  return undefined;
}

/** Whether an instruction writes a register. TEST counts as a write, as in Lua 5.1's opcode table. */
function writesRegister(instruction: number, register: number): boolean {
  const a = argA(instruction);
  switch (opOf(instruction)) {
    case OP.LOADNIL:
      return register >= a && register <= a + argB(instruction);
    case OP.TFORCALL:
      return register >= a + 3;
    case OP.CALL:
    case OP.TAILCALL:
      return register >= a;
    case OP.SELF:
      return register === a || register === a + 1;
    case OP.FORPREP:
      return register >= a && register < a + 3;
    case OP.FORLOOP:
      return register >= a && register <= a + 3;
    case OP.VARARG:
      return argB(instruction) === 0 ? register >= a : register >= a && register < a + argB(instruction) - 1;
    case OP.SETTABUP:
    case OP.SETUPVAL:
    case OP.SETTABLE:
    case OP.JMP:
    case OP.EQ:
    case OP.LT:
    case OP.LE:
    case OP.RETURN:
    case OP.TFORLOOP:
    case OP.SETLIST:
    case OP.EXTRAARG:
      return false;
    default:
      return register === a;
  }
}

/** The last instruction before `end` that wrote the register, following forward jumps (symbexec). */
function findLastWrite(proto: Proto, end: number, register: number): number {
  let last = -1;
  for (let pc = 0; pc < end; pc++) {
    const instruction = proto.code[pc]!;
    if (opOf(instruction) === OP.JMP) {
      const target = pc + 1 + argSBx(instruction);
      if (pc < target && target <= end) pc = target - 1;
    } else if (writesRegister(instruction, register)) last = pc;
  }
  return last;
}

function constantName(proto: Proto, operand: number): string {
  const constant = (operand & CONSTANT_BIT) === 0 ? undefined : proto.constants[operand & ~CONSTANT_BIT];
  return typeof constant === 'string' ? constant : '?';
}

/**
 * Returns the name of the global that a GETTABUP reads. If the name isn't among the first 256 constants, its index is
 * too large for the operand, and is taken from the preceding LOADK instead.
 */
function globalName(proto: Proto, pc: number): string {
  const operand = argC(proto.code[pc]!);
  if ((operand & CONSTANT_BIT) !== 0) return constantName(proto, operand);
  return String(proto.constants[argBx(proto.code[pc - 1]!)]);
}

/** The name of the value in a register just before `pc`. */
export function registerName(proto: Proto, pc: number, register: number): ValueName | undefined {
  const local = localName(proto, register + 1, pc);
  if (local !== undefined) return { kind: 'local', name: local };
  const at = findLastWrite(proto, pc, register);
  if (at < 0) return undefined;
  const instruction = proto.code[at]!;
  switch (opOf(instruction)) {
    case OP.MOVE:
      return argB(instruction) < argA(instruction) ? registerName(proto, at, argB(instruction)) : undefined;
    case OP.GETTABUP:
      return { kind: 'global', name: globalName(proto, at) };
    case OP.GETTABLE:
      return { kind: 'field', name: constantName(proto, argC(instruction)) };
    case OP.GETUPVAL:
      return { kind: 'upvalue', name: proto.upvalues[argB(instruction)]?.name ?? '?' };
    case OP.SELF:
      return register === argA(instruction)
        ? { kind: 'method', name: constantName(proto, argC(instruction)) }
        : undefined;
    default:
      return undefined;
  }
}

/** The name of the function called at `pc`. Undefined if the instruction isn't a call, or the function has no name. */
export function calleeName(proto: Proto, pc: number): ValueName | undefined {
  const instruction = proto.code[pc]!;
  const op = opOf(instruction);
  if (op !== OP.CALL && op !== OP.TAILCALL && op !== OP.TFORCALL) return undefined;
  return registerName(proto, pc, argA(instruction));
}

/**
 * The name to report when a `for` loop's iterator isn't callable. As in C Lua, it is the name of whatever was in the
 * first loop variable's register before the iterator was copied there.
 */
export function iteratorName(proto: Proto, pc: number): ValueName | undefined {
  return registerName(proto, pc, argA(proto.code[pc]!) + 3);
}

/** The name of the value that an instruction indexes. */
export function indexedName(proto: Proto, pc: number): ValueName | undefined {
  const instruction = proto.code[pc]!;
  switch (opOf(instruction)) {
    case OP.GETTABLE:
    case OP.SELF:
      return registerName(proto, pc, argB(instruction));
    case OP.SETTABLE:
      return registerName(proto, pc, argA(instruction));
    default:
      return undefined;
  }
}

/** The name of the left or right operand of an arithmetic instruction. Constants have none. */
export function operandName(proto: Proto, pc: number, side: 'left' | 'right'): ValueName | undefined {
  const instruction = proto.code[pc]!;
  const operand = side === 'left' ? argB(instruction) : argC(instruction);
  return (operand & CONSTANT_BIT) === 0 ? registerName(proto, pc, operand) : undefined;
}
