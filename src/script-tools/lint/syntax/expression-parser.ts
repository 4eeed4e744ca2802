/**
 * Parses Lua expressions by precedence climbing. Error handling is minimal, because the VM's compiler reports syntax
 * errors.
 */
import { SYMBOL, TOKEN } from '../../../vm/code/token.ts';
import type { Scopes } from './scope.ts';
import { ParseError, type TokenReader } from './token-list.ts';
import {
  type BinaryOperator,
  type Block,
  type Expression,
  type FunctionBody,
  spanOf,
  type TableItem,
  type UnaryOperator,
  type Variable,
} from './tree.ts';

/**
 * The maximum nesting depth of expressions and blocks. The VM allows 200 levels, but this parser also sees scripts that
 * the VM rejects.
 */
const MAX_NESTING_DEPTH = 250;
/**
 * The maximum length of a chain of operators or calls. In a longer chain, the earlier part becomes an opaque node, so
 * that the tree doesn't get too deep.
 */
const MAX_CHAIN_LENGTH = 200;

interface OperatorPriority {
  readonly operator: BinaryOperator;
  readonly left: number;
  readonly right: number;
}

const UNARY_PRIORITY = 8;
const BINARY_OPERATORS: ReadonlyMap<number, OperatorPriority> = new Map(
  (
    [
      [TOKEN.OR, 'or', 1, 1],
      [TOKEN.AND, 'and', 2, 2],
      [SYMBOL.LESS, '<', 3, 3],
      [SYMBOL.GREATER, '>', 3, 3],
      [TOKEN.LE, '<=', 3, 3],
      [TOKEN.GE, '>=', 3, 3],
      [TOKEN.NE, '~=', 3, 3],
      [TOKEN.EQ, '==', 3, 3],
      [TOKEN.CONCAT, '..', 5, 4],
      [SYMBOL.PLUS, '+', 6, 6],
      [SYMBOL.MINUS, '-', 6, 6],
      [SYMBOL.STAR, '*', 7, 7],
      [SYMBOL.SLASH, '/', 7, 7],
      [SYMBOL.PERCENT, '%', 7, 7],
      [SYMBOL.CARET, '^', 10, 9],
    ] as const
  ).map(([token, operator, left, right]) => [token, { operator, left, right }]),
);
const UNARY_OPERATORS: ReadonlyMap<number, UnaryOperator> = new Map([
  [TOKEN.NOT, 'not'],
  [SYMBOL.MINUS, '-'],
  [SYMBOL.LENGTH, '#'],
]);
const LITERALS: ReadonlyMap<number, 'nil' | 'true' | 'false' | 'varargs'> = new Map([
  [TOKEN.NIL, 'nil'],
  [TOKEN.TRUE, 'true'],
  [TOKEN.FALSE, 'false'],
  [TOKEN.DOTS, 'varargs'],
]);

export class ExpressionParser {
  readonly #tokens: TokenReader;
  readonly #scopes: Scopes;
  readonly #readBlock: () => Block;
  #remainingDepth = MAX_NESTING_DEPTH;
  #functionCount = 0;

  /** `readBlock` parses the statements of a function body. */
  constructor(tokens: TokenReader, scopes: Scopes, readBlock: () => Block) {
    this.#tokens = tokens;
    this.#scopes = scopes;
    this.#readBlock = readBlock;
  }

  /** Runs an action one nesting level deeper, and throws if that exceeds the limit. */
  withNesting<Result>(action: () => Result): Result {
    this.#remainingDepth--;
    try {
      if (this.#remainingDepth < 0) throw new ParseError(this.#tokens.currentOffset);
      return action();
    } finally {
      this.#remainingDepth++;
    }
  }

  parseList(): readonly Expression[] {
    const found = [this.parseExpression()];
    while (this.#tokens.trySkip(SYMBOL.COMMA)) found.push(this.parseExpression());
    return found;
  }

  parseExpression(limit = 0): Expression {
    return this.withNesting(() => this.#parseOperation(limit));
  }

  #parseOperation(limit: number): Expression {
    const tokens = this.#tokens;
    let left = this.#parseOperand();
    for (let length = 1; ; length++) {
      const priority = BINARY_OPERATORS.get(tokens.kind);
      if (priority === undefined || priority.left <= limit) return left;
      const at = tokens.take().start;
      const right = this.parseExpression(priority.right);
      if (length === MAX_CHAIN_LENGTH) length = 0;
      left = {
        kind: 'binary',
        at,
        operator: priority.operator,
        left: length === 0 ? toOpaque(left) : left,
        right,
      };
    }
  }

  #parseOperand(): Expression {
    const operator = UNARY_OPERATORS.get(this.#tokens.kind);
    if (operator === undefined) return this.#parseSimple();
    const at = this.#tokens.take().start;
    return { kind: 'unary', at, operator, operand: this.parseExpression(UNARY_PRIORITY) };
  }

  #parseSimple(): Expression {
    const tokens = this.#tokens;
    const { kind, start: at, end } = tokens.current;
    const literal = LITERALS.get(kind);
    if (literal !== undefined) {
      tokens.take();
      return { kind: literal, at, end };
    }
    if (kind === TOKEN.NUMBER) return { kind: 'number', at, end, value: tokens.take().numberValue };
    if (kind === TOKEN.STRING) return { kind: 'string', at, end, value: tokens.take().text };
    if (kind === SYMBOL.BRACE_OPEN) return this.#parseTable();
    if (tokens.trySkip(TOKEN.FUNCTION))
      return {
        kind: 'function',
        at,
        body: this.parseFunctionBody('plain', at),
        end: tokens.previousTokenEnd,
      };
    return this.parseSuffixed();
  }

  /** Parses a variable or a parenthesised expression, with any field accesses and calls that follow it. */
  parseSuffixed(): Expression {
    const tokens = this.#tokens;
    let e = this.#parsePrefix();
    for (let length = 1; ; length++) {
      if (length % MAX_CHAIN_LENGTH === 0) e = toOpaque(e);
      const { start: at } = tokens.current;
      switch (tokens.kind) {
        case SYMBOL.DOT:
          e = this.parseField(e);
          break;
        case SYMBOL.BRACKET_OPEN:
          e = { kind: 'index', at: e.at, object: e, key: this.#parseKey(), end: tokens.previousTokenEnd };
          break;
        case SYMBOL.COLON: {
          tokens.take();
          const name = tokens.expect(TOKEN.NAME).text;
          e = {
            kind: 'method',
            at,
            object: e,
            name,
            args: this.#parseArguments(),
            end: tokens.previousTokenEnd,
          };
          break;
        }
        case SYMBOL.PAREN_OPEN:
        case SYMBOL.BRACE_OPEN:
        case TOKEN.STRING:
          e = {
            kind: 'call',
            at: e.at,
            callee: e,
            args: this.#parseArguments(),
            end: tokens.previousTokenEnd,
          };
          break;
        default:
          return e;
      }
    }
  }

  #parsePrefix(): Expression {
    const tokens = this.#tokens;
    const { currentOffset: at } = tokens;
    if (!tokens.trySkip(SYMBOL.PAREN_OPEN)) return this.parseName();
    const inner = this.parseExpression();
    tokens.expect(SYMBOL.PAREN_CLOSE);
    return { kind: 'group', at, inner, end: tokens.previousTokenEnd };
  }

  parseName(): Expression {
    const { text: name, start: at, end } = this.#tokens.expect(TOKEN.NAME);
    const variable = this.#scopes.resolveRead(name, at);
    return { kind: 'name', at, end, name, variable };
  }

  /** Parses `.name`, or `:name` in the name of a function statement. */
  parseField(object: Expression): Expression {
    this.#tokens.take();
    const { text: value, start: at, end } = this.#tokens.expect(TOKEN.NAME);
    return { kind: 'index', at: object.at, object, key: { kind: 'string', at, end, value }, end };
  }

  #parseKey(): Expression {
    this.#tokens.expect(SYMBOL.BRACKET_OPEN);
    const key = this.parseExpression();
    this.#tokens.expect(SYMBOL.BRACKET_CLOSE);
    return key;
  }

  #parseArguments(): readonly Expression[] {
    const tokens = this.#tokens;
    if (tokens.kind === TOKEN.STRING || tokens.kind === SYMBOL.BRACE_OPEN) return [this.#parseSimple()];
    tokens.expect(SYMBOL.PAREN_OPEN);
    if (tokens.trySkip(SYMBOL.PAREN_CLOSE)) return [];
    const args = this.parseList();
    tokens.expect(SYMBOL.PAREN_CLOSE);
    return args;
  }

  #parseTable(): Expression {
    const tokens = this.#tokens;
    const { start: at } = tokens.expect(SYMBOL.BRACE_OPEN);
    const items: TableItem[] = [];
    while (tokens.kind !== SYMBOL.BRACE_CLOSE) {
      items.push(this.#parseTableItem());
      if (!tokens.trySkip(SYMBOL.COMMA) && !tokens.trySkip(SYMBOL.SEMICOLON)) break;
    }
    tokens.expect(SYMBOL.BRACE_CLOSE);
    return { kind: 'table', at, items, end: tokens.previousTokenEnd };
  }

  #parseTableItem(): TableItem {
    const tokens = this.#tokens;
    let key: Expression | undefined;
    if (tokens.kind === SYMBOL.BRACKET_OPEN) key = this.#parseKey();
    else if (tokens.kind === TOKEN.NAME && tokens.nextKind === SYMBOL.EQUALS) {
      const { text: value, start: at, end } = tokens.take();
      key = { kind: 'string', at, end, value };
    }
    if (key !== undefined) tokens.expect(SYMBOL.EQUALS);
    return { key, value: this.parseExpression() };
  }

  /** Parses a function, starting at its parameter list. */
  parseFunctionBody(kind: 'plain' | 'method', at: number): FunctionBody {
    const indexInChunk = ++this.#functionCount;
    return this.#scopes.withinFunction(() => {
      const parameters = kind === 'method' ? [this.#scopes.declare('self', 'parameter', at)] : [];
      const isVararg = this.#parseParameters(parameters);
      this.#scopes.bringIntoScope(...parameters);
      if (isVararg) this.#scopes.bringIntoScope(this.#scopes.declare('arg', 'parameter', at));
      const block = this.#readBlock();
      this.#tokens.expect(TOKEN.END);
      return { indexInChunk, parameters, isVararg, block, at };
    });
  }

  /** Parses the parameters into `into`. Returns whether the list ends with `...`. */
  #parseParameters(into: Variable[]): boolean {
    const tokens = this.#tokens;
    tokens.expect(SYMBOL.PAREN_OPEN);
    let isVararg = false;
    while (tokens.kind !== SYMBOL.PAREN_CLOSE && !isVararg) {
      isVararg = tokens.trySkip(TOKEN.DOTS);
      if (isVararg) break;
      const { text, start } = tokens.expect(TOKEN.NAME);
      into.push(this.#scopes.declare(text, 'parameter', start));
      if (!tokens.trySkip(SYMBOL.COMMA)) break;
    }
    tokens.expect(SYMBOL.PAREN_CLOSE);
    return isVararg;
  }
}

function toOpaque(e: Expression): Expression {
  return { kind: 'opaque', at: e.at, end: spanOf(e).end };
}
