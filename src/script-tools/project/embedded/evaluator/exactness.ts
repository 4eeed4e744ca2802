/**
 * Lists what may change a variable, an import or a field after its declaration. The checks work on tokens, and when in
 * doubt they report the value as replaced.
 */

import { type Declaration, type TokenPosition, textOf } from '../source/declaration.ts';
import { findLastAtOrBefore } from '../source/file-position.ts';
import { languageOf } from '../source/host-language.ts';
import type { SourceModule } from '../source/source-file.ts';
import type { Token } from '../source/token.ts';
import { findEnclosingBracket, indexAfterClosingBracket } from '../source/token-range.ts';
import {
  findClassBody,
  isAssigned,
  isImportOrExport,
  isNewInstance,
  isProperty,
  isReference,
  isSameVariable,
  offsetOf,
  readAccess,
} from './access.ts';
import { isBinding, shadowsDeclaration } from './binding.ts';
import {
  type Change,
  isMutation,
  narrowToProperty,
  pickWorstChange,
  REPLACED,
  weakenChange,
} from './change.ts';
import { mayRunBefore, runsOnLoad } from './execution-order.ts';
import { findChangesAt } from './mutation.ts';
import { readKey } from './object-literal.ts';

const indexOf = ({ tokens }: SourceModule, offset: number): number =>
  findLastAtOrBefore(tokens, offset, ({ start }) => start);
const isWrite = ({ kind }: Change): boolean => kind === 'write';

/** Returns the index of the `const`, `let`, `var` or `function` that declares a variable, or -1 for an assignment. */
function findKeyword(module: SourceModule, { offset }: Declaration): number {
  const { tokens } = module;
  let index = indexOf(module, offset);
  if (textOf(tokens[index]) === 'function') return index;
  const isKeyword = (): boolean => /^(?:const|let|var)$/.test(textOf(tokens[index]) ?? '');
  if (textOf(tokens[--index]) === ',')
    for (; index >= 0 && !isKeyword() && !/^[;{]$/.test(textOf(tokens[index]) ?? ''); index--)
      if (/^[)\]}]$/.test(textOf(tokens[index]) ?? '')) index = findEnclosingBracket(tokens, index);
  return isKeyword() ? index : -1;
}

export function isExported(module: SourceModule, declaration: Declaration): boolean {
  const keyword = findKeyword(module, declaration);
  return keyword < 0 || textOf(module.tokens[keyword - 1]) === 'export';
}

/** Whether a variable is exported, and the read at `offset` may run once other modules have imported it. */
export function isReadAfterExport(
  module: SourceModule,
  name: string,
  declaration: Declaration,
  offset: number,
): boolean {
  return (
    !runsOnLoad(module, offset) &&
    (isExported(module, declaration) ||
      module.findWord(name).some((use) => isImportOrExport(readAccess(module, use))))
  );
}

/** @param offset the place at which the variable is read */
export function findVariableChanges(
  module: SourceModule,
  name: string,
  declaration: Declaration,
  offset: number,
): readonly Change[] {
  const { tokens } = module;
  const { block, appendedValues } = declaration;
  const own = indexOf(module, declaration.offset);
  const keyword = textOf(tokens[findKeyword(module, declaration)]);
  if (name === 'default' && textOf(tokens[own]) === 'export') return [];
  if (keyword === undefined) {
    if (name === 'exports') return findOtherChanges(module, module.findWord(name), declaration.offset);
    return textOf(tokens[own - 2]) === 'exports' ? findPropertyChanges(module, own, ['exports']) : REPLACED;
  }
  const appends = appendedValues.map(({ value }) => value.index - 2);
  if (!appends.every((index) => isStatementStart(tokens, index) && tokens[index]!.start < offset))
    return REPLACED;
  const ownEnd = tokens[Math.max(own + 1, declaration.value.index - 2)]?.start ?? 0;
  const uses = module.findWord(name).filter((use) => {
    const at = offsetOf(use);
    const isOwn =
      (declaration.offset <= at && at <= ownEnd) || (use.tokens === tokens && appends.includes(use.index));
    return !isOwn && (keyword === 'var' || (block.start <= at && at < block.end));
  });
  if (isShadowed(module, uses, declaration, offset)) return REPLACED;
  const changes = findChangesForRead(
    module,
    uses,
    offset,
    keyword === 'var' ? undefined : { tokens, index: own },
  );
  if (keyword === 'const') return changes.filter((change) => !isWrite(change) || change.path.length > 0);
  // A `var` or a function can be declared twice, and a direct `eval` can assign any variable.
  const isRedeclared =
    keyword !== 'let' &&
    uses.some(
      (use) =>
        textOf(use.tokens[use.index - 1]) === keyword &&
        findFunctionBody(tokens, indexOf(module, offsetOf(use))) === findFunctionBody(tokens, own),
    );
  return isRedeclared || module.findWord('eval').some(isDirectCall) ? REPLACED : changes;
}

export function findImportChanges(module: SourceModule, name: string, offset: number): readonly Change[] {
  const uses = module.findWord(name);
  return isShadowed(module, uses, undefined, offset) ? REPLACED : findChangesForRead(module, uses, offset);
}

/** Code that receives an object after `object.a.b` was read at `offset` can only change what is inside `b`. */
function findChangesForRead(
  module: SourceModule,
  uses: readonly TokenPosition[],
  offset: number,
  declared?: TokenPosition,
): readonly Change[] {
  const read = uses.find((use) => offsetOf(use) === offset);
  const readPath = read === undefined ? [] : readAccess(module, read).path;
  return uses.filter(isReference).flatMap((use) =>
    findChangesAt(module, use).flatMap((change): readonly Change[] => {
      const { kind, path } = change;
      const isTooLate =
        path.length - (kind === 'write' ? 1 : 0) < readPath.length &&
        !isAssigned(readAccess(module, use)) &&
        runsOnLoad(module, offset) &&
        !mayRunBefore(module, offsetOf(use), offset);
      const isNamesake = declared && isMutation(change) && !isSameVariable(module, declared, use);
      if (!isTooLate) return [isNamesake ? weakenChange(module, use, change) : change];
      return kind === 'escape'
        ? [{ ...change, path: [...path, ...readPath.slice(path.length)], call: undefined }]
        : [];
    }),
  );
}

/** @param use the name in `owner.name`. The owner must be the class or enum that declares it, or `this` inside that class. */
export function findFieldChanges(
  module: SourceModule,
  declaration: Declaration,
  use: TokenPosition,
): readonly Change[] {
  const { block } = declaration;
  const className = findClassName(module, declaration);
  const owner = textOf(use.tokens[use.index - 2]);
  const isOwner =
    owner === 'this' ? block.start < offsetOf(use) && offsetOf(use) < block.end : owner === className;
  if (className === undefined || !isOwner || declaration.appendedValues.length > 0) return REPLACED;
  return findPropertyChanges(module, indexOf(module, declaration.offset), [className, 'this']);
}

/**
 * Finds a change that may give another text to the variable, field or property that holds the script at `position`.
 * @param isSelectedByLine whether the user has chosen this one among several assignments
 */
export function findHolderChange(
  module: SourceModule,
  position: TokenPosition,
  isSelectedByLine: boolean,
): Change | undefined {
  const { tokens } = module;
  if (position.tokens !== tokens) return undefined;
  const path: string[] = [];
  let { index } = position;
  while (textOf(tokens[index - 1]) === ':' && /^[{,]$/.test(textOf(tokens[index - 3]) ?? '')) {
    path.unshift(readKey(tokens[index - 2]!, module));
    index = findEnclosingBracket(tokens, index);
  }
  for (const [name, declarations] of module.declarations.byName) {
    const declaration = declarations.find(({ value }) => value.index === index);
    if (declaration === undefined) continue;
    const changes = listDeclarationChanges(module, name, declaration, isSelectedByLine);
    // Objects with scripts are routinely handed to Redis clients. So that only counts if the file assigns such a property.
    const replaces = (change: Change): boolean => isWrite(change) && change.path.length === 0;
    const escaped = changes.find((change) => change.kind === 'escape' && change.path.length < path.length);
    const namesakes = escaped ? module.findWord(path.at(-1) ?? '').filter(isProperty) : [];
    return (
      pickWorstChange(path.reduce(narrowToProperty, changes).filter(replaces)) ??
      (findOtherChanges(module, namesakes, -1).some(replaces) ? escaped : undefined)
    );
  }
  return undefined;
}

function listDeclarationChanges(
  module: SourceModule,
  name: string,
  declaration: Declaration,
  isSelectedByLine: boolean,
): readonly Change[] {
  const { tokens, file } = module;
  const isJavaScript = languageOf(file.path) === undefined;
  if (isJavaScript && findKeyword(module, declaration) >= 0)
    return findVariableChanges(module, name, declaration, declaration.block.end);
  const uses = module.findWord(name);
  if (isSelectedByLine) return uses.some(isAssignedFromItself) ? REPLACED : [];
  // Other languages' scopes aren't known, so only assignments at the top level are certain to mean this variable.
  if (!isJavaScript) {
    const { column } = file.positionOf(declaration.offset);
    const later =
      module.declarations.byName.get(name)?.filter(({ offset }) => offset > declaration.offset) ?? [];
    return uses.some(isAssignedFromItself) ||
      (column === 1 && later.some(({ offset }) => file.positionOf(offset).column === 1))
      ? REPLACED
      : [];
  }
  const own = indexOf(module, declaration.offset);
  const className = findClassName(module, declaration);
  if (className !== undefined) return findPropertyChanges(module, own, [className, 'this']);
  if (isProperty({ tokens, index: own }))
    return findPropertyChanges(module, own, [textOf(tokens[own - 2]) ?? '']);
  // This is one of a variable's assignments, so its initialiser is another one.
  return findOtherChanges(
    module,
    uses.filter((use) => !isProperty(use)),
    declaration.offset,
  );
}

function isAssignedFromItself({ tokens, index }: TokenPosition): boolean {
  return (
    textOf(tokens[index + 1]) === '=' &&
    textOf(tokens[index + 2]) === textOf(tokens[index]) &&
    /^[.+%]$/.test(textOf(tokens[index + 3]) ?? '')
  );
}

/** Finds the changes to a property of this name on any object, and the computed writes to its owners. */
function findPropertyChanges(
  module: SourceModule,
  own: number,
  owners: readonly string[],
): readonly Change[] {
  const token = module.tokens[own]!;
  const name = readKey(token, module);
  const uses = module.findWord(name);
  if (uses.some(({ tokens, index }) => textOf(tokens[index - 1]) === 'get')) return REPLACED;
  const isStatic = module.tokens.slice(own - 2, own).some((each) => textOf(each) === 'static');
  const body = findClassBody(module, { tokens: module.tokens, index: own });
  const isInOtherClass = (use: TokenPosition): boolean => ![-1, body].includes(findClassBody(module, use));
  const hasSubclass = module
    .findWord('extends')
    .some(({ tokens, index }) => textOf(tokens[index + 1]) === owners[0]);
  const findChanges = (use: TokenPosition): readonly Change[] => {
    const owner = isProperty(use) ? { ...use, index: use.index - 2 } : use;
    const changes = findOtherChanges(module, [use], token.start);
    if (changes.length === 0 || textOf(owner.tokens[owner.index]) !== 'this') return changes;
    const isOtherObject = (isStatic && isNewInstance(owner)) || (!hasSubclass && isInOtherClass(owner));
    return isOtherObject ? changes.map((change) => weakenChange(module, use, change)) : changes;
  };
  const ownerUses = owners
    .flatMap((owner) => module.findWord(owner))
    .filter(({ tokens, index }) => textOf(tokens[index + 2]) !== name);
  const ownerWrites = ownerUses.flatMap(findChanges).filter((each) => isWrite(each) && each.path.length > 0);
  return [
    ...uses.filter(isProperty).flatMap(findChanges),
    ...(name.startsWith('#') ? [] : narrowToProperty(ownerWrites, name)),
  ];
}

function findOtherChanges(
  module: SourceModule,
  uses: readonly TokenPosition[],
  ownOffset: number,
): readonly Change[] {
  return uses
    .filter((use) => offsetOf(use) !== ownOffset && !(offsetOf(use) < ownOffset && isEmptyInitialiser(use)))
    .flatMap((use) => findChangesAt(module, use));
}

/** Recognises `name = null`, and TypeScript's `exports.a = exports.b = void 0`. */
function isEmptyInitialiser({ tokens, index }: TokenPosition): boolean {
  let at = index + 1;
  while (textOf(tokens[at]) === '=' && textOf(tokens[at + 1]) === 'exports') at += 4;
  return textOf(tokens[at]) === '=' && /^(?:void|null|undefined)$/.test(textOf(tokens[at + 1]) ?? '');
}

function findClassName(module: SourceModule, { block }: Declaration): string | undefined {
  const { tokens } = module;
  for (let i = indexOf(module, block.start) - 1; i >= 0 && textOf(tokens[i]) !== '{'; i--)
    if (/^(?:class|enum)$/.test(textOf(tokens[i]) ?? '')) return textOf(tokens[i + 1]);
  return undefined;
}

/** Returns the index of the brace that opens the function around a token, or -1 at the top level. */
function findFunctionBody(tokens: readonly Token[], index: number): number {
  let open = findEnclosingBracket(tokens, index);
  for (; open >= 0; open = findEnclosingBracket(tokens, open)) {
    const before = textOf(tokens[open - 1]);
    const head = before === ')' ? textOf(tokens[findEnclosingBracket(tokens, open - 1) - 1]) : undefined;
    if (before === '=>' || (head !== undefined && !/^(?:if|for|await|while|switch|catch)$/.test(head))) break;
  }
  return open;
}

function isShadowed(
  module: SourceModule,
  uses: readonly TokenPosition[],
  declaration: Declaration | undefined,
  offset: number,
): boolean {
  return uses.some(({ tokens, index }) => {
    const isInRange = tokens === module.tokens || offset < tokens[tokens.length - 1]!.end;
    return isInRange && isBinding(tokens, index) && shadowsDeclaration(tokens, index, declaration, offset);
  });
}

function isDirectCall(use: TokenPosition): boolean {
  const { tokens, index } = use;
  return (
    !isProperty(use) &&
    textOf(tokens[index + 1]) === '(' &&
    !/^[{:]$/.test(textOf(tokens[indexAfterClosingBracket(tokens, index + 1)]) ?? '')
  );
}

/** Whether the token starts a statement of its own, and isn't the body of an `if` or a loop without braces. */
function isStatementStart(tokens: readonly Token[], index: number): boolean {
  return tokens[index - 1]?.kind === 'string' || /^[;}]$/.test(textOf(tokens[index - 1]) ?? '');
}
