/** Finds where brackets, list items, conditions and type annotations end in a list of tokens. */
import { textOf } from './declaration.ts';
import type { Token } from './token.ts';

/** Returns the index after the bracket that closes the one at `open`. */
export function indexAfterClosingBracket(tokens: readonly Token[], open: number): number {
  const token = tokens[open];
  return (token?.kind === 'mark' ? token.indexAfterClose : undefined) ?? tokens.length;
}

/** Returns the index of the comma that ends a list item, or `end` for the last item. */
export function findItemEnd(tokens: readonly Token[], start: number, end: number): number {
  for (let i = start; i < end; i++) {
    const text = textOf(tokens[i]);
    if (text === ',') return i;
    if (text === '(' || text === '[' || text === '{') i = indexAfterClosingBracket(tokens, i) - 1;
  }
  return end;
}

/**
 * Scans forward from `start` for the `?` of a ternary, and returns its index. Returns undefined if the expression ends
 * without one.
 */
export function findTernary(tokens: readonly Token[], start: number): number | undefined {
  for (let i = start; i < tokens.length; i++) {
    const text = textOf(tokens[i]);
    if (text === '?') return i;
    if (text === undefined ? endsValue(tokens[i - 1]) : /^(?:[,;:)\]}]|=>|=)$/.test(text)) return undefined;
    if (tokens[i]?.kind !== 'mark' && endsValue(tokens[i - 1]) && !/^(?:in|instanceof)$/.test(text ?? ''))
      return undefined; // Two values in a row mean that a new statement has begun.
    if (text === '(' || text === '[' || text === '{') i = indexAfterClosingBracket(tokens, i) - 1;
  }
  return undefined;
}

/** Whether this token can end a value, so that an operator may follow. */
export function endsValue(token: Token | undefined): boolean {
  if (token?.kind === 'word') return !/^(?:in|instanceof|typeof|await|void|new)$/.test(token.text);
  return token !== undefined && (token.kind !== 'mark' || /^[)\]}]$/.test(token.text));
}

/** Returns the index after a type, such as the one that follows `as`. */
export function skipType(tokens: readonly Token[], start: number): number {
  for (let i = start; i < tokens.length; i++) {
    const text = textOf(tokens[i]);
    if (text === '(' || text === '[' || text === '{') i = indexAfterClosingBracket(tokens, i) - 1;
    else if (
      text !== undefined &&
      /^(?:[-,;)\]}+*/%]|\*\*|<<|\|\||&&|\?\?|=>|[=!]?=+|\?|:|const|let|export)$/.test(text)
    )
      return i;
  }
  return tokens.length;
}

export function parametersIn(tokens: readonly Token[], open: number, end: number): readonly string[] {
  return listItemStarts(tokens, open, end).map((index) => textOf(tokens[index]) ?? '');
}

/** Returns the index of the first token of each comma-separated item in a pair of brackets. */
export function listItemStarts(
  tokens: readonly Token[],
  open: number,
  end = indexAfterClosingBracket(tokens, open),
): readonly number[] {
  const starts: number[] = [];
  for (let i = open + 1; i < end - 1; i = findItemEnd(tokens, i, end - 1) + 1) starts.push(i);
  return starts;
}

/**
 * Returns the index of the opening bracket that encloses a token, or that matches it if the token is a closing bracket.
 * Returns -1 if there is none among the previous `maxTokens` tokens.
 */
export function findEnclosingBracket(tokens: readonly Token[], index: number, maxTokens = index): number {
  if (!enclosingBrackets.has(tokens)) enclosingBrackets.set(tokens, indexEnclosingBrackets(tokens));
  const open = enclosingBrackets.get(tokens)?.[index] ?? -1;
  return open >= index - maxTokens ? open : -1;
}

/** Searching backwards from each token would take quadratic time in a large file. */
const enclosingBrackets = new WeakMap<readonly Token[], Int32Array>();

function indexEnclosingBrackets(tokens: readonly Token[]): Int32Array {
  const enclosing = new Int32Array(tokens.length);
  let open = -1;
  for (const [index, token] of tokens.entries()) {
    while (open >= 0 && indexAfterClosingBracket(tokens, open) <= index) open = enclosing[open]!;
    enclosing[index] = open;
    const text = textOf(token);
    if (text === '(' || text === '[' || text === '{') open = index;
  }
  return enclosing;
}

/**
 * Whether the token at this index ends an expression. If it doesn't, the evaluator stopped at an operator that it
 * doesn't understand.
 */
export function endsExpression(tokens: readonly Token[], index: number, source: string): boolean {
  const token = tokens[index];
  if (token === undefined) return true;
  // In Python and Ruby, these words are operators unless they start a statement.
  if (token.kind === 'word' && /^(?:if|unless|and)$/.test(token.text))
    return (
      source.slice(tokens[index - 1]?.end, token.start).includes('\n') &&
      !/^[([]$/.test(textOf(tokens[findEnclosingBracket(tokens, index)]) ?? '')
    );
  if (token.kind === 'word') return !/^(?:in|instanceof)$/.test(token.text);
  return /^[;,)\]}]$/.test(textOf(token) ?? '');
}
