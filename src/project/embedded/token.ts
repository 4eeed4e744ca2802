/**
 * Reads the source of JavaScript and TypeScript as tokens: words, marks and strings. That is all that is needed to see which
 * texts a program puts together; a parser would do much more, and none that reads TypeScript is small. In rare cases a token
 * may be wrong (an apostrophe in the text of JSX), but only up to the end of its line.
 */

export interface PlainToken {
  readonly kind: 'word' | 'number' | 'mark';
  readonly text: string;
  readonly start: number;
  readonly end: number;
  /** Of an opening bracket: the index of the token after the one that closes it. */
  readonly after?: number;
}

export interface StringToken {
  readonly kind: 'string';
  /** With its quotes. */
  readonly start: number;
  readonly end: number;
  /** What stands between the quotes; in a template, also the tokens of what it takes in by `${…}`. */
  readonly parts: readonly (Span | readonly Token[])[];
  /** A backslash is one. */
  readonly isRaw: boolean;
}

export type Token = PlainToken | StringToken;

/** A part of a source. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

/** How deep templates may be nested. */
const MAX_LEVELS = 50;

const BLANK = /(?:\s+|\/\/.*|\/\*[\s\S]*?(?:\*\/|$))+/y;
const WORD = /[A-Za-z_$#@\x80-\uffff][\w$\x80-\uffff]*/y;
const NUMBER = /\.?\d(?:[\w.]|(?<=[eE])[-+])*/y;
const PLAIN_STRING = /'(?:[^'\\\n]|\\[\s\S])*'|"(?:[^"\\\n]|\\[\s\S])*"/y;
const REGULAR_EXPRESSION = /\/(?:[^/\\\n[]|\\.|\[(?:[^\]\\\n]|\\.)*\])+\/[a-z]*/y;
const MARK = /=>|\.\.\.|\?\.(?!\d)|&&=?|\|\|=?|\?\?=?|\+\+|--|[-+*/%&|^=!<>]=+|[\s\S]/y;
/** After these words a slash begins a regular expression; after others it divides. */
const BEFORE_EXPRESSION = /^(?:return|typeof|case|in|of|do|else|await|yield|throw|void|delete)$/;

export function readTokens(source: string): readonly Token[] {
  return new TokenReader(source).tokens(0);
}

class TokenReader {
  readonly #source: string;
  #at = 0;

  constructor(source: string) {
    this.#source = source;
  }

  /** Reads up to the end, or in a template up to the `}` after what it takes in. */
  tokens(level: number): readonly Token[] {
    const found: Token[] = [];
    const open: number[] = [];
    for (;;) {
      this.#match(BLANK);
      if (this.#at >= this.#source.length) return found;
      const token = this.#token(found.at(-1), level);
      if (token === undefined) continue;
      if (token.kind === 'mark') {
        if (/^[({[]$/.test(token.text)) open.push(found.length);
        else if (/^[)}\]]$/.test(token.text)) {
          const index = open.pop();
          if (index === undefined && level > 0) return found;
          if (index !== undefined)
            found[index] = { ...(found[index] as PlainToken), after: found.length + 1 };
        }
      }
      found.push(token);
    }
  }

  /** The next token; undefined for a regular expression. */
  #token(before: Token | undefined, level: number): Token | undefined {
    const start = this.#at;
    const character = this.#source[start] as string;
    if (character === '`' && level < MAX_LEVELS) return this.#template(level);
    if ((character === "'" || character === '"') && this.#match(PLAIN_STRING) !== undefined)
      return {
        kind: 'string',
        start,
        end: this.#at,
        parts: [{ start: start + 1, end: this.#at - 1 }],
        isRaw: false,
      };
    if (character === '/' && mayBegin(before) && this.#match(REGULAR_EXPRESSION) !== undefined)
      return undefined;
    const kind =
      this.#match(WORD) !== undefined ? 'word' : this.#match(NUMBER) !== undefined ? 'number' : 'mark';
    if (kind === 'mark') this.#match(MARK);
    return { kind, text: this.#source.slice(start, this.#at), start, end: this.#at };
  }

  /** Goes on after what a pattern finds here. */
  #match(pattern: RegExp): true | undefined {
    pattern.lastIndex = this.#at;
    if (!pattern.test(this.#source)) return undefined;
    this.#at = pattern.lastIndex;
    return true;
  }

  #template(level: number): StringToken {
    const start = this.#at++;
    const parts: (Span | readonly Token[])[] = [];
    let from = this.#at;
    for (; this.#at < this.#source.length && this.#source[this.#at] !== '`'; this.#at++) {
      if (this.#source[this.#at] === '\\') this.#at++;
      else if (this.#source.startsWith('${', this.#at)) {
        parts.push({ start: from, end: this.#at });
        this.#at += 2;
        parts.push(this.tokens(level + 1));
        from = this.#at--;
      }
    }
    parts.push({ start: from, end: Math.min(this.#at, this.#source.length) });
    this.#at++;
    return {
      kind: 'string',
      start,
      end: this.#at,
      parts,
      isRaw: /String\.raw\s*$/.test(this.#source.slice(Math.max(0, start - 20), start)),
    };
  }
}

/** Whether an expression may begin after this token. */
function mayBegin(before: Token | undefined): boolean {
  if (before === undefined) return true;
  if (before.kind === 'word') return BEFORE_EXPRESSION.test(before.text);
  return before.kind === 'mark' && !/^(?:[)\]}]|\+\+|--)$/.test(before.text);
}
