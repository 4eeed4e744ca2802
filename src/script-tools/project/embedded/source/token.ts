/**
 * Splits JavaScript and TypeScript into words, punctuation ("marks") and strings, using js-tokens. That is enough to
 * see how strings are assembled. A full parser would do far more than we need, and none that reads TypeScript is small.
 */
import jsTokens, { type JSXToken, type Token as JsToken } from 'js-tokens';

export interface PlainToken {
  readonly kind: 'word' | 'number' | 'mark';
  readonly text: string;
  readonly start: number;
  readonly end: number;
  /** For an opening bracket: the index of the token after the matching closing bracket. */
  readonly indexAfterClose?: number;
}

export interface StringToken {
  readonly kind: 'string';
  /** The string's range in the source, including its quotes. */
  readonly start: number;
  readonly end: number;
  /** The content between the quotes. A template also has the tokens of each `${…}` expression. */
  readonly parts: readonly (Span | readonly Token[])[];
  /** Backslashes are literal characters, as in `String.raw`. */
  readonly isRaw: boolean;
}

export type Token = PlainToken | StringToken;

/** A range of offsets in a source file. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

/** Type parameters, which js-tokens would read as a JSX tag: `<T,>`, `<T extends U>`, `<T>(`. */
const TYPE_PARAMETERS_PATTERN = /<(?=(?:const )?[A-Z]\w*(?:,| extends | = )|(?:[A-Z]|T[A-Z]\w*)>\()/g;

/**
 * Tokenises JavaScript or TypeScript. `mayHaveJsx` must be false for .ts files, where `<T>value` is a type assertion.
 */
export function readTokens(source: string, mayHaveJsx = false): readonly Token[] {
  // Only try JSX if the file contains `</` or `/>`, because every JSX element ends with one of them.
  if (mayHaveJsx && /<\/|\/>/.test(source)) {
    const reader = new TokenReader(source);
    const tokens = reader.read(jsTokens(source.replace(TYPE_PARAMETERS_PATTERN, '^'), { jsx: true }));
    if (reader.hasParsedJsxCorrectly) return tokens;
  }
  return new TokenReader(source).read(jsTokens(source));
}

/** The tokens of the file, or of one `${…}` in a template. */
interface NestingLevel {
  readonly tokens: Token[];
  /** The indexes of the open brackets. */
  readonly openBrackets: number[];
  /** The template literal that contains this `${…}` expression. */
  readonly template?: { readonly start: number; readonly parts: (Span | readonly Token[])[] };
}

class TokenReader {
  /**
   * Becomes false if the tokeniser has mistaken other syntax for a JSX tag. Such a mistake hides the code that follows
   * it.
   */
  hasParsedJsxCorrectly = true;
  readonly #source: string;
  readonly #outerLevels: NestingLevel[] = [];
  #level: NestingLevel = { tokens: [], openBrackets: [] };

  constructor(source: string) {
    this.#source = source;
  }

  read(tokens: Iterable<JsToken | JSXToken>): readonly Token[] {
    let start = 0;
    for (const token of tokens) {
      const end = start + token.value.length;
      this.#addToken(token, start, end);
      start = end;
    }
    return (this.#outerLevels[0] ?? this.#level).tokens;
  }

  #addToken(token: JsToken | JSXToken, start: number, end: number): void {
    switch (token.type) {
      case 'IdentifierName':
      case 'PrivateIdentifier':
      case 'NumericLiteral':
        this.#level.tokens.push({
          kind: token.type === 'NumericLiteral' ? 'number' : 'word',
          text: token.value,
          start,
          end,
        });
        break;
      case 'Punctuator':
      case 'JSXPunctuator':
        // Split `>>` into single characters, because it may close two lists of type arguments, as in `Map<K, Set<V>>`.
        if (token.value === '>>' || token.value === '>>>')
          for (let at = start; at < end; at++) this.#addPunctuation('>', at);
        else this.#addPunctuation(token.value, start);
        break;
      case 'StringLiteral':
      case 'NoSubstitutionTemplate':
        if (token.closed) this.#addString({ start, end }, [{ start: start + 1, end: end - 1 }]);
        break;
      case 'TemplateHead':
        this.#outerLevels.push(this.#level);
        this.#level = {
          tokens: [],
          openBrackets: [],
          template: { start, parts: [{ start: start + 1, end: end - 2 }] },
        };
        break;
      case 'TemplateMiddle':
        this.#level.template?.parts.push(this.#level.tokens, { start: start + 1, end: end - 2 });
        this.#level = { ...this.#level, tokens: [], openBrackets: [] };
        break;
      case 'TemplateTail':
        this.#endTemplate({ start: start + 1, end: end - 1 });
        break;
      case 'JSXInvalid':
      case 'JSXText':
        if (token.type === 'JSXInvalid' || end === this.#source.length) this.hasParsedJsxCorrectly = false;
    }
  }

  #addPunctuation(text: string, start: number): void {
    const { tokens, openBrackets } = this.#level;
    if (text === '(' || text === '[' || text === '{') openBrackets.push(tokens.length);
    else if (text === ')' || text === ']' || text === '}') {
      const index = openBrackets.pop();
      if (index !== undefined)
        tokens[index] = { ...(tokens[index] as PlainToken), indexAfterClose: tokens.length + 1 };
    }
    tokens.push({ kind: 'mark', text, start, end: start + text.length });
  }

  #endTemplate(last: Span): void {
    const { template, tokens } = this.#level;
    const outer = this.#outerLevels.pop();
    if (template === undefined || outer === undefined) return;
    this.#level = outer;
    this.#addString({ start: template.start, end: last.end + 1 }, [...template.parts, tokens, last]);
  }

  #addString({ start, end }: Span, parts: StringToken['parts']): void {
    const isRaw =
      this.#source[start] === '`' &&
      /String\.raw\s*$/.test(this.#source.slice(Math.max(0, start - 20), start));
    this.#level.tokens.push({ kind: 'string', start, end, parts, isRaw });
  }
}
