/**
 * A flow-insensitive escape analysis: finds how one occurrence of a name may change its value. An object escapes
 * when it reaches code that can't be followed, so any use that is neither a known read nor a known write is an escape.
 */

import { type TokenPosition, textOf } from '../source/declaration.ts';
import type { SourceModule } from '../source/source-file.ts';
import { type FilePlace, findLastAtOrBefore } from '../source/text.ts';
import type { Token } from '../source/token.ts';
import {
  endsValue,
  findEnclosingBracket,
  indexAfterClosingBracket,
  listItemStarts,
  parametersIn,
} from '../source/token-range.ts';
import { isBinding, shadowsDeclaration } from './binding.ts';
import { readKey } from './object-literal.ts';
import type { Evaluator, Value } from './value.ts';

/** Property names, from the outermost inwards. `undefined` stands for any property. */
type Path = readonly (string | undefined)[];

export interface Change {
  /** A `write` replaces the value at `path`. An `escape` hands it to other code, and a `call` runs an array mutator on it. */
  readonly kind: 'write' | 'escape' | 'call';
  readonly path: Path;
  /** The place to warn about. Only an escape has one, and a change that probably concerns another object. */
  readonly place?: FilePlace;
  /** The call that receives an escaping value as an argument. */
  readonly call?: Call | undefined;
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
const MUTATING_METHODS = /^(?:push|pop|shift|unshift|splice|sort|reverse|fill|copyWithin)$/;
const READING_FUNCTIONS =
  /^(?:Object\.(?:keys|hasOwn|getOwnPropertyNames)|hasOwnProperty\.call|.+\.defineCommand|URLSearchParams|JSON\.stringify|Array\.isArray|console\.\w+|structuredClone|String|if|while)$/;
/** These clients copy the options that their constructors get. node-redis modifies them. */
const READING_PACKAGES = /^(?:ioredis|iovalkey)$/;
const COPYING_FUNCTIONS = /^(?:Object\.(?:values|entries|assign)|Array\.from|Set)$/;
const WRITING_FUNCTIONS =
  /^(?:Object|Reflect)\.(?:assign|set|definePropert(?:y|ies)|deleteProperty)$|^(?:push|unshift|splice)\.(?:call|apply)$/;
/** An object that is passed through more variables and parameters than this has escaped. */
const MAX_ALIASES = 8;
/** Represents `this` among the offsets of aliases. */
const THIS_ALIAS = -1;

/** Doubts the parts of a value that the changes can reach. */
export function applyChanges(value: Value, changes: readonly Change[], evaluator: Evaluator): Value {
  const isObject = value.kind === 'members' || value.kind === 'list';
  const cause = pickWorstChange(
    changes.filter(({ kind, path }) => {
      if (kind === 'write') return path.length === 0 || value.kind === 'list';
      if (path.length > 0) return false;
      return kind === 'call' ? value.kind === 'list' : isObject && value.immutability === undefined;
    }),
  );
  const checked = cause === undefined ? value : evaluator.doubt(value, cause.place);
  if (checked.kind !== 'members' || changes.length === 0) return checked;
  const possible = changes.filter(({ kind }) => kind !== 'escape' || checked.immutability !== 'deep');
  return {
    ...checked,
    getMember: (name) => applyChanges(checked.getMember(name), narrowChanges(possible, name), evaluator),
  };
}

/** Prefers a change that refuses a script to one that only warns. */
export const pickWorstChange = (changes: readonly Change[]): Change | undefined =>
  changes.find(({ place }) => place === undefined) ?? changes[0];

/** Returns the changes of an object that concern one of its properties. */
export function narrowChanges(changes: readonly Change[], name: string): readonly Change[] {
  return changes
    .filter(({ kind, path }) => (path[0] ?? name) === name && (kind !== 'call' || path.length > 0))
    .map((change) => ({
      ...change,
      path: change.path.slice(1),
      call: change.path.length > 0 ? change.call : undefined,
    }));
}

const prefixChanges = (path: Path, changes: readonly Change[]): readonly Change[] =>
  changes.map((change) => ({ ...change, path: [...path, ...change.path] }));

export const offsetOf = ({ tokens, index }: TokenPosition): number => tokens[index]?.start ?? 0;

function escapeAt({ file }: SourceModule, position: TokenPosition, path: Path): Change {
  return { kind: 'escape', path, place: file.positionOf(offsetOf(position)) };
}

export const isProperty = ({ tokens, index }: TokenPosition): boolean =>
  /^\??\.$/.test(textOf(tokens[index - 1]) ?? '');

/** Whether a word refers to a variable, rather than declaring one or naming a property. */
export function isReference(use: TokenPosition): boolean {
  const { tokens, index } = use;
  const isKey = textOf(tokens[index + 1]) === ':' && /^[{,;]$/.test(textOf(tokens[index - 1]) ?? '');
  return !isProperty(use) && !isKey && !isBinding(tokens, index);
}

/** @param aliases the offsets of the aliases that have already been followed */
export function findChangesAt(
  module: SourceModule,
  use: TokenPosition,
  aliases = new Set<number>(),
  access = readAccess(module, use),
): readonly Change[] {
  const { tokens, start, end, path } = access;
  if (isAssigned(access)) return [{ kind: 'write', path }];
  if (textOf(tokens[end]) === '(') {
    if (path.length === 0 || READING_METHODS.test(path.at(-1) ?? '')) return [];
    const receiver = path.slice(0, -1);
    const throughThis = followThis(module, receiver, aliases);
    if (path.at(-1) === undefined) return [escapeAt(module, use, receiver), ...throughThis];
    return MUTATING_METHODS.test(path.at(-1) ?? '')
      ? [{ kind: 'call', path: receiver }, ...throughThis]
      : throughThis;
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
    return [
      ...listPatternKeys(tokens, start - 2).map((key) => escapeAt(module, use, [...path, key])),
      ...followPattern(
        module,
        { tokens, index: findEnclosingBracket(tokens, start - 2) },
        path,
        aliases,
      ).filter(isMutation),
    ];
  const isCopied = /^(?:\.\.\.|of)$/.test(before) || COPYING_FUNCTIONS.test(call?.callee ?? '');
  const container = findContainer(module, access);
  if (container !== undefined)
    return prefixChanges(
      path,
      narrowChanges(followAlias(module, container.name, [], aliases).filter(reachesContents), container.key),
    );
  const alias = findDeclaredName(tokens, start) ?? (call && findParameter(module, call));
  if (alias !== undefined && !isCopied) return followAlias(module, alias, path, aliases);
  return [
    isCopied ? escapeAt(module, use, [...path, undefined]) : { ...escapeAt(module, use, path), call },
    ...followEscape(module, access, aliases).filter(isMutation),
  ];
}

/** Replacing a container's own properties or elements doesn't change the values that were put into it. */
const reachesContents = ({ kind, path }: Change): boolean =>
  kind === 'escape' || path.length > (kind === 'write' ? 1 : 0);

export const isMutation = ({ kind }: Change): boolean => kind !== 'escape';

/** Follows a value into a parameter, a loop variable, an assignment's target, or the literal around it. Other code may reach it too. */
function followEscape(
  module: SourceModule,
  { tokens, start, end, path }: Access,
  aliases: Set<number>,
): readonly Change[] {
  const before = textOf(tokens[start - 1]) ?? '';
  const target = { tokens, index: start - 2 };
  const call = findCall({ tokens, start, end, path });
  const parameter = call && findParameter(module, call, offsetOf(target));
  if (parameter !== undefined) return followAlias(module, parameter, path, aliases);
  if (before === '=') return followAlias(module, target, path, aliases);
  if (before === 'of') return followAlias(module, target, [...path, undefined], aliases);
  if (!/^(?:[[{,:]|\.\.\.)$/.test(before) || !/^[,\]}]$/.test(textOf(tokens[end]) ?? '')) return [];
  const open = findEnclosingBracket(tokens, start);
  if (open < 0 || textOf(tokens[open]) === '(') return [];
  const literal = { tokens, index: open };
  const after = indexAfterClosingBracket(tokens, open);
  const changes = findChangesAt(module, literal, aliases, readAccess(module, literal, after)).filter(
    reachesContents,
  );
  if (before !== '...')
    return prefixChanges(
      path,
      narrowChanges(changes, readKey(tokens[before === ':' ? start - 2 : start]!, module)),
    );
  const overridden = parametersIn(tokens, end, after);
  return prefixChanges(
    path,
    changes.filter((change) => !overridden.includes(change.path[0] ?? '')),
  );
}

/** Follows the variables that an object destructuring pattern declares. */
function followPattern(
  module: SourceModule,
  pattern: TokenPosition,
  path: Path,
  aliases: Set<number>,
): readonly Change[] {
  const { tokens, index } = pattern;
  if (textOf(tokens[index]) !== '{') return followAlias(module, pattern, path, aliases);
  return listItemStarts(tokens, index).flatMap((key) =>
    followPattern(
      module,
      { tokens, index: textOf(tokens[key + 1]) === ':' ? key + 2 : key },
      [...path, readKey(tokens[key]!, module)],
      aliases,
    ),
  );
}

/** Finds the writes that a module's function makes to an argument which has escaped from another module. */
export function findArgumentWrites(module: SourceModule, call: Call, path: Path): readonly Change[] {
  const parameter = findParameter(module, call);
  return parameter === undefined ? [] : followAlias(module, parameter, path, new Set()).filter(isMutation);
}

/** Returns the variable whose initialiser starts at this index, as in `const name = …` or `const name: Type = …`. */
function findDeclaredName(tokens: readonly Token[], start: number): TokenPosition | undefined {
  const name = textOf(tokens[start - 3]) === ':' ? start - 4 : start - 2;
  const isDeclared =
    textOf(tokens[start - 1]) === '=' && /^(?:const|let|var)$/.test(textOf(tokens[name - 1]) ?? '');
  return isDeclared ? { tokens, index: name } : undefined;
}

/** Recognises `const name = { key: expression }`. */
function findContainer(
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
export function isNewInstance({ tokens, index }: TokenPosition): boolean {
  if (textOf(tokens[index]) !== 'this') return false;
  const open = findEnclosingBracket(tokens, index);
  const close = (textOf(tokens[open]) === '(' ? findEnclosingBracket(tokens, open) : open) - 1;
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

/** Follows a variable, parameter or property that is given the value at `path`. */
function followAlias(
  module: SourceModule,
  alias: TokenPosition,
  path: Path,
  aliases: Set<number>,
): readonly Change[] {
  if (aliases.has(offsetOf(alias)) || aliases.size >= MAX_ALIASES) return [escapeAt(module, alias, path)];
  aliases.add(offsetOf(alias));
  const namesakes = module.findWord(textOf(alias.tokens[alias.index]) ?? '');
  const uses = namesakes
    .filter(isProperty(alias) ? isProperty : isReference)
    .filter((use) => offsetOf(use) !== offsetOf(alias));
  const changes = uses.flatMap((use) =>
    findChangesAt(module, use, aliases).map((change) => ({ use, change })),
  );
  const isReassignment = ({ kind, path }: Change): boolean => kind === 'write' && path.length === 0;
  const reassignments = changes.filter(({ change }) => isReassignment(change));
  // After `options = { ...options }`, a write no longer reaches the original.
  const holdsValue = (use: TokenPosition): boolean =>
    isSameVariable(module, alias, use) &&
    !reassignments.some(
      (each) =>
        offsetOf(alias) < offsetOf(each.use) &&
        offsetOf(each.use) < offsetOf(use) &&
        isSameVariable(module, alias, each.use),
    );
  return prefixChanges(
    path,
    changes
      .filter(({ change }) => !isReassignment(change))
      .map(({ use, change }) =>
        (isMutation(change) || change.call) && !holdsValue(use) ? weakenChange(module, use, change) : change,
      ),
  );
}

/** Finds the writes that an object's methods may make. Inside a class, `this` is most likely another object. */
function followThis(module: SourceModule, path: Path, aliases: Set<number>): readonly Change[] {
  if (aliases.has(THIS_ALIAS)) return [];
  aliases.add(THIS_ALIAS);
  const changes = module
    .findWord('this')
    .filter((use) => !isNewInstance(use))
    .flatMap((use) =>
      findChangesAt(module, use, aliases)
        .filter((change) => isMutation(change) && change.path.length > 0)
        .map((change) => (findClassBody(module, use) < 0 ? change : weakenChange(module, use, change))),
    );
  return prefixChanges(path, changes);
}

/** Turns a change that probably concerns another object into a warning. */
export function weakenChange(module: SourceModule, use: TokenPosition, { kind, path }: Change): Change {
  return { ...escapeAt(module, use, path), kind };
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
export function isAssigned({ tokens, start, end }: Omit<Access, 'path'>): boolean {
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

/** Returns the name that one of the file's own functions gives an argument. `offset` chooses among functions with one name. */
function findParameter(
  module: SourceModule,
  { callee, argumentIndex }: Call,
  offset?: number,
): TokenPosition | undefined {
  const position =
    findFunctionParameters(module, callee, offset) ?? findConstructorParameters(module, callee);
  if (position === undefined || module.findWord('arguments').length > 0) return undefined;
  const { tokens, index: open } = position;
  if (textOf(tokens[open + 1]) === '=>') return position;
  if (textOf(tokens[open]) !== '(' || !isBinding(tokens, open + 1)) return undefined;
  const index = listItemStarts(tokens, open)[argumentIndex] ?? -1;
  // A modifier makes TypeScript store the argument in a field.
  const isPlain = /^(?!(?:private|protected|public|readonly|override)$)[\w$]+$/.test(
    textOf(tokens[index]) ?? '',
  );
  return isPlain ? { tokens, index } : undefined;
}

function findFunctionParameters(
  module: SourceModule,
  name: string,
  offset?: number,
): TokenPosition | undefined {
  const { declarations } = module;
  const [only, another] =
    offset === undefined ? (declarations.byName.get(name) ?? []) : [declarations.resolve(name, offset)];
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
