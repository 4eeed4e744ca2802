/**
 * A flow-insensitive escape analysis: finds how one occurrence of a name may change its value. An object escapes
 * when it reaches code that can't be followed, so any use that is neither a known read nor a known write is an escape.
 */

import { type TokenPosition, textOf } from '../source/declaration.ts';
import type { SourceModule } from '../source/source-file.ts';
import {
  findEnclosingBracket,
  indexAfterClosingBracket,
  listItemStarts,
  parametersIn,
} from '../source/token-range.ts';
import {
  type Access,
  findClassBody,
  findContainer,
  findDeclaredName,
  isAssigned,
  isImportOrExport,
  isListItem,
  isNewInstance,
  isPatternEnd,
  isProperty,
  isReference,
  isSameVariable,
  listPatternKeys,
  offsetOf,
  type Path,
  readAccess,
  readConstantKey,
} from './access.ts';
import { type Call, findCall, findParameter, isPassedToReader } from './callee.ts';
import {
  type Change,
  escapeAt,
  isMutation,
  mutationAt,
  narrowChanges,
  prefixChanges,
  reachesContents,
  weakenChange,
} from './change.ts';
import { readKey } from './object-literal.ts';

const READING_METHODS =
  /^(?:join|map|flatMap|filter|slice|concat|includes|indexOf|forEach|some|every|find(?:Last)?(?:Index)?|lastIndexOf|at|reduce|keys|values|entries|flat|toSorted|toReversed|toString|hasOwnProperty)$/;
const MUTATING_METHODS = /^(?:push|pop|shift|unshift|splice|sort|reverse|fill|copyWithin)$/;
const COPYING_FUNCTIONS = /^(?:Object\.(?:values|entries|assign)|Array\.from|Set)$/;
const WRITING_FUNCTIONS =
  /^(?:Object|Reflect)\.(?:assign|set|definePropert(?:y|ies)|deleteProperty)$|^(?:push|unshift|splice)\.(?:call|apply)$/;
/** An object that is passed through more variables and parameters than this has escaped. */
const MAX_ALIASES = 8;
/** Represents `this` among the offsets of aliases. */
const THIS_ALIAS = -1;

/** @param aliases the offsets of the aliases that have already been followed */
export function findChangesAt(
  module: SourceModule,
  use: TokenPosition,
  aliases = new Set<number>(),
  access = readAccess(module, use),
): readonly Change[] {
  const { tokens, start, end, path } = access;
  if (isAssigned(access)) return [mutationAt(module, use, { kind: 'write', path })];
  if (textOf(tokens[end]) === '(') {
    if (path.length === 0 || READING_METHODS.test(path.at(-1) ?? '')) return [];
    const receiver = path.slice(0, -1);
    const throughThis = followThis(module, receiver, aliases);
    if (path.at(-1) === undefined) return [escapeAt(module, use, receiver), ...throughThis];
    return MUTATING_METHODS.test(path.at(-1) ?? '')
      ? [mutationAt(module, use, { kind: 'call', path: receiver }), ...throughThis]
      : throughThis;
  }
  const before = textOf(tokens[start - 1]) ?? '';
  const call = findCall(access);
  if (call?.argumentIndex === 0 && WRITING_FUNCTIONS.test(call.callee))
    return listWrittenKeys(module, access, call).map((key) =>
      mutationAt(module, use, { kind: 'write', path: [...path, key] }),
    );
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
    ...followEscape(module, access, call, aliases).filter(isMutation),
  ];
}

/** Lists the properties that one of the `WRITING_FUNCTIONS` sets on its first argument. `undefined` is a computed one. */
function listWrittenKeys(module: SourceModule, { tokens, start }: Access, { callee }: Call): Path {
  const [, ...others] = listItemStarts(tokens, findEnclosingBracket(tokens, start));
  const endsArgument = (index: number): boolean => /^[,)]$/.test(textOf(tokens[index]) ?? '');
  if (callee !== 'Object.assign' && callee !== 'Object.defineProperties')
    return others
      .slice(0, 1)
      .map((key) => (endsArgument(key + 1) ? readConstantKey(module, tokens[key]) : undefined));
  return others.flatMap((source) => {
    if (textOf(tokens[source]) !== '{' || !endsArgument(indexAfterClosingBracket(tokens, source)))
      return [undefined];
    return listItemStarts(tokens, source).map((key) => {
      if (textOf(tokens[key]) === '[' && textOf(tokens[key + 2]) === ']')
        return readConstantKey(module, tokens[key + 1]);
      return /^[:,}]$/.test(textOf(tokens[key + 1]) ?? '') ? readKey(tokens[key]!, module) : undefined;
    });
  });
}

/** Follows a value into a parameter, a loop variable, an assignment's target, or the literal around it. Other code may reach it too. */
function followEscape(
  module: SourceModule,
  { tokens, start, end, path }: Access,
  call: Call | undefined,
  aliases: Set<number>,
): readonly Change[] {
  const before = textOf(tokens[start - 1]) ?? '';
  const target = { tokens, index: start - 2 };
  const parameter = call && findParameter(module, call, offsetOf(target));
  if (parameter !== undefined) return followAlias(module, parameter, path, aliases);
  if (before === '=') return followAlias(module, target, path, aliases);
  if (before === 'of') return followAlias(module, target, [...path, undefined], aliases);
  if (!isListItem({ tokens, start, end })) return [];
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
