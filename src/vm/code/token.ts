/** Lua 5.1's token types. fengari's parser uses these numbers instead of its own. */
const FIRST_RESERVED = 257;
/**
 * Added to the token type of characters that are operators in Lua 5.3 but not in 5.1, so that the parser rejects them.
 */
export const LUA_53_TOKEN_OFFSET = 1000;

const KEYWORDS =
  'and break do else elseif end false for function goto if in local nil not or repeat return then true until while'.split(
    ' ',
  );

export const TOKEN = {
  AND: FIRST_RESERVED,
  BREAK: FIRST_RESERVED + 1,
  DO: FIRST_RESERVED + 2,
  ELSE: FIRST_RESERVED + 3,
  ELSEIF: FIRST_RESERVED + 4,
  END: FIRST_RESERVED + 5,
  FALSE: FIRST_RESERVED + 6,
  FOR: FIRST_RESERVED + 7,
  FUNCTION: FIRST_RESERVED + 8,
  IF: FIRST_RESERVED + 10,
  IN: FIRST_RESERVED + 11,
  LOCAL: FIRST_RESERVED + 12,
  NIL: FIRST_RESERVED + 13,
  NOT: FIRST_RESERVED + 14,
  OR: FIRST_RESERVED + 15,
  REPEAT: FIRST_RESERVED + 16,
  RETURN: FIRST_RESERVED + 17,
  THEN: FIRST_RESERVED + 18,
  TRUE: FIRST_RESERVED + 19,
  UNTIL: FIRST_RESERVED + 20,
  WHILE: FIRST_RESERVED + 21,
  CONCAT: FIRST_RESERVED + 23,
  DOTS: FIRST_RESERVED + 24,
  EQ: FIRST_RESERVED + 25,
  GE: FIRST_RESERVED + 26,
  LE: FIRST_RESERVED + 27,
  NE: FIRST_RESERVED + 28,
  EOS: FIRST_RESERVED + 32,
  NUMBER: FIRST_RESERVED + 33,
  NAME: FIRST_RESERVED + 35,
  STRING: FIRST_RESERVED + 36,
} as const;

/** Single-character tokens, whose type is their character code. */
export const SYMBOL = {
  LENGTH: 35,
  PERCENT: 37,
  PAREN_OPEN: 40,
  PAREN_CLOSE: 41,
  STAR: 42,
  PLUS: 43,
  COMMA: 44,
  MINUS: 45,
  DOT: 46,
  SLASH: 47,
  COLON: 58,
  SEMICOLON: 59,
  LESS: 60,
  EQUALS: 61,
  GREATER: 62,
  BRACKET_OPEN: 91,
  BRACKET_CLOSE: 93,
  CARET: 94,
  BRACE_OPEN: 123,
  BRACE_CLOSE: 125,
} as const;

const TEXT_BY_TOKEN = new Map<number, string>([
  [TOKEN.CONCAT, '..'],
  [TOKEN.DOTS, '...'],
  [TOKEN.EQ, '=='],
  [TOKEN.GE, '>='],
  [TOKEN.LE, '<='],
  [TOKEN.NE, '~='],
  [TOKEN.EOS, '<eof>'],
  [TOKEN.NUMBER, '<number>'],
  [TOKEN.NAME, '<name>'],
  [TOKEN.STRING, '<string>'],
]);

/** Maps keywords to token types. */
export const TOKEN_BY_KEYWORD = new Map(KEYWORDS.map((word, i) => [word, FIRST_RESERVED + i]));
TOKEN_BY_KEYWORD.delete('goto');

/** A token type's text for error messages, without quotes. */
export function tokenText(token: number): string {
  if (token >= LUA_53_TOKEN_OFFSET) return String.fromCharCode(token - LUA_53_TOKEN_OFFSET);
  if (token >= FIRST_RESERVED) return TEXT_BY_TOKEN.get(token) ?? KEYWORDS[token - FIRST_RESERVED]!;
  return token < 32 || token === 127 ? `char(${token})` : String.fromCharCode(token);
}

/** Tokens that end a block. */
export const BLOCK_END_TOKENS = new Set<number>([
  TOKEN.ELSE,
  TOKEN.ELSEIF,
  TOKEN.END,
  TOKEN.EOS,
  TOKEN.UNTIL,
]);

/** Maps the character code after a backslash to the character that the escape stands for. */
export const ESCAPED_CHAR_BY_CODE = new Map(
  [...'abfnrtv'].map((letter, i) => [letter.charCodeAt(0), '\x07\b\f\n\r\t\v'[i]!]),
);
