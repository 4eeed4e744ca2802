/**
 * Tokenises Python, Go, Java, Kotlin, C#, Ruby and PHP, as token.ts does for JavaScript. It understands just enough to
 * find string constants. In these languages, a script is only assembled from constants in the same file.
 */
import type { PlainToken, Span, StringToken, Token } from './token.ts';

/** One syntax for string literals. */
interface StringSyntax {
  /** Matches the opening delimiter. For a heredoc, the first group captures the terminator's name. */
  readonly open: RegExp;
  /** The closing delimiter. It is undefined for a heredoc, which ends with its name on a line of its own. */
  readonly close?: string;
  /** Backslashes are literal characters, not escapes. */
  readonly isRaw?: true;
  /** Set if a quote inside the string is escaped by writing it twice. */
  readonly escapesByDoubling?: true;
  /** Matches an interpolated expression. */
  readonly interpolation?: RegExp;
}

interface Language {
  readonly extensions: readonly string[];
  readonly comment: RegExp;
  readonly strings: readonly StringSyntax[];
  /** The concatenation operator, if it isn't `+`. */
  readonly concatOperator?: string;
  /** Set if the language concatenates adjacent string literals without an operator, as Python does with `'a' 'b'`. */
  readonly concatenatesAdjacent?: true;
}

const C_STYLE_COMMENT_PATTERN = /(?:\s+|\/\/.*|\/\*[\s\S]*?(?:\*\/|$))+/y;
const SINGLE_QUOTED: StringSyntax = { open: /'/y, close: "'" };
const DOUBLE_QUOTED: StringSyntax = { open: /"/y, close: '"' };
/** Matches the interpolation `{name}`, but not the escape `{{`. */
const BRACE_INTERPOLATION_PATTERN = /\{(?!\{)([^{}]*)\}/y;

export const LANGUAGES: Readonly<Record<string, Language>> = {
  python: {
    extensions: ['py'],
    comment: /(?:\s+|#.*|\\\r?\n)+/y,
    strings: [
      ...['"""', "'''", '"', "'"].flatMap((close): readonly StringSyntax[] => [
        { open: new RegExp(`(?:[rR][bB]?|[bB][rR])${close}`, 'y'), close, isRaw: true },
        { open: new RegExp(`[fF]${close}`, 'y'), close, interpolation: BRACE_INTERPOLATION_PATTERN },
        { open: new RegExp(`[bBuU]?${close}`, 'y'), close },
      ]),
    ],
    concatenatesAdjacent: true,
  },
  go: {
    extensions: ['go'],
    comment: C_STYLE_COMMENT_PATTERN,
    strings: [{ open: /`/y, close: '`', isRaw: true }, DOUBLE_QUOTED, SINGLE_QUOTED],
  },
  java: {
    extensions: ['java', 'kt'],
    comment: C_STYLE_COMMENT_PATTERN,
    strings: [{ open: /"""/y, close: '"""' }, DOUBLE_QUOTED, SINGLE_QUOTED],
  },
  csharp: {
    extensions: ['cs'],
    comment: C_STYLE_COMMENT_PATTERN,
    strings: [
      { open: /"""/y, close: '"""', isRaw: true },
      {
        open: /(?:\$@|@\$)"/y,
        close: '"',
        isRaw: true,
        escapesByDoubling: true,
        interpolation: BRACE_INTERPOLATION_PATTERN,
      },
      { open: /@"/y, close: '"', isRaw: true, escapesByDoubling: true },
      { open: /\$"/y, close: '"', interpolation: BRACE_INTERPOLATION_PATTERN },
      DOUBLE_QUOTED,
      SINGLE_QUOTED,
    ],
  },
  ruby: {
    extensions: ['rb'],
    comment: /(?:\s+|#.*|^=begin[\s\S]*?^=end.*)+/my,
    strings: [
      { open: /<<[~-]?'(\w+)'/y, isRaw: true },
      { open: /<<[~-]?"?([A-Z]\w*)"?/y, interpolation: /#\{([^{}]*)\}/y },
      { open: /%q?\(/y, close: ')' },
      { ...DOUBLE_QUOTED, interpolation: /#\{([^{}]*)\}/y },
      SINGLE_QUOTED,
    ],
    concatenatesAdjacent: true,
  },
  php: {
    extensions: ['php'],
    comment: /(?:\s+|\/\/.*|#(?!\[).*|\/\*[\s\S]*?(?:\*\/|$))+/y,
    strings: [
      { open: /<<<'(\w+)'/y, isRaw: true },
      { open: /<<<"?(\w+)"?/y, interpolation: /\{\$([^{}]*)\}|\$(\w+)/y },
      { ...DOUBLE_QUOTED, interpolation: /\{\$([^{}]*)\}|\$(\w+)/y },
      SINGLE_QUOTED,
    ],
    concatOperator: '.',
  },
};

/**
 * Returns a file's language from its extension. Returns undefined for JavaScript, TypeScript and unknown extensions.
 */
export function languageOf(path: string): string | undefined {
  const extension = path.slice(path.lastIndexOf('.') + 1).toLowerCase();
  return Object.keys(LANGUAGES).find((name) => LANGUAGES[name]?.extensions.includes(extension));
}

const IDENTIFIER_PATTERN = /[$@]?[A-Za-z_\x80-\uffff][\w\x80-\uffff]*[!?]?/y;
const NUMBER_PATTERN = /\d[\w.]*/y;
const PUNCTUATION_PATTERN = /:=|=>|->|::|&&|\|\||\+\+|--|[-+*/%&|^=!<>]=+|[\s\S]/y;
/** Maps operators of other languages to their JavaScript equivalents. */
const JAVASCRIPT_EQUIVALENTS: Readonly<Record<string, string>> = { ':=': '=', '->': '.', '::': '.' };

export function readHostLanguageTokens(source: string, name: string): readonly Token[] {
  return new HostLanguageTokenizer(source, LANGUAGES[name]!).tokenize();
}

class HostLanguageTokenizer {
  readonly #source: string;
  readonly #language: Language;
  #offset = 0;
  /** The body of a pending heredoc, which starts after the current line. */
  #pendingHeredoc: Span | undefined;

  constructor(source: string, language: Language) {
    this.#source = source;
    this.#language = language;
  }

  tokenize(): readonly Token[] {
    const found: Token[] = [];
    const open: number[] = [];
    for (;;) {
      this.#skipWhitespace();
      if (this.#offset >= this.#source.length) return found;
      const token = this.#readString() ?? this.#readPlainToken();
      if (token.kind === 'string' && found.at(-1)?.kind === 'string' && this.#language.concatenatesAdjacent)
        found.push({ kind: 'mark', text: '+', start: token.start, end: token.start });
      if (token.kind === 'mark' && /^[({[]$/.test(token.text)) open.push(found.length);
      if (token.kind === 'mark' && /^[)}\]]$/.test(token.text)) {
        const index = open.pop();
        if (index !== undefined)
          found[index] = { ...(found[index] as PlainToken), indexAfterClose: found.length + 1 };
      }
      found.push(token);
    }
  }

  #match(pattern: RegExp): RegExpExecArray | undefined {
    pattern.lastIndex = this.#offset;
    const found = pattern.exec(this.#source);
    if (found === null) return undefined;
    this.#offset = pattern.lastIndex;
    return found;
  }

  /** Skips whitespace and comments, and the body of a pending heredoc once its line has ended. */
  #skipWhitespace(): void {
    this.#match(this.#language.comment);
    if (this.#pendingHeredoc === undefined || this.#offset <= this.#pendingHeredoc.start) return;
    this.#offset = this.#pendingHeredoc.end;
    this.#pendingHeredoc = undefined;
    this.#skipWhitespace();
  }

  #readPlainToken(): PlainToken {
    const start = this.#offset;
    const kind =
      this.#match(IDENTIFIER_PATTERN) !== undefined
        ? 'word'
        : this.#match(NUMBER_PATTERN) !== undefined
          ? 'number'
          : 'mark';
    if (kind === 'mark') this.#match(PUNCTUATION_PATTERN);
    const written = this.#source.slice(start, this.#offset);
    const text =
      written === this.#language.concatOperator ? '+' : (JAVASCRIPT_EQUIVALENTS[written] ?? written);
    return { kind, text, start, end: this.#offset };
  }

  #readString(): StringToken | undefined {
    const start = this.#offset;
    for (const form of this.#language.strings) {
      const found = this.#match(form.open);
      if (found === undefined) continue;
      const inner =
        form.close === undefined ? this.#readHeredoc(found[1] ?? '') : this.#readQuoted(form, form.close);
      if (inner !== undefined)
        return {
          kind: 'string',
          start,
          end: this.#offset,
          parts: this.#splitInterpolations(inner, form),
          isRaw: form.isRaw === true,
        };
      this.#offset = start;
    }
    return undefined;
  }

  #readQuoted({ isRaw, escapesByDoubling }: StringSyntax, close: string): Span | undefined {
    const start = this.#offset;
    for (; this.#offset < this.#source.length; this.#offset++) {
      if (this.#source[this.#offset] === '\\' && isRaw !== true) this.#offset++;
      else if (escapesByDoubling === true && this.#source.startsWith(close + close, this.#offset))
        this.#offset++;
      else if (this.#source.startsWith(close, this.#offset)) {
        const inner = { start, end: this.#offset };
        this.#offset += close.length;
        return inner;
      }
    }
    return undefined;
  }

  /** Finds the body of a heredoc: the following lines, up to the one that starts with its name. */
  #readHeredoc(name: string): Span | undefined {
    const lineEnd = this.#source.indexOf('\n', this.#offset);
    const last = new RegExp(`^[ \\t]*${name}\\b`, 'gm');
    last.lastIndex = lineEnd + 1;
    const found = lineEnd < 0 ? null : last.exec(this.#source);
    if (found === null) return undefined;
    this.#pendingHeredoc = { start: lineEnd, end: last.lastIndex };
    return { start: lineEnd + 1, end: found.index };
  }

  #splitInterpolations(
    { start, end }: Span,
    { interpolation, escapesByDoubling }: StringSyntax,
  ): StringToken['parts'] {
    const parts: (Span | readonly Token[])[] = [];
    let from = start;
    for (let at = start; at < end; at++) {
      if (escapesByDoubling === true && this.#source.startsWith('""', at)) {
        parts.push({ start: from, end: at + 1 });
        from = at + 2;
        at++;
        continue;
      }
      if (interpolation === undefined) continue;
      interpolation.lastIndex = at;
      const found = interpolation.exec(this.#source);
      if (found === null) continue;
      const text = found[1] ?? found[2] ?? '';
      const place = at + found[0].indexOf(text);
      parts.push({ start: from, end: at }, [{ kind: 'word', text, start: place, end: place + text.length }]);
      from = at + found[0].length;
      at = from - 1;
    }
    return [...parts, { start: from, end }];
  }
}
