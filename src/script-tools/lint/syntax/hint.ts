/** Says what to write instead of syntax from JavaScript or newer versions of Lua. */
import type { Token } from './token-list.ts';

const NO_CONTINUE = "Lua 5.1 has no continue or goto: put the rest of the loop's body in an if";

/**
 * Each pattern is matched from the start of the token that the parser rejected, and can look behind it: the parser accepts
 * the first half of `//`, `<<` and `===`.
 */
const HINTS: readonly (readonly [RegExp, string | ((operator: string) => string)])[] = [
  [
    /#!lua/y,
    '#!lua must be the very first bytes of the script, with no blank line, space or comment before it',
  ],
  [/!==?/y, (operator) => `write ~= instead of ${operator}`],
  [/(?<===)=/y, 'write == instead of ==='],
  [/!/y, 'write not instead of !'],
  [/&&/y, 'write and instead of &&'],
  [/\|\|/y, 'write or instead of ||'],
  [/&/y, 'write bit.band(a, b) instead of a & b'],
  [/\|/y, 'write bit.bor(a, b) instead of a | b'],
  [/(?<=<)</y, 'write bit.lshift(a, b) instead of a << b'],
  [/(?<=>)>/y, 'write bit.rshift(a, b) instead of a >> b'],
  [/\/\/|(?<=\/)\//y, 'instead of //, write -- for a comment, or math.floor(a / b) to divide'],
  // `<%=` opens a template tag.
  [
    /(?:[-+*/]|(?<!<)%|\.\.)=/y,
    (operator) => `write a = a ${operator.slice(0, -1)} b instead of a ${operator} b`,
  ],
  [/\+\+|(?<=\+)\+/y, 'write a = a + 1 instead of a++'],
];

/** @param at the offset in `source` of the token that the parser rejected */
export function findSyntaxHint(source: string, tokens: readonly Token[], at: number): string | undefined {
  for (const [pattern, hint] of HINTS) {
    const sticky = new RegExp(pattern);
    sticky.lastIndex = at;
    const [operator] = sticky.exec(source) ?? [];
    if (operator !== undefined) return typeof hint === 'string' ? hint : hint(operator);
  }
  // These words are ordinary names in Lua 5.1, so the parser only fails at the next token.
  const previous = tokens.findLast(({ start }) => start < at);
  const word = previous && source.slice(previous.start, previous.end);
  return word === 'continue' || word === 'goto' ? NO_CONTINUE : undefined;
}
