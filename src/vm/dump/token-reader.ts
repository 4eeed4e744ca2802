/** A token stream with one token of lookahead. */
import type { Lexer } from '../code/lexer.ts';
import { TOKEN } from '../code/token.ts';
import type { LineSource } from './function-code.ts';

export class TokenReader implements LineSource {
  readonly #lexer: Lexer;
  /** The current token's type and value. */
  kind = 0;
  text = '';
  number = 0;
  /** The type of the lookahead token, or 0 if it hasn't been read. */
  #lookaheadKind = 0;
  lastLine = 1;

  constructor(lexer: Lexer) {
    this.#lexer = lexer;
    this.next();
  }

  /** The lexer's line, which may be ahead of the current token. */
  get line(): number {
    return this.#lexer.line;
  }

  /** Peeks at the type of the next token. */
  get nextKind(): number {
    if (this.#lookaheadKind === 0) this.#lookaheadKind = this.#lexer.read();
    return this.#lookaheadKind;
  }

  next(): void {
    const lexer = this.#lexer;
    this.lastLine = lexer.line;
    this.kind = this.#lookaheadKind === 0 ? lexer.read() : this.#lookaheadKind;
    this.#lookaheadKind = 0;
    this.text = lexer.text;
    this.number = lexer.number;
  }

  /** Consumes the current token if it has this type. */
  consumeIf(kind: number): boolean {
    if (this.kind !== kind) return false;
    this.next();
    return true;
  }

  /** Consumes the current token, which must have this type. */
  expect(kind: number): void {
    if (this.kind !== kind) throw new Error(`string.dump met an unexpected token on line ${this.line}`);
    this.next();
  }

  /** Consumes a name and returns it. */
  takeName(): string {
    const { text } = this;
    this.expect(TOKEN.NAME);
    return text;
  }

  /** Consumes a string and returns it. */
  takeString(): string {
    const { text } = this;
    this.expect(TOKEN.STRING);
    return text;
  }
}
