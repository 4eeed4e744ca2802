/**
 * Compiles statements to Lua 5.1 bytecode for string.dump (the other half of lparser.c). fengari has already accepted the
 * source, so nothing here checks for errors.
 */
import type { Lexer } from '../code/lexer.ts';
import { BLOCK_END_TOKENS, SYMBOL, TOKEN } from '../code/token.ts';
import {
  ALL_RESULTS,
  Expression,
  setOneResult,
  setResults,
  storeVariable,
  toAnyRegister,
  toNextRegister,
} from './expression.ts';
import { ExpressionReader } from './expression-reader.ts';
import { type FunctionCode, type JumpList, NO_JUMPS } from './function-code.ts';
import { encodeABx, OPCODE, withOffset, withOpcode } from './instruction.ts';
import { continueIfTrue } from './operator.ts';
import type { Scope } from './scope.ts';
import { TokenReader } from './token-reader.ts';

const { COMMA, COLON, DOT, SEMICOLON, EQUALS } = SYMBOL;

/** Compiles all functions of a valid chunk, and returns them in source order, starting with the main function. */
export function compileFunctions(lexer: Lexer): readonly FunctionCode[] {
  return new StatementReader(new TokenReader(lexer)).readChunk();
}

class StatementReader {
  readonly #tokens: TokenReader;
  readonly #expressions: ExpressionReader;
  /** Maps each statement keyword to the parser for the rest of that statement. */
  readonly #parserByToken = new Map<number, (line: number) => void>([
    [TOKEN.IF, () => this.#parseIf()],
    [TOKEN.WHILE, () => this.#parseWhile()],
    [TOKEN.DO, () => this.#parseDo()],
    [TOKEN.FOR, (line) => this.#parseFor(line)],
    [TOKEN.REPEAT, () => this.#parseRepeat()],
    [TOKEN.FUNCTION, (line) => this.#parseFunction(line)],
    [
      TOKEN.LOCAL,
      () => (this.#tokens.consumeIf(TOKEN.FUNCTION) ? this.#parseLocalFunction() : this.#parseLocal()),
    ],
    [TOKEN.RETURN, () => this.#parseReturn()],
    [TOKEN.BREAK, () => this.#scope.emitBreak()],
  ]);

  constructor(tokens: TokenReader) {
    this.#tokens = tokens;
    this.#expressions = new ExpressionReader(tokens, () => this.#parseStatements());
  }

  get #scope(): Scope {
    return this.#expressions.scope;
  }

  get #code(): FunctionCode {
    return this.#expressions.code;
  }

  readChunk(): readonly FunctionCode[] {
    this.#parseStatements();
    this.#expressions.closeFunction();
    return this.#expressions.functions;
  }

  #parseStatements(): void {
    const tokens = this.#tokens;
    while (!BLOCK_END_TOKENS.has(tokens.kind)) {
      this.#parseStatement();
      tokens.consumeIf(SEMICOLON);
      const code = this.#code;
      code.firstFreeRegister = code.activeLocals.length;
    }
  }

  #parseBlock(): void {
    this.#scope.enterBlock('block');
    this.#parseStatements();
    this.#scope.leaveBlock();
  }

  #parseStatement(): void {
    const { kind, line } = this.#tokens;
    const read = this.#parserByToken.get(kind);
    if (read === undefined) this.#parseAssignmentOrCall();
    else {
      this.#tokens.next();
      read(line);
    }
  }

  /** Parses a condition. Returns the jumps that are taken if it is false. */
  #parseCondition(): JumpList {
    const e = this.#expressions.parseExpression();
    if (e.kind === 'nil') e.kind = 'false';
    continueIfTrue(this.#code, e);
    return e.whenFalse;
  }

  #parseDo(): void {
    this.#parseBlock();
    this.#tokens.expect(TOKEN.END);
  }

  #parseIf(): void {
    const tokens = this.#tokens;
    let ends = NO_JUMPS;
    let otherwise = this.#parseThenBlock();
    // Emit the jump before consuming the keyword, because it must get the previous token's line.
    for (; tokens.kind === TOKEN.ELSEIF; otherwise = this.#parseThenBlock()) {
      ends = this.#code.concatJumps(ends, this.#code.emitJump());
      this.#code.patchToHere(otherwise);
      tokens.next();
    }
    if (tokens.kind === TOKEN.ELSE) {
      ends = this.#code.concatJumps(ends, this.#code.emitJump());
      this.#code.patchToHere(otherwise);
      otherwise = NO_JUMPS;
      tokens.next();
      this.#parseBlock();
    }
    this.#code.patchToHere(this.#code.concatJumps(ends, otherwise));
    tokens.expect(TOKEN.END);
  }

  /** Parses a condition, `then` and a block. Returns the jumps that are taken if the condition is false. */
  #parseThenBlock(): JumpList {
    const otherwise = this.#parseCondition();
    this.#tokens.expect(TOKEN.THEN);
    this.#parseBlock();
    return otherwise;
  }

  #parseWhile(): void {
    const code = this.#code;
    const start = code.markLabel();
    const exit = this.#parseCondition();
    this.#scope.enterBlock('loop');
    this.#tokens.expect(TOKEN.DO);
    this.#parseBlock();
    code.patchList(code.emitJump(), start);
    this.#tokens.expect(TOKEN.END);
    this.#scope.leaveBlock();
    code.patchToHere(exit);
  }

  /** Parses `repeat … until`, whose condition can see the block's local variables. */
  #parseRepeat(): void {
    const code = this.#code;
    const scope = this.#scope;
    const start = code.markLabel();
    scope.enterBlock('loop');
    scope.enterBlock('block');
    this.#parseStatements();
    this.#tokens.expect(TOKEN.UNTIL);
    const again = this.#parseCondition();
    if (scope.isCurrentBlockCaptured) {
      scope.emitBreak();
      code.patchToHere(again);
      scope.leaveBlock();
      code.patchList(code.emitJump(), start);
    } else {
      scope.leaveBlock();
      code.patchList(again, start);
    }
    scope.leaveBlock();
  }

  #parseFor(line: number): void {
    const tokens = this.#tokens;
    this.#scope.enterBlock('loop');
    const name = tokens.takeName();
    if (tokens.kind === EQUALS) this.#parseNumericFor(name, line);
    else this.#parseGenericFor(name);
    tokens.expect(TOKEN.END);
    this.#scope.leaveBlock();
  }

  #parseNumericFor(name: string, line: number): void {
    const code = this.#code;
    const base = code.firstFreeRegister;
    for (const each of ['(for index)', '(for limit)', '(for step)', name]) this.#scope.declare(each);
    this.#tokens.next();
    toNextRegister(code, this.#expressions.parseExpression());
    this.#tokens.expect(COMMA);
    toNextRegister(code, this.#expressions.parseExpression());
    if (this.#tokens.consumeIf(COMMA)) toNextRegister(code, this.#expressions.parseExpression());
    else {
      code.emitLoadConstant(code.firstFreeRegister, code.addConstant(1));
      code.reserveRegisters(1);
    }
    const begin = () => code.emit(withOffset(encodeABx(OPCODE.FORPREP, base, 0), -1));
    this.#parseForBody(1, begin, () => {
      const loop = code.emit(withOffset(encodeABx(OPCODE.FORLOOP, base, 0), -1));
      code.setLine(line);
      return loop;
    });
  }

  #parseGenericFor(name: string): void {
    const code = this.#code;
    const base = code.firstFreeRegister;
    const names = [name];
    while (this.#tokens.consumeIf(COMMA)) names.push(this.#tokens.takeName());
    for (const each of ['(for generator)', '(for state)', '(for control)', ...names])
      this.#scope.declare(each);
    this.#tokens.expect(TOKEN.IN);
    const { line } = this.#tokens;
    this.#adjustValues(3, this.#expressions.parseList());
    code.ensureRegisters(3);
    const begin = () => code.emitJump();
    this.#parseForBody(names.length, begin, () => {
      code.emitABC(OPCODE.TFORLOOP, base, 0, names.length);
      code.setLine(line);
      return code.emitJump();
    });
  }

  /**
   * Parses a `for` body. `begin` emits the initial jump to the loop test, and `repeat` emits the test, which jumps back
   * to the body.
   */
  #parseForBody(variables: number, begin: () => JumpList, repeat: () => JumpList): void {
    const code = this.#code;
    const scope = this.#scope;
    scope.activateLocals(3);
    this.#tokens.expect(TOKEN.DO);
    const start = begin();
    const body = code.nextPc;
    scope.enterBlock('block');
    scope.activateLocals(variables);
    code.reserveRegisters(variables);
    this.#parseBlock();
    scope.leaveBlock();
    code.patchToHere(start);
    code.patchList(repeat(), body);
  }

  #parseFunction(line: number): void {
    const tokens = this.#tokens;
    const expressions = this.#expressions;
    const target = this.#scope.resolveVariable(tokens.takeName());
    while (tokens.kind === DOT) expressions.parseField(target);
    const isMethod = tokens.kind === COLON;
    if (isMethod) expressions.parseField(target);
    storeVariable(this.#code, target, expressions.parseFunctionBody(isMethod ? 'method' : 'plain', line));
    this.#code.setLine(line);
  }

  #parseLocalFunction(): void {
    const code = this.#code;
    this.#scope.declare(this.#tokens.takeName());
    const variable = new Expression('local', code.firstFreeRegister);
    code.reserveRegisters(1);
    this.#scope.activateLocals(1);
    const body = this.#expressions.parseFunctionBody('plain', this.#tokens.line);
    storeVariable(code, variable, body);
    const local = code.activeLocals.at(-1);
    if (local !== undefined) local.start = code.nextPc;
  }

  #parseLocal(): void {
    const tokens = this.#tokens;
    let count = 0;
    do {
      this.#scope.declare(tokens.takeName());
      count++;
    } while (tokens.consumeIf(COMMA));
    const nothing = { last: undefined, count: 0 };
    this.#adjustValues(count, tokens.consumeIf(EQUALS) ? this.#expressions.parseList() : nothing);
    this.#scope.activateLocals(count);
  }

  /** Adjusts a value list to `wanted` values in consecutive registers (adjust_assign). */
  #adjustValues(wanted: number, { last, count }: { last: Expression | undefined; count: number }): void {
    const code = this.#code;
    const missing = wanted - count;
    if (last?.hasMultipleResults) {
      const results = Math.max(0, missing + 1);
      setResults(code, last, results);
      if (results > 1) code.reserveRegisters(results - 1);
      return;
    }
    if (last !== undefined) toNextRegister(code, last);
    if (missing <= 0) return;
    const from = code.firstFreeRegister;
    code.reserveRegisters(missing);
    code.emitLoadNil(from, missing);
  }

  #parseReturn(): void {
    const code = this.#code;
    if (BLOCK_END_TOKENS.has(this.#tokens.kind) || this.#tokens.kind === SEMICOLON) {
      code.emitABC(OPCODE.RETURN, 0, 1, 0);
      return;
    }
    const { last, count } = this.#expressions.parseList();
    if (last.hasMultipleResults) {
      setResults(code, last, ALL_RESULTS);
      if (last.kind === 'call' && count === 1)
        code.instructions[last.info] = withOpcode(code.instructions[last.info]!, OPCODE.TAILCALL);
      code.emitABC(OPCODE.RETURN, code.activeLocals.length, 0, 0);
    } else if (count === 1) code.emitABC(OPCODE.RETURN, toAnyRegister(code, last), 2, 0);
    else {
      toNextRegister(code, last);
      code.emitABC(OPCODE.RETURN, code.activeLocals.length, count + 1, 0);
    }
  }

  #parseAssignmentOrCall(): void {
    const code = this.#code;
    const first = this.#expressions.parseSuffixed();
    if (first.kind === 'call') {
      code.setC(first.info, 1);
      return;
    }
    const targets = [first];
    while (this.#tokens.consumeIf(COMMA)) {
      const target = this.#expressions.parseSuffixed();
      if (target.kind === 'local') this.#resolveConflict(target.info, targets);
      targets.push(target);
    }
    this.#tokens.expect(EQUALS);
    this.#assign(targets, this.#expressions.parseList());
  }

  /** Assigns values to targets, from the last to the first. */
  #assign(targets: Expression[], { last, count }: { last: Expression; count: number }): void {
    const code = this.#code;
    if (count === targets.length) {
      setOneResult(code, last);
      storeVariable(code, targets.pop() as Expression, last);
    } else {
      this.#adjustValues(targets.length, { last, count });
      if (count > targets.length) code.firstFreeRegister -= count - targets.length;
    }
    for (const target of targets.reverse())
      storeVariable(code, target, new Expression('register', code.firstFreeRegister - 1));
  }

  /** Copies a local that is being assigned, if an earlier target uses it as its table or key (check_conflict). */
  #resolveConflict(register: number, targets: readonly Expression[]): void {
    const code = this.#code;
    const held = targets.filter(
      ({ kind, info, keyOperand }) => kind === 'indexed' && (info === register || keyOperand === register),
    );
    if (held.length === 0) return;
    for (const target of held) {
      if (target.info === register) target.info = code.firstFreeRegister;
      if (target.keyOperand === register) target.keyOperand = code.firstFreeRegister;
    }
    code.emitABC(OPCODE.MOVE, code.firstFreeRegister, register, 0);
    code.reserveRegisters(1);
  }
}
