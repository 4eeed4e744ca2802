/**
 * Stand-ins for the modules that fengari's parser and code generator require. fengari's own would pull in its whole Lua
 * 5.3 VM. Tokens come from our Lua 5.1 lexer, and strings are byte strings. Names follow Lua's C source.
 */
import { FOLD, type Fold } from '../code/folding.ts';
import { type Lexer, LuaSyntaxError } from '../code/lexer.ts';
import { type Constant, ENVIRONMENT_NAME, encodeFloatingByte } from '../code/proto.ts';
import { TOKEN, tokenText } from '../code/token.ts';
import { LuaError } from '../error/error.ts';

/** MAXARG_Bx: the maximum number of constants, and of nested functions, in one function. */
const MAX_CONSTANTS = 2 ** 18 - 1;

/** A function prototype, as fengari's code generator fills it in. */
export class FengariProto {
  readonly code: { readonly code: number }[] = [];
  readonly lineinfo: number[] = [];
  readonly k: Constant[] = [];
  readonly p: FengariProto[] = [];
  readonly upvalues: { readonly name: string; readonly instack: boolean; readonly idx: number }[] = [];
  readonly locvars: LocVar[] = [];
  numparams = 0;
  maxstacksize = 0;
  linedefined = 0;
  is_vararg = false;
  /** Whether the last parameter is Lua 5.1's implicit `arg`. */
  hasArg = false;
  readonly #constantIndexes = new Map<Constant, number>();

  /** Adds a constant unless it already exists, and returns its index. */
  addConstant(value: Constant | null): number {
    const constant = value ?? undefined;
    let index = this.#constantIndexes.get(constant);
    if (index === undefined) {
      index = append(this.k, constant) - 1;
      this.#constantIndexes.set(constant, index);
    }
    return index;
  }

  /** Adds a nested function, and returns the new number of nested functions. */
  addFunction(child: FengariProto): number {
    return append(this.p, child);
  }
}

function append<Item>(items: Item[], item: Item): number {
  // Lua's C implementation doesn't raise this as a syntax error, so the message has no line number.
  if (items.length >= MAX_CONSTANTS) throw new LuaError('constant table overflow');
  return items.push(item);
}

class LocVar {
  varname = '';
  startpc = 0;
  endpc = 0;
}

class TValue {
  value: unknown;

  constructor(_type: undefined, value: unknown) {
    this.value = value;
  }

  /** Lua 5.1 has no integers. */
  ttisinteger(): boolean {
    return false;
  }
}

class LexState {
  L: unknown = null;
  fs: unknown = null;
  dyd: unknown = null;
  lexer!: Lexer;
  readonly envn = ENVIRONMENT_NAME;
  readonly t = { token: 0, seminfo: { r: 0, ts: '' } };
  /** The lookahead token's type, which is 0 for a NUL byte. Its value is still in the lexer. */
  lookahead: number | undefined;
  linenumber = 1;
  lastline = 1;
}

const llex = {
  LexState,
  RESERVED: {
    ...Object.fromEntries(Object.entries(TOKEN).map(([name, token]) => [`TK_${name}`, token])),
    TK_FLT: TOKEN.NUMBER,
  },
  luaX_setinput(L: unknown, ls: LexState, lexer: Lexer): void {
    ls.L = L;
    ls.lexer = lexer;
  },
  luaX_next(ls: LexState): void {
    const { lexer, t } = ls;
    ls.lastline = ls.linenumber;
    t.token = ls.lookahead ?? lexer.read();
    t.seminfo.r = lexer.number;
    t.seminfo.ts = lexer.text;
    ls.lookahead = undefined;
    ls.linenumber = lexer.line;
  },
  luaX_lookahead(ls: LexState): number {
    ls.lookahead = ls.lexer.read();
    ls.linenumber = ls.lexer.line;
    return ls.lookahead;
  },
  luaX_newstring: (_ls: LexState, text: string): string => text,
  luaX_token2str: (_ls: LexState, token: number): string => `'${tokenText(token)}'`,
  luaX_syntaxerror({ t: { token }, lexer, linenumber }: LexState, message: string): never {
    throw new LuaSyntaxError(message, linenumber, token === 0 ? undefined : lexer.nearText(token));
  },
};

/** The numeric codes that Lua 5.3's lua.h assigns to these arithmetic operators, all of which also exist in Lua 5.1. */
const [LUA_OPADD, LUA_OPMOD, LUA_OPDIV, LUA_OPUNM] = [0, 3, 5, 12] as const;
const BINARY_FOLDS: readonly Fold[] = [
  FOLD.add,
  FOLD.subtract,
  FOLD.multiply,
  FOLD.modulo,
  FOLD.power,
  FOLD.divide,
];

const lobject = {
  LocVar,
  TValue,
  luaO_int2fb: encodeFloatingByte,
  luaO_arith(_L: null, op: number, a: TValue, b: TValue, result: TValue): void {
    result.value = (BINARY_FOLDS[op] ?? FOLD.negate)(a.value as number, b.value as number);
  },
  luaO_pushfstring: (_L: unknown, format: string, ...values: unknown[]): string =>
    format.replace(/%[sd]/g, () => String(values.shift())),
};

export const HOST = {
  llex,
  lobject,
  lfunc: { Proto: FengariProto },
  defs: {
    LUA_MULTRET: -1,
    LUA_OPADD,
    LUA_OPMOD,
    LUA_OPDIV,
    LUA_OPUNM,
    constant_types: {},
    to_luastring: (text: string): string => text,
  },
  llimits: {
    LUAI_MAXCCALLS: 200,
    MAX_INT: 2 ** 31 - 1,
    lua_assert(holds: unknown): void {
      if (!holds) throw new Error("An assertion in fengari's compiler failed. This is a bug in tidelock.");
    },
  },
  lstring: {
    luaS_new: (_L: unknown, text: string): string => text,
    luaS_eqlngstr: (a: string, b: string): boolean => a === b,
  },
};
