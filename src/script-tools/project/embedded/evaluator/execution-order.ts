/**
 * Decides whether code can run before a statement at a module's top level. Most scripts are built there, so whatever
 * happens to an object afterwards can't change their text.
 */
import { textOf } from '../source/declaration.ts';
import { findLastAtOrBefore } from '../source/file-position.ts';
import type { SourceModule } from '../source/source-file.ts';
import type { Token } from '../source/token.ts';
import { indexAfterClosingBracket } from '../source/token-range.ts';

/** A function or class declaration at the top level. */
interface Definition {
  readonly name: Token;
  /** Whether the code in question is certain to run only after something has used that name. */
  readonly isDeferred: boolean;
}

/** Whether the code at this offset runs in source order while the module loads, outside any function, class or loop. */
export function runsOnLoad({ tokens }: SourceModule, offset: number): boolean {
  return listLeadingTokens(tokens, offset).every((index) => {
    const text = textOf(tokens[index]) ?? '';
    if (!encloses(tokens, index, offset)) return !/^(?:=>|function|class|for|while|do)$/.test(text);
    return text === '{'
      ? /^(?:[=(,:[]|default)$/.test(textOf(tokens[index - 1]) ?? '')
      : !/^(?:=>|[{:])$/.test(textOf(tokens[indexAfterClosingBracket(tokens, index)]) ?? '');
  });
}

/** @param limit an offset for which `runsOnLoad` holds */
export function mayRunBefore(module: SourceModule, offset: number, limit: number): boolean {
  const offsets = new Set([offset]);
  for (const each of offsets) {
    const definition = findDefinition(module.tokens, each);
    if (each <= limit && !definition?.isDeferred) return true;
    if (definition === undefined) continue;
    // Functions are hoisted, so the places that refer to one decide when it runs.
    for (const { tokens, index } of module.findWord(textOf(definition.name) ?? ''))
      if (tokens[index] !== definition.name) offsets.add(tokens[index]!.start);
  }
  return false;
}

/** Finds the declaration that may contain an offset. */
function findDefinition(tokens: readonly Token[], offset: number): Definition | undefined {
  const leading = listLeadingTokens(tokens, offset);
  const outer = leading.slice(0, leading.findIndex((index) => encloses(tokens, index, offset)) + 1);
  const keyword = outer.findLast((index) => /^(?:function|class)$/.test(textOf(tokens[index]) ?? ''));
  if (keyword === undefined) return undefined;
  const name = tokens[keyword + (textOf(tokens[keyword + 1]) === '*' ? 2 : 1)];
  if (name?.kind !== 'word') return undefined;
  const open = outer.at(-1)!;
  const previous = outer.findLast(
    (index) => index < keyword && !/^(?:export|async)$/.test(textOf(tokens[index]) ?? ''),
  );
  const isStatement =
    previous === undefined || textOf(tokens[previous]) === '{' || tokens[previous]?.kind === 'string';
  const isPastBody = outer.some((index) => keyword < index && index < open && textOf(tokens[index]) === '{');
  const runsAtOnce =
    textOf(tokens[keyword]) === 'class' &&
    (textOf(tokens[open]) !== '{' ||
      tokens
        .slice(open, indexAfterClosingBracket(tokens, open))
        .some((token) => /^(?:static$|@)/.test(textOf(token) ?? '')));
  return { name, isDeferred: isStatement && !isPastBody && !runsAtOnce };
}

/**
 * Lists the indexes of the tokens before an offset, back to the last certain start of a top-level statement. A pair of brackets
 * that has closed by then is represented by its opening one.
 */
function listLeadingTokens(tokens: readonly Token[], offset: number): readonly number[] {
  const end = findLastAtOrBefore(tokens, offset, ({ start }) => start);
  const indexes: number[] = [];
  let isTopLevel = true;
  for (let index = 0; index < end; index++) {
    const text = textOf(tokens[index]) ?? '';
    const isKeyword = /^(?:const|let)$/.test(text) && !/^(?:as|[.<,])$/.test(textOf(tokens[index - 1]) ?? '');
    if (isTopLevel && (text === ';' || isKeyword)) indexes.length = 0;
    else indexes.push(index);
    if (encloses(tokens, index, offset)) isTopLevel = false;
    else if (isOpening(tokens[index])) index = indexAfterClosingBracket(tokens, index) - 1;
  }
  return indexes;
}

const isOpening = (token: Token | undefined): boolean => /^[([{]$/.test(textOf(token) ?? '');

function encloses(tokens: readonly Token[], open: number, offset: number): boolean {
  return isOpening(tokens[open]) && offset < tokens[indexAfterClosingBracket(tokens, open) - 1]!.end;
}
