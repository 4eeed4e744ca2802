/** Recognises declarations and parameters among the occurrences of a name, and finds the code in which they hide others. */
import { type Declaration, textOf } from '../source/declaration.ts';
import type { Token } from '../source/token.ts';
import { findEnclosingBracket, indexAfterClosingBracket, skipType } from '../source/token-range.ts';

const DECLARATION_KEYWORDS = /^(?:const|let|var)$/;

/** Returns the index of the parenthesis that opens the parameter list containing this token, or -1 if there is none. */
function findParameterList(tokens: readonly Token[], index: number): number {
  let open = findEnclosingBracket(tokens, index);
  // Step out of destructuring patterns, to the parenthesis that encloses them.
  while (open >= 0 && textOf(tokens[open]) !== '(' && /^[(,:[]$/.test(textOf(tokens[open - 1]) ?? ''))
    open = findEnclosingBracket(tokens, open);
  if (textOf(tokens[open]) !== '(' || /^(?:if|while|switch|for)$/.test(textOf(tokens[open - 1]) ?? ''))
    return -1;
  const after = indexAfterClosingBracket(tokens, open);
  // A colon starts a return type, unless it belongs to a ternary.
  if (
    textOf(tokens[after]) === ':' &&
    isAfterQuestionMark(tokens, open) &&
    textOf(tokens[skipType(tokens, after + 1)]) !== '=>'
  )
    return -1;
  return /^(?:=>|[{:])$/.test(textOf(tokens[after]) ?? '') ? open : -1;
}

/** Whether a parenthesis, or the function that it calls, follows a `?`. */
function isAfterQuestionMark(tokens: readonly Token[], open: number): boolean {
  let before = open - 1;
  while (
    textOf(tokens[before]) === '.' ||
    (tokens[before]?.kind === 'word' && textOf(tokens[before]) !== 'function')
  )
    before--;
  return textOf(tokens[before]) === '?';
}

/** Whether the name at this index declares a variable or a parameter. */
export function isBinding(tokens: readonly Token[], index: number): boolean {
  const before = textOf(tokens[index - 1]) ?? '';
  if (DECLARATION_KEYWORDS.test(before) || textOf(tokens[index + 1]) === '=>') return true;
  if (before === '=' || before === '.' || /^(?:[.[(]|\?\.)$/.test(textOf(tokens[index + 1]) ?? ''))
    return false;
  let open = findEnclosingBracket(tokens, index);
  while (open >= 0 && textOf(tokens[open]) !== '(' && /^[,:[]$/.test(textOf(tokens[open - 1]) ?? ''))
    open = findEnclosingBracket(tokens, open);
  return DECLARATION_KEYWORDS.test(textOf(tokens[open - 1]) ?? '') || findParameterList(tokens, index) >= 0;
}

/** Whether the binding at this index may be in scope at `offset`, and so may shadow `declaration`. */
export function shadowsDeclaration(
  tokens: readonly Token[],
  index: number,
  declaration: Declaration | undefined,
  offset: number,
): boolean {
  const { start } = tokens[index]!;
  if (start > offset || (declaration !== undefined && start < declaration.block.start)) return false;
  const list = findParameterList(tokens, index);
  if (list >= 0 || textOf(tokens[index + 1]) === '=>')
    return offset < findFunctionEnd(tokens, list < 0 ? index + 1 : indexAfterClosingBracket(tokens, list));
  let block = findEnclosingBracket(tokens, index);
  while (
    block >= 0 &&
    (textOf(tokens[block]) !== '{' || DECLARATION_KEYWORDS.test(textOf(tokens[block - 1]) ?? ''))
  )
    block = findEnclosingBracket(tokens, block);
  return block < 0 || offset < tokens[indexAfterClosingBracket(tokens, block) - 1]!.end;
}

/** Returns an upper bound for the offset where a function ends, given the token index after its parameters. */
function findFunctionEnd(tokens: readonly Token[], after: number): number {
  for (let i = after; i < tokens.length; i++) {
    const token = tokens[i]!;
    const text = textOf(token) ?? '';
    if (/^[;)\]}]$/.test(text)) return token.start;
    if (!/^[([{]$/.test(text)) continue;
    // A brace after one of these characters is part of the return type, not the function body.
    const isBody = text === '{' && !/^[:<|&,?]$/.test(textOf(tokens[i - 1]) ?? '');
    i = indexAfterClosingBracket(tokens, i) - 1;
    if (isBody) return tokens[i]!.end;
  }
  return Number.POSITIVE_INFINITY;
}
