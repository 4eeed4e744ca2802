/** Reads the syntax around one occurrence of a name: the properties that it accesses, and the variable that it means. */
import { type TokenPosition, textOf } from '../source/declaration.ts';
import { findLastAtOrBefore } from '../source/file-position.ts';
import type { SourceModule } from '../source/source-file.ts';
import type { Token } from '../source/token.ts';
import {
  endsValue,
  findEnclosingBracket,
  indexAfterClosingBracket,
  parametersIn,
} from '../source/token-range.ts';
import { isBinding, shadowsDeclaration } from './binding.ts';
import { readKey } from './object-literal.ts';

/** Property names, from the outermost inwards. `undefined` stands for any property. */
export type Path = readonly (string | undefined)[];

/** An expression such as `(name as Type).a['b']`. `end` is the index after it. */
export interface Access {
  readonly tokens: readonly Token[];
  readonly start: number;
  readonly end: number;
  readonly path: Path;
}

const ASSIGNMENT_OPERATORS = /^(?:(?:[-+*/%&|^]|\*\*|<<|>>>?|&&|\|\||\?\?)?=|\+\+|--)$/;

export const offsetOf = ({ tokens, index }: TokenPosition): number => tokens[index]?.start ?? 0;

export const isProperty = ({ tokens, index }: TokenPosition): boolean =>
  /^\??\.$/.test(textOf(tokens[index - 1]) ?? '');

/** Whether a word refers to a variable, rather than declaring one or naming a property. */
export function isReference(use: TokenPosition): boolean {
  const { tokens, index } = use;
  const isKey = textOf(tokens[index + 1]) === ':' && /^[{,;]$/.test(textOf(tokens[index - 1]) ?? '');
  return !isProperty(use) && !isKey && !isBinding(tokens, index);
}

/** Returns the variable whose initialiser starts at this index, as in `const name = …` or `const name: Type = …`. */
export function findDeclaredName(tokens: readonly Token[], start: number): TokenPosition | undefined {
  const name = textOf(tokens[start - 3]) === ':' ? start - 4 : start - 2;
  const isDeclared =
    textOf(tokens[start - 1]) === '=' && /^(?:const|let|var)$/.test(textOf(tokens[name - 1]) ?? '');
  return isDeclared ? { tokens, index: name } : undefined;
}

/** Recognises `const name = { key: expression }`. */
export function findContainer(
  module: SourceModule,
  { tokens, start, end }: Access,
): { readonly name: TokenPosition; readonly key: string } | undefined {
  const key = textOf(tokens[start - 1]) === ':' ? start - 2 : start;
  if (!/^[{,]$/.test(textOf(tokens[key - 1]) ?? '') || !/^[,}]$/.test(textOf(tokens[end]) ?? ''))
    return undefined;
  const open = findEnclosingBracket(tokens, start);
  const name = textOf(tokens[open]) === '{' ? findDeclaredName(tokens, open) : undefined;
  // The container's own methods can reach the value through `this`.
  if (
    name === undefined ||
    tokens.slice(open, indexAfterClosingBracket(tokens, open)).some((token) => textOf(token) === 'this')
  )
    return undefined;
  return { name, key: readKey(tokens[key]!, module) };
}

/** Whether a word is the `this` of a constructor, which is a new object. */
export function isNewInstance({ tokens, index }: TokenPosition): boolean {
  if (textOf(tokens[index]) !== 'this') return false;
  const open = findEnclosingBracket(tokens, index);
  const close = (textOf(tokens[open]) === '(' ? findEnclosingBracket(tokens, open) : open) - 1;
  return (
    textOf(tokens[close]) === ')' && textOf(tokens[findEnclosingBracket(tokens, close) - 1]) === 'constructor'
  );
}

/** Lists the properties that a destructuring pattern reads. `undefined` stands for any property. */
export function listPatternKeys(tokens: readonly Token[], close: number): readonly (string | undefined)[] {
  const open = findEnclosingBracket(tokens, close);
  // After a colon, the braces are a type annotation.
  if (textOf(tokens[open]) !== '{' || textOf(tokens[open - 1]) === ':') return [undefined];
  return parametersIn(tokens, open, close + 1).map((key) => key.match(/^[\w$]+$/)?.[0]);
}

/** Whether two occurrences of a name seem to mean one variable, or one object's property. */
export function isSameVariable(module: SourceModule, alias: TokenPosition, use: TokenPosition): boolean {
  const ownerOf = ({ tokens, index }: TokenPosition) => textOf(tokens[index - 2]);
  if (isProperty(alias))
    return ownerOf(alias) === ownerOf(use) && findClassBody(module, alias) === findClassBody(module, use);
  const findBinding = (position: TokenPosition) =>
    module
      .findWord(textOf(alias.tokens[alias.index]) ?? '')
      .findLast(
        ({ tokens, index }) =>
          isBinding(tokens, index) && shadowsDeclaration(tokens, index, undefined, offsetOf(position)),
      );
  const binding = findBinding(use);
  return binding === undefined || binding === findBinding(alias);
}

/** Returns the index of the brace that opens the class around a token, or -1. */
export function findClassBody(module: SourceModule, position: TokenPosition): number {
  const { tokens } = module;
  const at = findLastAtOrBefore(tokens, offsetOf(position), ({ start }) => start);
  const bodies = module.findWord('class').map(({ index }) => {
    let open = index;
    while (open < at && textOf(tokens[open]) !== '{') open++;
    return open;
  });
  return bodies.findLast((open) => open < at && at < indexAfterClosingBracket(tokens, open)) ?? -1;
}

/** @param after the index after the name or literal that the expression starts with */
export function readAccess(
  module: SourceModule,
  { tokens, index }: TokenPosition,
  after = index + 1,
): Access {
  const path: (string | undefined)[] = [];
  let start = index;
  let end = after;
  while (isProperty({ tokens, index: start })) start -= 2;
  while (end < tokens.length) {
    const text = textOf(tokens[end]);
    if ((text === '.' || text === '?.') && tokens[end + 1]?.kind === 'word') {
      path.push(textOf(tokens[end + 1]));
      end += 2;
    } else if (text === '[') {
      path.push(textOf(tokens[end + 2]) === ']' ? readConstantKey(module, tokens[end + 1]) : undefined);
      end = indexAfterClosingBracket(tokens, end);
    } else if (text === '!' || text === '?.') end++;
    else if (text === 'as' && textOf(tokens[start - 1]) === '(' && !isCallee(tokens[start - 2]))
      end = Math.max(end + 1, indexAfterClosingBracket(tokens, start - 1) - 1);
    else if (text === ')' && textOf(tokens[start - 1]) === '(' && !isCallee(tokens[start - 2])) {
      start--;
      end++;
    } else break;
  }
  return { tokens, start, end, path };
}

const isCallee = (token: Token | undefined): boolean =>
  token?.kind === 'word' && !/^(?:delete|return|else|typeof)$/.test(token.text);

export function readLiteralKey(module: SourceModule, token: Token | undefined): string | undefined {
  return token?.kind === 'string' && token.parts.length === 1 ? readKey(token, module) : undefined;
}

/** Reads a string literal, or a variable of this module that is initialised with one and never assigned again. */
export function readConstantKey(module: SourceModule, token: Token | undefined): string | undefined {
  if (token?.kind !== 'word') return readLiteralKey(module, token);
  const declaration = module.declarations.resolve(token.text, token.start);
  if (declaration === undefined) return undefined;
  const { tokens, index } = declaration.value;
  const key = readLiteralKey(module, tokens[index]);
  const name = findDeclaredName(tokens, index);
  const next = tokens[index + 1];
  const isWholeValue =
    next === undefined ||
    (next.kind === 'word' ? !/^(?:in|instanceof)$/.test(next.text) : /^[;,}]$/.test(textOf(next) ?? ''));
  if (key === undefined || name === undefined || !isWholeValue) return undefined;
  const isConst = textOf(tokens[name.index - 1]) === 'const';
  const mayDiffer = (use: TokenPosition): boolean =>
    (isBinding(use.tokens, use.index) &&
      shadowsDeclaration(use.tokens, use.index, declaration, token.start)) ||
    (!isConst && isAssigned({ tokens: use.tokens, start: use.index, end: use.index + 1 }));
  return module.findWord(token.text).some((use) => offsetOf(use) !== offsetOf(name) && mayDiffer(use))
    ? undefined
    : key;
}

/** Whether a closing bracket ends a destructuring pattern, and not an index. */
export function isPatternEnd(tokens: readonly Token[], close: number): boolean {
  const before = tokens[findEnclosingBracket(tokens, close) - 1];
  return (
    textOf(tokens[close]) === '}' ||
    !endsValue(before) ||
    /^(?:const|let|var|else|[})])$/.test(textOf(before) ?? '')
  );
}

/** Whether an expression has the delimiters of an array element or a property value. A call's middle argument has them too. */
export function isListItem({ tokens, start, end }: Omit<Access, 'path'>): boolean {
  return (
    /^(?:[[{,:]|\.\.\.)$/.test(textOf(tokens[start - 1]) ?? '') && /^[,\]}]$/.test(textOf(tokens[end]) ?? '')
  );
}

/** Whether an expression is the target of an assignment, `delete` or a loop, directly or inside a destructuring pattern. */
export function isAssigned({ tokens, start, end }: Omit<Access, 'path'>): boolean {
  const before = textOf(tokens[start - 1]) ?? '';
  const after = textOf(tokens[end]) ?? '';
  if (/^(?:\+\+|--|delete)$/.test(before) || ASSIGNMENT_OPERATORS.test(after)) return true;
  if (after === 'of' || (after === 'in' && textOf(tokens[start - 2]) === 'for')) return true;
  if (!isListItem({ tokens, start, end })) return false;
  const open = findEnclosingBracket(tokens, start);
  if (open < 0 || textOf(tokens[open]) === '(') return false;
  const outerEnd = indexAfterClosingBracket(tokens, open);
  return isAssigned({ tokens, start: open, end: outerEnd }) && isPatternEnd(tokens, outerEnd - 1);
}

/** An importer's changes are checked when a script reads the value through that importer. */
export function isImportOrExport({ tokens, start }: Access): boolean {
  const follows = (index: number): boolean =>
    /(?:^| )(?:import(?: \S+ ,)?|\* as|export(?: default)?|exports(?: \. \S+)? =)$/.test(
      tokens
        .slice(Math.max(0, index - 4), index)
        .map(textOf)
        .join(' '),
    );
  return (
    follows(start) ||
    (/^(?:[{,:]|as)$/.test(textOf(tokens[start - 1]) ?? '') &&
      follows(Math.max(0, findEnclosingBracket(tokens, start))))
  );
}
