/**
 * Checks table and column names, which can't be parameters and so are written into the statement.
 *
 * The fence doesn't know the database, and one dialect's quotes are another's string or operator. Some drivers, such as
 * mysql2, also replace placeholders inside quotes. So quotes alone make nothing safe: they may only enclose characters
 * that can't end them, escape something, start a comment or form a placeholder.
 */

const PATTERNS = /* @__PURE__ */ createPatterns();

function createPatterns(): { readonly name: RegExp; readonly quotedName: RegExp } {
  const bare = '[A-Za-z_][A-Za-z0-9_$]*';
  const quotable = String.raw`(?:[\p{L}\p{M}\p{N}_ .]|-(?!-))+`;
  const quoted = String.raw`"${quotable}"|\x60${quotable}\x60|\[${quotable}\]`;
  const part = `(?:${bare}|${quoted})`;
  return {
    name: new RegExp(String.raw`^${part}(?:\.${part})*$`, 'u'),
    quotedName: new RegExp(`^(?:${quoted})$`, 'u'),
  };
}

/** Accepts bare and quoted identifiers, joined by dots. @throws TypeError for anything else */
export function checkIdentifier(name: string): string {
  if (typeof name === 'string' && PATTERNS.name.test(name)) return name;
  throw new TypeError(
    `${JSON.stringify(name)} is not a valid table or column name. Write it as in your SQL: orders, billing."Invoice", ` +
      '`order` or [order]. Quotes may enclose letters, digits, underscores, spaces, dots and single hyphens.',
  );
}

/**
 * Returns a column's name for a condition. A quoted name is qualified with its table, because MySQL reads a lone `"id"` as
 * a string, and so does SQLite if there is no such column. The condition could then match every row.
 */
export function qualifyColumn(table: string, column: string): string {
  return PATTERNS.quotedName.test(checkIdentifier(column)) ? `${checkIdentifier(table)}.${column}` : column;
}
