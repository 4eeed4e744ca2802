/** A recursive descent parser that turns a Lua 5.1 chunk into a syntax tree. */
import { BLOCK_END_TOKENS, SYMBOL, TOKEN } from '../../../vm/code/token.ts';
import { ExpressionParser } from './expression-parser.ts';
import { Scopes } from './scope.ts';
import { ParseError, type Token, TokenReader } from './token-list.ts';
import type { Block, Chunk, Expression, Statement, Variable } from './tree.ts';

/** @throws Misread if the text is not valid Lua */
export function parseChunk(tokens: readonly Token[]): Chunk {
  return new StatementParser(new TokenReader(tokens)).parseChunk();
}

/** Parses a script that is still being typed. Statements that can't be parsed are left out of the tree. */
export function parseIncompleteChunk(tokens: readonly Token[]): Chunk {
  return new StatementParser(new TokenReader(tokens, { isDraft: true })).parseChunk();
}

class StatementParser {
  readonly #tokens: TokenReader;
  readonly #scopes = new Scopes();
  readonly #variablesByLocalStatement: (readonly Variable[])[] = [];
  readonly #assignedGlobals = new Set<string>();
  readonly #expressions: ExpressionParser;
  #visibleAtEnd: readonly Variable[] | undefined;
  /** Maps each keyword that starts a statement to the function that parses the rest of it. */
  readonly #parserByToken = new Map<number, (at: number) => Statement>([
    [TOKEN.IF, (at) => this.#parseIf(at)],
    [TOKEN.WHILE, (at) => this.#parseWhile(at)],
    [TOKEN.DO, (at) => ({ kind: 'do', at, block: this.#parseBlockWithEnd() })],
    [TOKEN.FOR, (at) => this.#parseFor(at)],
    [TOKEN.REPEAT, (at) => this.#parseRepeat(at)],
    [TOKEN.FUNCTION, (at) => this.#parseFunction(at)],
    [
      TOKEN.LOCAL,
      (at) => (this.#tokens.trySkip(TOKEN.FUNCTION) ? this.#parseLocalFunction(at) : this.#parseLocal(at)),
    ],
    [TOKEN.RETURN, (at) => ({ kind: 'return', at, values: this.#parseReturnValues() })],
    [TOKEN.BREAK, (at) => ({ kind: 'break', at })],
  ]);

  constructor(tokens: TokenReader) {
    this.#tokens = tokens;
    this.#expressions = new ExpressionParser(tokens, this.#scopes, () => this.#parseStatements());
  }

  parseChunk(): Chunk {
    const statements = [...this.#parseStatements().statements];
    while (this.#tokens.isDraft && this.#tokens.kind !== TOKEN.EOS) {
      this.#tokens.take(); // Skip a stray `end`.
      statements.push(...this.#parseStatements().statements);
    }
    this.#tokens.expect(TOKEN.EOS);
    return {
      block: { statements },
      variablesByLocalStatement: this.#variablesByLocalStatement,
      assignedGlobals: this.#assignedGlobals,
      occurrences: this.#scopes.occurrences,
      visibleAtEnd: this.#visibleAtEnd ?? [],
    };
  }

  #parseStatements(): Block {
    return this.#expressions.withNesting(() => {
      const statements: Statement[] = [];
      while (!BLOCK_END_TOKENS.has(this.#tokens.kind)) {
        const statement = this.#tokens.isDraft ? this.#parseDraftStatement() : this.#parseStatement();
        if (statement !== undefined) statements.push(statement);
        this.#tokens.trySkip(SYMBOL.SEMICOLON);
      }
      if (this.#tokens.kind === TOKEN.EOS) this.#visibleAtEnd ??= this.#scopes.visibleVariables();
      return { statements };
    });
  }

  #parseDraftStatement(): Statement | undefined {
    const { currentOffset } = this.#tokens;
    try {
      return this.#parseStatement();
    } catch (error) {
      if (!(error instanceof ParseError)) throw error;
      this.#tokens.skipLine(currentOffset);
      return undefined;
    }
  }

  #parseBlock(): Block {
    return this.#scopes.withinBlock(() => this.#parseStatements());
  }

  /** Parses a block and its closing `end`. */
  #parseBlockWithEnd(): Block {
    const block = this.#parseBlock();
    this.#tokens.expect(TOKEN.END);
    return block;
  }

  #parseStatement(): Statement {
    const { kind, start: at } = this.#tokens.current;
    const read = this.#parserByToken.get(kind);
    if (read === undefined) return this.#parseAssignmentOrCall(at);
    this.#tokens.take();
    return read(at);
  }

  #parseIf(at: number): Statement {
    const tokens = this.#tokens;
    const clauses: { condition: Expression; block: Block }[] = [];
    do {
      const condition = this.#expressions.parseExpression();
      tokens.expect(TOKEN.THEN);
      clauses.push({ condition, block: this.#parseBlock() });
    } while (tokens.trySkip(TOKEN.ELSEIF));
    const elseBlock = tokens.trySkip(TOKEN.ELSE) ? this.#parseBlock() : undefined;
    tokens.expect(TOKEN.END);
    return { kind: 'if', at, clauses, elseBlock };
  }

  #parseWhile(at: number): Statement {
    const condition = this.#expressions.parseExpression();
    this.#tokens.expect(TOKEN.DO);
    const block = this.#parseBlockWithEnd();
    return { kind: 'while', at, end: this.#tokens.previousTokenEnd, condition, block };
  }

  /** Parses `repeat … until`. The condition can see the block's local variables. */
  #parseRepeat(at: number): Statement {
    return this.#scopes.withinBlock(() => {
      const block = this.#parseStatements();
      this.#tokens.expect(TOKEN.UNTIL);
      const condition = this.#expressions.parseExpression();
      return { kind: 'repeat', at, end: this.#tokens.previousTokenEnd, condition, block };
    });
  }

  #parseFor(at: number): Statement {
    const tokens = this.#tokens;
    const variables = this.#parseNames('loop');
    const kind = variables.length === 1 && tokens.trySkip(SYMBOL.EQUALS) ? 'numbers' : 'each';
    if (kind === 'each') tokens.expect(TOKEN.IN);
    const values = this.#expressions.parseList();
    const [counter, element] = variables;
    if (counter !== undefined) counter.isLoopCounter = kind === 'numbers' || isCallOf('ipairs', values[0]);
    if (element !== undefined) element.initializer = loopElementExpression(values[0], counter);
    tokens.expect(TOKEN.DO);
    const block = this.#scopes.withinBlock(() => {
      this.#scopes.bringIntoScope(...variables);
      return this.#parseBlockWithEnd();
    });
    return { kind, at, end: tokens.previousTokenEnd, variables, values, block };
  }

  #parseNames(kind: Variable['kind']): readonly Variable[] {
    const names: Variable[] = [];
    do {
      const { text, start } = this.#tokens.expect(TOKEN.NAME);
      names.push(this.#scopes.declare(text, kind, start));
    } while (this.#tokens.trySkip(SYMBOL.COMMA));
    return names;
  }

  /** Parses `function a.b:c()` as an assignment to a field. */
  #parseFunction(at: number): Statement {
    const tokens = this.#tokens;
    let target = this.#expressions.parseName();
    while (tokens.kind === SYMBOL.DOT) target = this.#expressions.parseField(target);
    const isMethod = tokens.kind === SYMBOL.COLON;
    if (isMethod) target = this.#expressions.parseField(target);
    this.#recordAssignment(target);
    const body = this.#expressions.parseFunctionBody(isMethod ? 'method' : 'plain', at);
    return {
      kind: 'assignment',
      at: target.at,
      targets: [target],
      values: [{ kind: 'function', at, body, end: this.#tokens.previousTokenEnd }],
    };
  }

  #parseLocalFunction(at: number): Statement {
    const { text, start } = this.#tokens.expect(TOKEN.NAME);
    const variable = this.#scopes.declare(text, 'function', start);
    this.#scopes.bringIntoScope(variable);
    this.#variablesByLocalStatement.push([variable]);
    const body = this.#expressions.parseFunctionBody('plain', at);
    return { kind: 'function', at, variable, body };
  }

  #parseLocal(at: number): Statement {
    const variables = this.#parseNames('local');
    this.#variablesByLocalStatement.push(variables);
    try {
      const values = this.#tokens.trySkip(SYMBOL.EQUALS) ? this.#expressions.parseList() : [];
      for (const [i, variable] of variables.entries()) variable.initializer = values[i];
      return { kind: 'local', at, variables, values };
    } finally {
      this.#scopes.bringIntoScope(...variables); // Declare the variables even if their values failed to parse.
    }
  }

  #parseReturnValues(): readonly Expression[] {
    const { kind } = this.#tokens;
    return BLOCK_END_TOKENS.has(kind) || kind === SYMBOL.SEMICOLON ? [] : this.#expressions.parseList();
  }

  #parseAssignmentOrCall(at: number): Statement {
    const tokens = this.#tokens;
    const first = this.#expressions.parseSuffixed();
    if (first.kind === 'call' || first.kind === 'method') return { kind: 'call', at, call: first };
    const targets: Expression[] = [first];
    while (tokens.trySkip(SYMBOL.COMMA)) targets.push(this.#expressions.parseSuffixed());
    tokens.expect(SYMBOL.EQUALS);
    const values = this.#expressions.parseList();
    for (const target of targets) this.#recordAssignment(target);
    return { kind: 'assignment', at, targets, values };
  }

  #recordAssignment(target: Expression): void {
    if (target.kind === 'name') {
      if (target.variable !== undefined) this.#scopes.recordAssignment(target.variable, target.at);
      else this.#assignedGlobals.add(target.name);
    } else if (target.kind !== 'index') throw new ParseError(target.at);
  }
}

/**
 * For a loop such as `for i, element in ipairs(list)`, builds the expression `list[i]`, which is the value of
 * `element`.
 */
function loopElementExpression(
  iterator: Expression | undefined,
  variable: Variable | undefined,
): Expression | undefined {
  const isList = isCallOf('ipairs', iterator) || isCallOf('pairs', iterator);
  const object = iterator?.kind === 'call' && isList ? iterator.args[0] : undefined;
  if (object === undefined || variable === undefined) return undefined;
  const { at } = object;
  return {
    kind: 'index',
    at,
    end: at,
    object,
    key: { kind: 'name', at, end: at, name: variable.name, variable },
  };
}

function isCallOf(name: string, e: Expression | undefined): boolean {
  return e?.kind === 'call' && e.callee.kind === 'name' && e.callee.name === name;
}
