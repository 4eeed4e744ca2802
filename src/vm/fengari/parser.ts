/**
 * Parses source text with fengari's parser and code generator, which are for Lua 5.3. During a parse, their lexer,
 * some of their rules and their constant folding are replaced by those of Lua 5.1.
 */
import { untilNul } from '../../base/error-reply.ts';
import { checkHeapRoom } from '../../base/memory/heap.ts';
import { COMPILE_ROOM, RUN_ROOM, showChunkName } from '../code/chunk-name.ts';
import { FOLD, type Fold } from '../code/folding.ts';
import { Lexer, type Payment, SyntaxFault } from '../code/lexer.ts';
import { type Chunk, type Constant, ENVIRONMENT, OP, opOf, type Proto } from '../code/proto.ts';
import { TOKEN, tokenText } from '../code/token.ts';
import { LuaError } from '../error/error.ts';
import { type Fengari, loadFengari } from './fengari.cjs';
import type {
  FengariLexState,
  FengariProto,
  FengariState,
  FengariString,
  FengariToken,
  FengariValue,
} from './fengari-shape.ts';
import { TOO_DEEP, TokenRules, targetsFault, translateMessage } from './token-rule.ts';

/** Options for reading a text. */
export interface Reading {
  /** The current depth of C calls. The limit of nested syntax counts from there, as in C. */
  readonly depth: number;
  readonly pay: Payment;
}

/** The parser of a VM. fengari's state is made once and used for all texts. */
export class Parser {
  readonly #fengari: Fengari = loadFengari();
  readonly #state: FengariState = this.#fengari.lua.lua_newstate();

  /** Parses a chunk of one char a byte. Throws LuaError with the compile message. */
  parse(source: string, chunkName: string, { depth, pay }: Reading): Proto {
    const state = this.#state;
    const { lparser, lzio } = this.#fengari;
    const top = state.top;
    state.nCcalls = depth;
    const run = new Run(new Lexer(source, pay), this.#fengari);
    const restore = run.install();
    try {
      const name = new Uint8Array();
      const closure = lparser.luaY_parser(state, null, new lzio.MBuffer(), new lparser.Dyndata(), name, 0);
      run.end();
      return new Converter(source, chunkName).convert(closure.p);
    } catch (fault) {
      if (!(fault instanceof SyntaxFault)) throw fault;
      throw new LuaError(`${showChunkName(chunkName, COMPILE_ROOM)}:${fault.line}: ${fault.message}`);
    } finally {
      restore();
      while (state.top > top) delete state.stack[--state.top];
    }
  }
}

const latin1 = (bytes: Uint8Array): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).latin1Slice();

/** One parse: its strings, its lexer and its rules, and the functions of ours that fengari calls. */
class Run {
  readonly #lexer: Lexer;
  readonly #rules: TokenRules;
  readonly #strings = new Map<string, FengariString>();
  readonly #fengari: Fengari;
  #ls: FengariLexState | undefined;
  /** The function that contains the last token; at the end, the main function. */
  #function: FengariLexState['fs'] | undefined;

  constructor(lexer: Lexer, fengari: Fengari) {
    this.#fengari = fengari;
    this.#lexer = lexer;
    this.#rules = new TokenRules((message, near = true) => this.#fail(message, near));
  }

  /** Replaces fengari's functions by those for 5.1. Returns a function that restores them. */
  install(): () => void {
    const { llex, lobject } = this.#fengari;
    const lexer = { ...llex };
    const arithmetic = lobject.luaO_arith;
    llex.luaX_setinput = (L, ls, _z, source) => this.#setInput(L, ls, source);
    llex.luaX_next = (ls) => this.#next(ls);
    llex.luaX_lookahead = (ls) => this.#read(ls, ls.lookahead);
    llex.luaX_newstring = (_ls, bytes) => this.#string(latin1(bytes));
    llex.luaX_syntaxerror = (_ls, bytes) => this.#syntaxError(latin1(bytes));
    llex.luaX_token2str = (_ls, token) => Buffer.from(`'${tokenText(token)}'`, 'latin1');
    lobject.luaO_arith = foldConstants;
    return () => {
      Object.assign(llex, lexer);
      lobject.luaO_arith = arithmetic;
    };
  }

  #setInput(L: FengariState, ls: FengariLexState, source: FengariString): void {
    this.#ls = ls;
    ls.L = L;
    ls.source = source;
    ls.linenumber = 1;
    ls.lastline = 1;
    ls.t = { token: 0, seminfo: { r: 0, i: 0, ts: null } };
    ls.lookahead = { token: TOKEN.EOS, seminfo: { r: 0, i: 0, ts: null } };
    ls.envn = this.#string(ENVIRONMENT);
  }

  /** Sets the lines of the instructions that were emitted after the last token. */
  end(): void {
    if (this.#ls !== undefined && this.#function !== undefined)
      this.#rules.end({ ...this.#ls, fs: this.#function });
  }

  #next(ls: FengariLexState): void {
    this.#function = ls.fs;
    this.#rules.consume(ls);
    ls.h = ls.fs.constants ??= this.#fengari.ltable.luaH_new(ls.L);
    ls.lastline = ls.linenumber;
    if (ls.lookahead.token !== TOKEN.EOS) {
      const { t, lookahead } = ls;
      ls.t = lookahead;
      ls.lookahead = t;
      ls.lookahead.token = TOKEN.EOS;
    } else this.#read(ls, ls.t);
    if (this.#rules.arrive(ls) === 'arg') {
      ls.t.token = TOKEN.NAME;
      ls.t.seminfo.ts = this.#string('arg');
    }
  }

  #read(ls: FengariLexState, into: FengariToken): number {
    const lexer = this.#lexer;
    const token = lexer.read();
    ls.linenumber = lexer.line;
    into.token = token;
    if (token === TOKEN.NAME || token === TOKEN.STRING) into.seminfo.ts = this.#string(lexer.text);
    else if (token === TOKEN.NUMBER) into.seminfo.r = lexer.number;
    else if (token === TOKEN.ZERO) into.seminfo.i = 0;
    return token;
  }

  /** Returns the same object for equal texts, with our own hash: fengari's is the same for "\1\35" and "\18\3". */
  #string(text: string): FengariString {
    let string = this.#strings.get(text);
    if (string === undefined) {
      string = new this.#fengari.lstring.TString(this.#ls?.L, Buffer.from(text, 'latin1'));
      string.text = text;
      string.hash = `|${text}`;
      this.#strings.set(text, string);
    }
    return string;
  }

  #syntaxError(message: string): never {
    const { text, near } = translateMessage(message);
    if (text === 'syntax error') return this.#fail(this.#rules.statementFault(), near);
    if (text === TOO_DEEP && this.#rules.isInTargets())
      return this.#fail(targetsFault(this.#ls as FengariLexState), near);
    if (!text.startsWith("')' expected")) return this.#fail(text, near);
    const line = (this.#ls as FengariLexState).linenumber;
    return this.#fail(this.#rules.parenthesisFault(text, line), near);
  }

  #fail(message: string, near: boolean): never {
    const ls = this.#ls as FengariLexState;
    const token = ls.t.token;
    throw new SyntaxFault(message, ls.linenumber, near && token !== 0 ? this.#lexer.near(token) : undefined);
  }
}

/** By 5.3's numbers of the operators (lua.h LUA_OPADD and following). */
const FOLD_BY_OPERATOR = new Map<number, Fold>([
  [0, FOLD.add],
  [1, FOLD.subtract],
  [2, FOLD.multiply],
  [3, FOLD.modulo],
  [4, FOLD.power],
  [5, FOLD.divide],
  [12, FOLD.negate],
]);

/**
 * Constant folding (lcode.c) with 5.1's operators. 5.3 does not fold if the result is a floating point zero, so zeros
 * are marked as integers. Then 0 and -0 share one constant, with the sign of the first, as in 5.1.
 */
function foldConstants(
  _L: unknown,
  op: number,
  a: FengariValue,
  b: FengariValue,
  result: FengariValue,
): void {
  const value = (FOLD_BY_OPERATOR.get(op) as Fold)(a.value as number, b.value as number);
  if (value === 0) result.setivalue(value);
  else result.setfltvalue(value);
}

/** The heap is checked once for this many functions, which need at least 800 bytes each. */
const FUNCTIONS_AT_ONCE = 4096;
const FUNCTION_BYTES = 1024;

/** Converts fengari's functions to Protos, in the order in which they begin. */
class Converter {
  readonly #chunk: Chunk;
  readonly #source: string;
  #count = 0;

  constructor(text: string, name: string) {
    this.#chunk = { text, name: untilNul(name) };
    this.#source = showChunkName(name, RUN_ROOM);
  }

  convert(proto: FengariProto): Proto {
    const place = this.#count++;
    if (place % FUNCTIONS_AT_ONCE === FUNCTIONS_AT_ONCE - 1)
      checkHeapRoom(FUNCTIONS_AT_ONCE * FUNCTION_BYTES);
    const code = Int32Array.from(proto.code, (instruction) => instruction.code);
    const usesDots = code.some((instruction) => opOf(instruction) === OP.VARARG);
    const hasArg = proto.hasArg === true;
    return {
      code,
      lines: Int32Array.from(proto.lineinfo),
      constants: proto.k.map(constantOf),
      children: proto.p.map((child) => this.convert(child)),
      locals: proto.locvars.map(({ varname, startpc, endpc }) => ({
        name: varname.text,
        start: startpc,
        end: endpc,
      })),
      upvalues: proto.upvalues.map(({ name, instack, idx }) => ({
        name: name.text,
        inStack: instack,
        index: idx,
      })),
      params: proto.numparams - (hasArg ? 1 : 0),
      isVararg: proto.is_vararg,
      arg: !hasArg ? 'absent' : usesDots ? 'nil' : 'table',
      registers: proto.maxstacksize,
      lineDefined: proto.linedefined,
      chunk: this.#chunk,
      place,
      source: this.#source,
    };
  }
}

function constantOf(constant: FengariValue): Constant {
  if (constant.ttisstring()) return (constant.value as FengariString).text;
  return constant.value === null ? undefined : (constant.value as Constant);
}
