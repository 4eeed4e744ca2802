/**
 * Lua 5.1's opcodes and instruction encoding, for `string.dump`. The operand fields are laid out as in Lua 5.3, so the
 * decoders in code/proto.ts work for both.
 */
import { opOf } from '../code/proto.ts';

export const OPCODE = {
  MOVE: 0,
  LOADK: 1,
  LOADBOOL: 2,
  LOADNIL: 3,
  GETUPVAL: 4,
  GETGLOBAL: 5,
  GETTABLE: 6,
  SETGLOBAL: 7,
  SETUPVAL: 8,
  SETTABLE: 9,
  NEWTABLE: 10,
  SELF: 11,
  ADD: 12,
  SUB: 13,
  MUL: 14,
  DIV: 15,
  MOD: 16,
  POW: 17,
  UNM: 18,
  NOT: 19,
  LEN: 20,
  CONCAT: 21,
  JMP: 22,
  EQ: 23,
  LT: 24,
  LE: 25,
  TEST: 26,
  TESTSET: 27,
  CALL: 28,
  TAILCALL: 29,
  RETURN: 30,
  FORLOOP: 31,
  FORPREP: 32,
  TFORLOOP: 33,
  SETLIST: 34,
  CLOSE: 35,
  CLOSURE: 36,
  VARARG: 37,
} as const;

const [A, BX, C, B] = [6, 14, 14, 23] as const;
const SBX_BIAS = 0x1ffff;

/** Encodes an iABC instruction. */
export function encodeABC(opcode: number, a: number, b: number, c: number): number {
  return opcode | (a << A) | (b << B) | (c << C);
}

/** Encodes an iABx instruction. */
export function encodeABx(opcode: number, a: number, bx: number): number {
  return opcode | (a << A) | (bx << BX);
}

export function withOpcode(instruction: number, opcode: number): number {
  return (instruction & ~0x3f) | opcode;
}

export function withA(instruction: number, a: number): number {
  return (instruction & ~(0xff << A)) | (a << A);
}

export function withB(instruction: number, b: number): number {
  return (instruction & ~(0x1ff << B)) | (b << B);
}

export function withC(instruction: number, c: number): number {
  return (instruction & ~(0x1ff << C)) | (c << C);
}

/** Returns the instruction with its jump offset (sBx) replaced. */
export function withOffset(instruction: number, offset: number): number {
  return (instruction & ((1 << BX) - 1)) | ((offset + SBX_BIAS) << BX);
}

const TEST_OPCODES = new Set<number>([
  OPCODE.EQ,
  OPCODE.LT,
  OPCODE.LE,
  OPCODE.TEST,
  OPCODE.TESTSET,
  OPCODE.TFORLOOP,
]);

/** Whether an instruction is a test, which decides whether the next one, a jump, is executed. */
export function isTest(instruction: number): boolean {
  return TEST_OPCODES.has(opOf(instruction));
}
