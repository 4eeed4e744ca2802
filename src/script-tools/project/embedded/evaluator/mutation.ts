/**
 * A flow-insensitive escape analysis: finds how one occurrence of a name may change its value. An object counts as changed
 * when it reaches code that can't be followed, so the harmless uses are listed here, and not the harmful ones.
 */

import { type TokenPosition, textOf } from '../source/declaration.ts';
import type { SourceModule } from '../source/source-file.ts';
import type { Token } from '../source/token.ts';
import {
  endsValue,
  findEnclosingBracket,
  indexAfterClosingBracket,
  parametersIn,
} from '../source/token-range.ts';
import { isBinding } from './binding.ts';
import { readKey } from './object-literal.ts';
import type { Evaluator, Value } from './value.ts';

/** Property names, from the outermost inwards. `undefined` stands for any property. */
type Path = readonly (string | undefined)[];

export interface Change {
  /** A `write` replaces the value at `path`. An `escape` hands it to other code, and a `call` runs one of its methods. */
  readonly kind: 'write' | 'escape' | 'call';
  readonly path: Path;
}

/** An expression such as `(name as Type).a['b']`. `end` is the index after it. */
interface Access {
  readonly tokens: readonly Token[];
  readonly start: number;
  readonly end: number;
  readonly path: Path;
}

export const REPLACED: readonly Change[] = [{ kind: 'write', path: [] }];

const ASSIGNMENT_OPERATORS = /^(?:(?:[-+*/%&|^]|\*\*|<<|>>>?|&&|\|\||\?\?)?=|\+\+|--)$/;
const READING_METHODS =
  /^(?:join|map|flatMap|filter|slice|concat|includes|indexOf|forEach|some|every|find(?:Last)?(?:Index)?|lastIndexOf|at|reduce|keys|values|entries|flat|toSorted|toReversed|toString|hasOwnProperty)$/;
const READING_FUNCTIONS =
  /^(?:Object\.(?:keys|hasOwn|getOwnPropertyNames)|hasOwnProperty\.call|.+\.defineCommand|URLSearchParams|JSON\.stringify|Array\.isArray|console\.\w+|structuredClone|String|if|while)$/;
/** These clients copy the options that their constructors get. node-redis modifies them. */
const READING_PACKAGES = /^(?:ioredis|iovalkey)$/;
const COPYING_FUNCTIONS = /^(?:Object\.(?:values|entries|assign)|Array\.from|Set)$/;
const WRITING_FUNCTIONS = /^(?:Object|Reflect)\.(?:assign|set|definePropert(?:y|ies)|deleteProperty)$/;
/** An object that is passed through more variables and parameters than this has escaped. */
const MAX_ALIASES = 8;

/** Doubts the parts of a value that the changes can reach. */
export function applyChanges(value: Value, changes: readonly Change[], evaluator: Evaluator): Value {
  const has = (kind: Change['kind']) => changes.some((each) => each.kind === kind && each.path.length === 0);
  if (has('write')) return evaluator.doubt(value);
  if (changes.length === 0 || (value.kind !== 'members' && value.kind !== 'list')) return value;
  if (value.immutability === undefined && has('escape')) return evaluator.doubt(value);
  if (value.kind === 'list')
    return has('call') || changes.some(({ kind }) => kind === 'write') ? evaluator.doubt(value) : value;
  const possible = changes.filter(({ kind }) => kind !== 'escape' || value.immutability !== 'deep');
  return {
    ...value,
    getMember: (name) => applyChanges(value.getMember(name), narrowChanges(possible, name), evaluator),
  };
}

/** Returns the changes of an object that concern one of its properties. */
export function narrowChanges(changes: readonly Change[], name: string): readonly Change[] {
  return changes
    .filter(({ kind, path }) => (path[0] ?? name) === name && (kind !== 'call' || path.length > 0))
    .map(({ kind, path }) => ({ kind, path: path.slice(1) }));
}

export const isProperty = ({ tokens, index }: TokenPosition): boolean =>
  /^\??\.$/.test(textOf(tokens[index - 1]) ?? '');

/** Whether a word refers to a variable, rather than declaring one or naming a property. */
export function isReference(use: TokenPosition): boolean {
  const { tokens, index } = use;
  const isKey = textOf(tokens[index + 1]) === ':' && /^[{,;]$/.test(textOf(tokens[index - 1]) ?? '');
  return !isProperty(use) && !isKey && !isBinding(tokens, index);
}

/** @param aliases the names that have already been followed */
export function findChangesAt(
  module: SourceModule,
  use: TokenPosition,
  aliases = new Set<string>(),
): readonly Change[] {
  const access = readAccess(module, use);
  const { tokens, start, end, path } = access;
  if (isAssigned(access)) return [{ kind: 'write', path }];
  if (textOf(tokens[end]) === '(') {
    if (path.length === 0 || READING_METHODS.test(path.at(-1) ?? '')) return [];
    const receiver = path.slice(0, -1);
    const throughThis = followAlias(module, 'this', receiver, aliases).filter(({ kind }) => kind === 'write');
    return [{ kind: 'call', path: receiver }, ...throughThis];
  }
  const before = textOf(tokens[start - 1]) ?? '';
  const call = findCall(access);
  if (call?.argumentIndex === 0 && WRITING_FUNCTIONS.test(call.callee)) {
    const key = textOf(tokens[end + 2]) === ',' ? readLiteralKey(module, tokens[end + 1]) : undefined;
    return [{ kind: 'write', path: [...path, key] }];
  }
  if (
    /^(?:typeof|in|!|[!=]==?)$/.test(before) ||
    /^(?:[!=]==?|\?|&&|instanceof)$/.test(textOf(tokens[end]) ?? '') ||
    call?.callee === 'Object.freeze' ||
    isPassedToReader(module, access) ||
    isImportOrExport(access)
  )
    return [];
  const isDestructured =
    before === '=' && /^[}\]]$/.test(textOf(tokens[start - 2]) ?? '') && isPatternEnd(tokens, start - 2);
  if (isDestructured)
    return listPatternKeys(tokens, start - 2).map((key) => ({ kind: 'escape', path: [...path, key] }));
  if (/^(?:\.\.\.|of)$/.test(before) || COPYING_FUNCTIONS.test(call?.callee ?? ''))
    return [{ kind: 'escape', path: [...path, undefined] }];
  const container = findContainer(module, access);
  if (container !== undefined)
    return narrowChanges(followAlias(module, container.name, [], aliases), container.key).map((change) => ({
      ...change,
      path: [...path, ...change.path],
    }));
  const alias = findDeclaredName(tokens, start) ?? (call && findParameter(module, call));
  return alias === undefined ? [{ kind: 'escape', path }] : followAlias(module, alias, path, aliases);
}

/** Returns the variable whose initialiser starts at this index, as in `const name = …` or `const name: Type = …`. */
function findDeclaredName(tokens: readonly Token[], start: number): string | undefined {
  const name = textOf(tokens[start - 3]) === ':' ? start - 4 : start - 2;
  const isDeclared =
    textOf(tokens[start - 1]) === '=' && /^(?:const|let|var)$/.test(textOf(tokens[name - 1]) ?? '');
  return isDeclared ? textOf(tokens[name]) : undefined;
}

/** Recognises `const name = { key: expression }`. */
function findContainer(
  module: SourceModule,
  { tokens, start, end }: Access,
): { readonly name: string; readonly key: string } | undefined {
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

/** Returns the package from which a name is imported or required. */
function findPackage(module: SourceModule, name: string): string | undefined {
  const { imports, byName } = module.declarations;
  const [only, another] = byName.get(name) ?? [];
  if (only === undefined) return imports.get(name)?.from;
  const { tokens, index } = only.value;
  return another === undefined && textOf(tokens[index]) === 'require'
    ? readLiteralKey(module, tokens[index + 2])
    : undefined;
}

/** Whether a word is the `this` of a constructor, which is a new object. */
function isNewInstance({ tokens, index }: TokenPosition): boolean {
  if (textOf(tokens[index]) !== 'this') return false;
  const close = findEnclosingBracket(tokens, index) - 1;
  return (
    textOf(tokens[close]) === ')' && textOf(tokens[findEnclosingBracket(tokens, close) - 1]) === 'constructor'
  );
}

/** Whether an expression is passed to a function that only reads it, directly or inside an object or array literal. */
function isPassedToReader(module: SourceModule, access: Access): boolean {
  const { tokens, start, end } = access;
  const callee = findCall(access)?.callee;
  if (callee !== undefined)
    return READING_FUNCTIONS.test(callee) || READING_PACKAGES.test(findPackage(module, callee) ?? '');
  if (
    !/^(?:[[{,:]|\.\.\.)$/.test(textOf(tokens[start - 1]) ?? '') ||
    !/^[,\]}]$/.test(textOf(tokens[end]) ?? '')
  )
    return false;
  const open = findEnclosingBracket(tokens, start);
  const after = indexAfterClosingBracket(tokens, open);
  return (
    /^[,)\]}]$/.test(textOf(tokens[after]) ?? '') &&
    isPassedToReader(module, { ...access, start: open, end: after })
  );
}

/** Lists the properties that a destructuring pattern reads. `undefined` stands for any property. */
function listPatternKeys(tokens: readonly Token[], close: number): readonly (string | undefined)[] {
  const open = findEnclosingBracket(tokens, close);
  // After a colon, the braces are a type annotation.
  if (textOf(tokens[open]) !== '{' || textOf(tokens[open - 1]) === ':') return [undefined];
  return parametersIn(tokens, open, close + 1).map((key) => key.match(/^[\w$]+$/)?.[0]);
}

function followAlias(
  module: SourceModule,
  name: string,
  path: Path,
  aliases: Set<string>,
): readonly Change[] {
  if (aliases.has(name) || aliases.size >= MAX_ALIASES) return [{ kind: 'escape', path }];
  aliases.add(name);
  return module
    .findWord(name)
    .filter((use) => isReference(use) && !isNewInstance(use))
    .flatMap((use) => findChangesAt(module, use, aliases))
    .filter((change) => change.kind !== 'write' || change.path.length > 0)
    .map((change) => ({ ...change, path: [...path, ...change.path] }));
}

export function readAccess(module: SourceModule, { tokens, index }: TokenPosition): Access {
  const path: (string | undefined)[] = [];
  let start = index;
  let end = index + 1;
  while (isProperty({ tokens, index: start })) start -= 2;
  while (end < tokens.length) {
    const text = textOf(tokens[end]);
    if ((text === '.' || text === '?.') && tokens[end + 1]?.kind === 'word') {
      path.push(textOf(tokens[end + 1]));
      end += 2;
    } else if (text === '[') {
      path.push(textOf(tokens[end + 2]) === ']' ? readLiteralKey(module, tokens[end + 1]) : undefined);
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

function readLiteralKey(module: SourceModule, token: Token | undefined): string | undefined {
  return token?.kind === 'string' && token.parts.length === 1 ? readKey(token, module) : undefined;
}

/** Whether a closing bracket ends a destructuring pattern, and not an index. */
function isPatternEnd(tokens: readonly Token[], close: number): boolean {
  const before = tokens[findEnclosingBracket(tokens, close) - 1];
  return (
    textOf(tokens[close]) === '}' ||
    !endsValue(before) ||
    /^(?:const|let|var|else|[})])$/.test(textOf(before) ?? '')
  );
}

/** Whether an expression is the target of an assignment, `delete` or a loop, directly or inside a destructuring pattern. */
function isAssigned({ tokens, start, end }: Omit<Access, 'path'>): boolean {
  const before = textOf(tokens[start - 1]) ?? '';
  const after = textOf(tokens[end]) ?? '';
  if (/^(?:\+\+|--|delete)$/.test(before) || ASSIGNMENT_OPERATORS.test(after)) return true;
  if (after === 'of' || (after === 'in' && textOf(tokens[start - 2]) === 'for')) return true;
  if (!/^(?:[[{,:]|\.\.\.)$/.test(before) || !/^[,\]}]$/.test(after)) return false;
  const open = findEnclosingBracket(tokens, start);
  if (open < 0 || textOf(tokens[open]) === '(') return false;
  const outerEnd = indexAfterClosingBracket(tokens, open);
  return isAssigned({ tokens, start: open, end: outerEnd }) && isPatternEnd(tokens, outerEnd - 1);
}

interface Call {
  readonly callee: string;
  readonly argumentIndex: number;
}

function findCall({ tokens, start }: Access): Call | undefined {
  const open = /^[(,]$/.test(textOf(tokens[start - 1]) ?? '') ? findEnclosingBracket(tokens, start) : -1;
  if (textOf(tokens[open]) !== '(') return undefined;
  const first = isProperty({ tokens, index: open - 1 }) ? open - 3 : open - 1;
  return {
    callee: tokens.slice(first, open).map(textOf).join(''),
    argumentIndex: parametersIn(tokens, open, start + 1).length,
  };
}

/** Returns the name that one of the file's own functions gives an argument. */
function findParameter(module: SourceModule, { callee, argumentIndex }: Call): string | undefined {
  const position = findFunctionParameters(module, callee) ?? findConstructorParameters(module, callee);
  if (position === undefined || module.findWord('arguments').length > 0) return undefined;
  const { tokens, index: open } = position;
  if (textOf(tokens[open + 1]) === '=>') return textOf(tokens[open]);
  if (textOf(tokens[open]) !== '(' || !isBinding(tokens, open + 1)) return undefined;
  const name = parametersIn(tokens, open, indexAfterClosingBracket(tokens, open))[argumentIndex];
  // A modifier makes TypeScript store the argument in a field.
  return name?.match(/^(?!(?:private|protected|public|readonly|override)$)[\w$]+$/)?.[0];
}

function findFunctionParameters(module: SourceModule, name: string): TokenPosition | undefined {
  const [only, another] = module.declarations.byName.get(name) ?? [];
  if (only === undefined || another !== undefined) return undefined;
  const { tokens, index } = only.value;
  const start = textOf(tokens[index]) === 'async' ? index + 1 : index;
  return { tokens, index: textOf(tokens[start]) === 'function' ? start + 2 : start };
}

function findConstructorParameters(module: SourceModule, className: string): TokenPosition | undefined {
  const [only, another] = module.findWord('constructor').filter(({ tokens, index }) => {
    const body = findEnclosingBracket(tokens, index);
    return textOf(tokens[body - 2]) === 'class' && textOf(tokens[body - 1]) === className;
  });
  return only === undefined || another !== undefined ? undefined : { ...only, index: only.index + 1 };
}

/** An importer's changes are checked when a script reads the value through that importer. */
function isImportOrExport({ tokens, start }: Access): boolean {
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
