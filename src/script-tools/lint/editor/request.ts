/**
 * Finds the `redis.call` around the cursor in a script that is being typed, where brackets and quotes may still be
 * unclosed.
 */
import { SYMBOL, TOKEN } from '../../../vm/code/token.ts';
import type { Token } from '../syntax/token-list.ts';
import { readDraftTokens } from './token.ts';

export interface DraftArgument {
  /** The argument's value, if it is a constant. */
  readonly text: string | undefined;
  /**
   * The argument's range, including quotes. If it hasn't been typed yet, both offsets point to where it would start.
   */
  readonly start: number;
  readonly end: number;
}

export interface DraftRequest {
  /** The arguments of the call, starting with the command name. */
  readonly args: readonly DraftArgument[];
  /** The index of the argument at the cursor. */
  readonly activeIndex: number;
}

/** An unclosed function or bracket. For the bracket of a `redis.call`, this holds its token index. */
type OpenConstruct = 'function' | 'bracket' | { readonly index: number };

/**
 * Keywords that can't appear in an expression. A bracket that is still open at such a keyword is one that the user
 * hasn't closed yet, so we treat it as ending there.
 */
const STATEMENT_KEYWORDS = new Set<number>([
  TOKEN.LOCAL,
  TOKEN.IF,
  TOKEN.FOR,
  TOKEN.WHILE,
  TOKEN.REPEAT,
  TOKEN.RETURN,
  TOKEN.THEN,
  TOKEN.DO,
]);
const OPENING_BRACKETS = new Set<number>([SYMBOL.PAREN_OPEN, SYMBOL.BRACKET_OPEN, SYMBOL.BRACE_OPEN]);
const CLOSING_BRACKETS = new Set<number>([SYMBOL.PAREN_CLOSE, SYMBOL.BRACKET_CLOSE, SYMBOL.BRACE_CLOSE]);

/**
 * Returns the innermost `redis.call` or `redis.pcall` around an offset. Returns undefined if there is none, or if the
 * offset is inside a nested call or bracket.
 */
export function requestAt(source: string, offset: number): DraftRequest | undefined {
  const tokens = readDraftTokens(source, offset);
  const opened: OpenConstruct[] = [];
  const forget = (): void => {
    opened.length = opened.lastIndexOf('function') + 1;
  };
  for (const [i, { kind, start }] of tokens.entries()) {
    if (start >= offset) break;
    if (STATEMENT_KEYWORDS.has(kind)) forget();
    else if (kind === TOKEN.FUNCTION) opened.push('function');
    else if (OPENING_BRACKETS.has(kind)) opened.push(opensRedisCall(tokens, i) ? { index: i } : 'bracket');
    else if (CLOSING_BRACKETS.has(kind)) {
      while (opened.at(-1) === 'function') opened.pop();
      opened.pop();
    }
  }
  const call = opened.at(-1);
  if (typeof call !== 'object') return undefined;
  const args = readArguments(source, tokens, call.index + 1);
  const later = args.findIndex(({ start }) => start > offset);
  return { args, activeIndex: (later < 0 ? args.length : later) - 1 };
}

/** Whether the bracket at this index opens a `redis.call(` or `redis.pcall(`. */
function opensRedisCall(tokens: readonly Token[], open: number): boolean {
  const [library, dot, name] = tokens.slice(Math.max(0, open - 3), open);
  return (
    dot?.kind === SYMBOL.DOT &&
    /^(?:redis|server)$/.test(library?.text ?? '') &&
    /^p?call$/.test(name?.text ?? '')
  );
}

/** Reads the arguments of a call, up to its closing bracket or the start of the next statement. */
function readArguments(source: string, tokens: readonly Token[], first: number): readonly DraftArgument[] {
  const args: DraftArgument[] = [];
  let from = first;
  let depth = 0;
  for (let i = first; i < tokens.length; i++) {
    const { kind } = tokens[i]!;
    const isEnd =
      kind === TOKEN.EOS || STATEMENT_KEYWORDS.has(kind) || (depth === 0 && CLOSING_BRACKETS.has(kind));
    if (isEnd || (depth === 0 && kind === SYMBOL.COMMA)) {
      args.push(toArgument(source, tokens, { from, to: i }));
      from = i + 1;
    }
    if (isEnd) break;
    if (OPENING_BRACKETS.has(kind)) depth++;
    else if (CLOSING_BRACKETS.has(kind)) depth--;
  }
  return args;
}

function toArgument(
  source: string,
  tokens: readonly Token[],
  { from, to }: { readonly from: number; readonly to: number },
): DraftArgument {
  const first = tokens[from]!;
  const before = tokens[from - 1]!.end;
  // The lexer stops at an unterminated string, so read such a string directly from the source.
  const isOpen = from === to && first.kind === TOKEN.EOS && /^['"]/.test(source.slice(first.start));
  if (isOpen) {
    const [text = ''] = /^[^\r\n]*/.exec(source.slice(first.start)) ?? [];
    return { text: text.slice(1), start: first.start, end: first.start + text.length };
  }
  if (from === to) return { text: undefined, start: before, end: before };
  const isConstant = to === from + 1 && (first.kind === TOKEN.STRING || first.kind === TOKEN.NUMBER);
  const text = first.kind === TOKEN.STRING ? first.text : source.slice(first.start, first.end);
  return { text: isConstant ? text : undefined, start: first.start, end: tokens[to - 1]!.end };
}
