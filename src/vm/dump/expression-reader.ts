/** Parses expressions and compiles them to Lua 5.1 bytecode for `string.dump` (the expression half of lparser.c). */
import { encodeFloatingByte } from '../code/proto.ts';
import { SYMBOL, TOKEN } from '../code/token.ts';
import {
  ALL_RESULTS,
  dischargeVariable,
  Expression,
  emitIndex,
  emitSelf,
  setResults,
  toAnyRegister,
  toNextRegister,
  toOperand,
  toValue,
} from './expression.ts';
import type { FunctionCode } from './function-code.ts';
import { encodeABx, OPCODE } from './instruction.ts';
import { applyBinary, applyUnary, isUnary, prepareLeft, prioritiesOf, UNARY_PRIORITY } from './operator.ts';
import { Scope } from './scope.ts';
import type { TokenReader } from './token-reader.ts';

const { PAREN_OPEN, PAREN_CLOSE, COMMA, DOT, COLON, SEMICOLON, EQUALS } = SYMBOL;
const { BRACKET_OPEN, BRACKET_CLOSE, BRACE_OPEN, BRACE_CLOSE } = SYMBOL;

/** Number of array items that one SETLIST stores (LFIELDS_PER_FLUSH). */
const ITEMS_PER_FLUSH = 50;
/** The largest batch number that fits in a SETLIST instruction's operand. */
const MAX_SETLIST_BATCH = 511;

const VARARG_FLAGS = { HAS_ARG: 1, ARE_THERE: 2, NEED_ARG: 4 } as const;

/** The state of a table constructor being parsed (ConsControl in lparser.c). */
interface ConstructorState {
  readonly table: Expression;
  /** The last array item, if it isn't in a register yet. */
  pendingItem: Expression | undefined;
  itemCount: number;
  fieldCount: number;
  /** Number of array items waiting for the next SETLIST. */
  unflushedCount: number;
}

export class ExpressionReader {
  readonly #tokens: TokenReader;
  readonly #readBody: () => void;
  /** All functions, in source order. */
  readonly functions: FunctionCode[] = [];
  /** The scope of the function being parsed. */
  scope: Scope;

  /** @param readBody parses a function's statements up to its `end` */
  constructor(tokens: TokenReader, readBody: () => void) {
    this.#tokens = tokens;
    this.#readBody = readBody;
    this.scope = this.#openFunction(0, undefined);
    this.code.varargFlags = VARARG_FLAGS.ARE_THERE;
  }

  get code(): FunctionCode {
    return this.scope.code;
  }

  #openFunction(line: number, parent: Scope | undefined): Scope {
    const scope = new Scope(this.#tokens, line, parent);
    this.functions.push(scope.code);
    return scope;
  }

  /** Finishes the current function (close_func). */
  closeFunction(): void {
    this.scope.removeLocals(0);
    this.code.emitABC(OPCODE.RETURN, 0, 1, 0);
  }

  parseExpression(limit = 0): Expression {
    const tokens = this.#tokens;
    let left: Expression;
    if (isUnary(tokens.kind)) {
      const operator = tokens.kind;
      tokens.next();
      left = this.parseExpression(UNARY_PRIORITY);
      applyUnary(this.code, operator, left);
    } else left = this.#parseSimple();
    for (;;) {
      const operator = tokens.kind;
      const priorities = prioritiesOf(operator);
      if (priorities === undefined || priorities.leftPriority <= limit) return left;
      tokens.next();
      prepareLeft(this.code, operator, left);
      applyBinary(this.code, operator, left, this.parseExpression(priorities.rightPriority));
    }
  }

  /** Parses an expression list (explist1). All but the last expression are put in registers. */
  parseList(): { readonly last: Expression; readonly count: number } {
    let last = this.parseExpression();
    let count = 1;
    for (; this.#tokens.consumeIf(COMMA); count++) {
      toNextRegister(this.code, last);
      last = this.parseExpression();
    }
    return { last, count };
  }

  #parseSimple(): Expression {
    const tokens = this.#tokens;
    switch (tokens.kind) {
      case TOKEN.STRING:
        return this.#stringConstant(tokens.takeString());
      case BRACE_OPEN:
        return this.#parseTable();
      case TOKEN.FUNCTION:
        tokens.next();
        return this.parseFunctionBody('plain', tokens.line);
      case TOKEN.NUMBER:
      case TOKEN.NIL:
      case TOKEN.TRUE:
      case TOKEN.FALSE:
      case TOKEN.DOTS: {
        const value = this.#parseLiteral(tokens.kind);
        tokens.next();
        return value;
      }
      default:
        return this.parseSuffixed();
    }
  }

  #parseLiteral(kind: number): Expression {
    if (kind === TOKEN.NIL) return new Expression('nil');
    if (kind === TOKEN.TRUE) return new Expression('true');
    if (kind === TOKEN.FALSE) return new Expression('false');
    if (kind !== TOKEN.DOTS) return Expression.number(this.#tokens.number);
    this.code.varargFlags &= ~VARARG_FLAGS.NEED_ARG;
    return new Expression('varargs', this.code.emitABC(OPCODE.VARARG, 0, 1, 0));
  }

  /** A string constant, from a string literal or a field name. */
  #stringConstant(text: string): Expression {
    return new Expression('constant', this.code.addConstant(text));
  }

  /** Parses a variable or parenthesised expression, with any indexing and calls after it (primaryexp). */
  parseSuffixed(): Expression {
    const tokens = this.#tokens;
    const e = this.#parsePrefix();
    for (;;) {
      switch (tokens.kind) {
        case DOT:
          this.parseField(e);
          break;
        case BRACKET_OPEN:
          toAnyRegister(this.code, e);
          emitIndex(this.code, e, this.#parseKey());
          break;
        case COLON:
          tokens.next();
          emitSelf(this.code, e, this.#stringConstant(tokens.takeName()));
          this.#parseCall(e);
          break;
        case PAREN_OPEN:
        case TOKEN.STRING:
        case BRACE_OPEN:
          toNextRegister(this.code, e);
          this.#parseCall(e);
          break;
        default:
          return e;
      }
    }
  }

  #parsePrefix(): Expression {
    const tokens = this.#tokens;
    if (!tokens.consumeIf(PAREN_OPEN)) return this.scope.resolveVariable(tokens.takeName());
    const e = this.parseExpression();
    tokens.expect(PAREN_CLOSE);
    dischargeVariable(this.code, e);
    return e;
  }

  /** Parses `.name`. */
  parseField(e: Expression): void {
    toAnyRegister(this.code, e);
    this.#tokens.next();
    emitIndex(this.code, e, this.#stringConstant(this.#tokens.takeName()));
  }

  /** Parses `[key]`. */
  #parseKey(): Expression {
    this.#tokens.next();
    const key = this.parseExpression();
    toValue(this.code, key);
    this.#tokens.expect(BRACKET_CLOSE);
    return key;
  }

  #parseCall(callee: Expression): void {
    const { code } = this;
    const { line } = this.#tokens;
    const last = this.#parseArguments();
    const base = callee.info;
    let count = ALL_RESULTS;
    if (!last?.hasMultipleResults) {
      if (last !== undefined) toNextRegister(code, last);
      count = code.firstFreeRegister - (base + 1);
    }
    callee.setKind('call', code.emitABC(OPCODE.CALL, base, count + 1, 2));
    code.setLine(line);
    code.firstFreeRegister = base + 1;
  }

  /** Parses call arguments. Returns the last one; the others are already in registers. */
  #parseArguments(): Expression | undefined {
    const tokens = this.#tokens;
    if (tokens.kind === TOKEN.STRING) return this.#stringConstant(tokens.takeString());
    if (tokens.kind === BRACE_OPEN) return this.#parseTable();
    tokens.expect(PAREN_OPEN);
    if (tokens.consumeIf(PAREN_CLOSE)) return undefined;
    const { last } = this.parseList();
    setResults(this.code, last, ALL_RESULTS);
    tokens.expect(PAREN_CLOSE);
    return last;
  }

  #parseTable(): Expression {
    const { code } = this;
    const tokens = this.#tokens;
    const at = code.emitABC(OPCODE.NEWTABLE, 0, 0, 0);
    const table = new Expression('movable', at);
    const all: ConstructorState = {
      table,
      pendingItem: undefined,
      itemCount: 0,
      fieldCount: 0,
      unflushedCount: 0,
    };
    toNextRegister(code, table);
    tokens.next();
    while (tokens.kind !== BRACE_CLOSE) {
      this.#closeListItem(all);
      const isField =
        tokens.kind === BRACKET_OPEN || (tokens.kind === TOKEN.NAME && tokens.nextKind === EQUALS);
      if (isField) this.#parseTableField(all);
      else {
        all.pendingItem = this.parseExpression();
        all.itemCount++;
        all.unflushedCount++;
      }
      if (!tokens.consumeIf(COMMA) && !tokens.consumeIf(SEMICOLON)) break;
    }
    tokens.expect(BRACE_CLOSE);
    this.#closeLastListItems(all);
    code.setB(at, encodeFloatingByte(all.itemCount));
    code.setC(at, encodeFloatingByte(all.fieldCount));
    return table;
  }

  #parseTableField(all: ConstructorState): void {
    const { code } = this;
    const { firstFreeRegister } = code;
    const key =
      this.#tokens.kind === TOKEN.NAME ? this.#stringConstant(this.#tokens.takeName()) : this.#parseKey();
    all.fieldCount++;
    this.#tokens.expect(EQUALS);
    const operand = toOperand(code, key);
    code.emitABC(OPCODE.SETTABLE, all.table.info, operand, toOperand(code, this.parseExpression()));
    code.firstFreeRegister = firstFreeRegister;
  }

  #closeListItem(all: ConstructorState): void {
    if (all.pendingItem === undefined) return;
    toNextRegister(this.code, all.pendingItem);
    all.pendingItem = undefined;
    if (all.unflushedCount < ITEMS_PER_FLUSH) return;
    this.#storeItems(all, all.unflushedCount);
    all.unflushedCount = 0;
  }

  #closeLastListItems(all: ConstructorState): void {
    const { code } = this;
    if (all.unflushedCount === 0) return;
    if (all.pendingItem?.hasMultipleResults) {
      setResults(code, all.pendingItem, ALL_RESULTS);
      this.#storeItems(all, ALL_RESULTS);
      all.itemCount--;
    } else {
      if (all.pendingItem !== undefined) toNextRegister(code, all.pendingItem);
      this.#storeItems(all, all.unflushedCount);
    }
  }

  #storeItems({ table, itemCount }: ConstructorState, count: number): void {
    const { code } = this;
    const store = Math.floor((itemCount - 1) / ITEMS_PER_FLUSH) + 1;
    const stored = count === ALL_RESULTS ? 0 : count;
    code.emitABC(OPCODE.SETLIST, table.info, stored, store <= MAX_SETLIST_BATCH ? store : 0);
    if (store > MAX_SETLIST_BATCH) code.emit(store);
    code.firstFreeRegister = table.info + 1;
  }

  /** Parses a function's parameters and body. */
  parseFunctionBody(kind: 'plain' | 'method', line: number): Expression {
    const tokens = this.#tokens;
    const outer = this.scope;
    const scope = this.#openFunction(line, outer);
    const { code } = scope;
    this.scope = scope;
    tokens.expect(PAREN_OPEN);
    if (kind === 'method') {
      scope.declare('self');
      scope.activateLocals(1);
    }
    this.#parseParameters();
    this.#readBody();
    code.lastLineDefined = tokens.line;
    tokens.expect(TOKEN.END);
    this.closeFunction();
    this.scope = outer;
    return this.#emitClosure(code);
  }

  #parseParameters(): void {
    const tokens = this.#tokens;
    const { code, scope } = this;
    let count = 0;
    for (let isMore = tokens.kind !== PAREN_CLOSE; isMore; count++) {
      if (tokens.consumeIf(TOKEN.DOTS)) {
        scope.declare('arg');
        code.varargFlags = VARARG_FLAGS.HAS_ARG | VARARG_FLAGS.ARE_THERE | VARARG_FLAGS.NEED_ARG;
        isMore = false;
      } else {
        scope.declare(tokens.takeName());
        isMore = tokens.consumeIf(COMMA);
      }
    }
    tokens.expect(PAREN_CLOSE);
    scope.activateLocals(count);
    code.parameterCount = code.activeLocals.length - (code.varargFlags & VARARG_FLAGS.HAS_ARG);
    code.reserveRegisters(code.activeLocals.length);
  }

  /** Emits CLOSURE, followed by one pseudo-instruction for each upvalue that it captures. */
  #emitClosure(child: FunctionCode): Expression {
    const { code } = this;
    const place = code.children.push(child) - 1;
    const e = new Expression('movable', code.emit(encodeABx(OPCODE.CLOSURE, 0, place)));
    for (const { from, index: captured } of child.upvalues)
      code.emitABC(from === 'register' ? OPCODE.MOVE : OPCODE.GETUPVAL, 0, captured, 0);
    return e;
  }
}
