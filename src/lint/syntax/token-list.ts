/** The tokens of a source, each with its place, and the comments between them. */

import { Lexer, SyntaxFault } from '../../vm/code/lexer.ts';
import { TOKEN } from '../../vm/code/token.ts';

export interface Token {
  /** Its number, as in vm/code/token.ts. */
  readonly kind: number;
  /** The value of a name, a string or a number. */
  readonly text: string;
  readonly number: number;
  readonly start: number;
  readonly end: number;
  /** The line in which it ends, from 1. */
  readonly line: number;
}

/** The text between two tokens, if there are comments in it. */
export interface Remark {
  readonly text: string;
  readonly start: number;
}

/** Thrown where the text is not Lua. */
export class Misread {
  readonly at: number;
  constructor(at: number) {
    this.at = at;
  }
}

export interface TokenList {
  /** The last one is the end of the text. */
  readonly tokens: readonly Token[];
  readonly remarks: readonly Remark[];
  /** Where something is no token, which ends the list. */
  readonly faultAt: number | undefined;
}

export function readTokens(source: string): TokenList {
  const lexer = new Lexer(source, () => {});
  const tokens: Token[] = [];
  const remarks: Remark[] = [];
  let faultAt: number | undefined;
  let end = 0;
  for (let kind = 0; kind !== TOKEN.EOS; ) {
    try {
      kind = lexer.read();
    } catch (fault) {
      if (!(fault instanceof SyntaxFault)) throw fault;
      kind = TOKEN.EOS;
      faultAt = lexer.start;
    }
    const { start, text, number } = lexer;
    const between = start - end < '--'.length ? '' : source.slice(end, start);
    if (between.includes('--')) remarks.push({ text: between, start: end });
    end = lexer.end;
    tokens.push({ kind, text, number, start, end, line: lexer.line });
  }
  return { tokens, remarks, faultAt };
}

/** Goes through the tokens one by one. */
export class TokenReader {
  readonly #tokens: readonly Token[];
  /** The text is being written: it may end within blocks, and what is no statement is passed over. */
  readonly isDraft: boolean;
  #next = 0;
  /** The end of the token before the current one. */
  lastEnd = 0;

  constructor(tokens: readonly Token[], { isDraft = false }: { readonly isDraft?: boolean } = {}) {
    this.#tokens = tokens;
    this.isDraft = isDraft;
  }

  get current(): Token {
    return this.#tokens[this.#next] as Token;
  }

  get kind(): number {
    return this.current.kind;
  }

  /** Where the current token begins. */
  get at(): number {
    return this.current.start;
  }

  /** The kind of the token after the current one. */
  get following(): number {
    return this.#tokens[this.#next + 1]?.kind ?? TOKEN.EOS;
  }

  /** Goes on, and returns the token that was the current one. */
  take(): Token {
    const token = this.current;
    this.lastEnd = token.end;
    if (this.#next < this.#tokens.length - 1) this.#next++;
    return token;
  }

  skip(kind: number): boolean {
    if (this.kind !== kind) return false;
    this.take();
    return true;
  }

  expect(kind: number): Token {
    if (this.kind === kind) return this.take();
    if (this.isDraft && kind === TOKEN.END && this.kind === TOKEN.EOS) return this.current;
    throw new Misread(this.at);
  }

  /** Passes over the rest of a line, from the place where something is no Lua; at least one token after `start`. */
  skipLine(start: number): void {
    if (this.at === start) this.take();
    const line = this.#tokens[this.#next - 1]?.line;
    while (this.kind !== TOKEN.EOS && this.current.line === line) this.take();
  }
}
