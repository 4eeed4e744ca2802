/** Reports library members that don't exist in Redis, such as `table.unpack` and `cjson.empty_array`. */
import { errorRule } from '../diagnostic/rule.ts';
import { reportUnverified } from '../diagnostic/unverified.ts';
import { memberOf, namesIn } from '../sandbox/globals.ts';
import { adviceForUnknownName } from '../sandbox/replacement.ts';
import { constantInitializer } from '../syntax/json.ts';
import { isRequest } from '../syntax/request.ts';
import { type Expression, spanOf } from '../syntax/tree.ts';
import { calledName, memberName, type TreeIndex } from '../syntax/tree-index.ts';
import type { AncestorNode } from '../syntax/walk.ts';
import type { AnalysisSettings } from '../value/frame.ts';

export const UNKNOWN_FUNCTION = errorRule(
  'a library function or constant that does not exist, such as `table.unpack`',
);

export function reportUnknownFunction(
  path: string,
  e: Expression,
  { globals, isLibrary, report, target }: AnalysisSettings,
): void {
  const owner = path.slice(0, path.lastIndexOf('.'));
  const table = memberOf(globals, owner, '')?.table;
  const known = table?.kind === 'library' ? namesIn(table.members).map((each) => `${owner}.${each}`) : [];
  const text = `${path} does not exist in Redis scripts`;
  const { messageSuffix, details } = adviceForUnknownName(
    path,
    known,
    e.kind === 'index' ? spanOf(e) : undefined,
  );
  if (known.includes(path))
    report(
      'unknown-function',
      e.at,
      `${path} is not available while a library loads; use it inside a registered function`,
    );
  else if (path === 'redis.register_function' && isLibrary)
    report('unknown-function', e.at, `${path} is only available while a library loads`);
  else if (owner === 'redis' && target?.knowledge === 'none')
    reportUnverified(path, { at: e.at, target }, report);
  else report('unknown-function', e.at, text + messageSuffix, details);
}

/** Members that only exist on Valkey, or only while a library loads. */
const SOMETIMES_PRESENT_MEMBERS: ReadonlySet<string> = new Set(
  ['SERVER_NAME', 'VALKEY_VERSION', 'VALKEY_VERSION_NUM', 'register_function'].map((name) => `redis.${name}`),
);
/** Functions through which a script finds out whether a member exists. */
const PROBING_FUNCTIONS: ReadonlySet<string> = new Set([
  'type',
  'tostring',
  'pcall',
  'xpcall',
  'assert',
  'rawequal',
]);

/**
 * Reports a missing member that the script stores, returns or passes on. Reading it raises no error, so a field silently
 * becomes nil. If the script tests for the member anywhere, as in `table.unpack or unpack`, none of its reads is reported.
 * A script that checks the version of Lua or of the server is assumed to have a fallback.
 */
export function checkMissingMemberReads(
  reads: ReadonlyMap<Expression, string>,
  tree: TreeIndex,
  settings: AnalysisSettings,
): void {
  if (tree.nodes.some(readsVersion)) return;
  const uses = [...reads].flatMap(([read, path]) => {
    const alias = tree.variableInitializedBy(read);
    const places = alias === undefined ? [read] : tree.usesOf(alias);
    return places.map((place) => ({ read, path, use: classifyUse(place, tree) }));
  });
  const guarded = new Set(uses.filter(({ use }) => use === 'tested').map(({ path }) => path));
  for (const { read, path, use } of uses)
    if (use === 'passed on' && !guarded.has(path) && !SOMETIMES_PRESENT_MEMBERS.has(path))
      if (!isTestedIndirectly(read, path, tree)) reportUnknownFunction(path, read, settings);
}

const keyOf = (node: AncestorNode | undefined): string | undefined =>
  node?.kind === 'index' && node.key.kind === 'string' ? node.key.value : undefined;

const readsVersion = (node: AncestorNode): boolean =>
  node.kind === 'name'
    ? node.name === '_VERSION'
    : /^(?:REDIS|VALKEY)_VERSION|^SERVER_NAME$/.test(keyOf(node) ?? '');

/** Whether the script looks the member up with `rawget`, or stores it in a field that it then tests. */
function isTestedIndirectly(read: Expression, path: string, tree: TreeIndex): boolean {
  const parent = tree.parentOf(read);
  const field =
    parent?.kind === 'assignment'
      ? keyOf(parent.targets[parent.values.indexOf(read)])
      : tree.fieldNameFor(read);
  tree.budget.spend(tree.nodes.length);
  return tree.nodes.some((node) => {
    if (node.kind === 'string')
      return path.endsWith(`.${node.value}`) && calledName(tree.parentOf(node)) === 'rawget';
    const isLaterRead =
      node.kind === 'index' && field !== undefined && keyOf(node) === field && node.at > read.at;
    return isLaterRead && tree.parentOf(node)?.kind !== 'assignment' && classifyUse(node, tree) === 'tested';
  });
}

const isBuiltinName = (e: Expression): boolean =>
  e.kind === 'name' ? e.variable === undefined : memberName(e) !== undefined;

/** `other` is a use that is harmless, or that fails and is reported where it does, such as a call or arithmetic. */
function classifyUse(e: Expression, tree: TreeIndex): 'tested' | 'passed on' | 'other' {
  const parent = tree.parentOf(e);
  if (parent === undefined) return 'other';
  if ('condition' in parent) return 'tested';
  switch (parent.kind) {
    case 'unary':
      return parent.operator === 'not' ? 'tested' : 'other';
    case 'binary': {
      const comparesWithNil = parent.left.kind === 'nil' || parent.right.kind === 'nil';
      if (parent.operator !== 'and' && parent.operator !== 'or') return comparesWithNil ? 'tested' : 'other';
      if (spanOf(e).start < parent.at) return 'tested';
      // `unpack or table.unpack` picks the one that exists, but `#list > 0 and list or cjson.empty_array` needs the member.
      const isFallback =
        parent.operator === 'or' && isBuiltinName(constantInitializer(parent.left) ?? parent.left);
      return isFallback ? 'tested' : classifyUse(parent, tree);
    }
    case 'call':
      if (!('callee' in parent) || spanOf(e).start < spanOf(parent.callee).end || isRequest(parent))
        return 'other';
      // The script's own function may test its parameter.
      if (calledName(parent) === undefined) return 'other';
      return PROBING_FUNCTIONS.has(calledName(parent) ?? '') ? 'tested' : 'passed on';
    case 'assignment':
      if (parent.targets.includes(e)) return 'tested';
      return parent.targets[parent.values.indexOf(e)]?.kind === 'index' ? 'passed on' : 'other';
    case 'return':
      return tree.enclosingFunction(e) === undefined ? 'passed on' : 'other';
    default:
      return parent.kind === undefined && 'value' in parent ? 'passed on' : 'other';
  }
}
