/** Finds the function that receives an argument, and the parameter that holds it there. */
import { type TokenPosition, textOf } from '../source/declaration.ts';
import type { SourceModule } from '../source/source-file.ts';
import {
  findEnclosingBracket,
  indexAfterClosingBracket,
  listItemStarts,
  parametersIn,
} from '../source/token-range.ts';
import { type Access, isListItem, isProperty, readLiteralKey } from './access.ts';
import { isBinding } from './binding.ts';

const READING_FUNCTIONS =
  /^(?:Object\.(?:keys|hasOwn|getOwnPropertyNames)|hasOwnProperty\.call|.+\.defineCommand|URLSearchParams|JSON\.stringify|Array\.isArray|console\.\w+|structuredClone|String|if|while)$/;
/** These clients copy the options that their constructors get. node-redis modifies them. */
const READING_PACKAGES = /^(?:ioredis|iovalkey)$/;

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

/** Whether an expression is passed to a function that only reads it, directly or inside an object or array literal. */
export function isPassedToReader(module: SourceModule, access: Access): boolean {
  const { tokens, start } = access;
  const callee = findCall(access)?.callee;
  if (callee !== undefined)
    return READING_FUNCTIONS.test(callee) || READING_PACKAGES.test(findPackage(module, callee) ?? '');
  if (!isListItem(access)) return false;
  const open = findEnclosingBracket(tokens, start);
  const after = indexAfterClosingBracket(tokens, open);
  return (
    /^[,)\]}]$/.test(textOf(tokens[after]) ?? '') &&
    isPassedToReader(module, { ...access, start: open, end: after })
  );
}

export interface Call {
  readonly callee: string;
  readonly argumentIndex: number;
}

export function findCall({ tokens, start }: Access): Call | undefined {
  const open = /^[(,]$/.test(textOf(tokens[start - 1]) ?? '') ? findEnclosingBracket(tokens, start) : -1;
  if (textOf(tokens[open]) !== '(') return undefined;
  const first = isProperty({ tokens, index: open - 1 }) ? open - 3 : open - 1;
  return {
    callee: tokens.slice(first, open).map(textOf).join(''),
    argumentIndex: parametersIn(tokens, open, start + 1).length,
  };
}

/** Returns the name that one of the file's own functions gives an argument. `offset` chooses among functions with one name. */
export function findParameter(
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
