/** Evaluates calls of the source's own functions, and of well-known ones such as `require` and `readFileSync`. */
import { textOf } from '../source/declaration.ts';
import type { Token } from '../source/token.ts';
import { indexAfterClosingBracket } from '../source/token-range.ts';
import {
  concatenate,
  markIfTrimmed,
  type Scope,
  toConstantString,
  UNKNOWN,
  type Value,
  withSuffix,
} from './value.ts';

/** Java and C# string builders. The constructor's argument may be a capacity instead of a string. */
const STRING_BUILDER_CLASS_PATTERN = /^String(?:Builder|Buffer)$/;
/** Functions that only reindent or tag their string argument. */
const PASS_THROUGH_FUNCTIONS = /(?:dedent|indent|trim|lua|^String$|^freeze$|minif)/i;
/** Functions that build a file path from a directory and names. */
const PATH_FUNCTIONS = /^(?:join|resolve|URL|fileURLToPath)$/;
const FILE_READ_FUNCTIONS = /^(?:readFileSync|readFile|readLua\w*|loadLua\w*)$/;
const IMPORT_FUNCTIONS = /^(?:require|import)$/;
const EVALUATED_FUNCTIONS = [
  IMPORT_FUNCTIONS,
  STRING_BUILDER_CLASS_PATTERN,
  PASS_THROUGH_FUNCTIONS,
  PATH_FUNCTIONS,
  FILE_READ_FUNCTIONS,
];

/** Whether a source file names one of `FILE_READ_FUNCTIONS`. */
export function mayReadFile(source: string): boolean {
  // Every source is searched, and a pattern with a fixed start is the fastest.
  return (
    /adFile|adLua/.test(source) &&
    (source.match(/\b(?:read|load)\w+/g) ?? []).some((word) => FILE_READ_FUNCTIONS.test(word))
  );
}

export function evaluateCall(
  tokens: readonly Token[],
  open: number,
  { value, name }: { readonly value: Value; readonly name: string },
  scope: Scope,
): Value {
  // Skip unrelated calls early. Most calls in a file have nothing to do with scripts, and evaluating their arguments
  // would take most of the time.
  if (value.kind !== 'function' && !EVALUATED_FUNCTIONS.some((pattern) => pattern.test(name))) return UNKNOWN;
  const args = scope.evaluator.evaluateArray(tokens, open, scope).value;
  const items = args.kind === 'list' ? args.items : [];
  const [first = UNKNOWN] = items;
  if (value.kind === 'function') {
    const argumentsByName = new Map(
      value.parameters.map((parameter, i) => [parameter, items[i] ?? UNKNOWN] as const),
    );
    const { closureScope, body } = value;
    const { tokens: inner, index } = body;
    return scope.evaluator.evaluateExpression(inner, index, {
      ...closureScope,
      argumentsByName: new Map([...closureScope.argumentsByName, ...argumentsByName]),
      referenceDepth: scope.referenceDepth + 1,
    }).value;
  }
  if (STRING_BUILDER_CLASS_PATTERN.test(name))
    return scope.evaluator.doubt(/\D/.test(toConstantString(first) ?? '') ? first : concatenate([]));
  if (IMPORT_FUNCTIONS.test(name))
    return scope.evaluator.names.importFile(toConstantString(first), scope.sourceModule);
  // This is the `join` of an unknown array, and not that of a path.
  if (name === 'join' && !items.some((item) => /\w/.test(toConstantString(item) ?? ''))) return UNKNOWN;
  // Whether the path starts from `__dirname` or `import.meta`. Other paths are relative to a directory that is only
  // known at run time.
  const isBesideFile = (): boolean =>
    tokens
      .slice(open, indexAfterClosingBracket(tokens, open))
      .some((token) => /^(?:__dirname|meta)$/.test(textOf(token) ?? ''));
  if (FILE_READ_FUNCTIONS.test(name)) {
    const text = readFile(items, scope);
    return name.startsWith('readFile') && isBesideFile() ? text : scope.evaluator.doubt(text);
  }
  if (PATH_FUNCTIONS.test(name))
    return items.filter(({ kind }) => kind !== 'text').length <= 1 && isBesideFile()
      ? joinConstantPath(items)
      : scope.evaluator.doubt(joinConstantPath(items));
  if (items.length !== 1 || !PASS_THROUGH_FUNCTIONS.test(name)) return UNKNOWN;
  if (name === 'String') return first.kind === 'text' ? concatenate([first.fragments]) : UNKNOWN;
  if (name !== 'freeze') return scope.evaluator.doubt(markIfTrimmed(first, name));
  return first.kind === 'members' || first.kind === 'list' ? { immutability: 'shallow', ...first } : first;
}

/**
 * Returns the contents of the Lua file that a call reads. The file name is the first string argument that ends in
 * `.lua`.
 */
function readFile(args: readonly Value[], scope: Scope): Value {
  const name = args.map(toConstantString).find((text) => text?.endsWith('.lua'));
  if (name === undefined) return UNKNOWN;
  const file = scope.evaluator.names.importFile(
    name.startsWith('.') ? name : `./${name}`,
    scope.sourceModule,
  );
  // Unlike an import, a read doesn't find a module such as take.lua.ts.
  return file.kind === 'text' ? file : UNKNOWN;
}

/** Joins the constant segments at the end of a path, such as `lua/take.lua` in `join(__dirname, 'lua', 'take.lua')`. */
function joinConstantPath(parts: readonly Value[]): Value {
  const texts = parts.map((part) => (part.kind === 'text' ? part.fragments : undefined));
  const known = texts.slice(0, texts.findLastIndex(Boolean) + 1);
  const names = known
    .slice(known.lastIndexOf(undefined) + 1)
    .flatMap((fragments) => (fragments ? [fragments] : []));
  return names.length === 0
    ? UNKNOWN
    : concatenate(names.map((name, i) => (i < names.length - 1 ? withSuffix(name, '/') : name)));
}
