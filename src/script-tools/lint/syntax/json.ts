/** Finds the values in a syntax tree that are decoded from JSON or encoded to it. */
import type { Call, Expression, Name, Variable } from './tree.ts';
import { calledName, memberName, type TreeIndex } from './tree-index.ts';
import type { AncestorNode } from './walk.ts';

export const isJsonDecodeCall = (e: Expression | undefined): boolean => calledName(e) === 'cjson.decode';

/** Returns the `job` in `job.parent.id`. */
function rootNameOf(e: Expression): Name | undefined {
  if (e.kind === 'index') return rootNameOf(e.object);
  return e.kind === 'name' ? e : undefined;
}

/** Returns the `id` in `job.parent.id`. */
export function lastFieldName(e: Expression | undefined): string | undefined {
  if (e?.kind === 'name') return e.name;
  return e?.kind === 'index' && e.key.kind === 'string' ? e.key.value : undefined;
}

/** Returns a variable's initialiser, if the variable is never reassigned. */
export const constantInitializer = (e: Expression | undefined): Expression | undefined =>
  e?.kind === 'name' && e.variable?.assignmentOffsets.length === 0 ? e.variable.initializer : undefined;

/**
 * Whether an expression is a field of decoded JSON, such as `job.id` after `local job = cjson.decode(text)`, or a
 * variable that holds one.
 */
export function isDecodedField(e: Expression | undefined, decoded?: ReadonlySet<unknown>): boolean {
  if (e?.kind === 'name') return isDecodedField(constantInitializer(e), decoded);
  if (e?.kind !== 'index') return false;
  if (e.object.kind === 'name' && decoded?.has(e.object.variable)) return true;
  const object = e.object.kind === 'name' ? constantInitializer(e.object) : e.object;
  return isJsonDecodeCall(object) || isDecodedField(object, decoded);
}

/**
 * Finds the variables that hold decoded JSON, including results of `pcall(cjson.decode, text)` and of the script's own
 * decoding functions.
 */
export function decodedVariables(tree: TreeIndex): ReadonlySet<unknown> {
  const [decoded, decoders] = [new Set<unknown>(), new Set<unknown>()];
  const isJson = (e: Expression | undefined): boolean =>
    isJsonDecodeCall(e) ||
    (e?.kind === 'name' && decoded.has(e.variable)) ||
    (e?.kind === 'call' && e.callee.kind === 'name' && decoders.has(e.callee.variable));
  for (const node of tree.nodes) {
    if (node.kind !== 'local' && node.kind !== 'return') continue;
    const [value] = node.values;
    const isCaught = calledName(value) === 'pcall' && memberName((value as Call).args[0]) === 'cjson.decode';
    if (!isCaught && !isJson(value)) continue;
    if (node.kind === 'local') {
      const variable = node.variables[isCaught ? 1 : 0];
      if (variable?.assignmentOffsets.length === 0) decoded.add(variable);
    } else {
      const around = tree.enclosingFunction(node);
      if (around !== undefined && 'variable' in around) decoders.add(around.variable);
    }
  }
  return decoded;
}

/** The maximum number of nested tables to follow on the way to `cjson.encode`. */
const MAX_TABLE_DEPTH = 3;

/** Whether a value is passed to `cjson.encode`, directly or inside a table. */
export function isJsonEncoded(e: Expression, tree: TreeIndex, depth = 0): boolean {
  let inner: unknown = e;
  for (const around of tree.ancestorsOf(e)) {
    if (calledName(around) === 'cjson.encode') return true;
    const holder = containingVariable(inner, around);
    if (holder !== undefined)
      return (
        depth < MAX_TABLE_DEPTH && tree.usesOf(holder).some((name) => isJsonEncoded(name, tree, depth + 1))
      );
    const isTable =
      around.kind === 'table' || around.kind === 'group' || (around.kind === undefined && 'value' in around);
    if (!isTable) return false;
    inner = around;
  }
  return false;
}

/**
 * Returns the variable that a value is stored in: `result` in `local result = { list = list }` or `result.list = list`.
 */
function containingVariable(value: unknown, around: AncestorNode): Variable | undefined {
  if (around.kind === 'local') return around.variables.find(({ initializer }) => initializer === value);
  if (around.kind !== 'assignment') return undefined;
  const target = around.targets[around.values.indexOf(value as Expression)];
  return target?.kind === 'index' ? rootNameOf(target)?.variable : undefined;
}
