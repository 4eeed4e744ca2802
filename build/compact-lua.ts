/** Shortens the lock scripts before they are sent to Redis. */

/** A string, which is kept, or a comment. The lock scripts have no long strings or long comments. */
const STRING_OR_COMMENT = /('(?:\\.|[^'\\])*'|"(?:\\.|[^"\\])*")|--.*/g;

/** Removes comments and indentation. It keeps every line, so that the line numbers in errors stay correct. */
export function compactLua(source: string): string {
  return source
    .split('\n')
    .map((line) => line.replace(STRING_OR_COMMENT, '$1').trim())
    .join('\n');
}
