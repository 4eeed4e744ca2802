/**
 * The tokens of a chunk, with one token of look-ahead.
 */
import type { Lexer } from '../code/lexer.ts';
import { TOKEN } from '../code/token.ts';
import type { Reader } from './function-code.ts';

export class TokenReader implements Reader {
  readonly #source: Lexer;
  /** The current token. */
  kind = 0;
  text = '';
  number = 0;
  /** The kind of the next token if it was read; otherwise 0. */
  #ahead = 0;
  lastLine = 1;

  constructor(source: Lexer) {
    this.#source = source;
    this.next();
  }

  /** The line that was read last, which may be ahead of the current token. */
  get line(): number {
    return this.#source.line;
  }

  /** The kind of the token after this one. */
  get following(): number {
    if (this.#ahead === 0) this.#ahead = this.#source.read();
    return this.#ahead;
  }

  next(): void {
    const source = this.#source;
    this.lastLine = source.line;
    this.kind = this.#ahead === 0 ? source.read() : this.#ahead;
    this.#ahead = 0;
    this.text = source.text;
    this.number = source.number;
  }

  /** Skips a token if it is the current one. */
  skip(kind: number): boolean {
    if (this.kind !== kind) return false;
    this.next();
    return true;
  }

  /** Skips a token that must be the current one. */
  expect(kind: number): void {
    if (this.kind !== kind) throw new Error(`string.dump met an unexpected token on line ${this.line}`);
    this.next();
  }

  /** Skips a name, and returns it. */
  takeName(): string {
    const { text } = this;
    this.expect(TOKEN.NAME);
    return text;
  }

  /** Skips a string, and returns it. */
  takeString(): string {
    const { text } = this;
    this.expect(TOKEN.STRING);
    return text;
  }
}
