/**
 * Function prototypes (Lua's `Proto`) as plain data, and helpers for decoding instructions. The interpreter executes a
 * prototype, the compiler translates it to JS, and error messages take names and lines from it. Instructions use Lua
 * 5.3's 32-bit encoding (lopcodes.h), because fengari generates them.
 */

/** Lua 5.3's opcodes, except those that Lua 5.1 source never compiles to. */
export const OP = {
  MOVE: 0,
  LOADK: 1,
  LOADBOOL: 3,
  LOADNIL: 4,
  GETUPVAL: 5,
  /** GETTABUP and SETTABUP only ever index the globals table. */
  GETTABUP: 6,
  GETTABLE: 7,
  SETTABUP: 8,
  SETUPVAL: 9,
  SETTABLE: 10,
  NEWTABLE: 11,
  SELF: 12,
  ADD: 13,
  SUB: 14,
  MUL: 15,
  MOD: 16,
  POW: 17,
  DIV: 18,
  UNM: 25,
  NOT: 27,
  LEN: 28,
  CONCAT: 29,
  JMP: 30,
  EQ: 31,
  LT: 32,
  LE: 33,
  TEST: 34,
  TESTSET: 35,
  CALL: 36,
  TAILCALL: 37,
  RETURN: 38,
  FORLOOP: 39,
  FORPREP: 40,
  TFORCALL: 41,
  TFORLOOP: 42,
  SETLIST: 43,
  CLOSURE: 44,
  VARARG: 45,
  EXTRAARG: 46,
} as const;

export type Constant = undefined | boolean | number | string;

export interface LocalInfo {
  readonly name: string;
  /** The first instruction where the variable is in scope, and the first where it no longer is. */
  readonly start: number;
  readonly end: number;
}

export interface UpvalueInfo {
  /** The name `ENVIRONMENT_NAME` stands for the globals table, which isn't a real upvalue in this VM. */
  readonly name: string;
  /** Whether `index` refers to a register of the enclosing function, rather than to one of its upvalues. */
  readonly inStack: boolean;
  readonly index: number;
}

/** The parser's replacement for `_ENV`. It isn't a valid identifier, so scripts can't refer to it. */
export const ENVIRONMENT_NAME = '(environment)';

/** The source of a chunk. */
export interface Chunk {
  readonly text: string;
  /** The unformatted chunk name: `@name`, `=literal`, or the source itself. */
  readonly name: string;
}

export interface Proto {
  readonly code: Int32Array;
  readonly lines: Int32Array;
  readonly constants: readonly Constant[];
  readonly children: readonly Proto[];
  readonly locals: readonly LocalInfo[];
  readonly upvalues: readonly UpvalueInfo[];
  /** Number of named parameters, not counting the implicit `arg`. */
  readonly parameterCount: number;
  readonly isVararg: boolean;
  /**
   * The value of Lua 5.1's implicit local variable `arg` in a vararg function. It is a table of the extra arguments, or
   * nil if the function's body uses `...`.
   */
  readonly implicitArg: 'absent' | 'nil' | 'table';
  readonly registerCount: number;
  readonly lineDefined: number;
  readonly chunk: Chunk;
  /** The function's index within its chunk, in source order. */
  readonly indexInChunk: number;
  /** The chunk name, formatted for error messages. */
  readonly displayName: string;
}

export const opOf = (code: number): number => code & 0x3f;
export const argA = (code: number): number => (code >>> 6) & 0xff;
export const argC = (code: number): number => (code >>> 14) & 0x1ff;
export const argB = (code: number): number => code >>> 23;
export const argBx = (code: number): number => code >>> 14;
export const argAx = (code: number): number => code >>> 6;
export const argSBx = (code: number): number => (code >>> 14) - 0x1ffff;

/**
 * If this bit is set in operand B or C, the operand is a constant index rather than a register (BITRK in lopcodes.h).
 */
export const CONSTANT_BIT = 0x100;

/** luaO_int2fb: packs a table's size as a "floating byte", rounding up. */
export function encodeFloatingByte(size: number): number {
  let exponent = 0;
  let mantissa = size;
  for (; mantissa >= 16; exponent++) mantissa = (mantissa + 1) >> 1;
  return mantissa < 8 ? mantissa : ((exponent + 1) << 3) | (mantissa - 8);
}

/** luaO_fb2int: unpacks a table size from a "floating byte". */
export function decodeFloatingByte(packed: number): number {
  const exponent = packed >> 3;
  return exponent === 0 ? packed : ((packed & 7) + 8) * 2 ** (exponent - 1);
}
