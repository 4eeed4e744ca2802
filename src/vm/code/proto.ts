/**
 * Proto: a parsed function as plain data. The compiler makes JS of it, and error messages get names and lines from it.
 * The instructions are those of Lua 5.3 (lopcodes.h), packed in 32 bits.
 */

/** Lua 5.3's instruction numbers, without those that are never used for 5.1 source. */
export const OP = {
  MOVE: 0,
  LOADK: 1,
  LOADBOOL: 3,
  LOADNIL: 4,
  GETUPVAL: 5,
  /** GETTABUP and SETTABUP only ever index the table of globals. */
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

export interface LocalName {
  readonly name: string;
  /** The first instruction where it exists, and the first where it no longer does. */
  readonly start: number;
  readonly end: number;
}

export interface UpvalueName {
  /** `ENVIRONMENT` is the table of globals, which is not a real upvalue here. */
  readonly name: string;
  /** True: a register of the enclosing function; false: one of its upvalues. */
  readonly inStack: boolean;
  readonly index: number;
}

/** The parser's name for the table of globals, which cannot be the name of a variable. */
export const ENVIRONMENT = '(environment)';

/** The source of a chunk. */
export interface Chunk {
  readonly text: string;
  /** As it was given: `@name`, `=literal`, or the source. */
  readonly name: string;
}

export interface Proto {
  readonly code: Int32Array;
  readonly lines: Int32Array;
  readonly constants: readonly Constant[];
  readonly children: readonly Proto[];
  readonly locals: readonly LocalName[];
  readonly upvalues: readonly UpvalueName[];
  /** Named parameters, without the implicit `arg`. */
  readonly params: number;
  readonly isVararg: boolean;
  /** Lua 5.1's implicit local `arg`: a table of the extra arguments, or nil if the function uses `...`. */
  readonly arg: 'absent' | 'nil' | 'table';
  readonly registers: number;
  readonly lineDefined: number;
  readonly chunk: Chunk;
  /** Its index among the functions of the chunk, in the order in which they begin. */
  readonly place: number;
  /** The chunk's name as messages show it. */
  readonly source: string;
}

export const opOf = (code: number): number => code & 0x3f;
export const argA = (code: number): number => (code >>> 6) & 0xff;
export const argC = (code: number): number => (code >>> 14) & 0x1ff;
export const argB = (code: number): number => code >>> 23;
export const argBx = (code: number): number => code >>> 14;
export const argAx = (code: number): number => code >>> 6;
export const argSBx = (code: number): number => (code >>> 14) - 0x1ffff;

/** Operands B and C of many instructions are a register, or with this bit a constant. */
export const CONSTANT_BIT = 0x100;

/** luaO_int2fb: packs a table's size as a "floating byte", rounding up. */
export function packSize(size: number): number {
  let exponent = 0;
  let mantissa = size;
  for (; mantissa >= 16; exponent++) mantissa = (mantissa + 1) >> 1;
  return mantissa < 8 ? mantissa : ((exponent + 1) << 3) | (mantissa - 8);
}

/** luaO_fb2int: a table's size packed as a "floating byte". */
export function unpackSize(packed: number): number {
  const exponent = packed >> 3;
  return exponent === 0 ? packed : ((packed & 7) + 8) * 2 ** (exponent - 1);
}
