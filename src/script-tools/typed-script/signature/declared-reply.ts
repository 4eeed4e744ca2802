/** Reads a return type that a comment declares: `-- tidelock: returns ['ok', number] | null`. */

const RETURNS_DIRECTIVE_PATTERN = /--[ \t]*tidelock:[ \t]*returns\b:?([^\r\n]*)/;
/** String literals, numbers, labels of tuple elements, names, and any other single character. */
const TYPE_TOKEN_PATTERN = /'[\w:. -]*'|"[\w:. -]*"|-?\d+|\.\.\.\w+\??:|\w+(?:\??:)?|\.\.\.|\S/g;
/** The tokens that are a type by themselves. These are all that a reply can contain. */
const SIMPLE_TYPE_PATTERN = /^(?:string|number|null|unknown|never|-?\d+|['"].*['"])$/;

/**
 * Returns the declared type, or undefined if the comments declare none.
 * @throws Error unless it is a valid type. TypeScript would silently treat a misspelt one in a `.d.ts` file as `any`.
 */
export function readDeclaredReplyType(comments: string): string | undefined {
  const type = RETURNS_DIRECTIVE_PATTERN.exec(comments)?.[1]
    ?.split(/\s--\s/)[0]
    ?.trim();
  if (type === undefined) return undefined;
  const tokens = type.match(TYPE_TOKEN_PATTERN) ?? [];
  if (new TypeReader(tokens).isValidType()) return type;
  throw new Error(
    `cannot read the type in "tidelock: returns ${type}": use string, number, null, unknown, literals, arrays, tuples and unions, as in ['ok', number] | string[] | null`,
  );
}

/** A recursive-descent recogniser for that subset of TypeScript's types. */
class TypeReader {
  readonly #tokens: string[];

  constructor(tokens: readonly string[]) {
    this.#tokens = [...tokens];
  }

  isValidType(): boolean {
    return this.#parseUnion() && this.#tokens.length === 0;
  }

  #parseUnion(): boolean {
    do {
      if (!this.#parsePrimary()) return false;
      while (this.#consumeToken('[')) if (!this.#consumeToken(']')) return false;
    } while (this.#consumeToken('|'));
    return true;
  }

  #parsePrimary(): boolean {
    if (this.#consumeToken('(')) return this.#parseUnion() && this.#consumeToken(')');
    if (!this.#consumeToken('[')) return SIMPLE_TYPE_PATTERN.test(this.#tokens.shift() ?? '');
    if (this.#consumeToken(']')) return true;
    do {
      if (this.#tokens[0]?.endsWith(':') || this.#tokens[0] === '...') this.#tokens.shift();
      if (!this.#parseUnion()) return false;
      this.#consumeToken('?');
    } while (this.#consumeToken(','));
    return this.#consumeToken(']');
  }

  #consumeToken(token: string): boolean {
    return this.#tokens[0] === token && this.#tokens.shift() !== undefined;
  }
}
