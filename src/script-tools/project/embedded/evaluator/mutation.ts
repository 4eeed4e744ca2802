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
  /^(?:join|map|flatMap|filter|slice|concat|includes|indexOf|forEach|some|every|find|at|reduce|toString|hasOwnProperty)$/;
const READING_FUNCTIONS =
  /^(?:Object\.(?:keys|hasOwn|freeze)|JSON\.stringify|Array\.isArray|console\.\w+|structuredClone|String|if|while)$/;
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
    READING_FUNCTIONS.test(call?.callee ?? '') ||
    isImportOrExport(access)
  )
    return [];
  const isDestructured =
    before === '=' && /^[}\]]$/.test(textOf(tokens[start - 2]) ?? '') && isPatternEnd(tokens, start - 2);
  if (isDestructured || /^(?:\.\.\.|of)$/.test(before) || COPYING_FUNCTIONS.test(call?.callee ?? ''))
    return [{ kind: 'escape', path: [...path, undefined] }];
  const isDeclared = before === '=' && /^(?:const|let|var)$/.test(textOf(tokens[start - 3]) ?? '');
  const alias = isDeclared ? textOf(tokens[start - 2]) : call && findParameter(module, call);
  return alias === undefined ? [{ kind: 'escape', path }] : followAlias(module, alias, path, aliases);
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
    .filter(isReference)
    .flatMap((use) => findChangesAt(module, use, aliases))
    .filter((change) => change.kind !== 'write' || change.path.length > 0)
    .map((change) => ({ ...change, path: [...path, ...change.path] }));
}

function readAccess(module: SourceModule, { tokens, index }: TokenPosition): Access {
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
  const [only, another] = module.declarations.byName.get(callee) ?? [];
  if (only === undefined || another !== undefined || module.findWord('arguments').length > 0)
    return undefined;
  const { tokens, index } = only.value;
  const open = textOf(tokens[index]) === 'function' ? index + 2 : index;
  if (textOf(tokens[open]) !== '(' || !isBinding(tokens, open + 1)) return undefined;
  return parametersIn(tokens, open, indexAfterClosingBracket(tokens, open))[argumentIndex]?.match(
    /^[\w$]+$/,
  )?.[0];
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
