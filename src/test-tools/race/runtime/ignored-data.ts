/** Applies the `ignore` option, and remembers what it has left out so that a pass can say so. */
import { bytes, fromText, toText } from '../../../base/bytes.ts';

export class IgnoredData {
  readonly keys = new Set<string>();
  readonly tables = new Set<string>();
  readonly files = new Set<string>();
  readonly #matches: (name: string) => boolean;

  constructor(patterns: readonly string[]) {
    this.#matches = createKeyMatcher(patterns);
  }

  /** @param resource the key, after the number of its database */
  ignoresKey(resource: string): boolean {
    const key = resource.slice(resource.indexOf(' ') + 1);
    if (!this.#matches(key)) return false;
    this.keys.add(toText(bytes(key)));
    return true;
  }

  ignoresFile(path: string): boolean {
    if (!this.#matches(fromText(path))) return false;
    this.files.add(path);
    return true;
  }

  /** A pattern may leave out the table's schema. */
  ignoresTable(table: string): boolean {
    const name = unquoteTable(table);
    if (![table, name, name.slice(name.indexOf('.') + 1)].map(fromText).some(this.#matches)) return false;
    this.tables.add(name);
    return true;
  }
}

export function unquoteTable(table: string): string {
  return table.replace(/["`]/g, '');
}

/** In a pattern, `*` matches any characters. */
export function createKeyMatcher(patterns: readonly string[]): (key: string) => boolean {
  const toSource = (pattern: string) =>
    fromText(pattern)
      .replace(/[^\w*]/g, '\\$&')
      .replaceAll('*', '.*');
  const expressions = patterns.map((pattern) => new RegExp(`^${toSource(pattern)}$`, 's'));
  return (key) => expressions.some((expression) => expression.test(key));
}
