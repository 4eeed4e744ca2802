/**
 * Decides whether a variable is certain to still have the value in its declaration. The evaluator in constant-evaluator.ts works
 * on tokens and doesn't track parameters or mutation, so these checks are conservative: when in doubt, they treat a
 * value as unknown.
 */
import { type Declaration, textOf } from './declaration.ts';
import type { SourceModule } from './source-file.ts';
import { findLastAtOrBefore } from './text.ts';
import type { Token } from './token.ts';
import { findEnclosingBracket, indexAfterClosingBracket } from './token-range.ts';

const ASSIGNMENT_OPERATORS = /^(?:(?:[-+*/%&|^]|\*\*|&&|\|\||\?\?)?=|\+\+|--)$/;
const DECLARATION_KEYWORDS = /^(?:const|let|var)$/;
const MUTATING_METHODS = /^(?:push|pop|shift|unshift|splice|sort|reverse|fill|copyWithin)$/;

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

/** Whether the name used at `offset` refers to this declaration, and the variable is never modified. */
export function isUnmodifiedVariable(
  { tokens }: SourceModule,
  name: string,
  declaration: Declaration,
  offset: number,
): boolean {
  const own = findLastAtOrBefore(tokens, declaration.offset, ({ start }) => start);
  const isExport = textOf(tokens[own - 2]) === 'exports' || name === 'exports' || name === 'default';
  const isVariable =
    declaration.member !== undefined ||
    textOf(tokens[own]) === 'function' ||
    /^(?:const|let|var|,)$/.test(textOf(tokens[own - 1]) ?? '');
  if (!isVariable && !isExport) return false;
  const added = new Set(declaration.appendedValues.map(({ value }) => value.index - 2));
  return tokens.every((token, i) => {
    const isOwn = token.start >= declaration.offset && i <= Math.max(own + 1, declaration.value.index - 2);
    if (token.kind !== 'word' || token.text !== name || isOwn) return true;
    if (textOf(tokens[i - 1]) === '.') return !isExport || !isModifiedAt(tokens, i);
    if (added.has(i)) return isStatementStart(tokens, i) && token.start < offset;
    return isBinding(tokens, i)
      ? !shadowsDeclaration(tokens, i, declaration, offset)
      : !isModifiedAt(tokens, i);
  });
}

/** Whether a parameter or another binding hides an imported name at `offset`. */
export function isImportShadowed({ tokens }: SourceModule, name: string, offset: number): boolean {
  return tokens.some(
    (token, i) =>
      textOf(token) === name && isBinding(tokens, i) && shadowsDeclaration(tokens, i, undefined, offset),
  );
}

/**
 * Whether `owner.name` at `offset` is a class field that has an initialiser and is never modified. `owner` must be
 * `this` inside that class, or the class's name.
 */
export function isUnmodifiedField(
  { tokens }: SourceModule,
  owner: string,
  { offset: at, block }: Declaration,
  offset: number,
): boolean {
  const own = findLastAtOrBefore(tokens, at, ({ start }) => start);
  const keyword = tokens.findLastIndex((token, i) => i < own && textOf(token) === 'class');
  const body = tokens.find((token, i) => i > keyword && textOf(token) === '{');
  if (keyword < 0 || body?.start !== block.start) return false;
  const isOwner =
    owner === 'this' ? block.start < offset && offset < block.end : owner === textOf(tokens[keyword + 1]);
  const name = textOf(tokens[own]);
  return (
    isOwner && !tokens.some((token, i) => i !== own && textOf(token) === name && isModifiedAt(tokens, i))
  );
}

/**
 * Whether the variable named at this token index is reassigned here, or one of its properties or elements is modified.
 */
function isModifiedAt(tokens: readonly Token[], index: number): boolean {
  if (/^(?:\+\+|--|delete)$/.test(textOf(tokens[index - 1]) ?? '') || textOf(tokens[index - 2]) === 'assign')
    return true;
  for (let i = index + 1; ; ) {
    const text = textOf(tokens[i]) ?? '';
    if (text === '[') i = indexAfterClosingBracket(tokens, i);
    else if (text !== '.') return ASSIGNMENT_OPERATORS.test(text);
    else if (MUTATING_METHODS.test(textOf(tokens[i + 1]) ?? '')) return true;
    else i += 2;
  }
}

/** Whether the token starts a statement of its own, and isn't the body of an `if` or a loop without braces. */
function isStatementStart(tokens: readonly Token[], index: number): boolean {
  return tokens[index - 1]?.kind === 'string' || /^[;}]$/.test(textOf(tokens[index - 1]) ?? '');
}

/** Returns the index of the parenthesis that opens the parameter list containing this token, or -1 if there is none. */
function findParameterList(tokens: readonly Token[], index: number): number {
  let open = findEnclosingBracket(tokens, index);
  // Step out of destructuring patterns, to the parenthesis that encloses them.
  while (open >= 0 && textOf(tokens[open]) !== '(' && /^[(,:[]$/.test(textOf(tokens[open - 1]) ?? ''))
    open = findEnclosingBracket(tokens, open);
  if (textOf(tokens[open]) !== '(' || /^(?:if|while|switch|for)$/.test(textOf(tokens[open - 1]) ?? ''))
    return -1;
  return /^(?:=>|[{:])$/.test(textOf(tokens[indexAfterClosingBracket(tokens, open)]) ?? '') ? open : -1;
}

/** Whether the name at this index declares a variable or a parameter. */
function isBinding(tokens: readonly Token[], index: number): boolean {
  const before = textOf(tokens[index - 1]) ?? '';
  if (DECLARATION_KEYWORDS.test(before) || textOf(tokens[index + 1]) === '=>') return true;
  if (before === '=' || before === '.') return false;
  return (
    DECLARATION_KEYWORDS.test(textOf(tokens[findEnclosingBracket(tokens, index) - 1]) ?? '') ||
    findParameterList(tokens, index) >= 0
  );
}

/** Whether the binding at this index may be in scope at `offset`, and so may shadow `declaration`. */
function shadowsDeclaration(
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
