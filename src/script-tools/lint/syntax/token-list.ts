/** Splits Lua source into tokens with their positions, and collects the comments between them. */

import { Lexer, LuaSyntaxError } from '../../../vm/code/lexer.ts';
import { TOKEN } from '../../../vm/code/token.ts';

export interface Token {
  /** The token type, as defined in vm/code/token.ts. */
  readonly kind: number;
  /** The text of a name, string or number. */
  readonly text: string;
  readonly numberValue: number;
  readonly start: number;
  readonly end: number;
  /** The 1-based line on which the token ends. */
  readonly line: number;
}

/** The text between two tokens, if it contains a comment. */
export interface CommentSpan {
  readonly text: string;
  readonly start: number;
}

/** Thrown by the parser at a syntax error. */
export class ParseError {
  readonly at: number;
  constructor(at: number) {
    this.at = at;
  }
}

export interface TokenList {
  /** The tokens in source order. The last one is always EOS (end of source). */
  readonly tokens: readonly Token[];
  readonly comments: readonly CommentSpan[];
  /** The offset of a lexical error, if there is one. The token list ends there. */
  readonly lexicalErrorAt: number | undefined;
}

export function readTokens(source: string): TokenList {
  const lexer = new Lexer(source, () => {});
  const tokens: Token[] = [];
  const comments: CommentSpan[] = [];
  let lexicalErrorAt: number | undefined;
  let end = 0;
  for (let kind = 0; kind !== TOKEN.EOS;) {
    try {
      kind = lexer.read();
    } catch (fault) {
      if (!(fault instanceof LuaSyntaxError)) throw fault;
      kind = TOKEN.EOS;
      lexicalErrorAt = lexer.tokenStart;
    }
    const { tokenStart: start, text, number } = lexer;
    const between = start - end < '--'.length ? '' : source.slice(end, start);
    if (between.includes('--')) comments.push({ text: between, start: end });
    end = lexer.tokenEndOffset;
    tokens.push({ kind, text, numberValue: number, start, end, line: lexer.line });
  }
  return { tokens, comments, lexicalErrorAt };
}

/** A cursor over a list of tokens. */
export class TokenReader {
  readonly #tokens: readonly Token[];
  /** Whether the script is still being typed. If so, blocks may be unclosed, and invalid statements are skipped. */
  readonly isDraft: boolean;
  #index = 0;
  /** The end offset of the previous token. */
  previousTokenEnd = 0;

  constructor(tokens: readonly Token[], { isDraft = false }: { readonly isDraft?: boolean } = {}) {
    this.#tokens = tokens;
    this.isDraft = isDraft;
  }

  get current(): Token {
    return this.#tokens[this.#index]!;
  }

  get kind(): number {
    return this.current.kind;
  }

  /** The start offset of the current token. */
  get currentOffset(): number {
    return this.current.start;
  }

  /** The kind of the token after the current one. */
  get nextKind(): number {
    return this.#tokens[this.#index + 1]?.kind ?? TOKEN.EOS;
  }

  /** Returns the current token and advances to the next. */
  take(): Token {
    const token = this.current;
    this.previousTokenEnd = token.end;
    if (this.#index < this.#tokens.length - 1) this.#index++;
    return token;
  }

  trySkip(kind: number): boolean {
    if (this.kind !== kind) return false;
    this.take();
    return true;
  }

  expect(kind: number): Token {
    if (this.kind === kind) return this.take();
    if (this.isDraft && kind === TOKEN.END && this.kind === TOKEN.EOS) return this.current;
    throw new ParseError(this.currentOffset);
  }

  /**
   * Skips the rest of the line after a syntax error. It always moves past the token at `start`, so that the parser
   * makes progress.
   */
  skipLine(start: number): void {
    if (this.currentOffset === start) this.take();
    const line = this.#tokens[this.#index - 1]?.line;
    while (this.kind !== TOKEN.EOS && this.current.line === line) this.take();
  }
}
