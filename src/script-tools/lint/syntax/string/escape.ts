/** Finds the escape sequences that Lua 5.1 doesn't have. It reads them as the character after the backslash. */

const LUA_51_ESCAPES = /[abfnrtv\\'"\r\n\d]/;

/** Returns the index of the character after each such backslash in a string literal, which includes its quotes. */
export function findUnknownEscapes(written: string): readonly number[] {
  if (!/^['"]/.test(written)) return [];
  return [...written.matchAll(/\\./gs)]
    .map(({ index }) => index + 1)
    .filter((at) => !LUA_51_ESCAPES.test(written[at]!));
}
