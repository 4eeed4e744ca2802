/**
 * Finds arrays that a script builds or passes to its own functions, and that may still be empty where they are used.
 */
import { constantInitializer, isJsonDecodeCall, isJsonEncoded } from './json.ts';
import {
  ARRAY_REPLY_COMMANDS,
  COUNTING_COMMANDS,
  isRequest,
  isSameExpression,
  type Request,
  requestIn,
  textOf,
} from './request.ts';
import type { Expression, Name, Variable } from './tree.ts';
import { calledName, isCallOfLocalFunction, type TreeIndex } from './tree-index.ts';
import { type AncestorNode, walk } from './walk.ts';

/** The risky uses of an array that may be empty, for example because only a loop or a condition adds elements to it. */
export interface PossiblyEmptyArray {
  /** The first place where the array is encoded as JSON. */
  readonly firstEncodeSite: Name | undefined;
  /** The places where the array is unpacked without a length check. */
  readonly unguardedUnpackSites: readonly Name[];
}

export function findPossiblyEmptyArrays(tree: TreeIndex): readonly PossiblyEmptyArray[] {
  const lists: PossiblyEmptyArray[] = [];
  for (const variable of tree.variables) {
    if (variable.kind === 'parameter')
      lists.push({ firstEncodeSite: undefined, unguardedUnpackSites: findParameterUnpacks(variable, tree) });
    else if (isRequest(variable.initializer))
      lists.push({ firstEncodeSite: undefined, unguardedUnpackSites: findReplyUnpacks(variable, tree) });
    if (!isEmptyTable(variable.initializer)) continue;
    const roles = tree.usesOf(variable).map((name) => ({ name, ...classifyArrayUse(name, tree) }));
    const added = roles.filter(({ role }) => role === 'added');
    if (added.length === 0 || roles.some(({ role }) => role === 'unknown')) continue;
    const isFiltered = (used: Name): boolean =>
      added.every(({ name }) => ancestorsNotShared(name, used, tree).some(isFilteringIf));
    // Assume that the array isn't empty if it is used inside an `if` that doesn't also contain the code that fills it.
    // Such an `if` often tests a flag, or the length of another array that is filled at the same time.
    const isFlagged = (used: Name): boolean =>
      added.every(({ name }) => ancestorsNotShared(used, name, tree).some(({ kind }) => kind === 'if'));
    const isSafe = (used: Name): boolean =>
      hasNonEmptyGuard(used, isFiltered(used), tree) ||
      isFlagged(used) ||
      (!isFiltered(used) &&
        added.some(({ name }) =>
          ancestorsNotShared(name, used, tree).some((loop) => isLoopSourceChecked(loop, tree)),
        ));
    const mayBeEmpty = roles.filter(
      ({ name: used, role }) =>
        (role === 'encoded' || (role === 'unpacked' && !isSafe(used))) &&
        added.every(({ name }) => mayBeSkipped(ancestorsNotShared(name, used, tree), role)),
    );
    lists.push({
      firstEncodeSite: mayBeEmpty.find(({ role }) => role === 'encoded')?.name,
      unguardedUnpackSites: mayBeEmpty.filter(({ role }) => role === 'unpacked').map(({ name }) => name),
    });
  }
  return lists;
}

/**
 * Returns the places where a function calls `unpack` on a parameter that may be an empty array. That is the case if a
 * caller passes decoded JSON or an array reply, and neither the caller nor the function checks its length.
 */
function findParameterUnpacks(parameter: Variable, tree: TreeIndex): readonly Name[] {
  const names = tree.usesOf(parameter);
  const unpacked = names.filter(
    (name) => classifyArrayUse(name, tree).role === 'unpacked' && !hasNonEmptyGuard(name, false, tree),
  );
  const isOnlyRead = (name: Name): boolean => /^(?:read|unpacked)$/.test(classifyArrayUse(name, tree).role);
  const mayBeEmpty = (arg: Expression | undefined): boolean => {
    if (arg?.kind !== 'name') return mayBeEmptyArray(arg, tree);
    const others = arg.variable === undefined ? [] : tree.usesOf(arg.variable).filter((name) => name !== arg);
    return (
      mayBeEmptyArray(constantInitializer(arg), tree) &&
      others.every(isOnlyRead) &&
      !hasNonEmptyGuard(arg, false, tree)
    );
  };
  if (unpacked.length === 0 || !names.every(isOnlyRead)) return [];
  const calls = tree.callsOfEnclosingFunction(unpacked[0]);
  return calls.some(({ call, parameters }) => mayBeEmpty(call.args[parameters.indexOf(parameter)]))
    ? unpacked
    : [];
}

/**
 * Finds `unpack` calls on array replies that may be empty. It covers two cases that the value analysis misses: replies
 * from `redis.pcall`, and replies whose length is only used in a sum.
 */
function findReplyUnpacks(variable: Variable, tree: TreeIndex): readonly Name[] {
  const names = tree.usesOf(variable);
  const unpacked = names.filter((name) => calledName(tree.parentOf(name)) === 'unpack');
  const isOpen = unpacked.length > 0 && mayBeEmptyArray(variable.initializer, tree);
  if (!isOpen || !names.every((name) => /^(?:read|unpacked)$/.test(classifyArrayUse(name, tree).role)))
    return [];
  return unpacked.filter(
    (name) => classifyArrayUse(name, tree).role === 'unpacked' && !hasNonEmptyGuard(name, false, tree),
  );
}

/**
 * Whether an expression may be an empty array: decoded JSON, or the elements of a key whose size the script never
 * checks.
 */
function mayBeEmptyArray(e: Expression | undefined, tree: TreeIndex): boolean {
  const request = requestIn(e);
  if (request === undefined) return isJsonDecodeCall(e);
  const counts = (other: Request | undefined): boolean =>
    other !== undefined &&
    COUNTING_COMMANDS.test(other.name) &&
    isSameExpression(other.args[0], request.args[0]);
  return (
    (ARRAY_REPLY_COMMANDS.test(request.name) || request.name === 'keys') &&
    !tree.nodes.map(requestIn).some(counts)
  );
}

const isEmptyTable = (e: Expression | undefined): boolean => e?.kind === 'table' && e.items.length === 0;

/**
 * Whether a node is an `if` inside a loop that may filter out every element. A modulo test such as `i % 2 == 1` doesn't
 * count.
 */
function isFilteringIf(part: AncestorNode): boolean {
  const condition = part.kind === 'if' ? part.clauses[0]?.condition : undefined;
  const left = condition?.kind === 'binary' ? condition.left : undefined;
  return condition !== undefined && !(left?.kind === 'binary' && left.operator === '%');
}

type ArrayUseKind = 'added' | 'encoded' | 'unpacked' | 'read' | 'unknown';

/**
 * Classifies one use of an array. A use that may be a test for emptiness is `unknown`, which exempts the array from the
 * `empty-list` and `empty-object` rules.
 */
function classifyArrayUse(name: Name, tree: TreeIndex): { readonly role: ArrayUseKind } {
  const around = tree.parentOf(name);
  if (around === undefined) return { role: 'unknown' };
  const called = calledName(around);
  if (called === 'table.insert') return { role: 'added' };
  if (called === 'unpack' && around.kind === 'call')
    return { role: 'args' in around && around.args.length === 1 ? 'unpacked' : 'read' };
  // A helper function may append to the array.
  if (isCallOfLocalFunction(around)) return { role: 'added' };
  if (around.kind === 'return' || /^(?:ipairs|table\.(?:sort|concat))$/.test(called ?? ''))
    return { role: 'read' };
  if (around.kind === 'assignment' && around.targets.includes(name)) {
    const value = around.values[around.targets.indexOf(name)];
    return {
      role: isEmptyTable(value) ? 'read' : isEmptyTable(constantInitializer(value)) ? 'added' : 'unknown',
    };
  }
  if (around.kind === 'unary' && around.operator === '#')
    return { role: mayTestForEmpty(around, tree) ? 'unknown' : 'read' };
  if (around.kind === 'index' && around.object === name) {
    const outer = tree.parentOf(around);
    if (outer?.kind === 'assignment' && outer.targets.includes(around))
      return { role: isArrayIndex(around.key) ? 'added' : 'unknown' };
    // Reading `list[1]` may be a test for emptiness, unless it is compared with a string.
    const isText = outer?.kind === 'binary' && outer.right.kind === 'string';
    return { role: textOf(around.key) === '1' && !isText ? 'unknown' : 'read' };
  }
  // The array is an item of a returned table.
  if (
    tree.parentOf(tree.parentOf(around))?.kind === 'return' &&
    'value' in around &&
    around.kind === undefined
  )
    return { role: 'read' };
  return { role: isJsonEncoded(name, tree) ? 'encoded' : 'unknown' };
}

/**
 * If a script compares an array's length with a number at least this large, the linter assumes that it is testing for a
 * full batch, not for an empty array.
 */
const MIN_BATCH_LIMIT = 10;

/**
 * Whether a use of `#list`, directly or through a variable, may be a test for emptiness. It isn't one if the length is
 * used as an index or a loop bound, is compared with a batch size, or appears in `total + #list`, `limit - #list` or
 * `#list > limit`.
 */
function mayTestForEmpty(length: Expression, tree: TreeIndex): boolean {
  const around = tree.parentOf(length);
  const variable = tree.variableInitializedBy(length);
  if (variable !== undefined) return tree.usesOf(variable).some((name) => mayTestForEmpty(name, tree));
  if (around?.kind === 'assignment') return !around.targets.includes(length);
  if (around?.kind !== 'binary') return !/^(?:index|numbers|return|call)$/.test(around?.kind ?? '');
  const isLeft = around.left === length;
  const isWithUnknown = textOf(isLeft ? around.right : around.left) === undefined;
  if (isWithUnknown && (isLeft ? /^[+>]$/ : /^[-+]$/).test(around.operator)) return false;
  return /^[-+]$/.test(around.operator)
    ? mayTestForEmpty(around, tree)
    : !(Number(textOf(around.right)) >= MIN_BATCH_LIMIT);
}

/** Whether a table key is an array index, such as `#list + 1` or a loop counter. */
function isArrayIndex(key: Expression): boolean {
  return (
    (key.kind === 'binary' && key.operator === '+') ||
    (key.kind === 'name' && key.variable?.isLoopCounter === true)
  );
}

/**
 * Whether the code inside these enclosing nodes may be skipped, because one of them is a condition or a loop that may
 * run zero times. When checking an `unpack` call, a loop over KEYS or ARGV is assumed to run at least once.
 */
function mayBeSkipped(parts: readonly AncestorNode[], role: ArrayUseKind): boolean {
  for (const around of parts) {
    if (around.kind === 'if' || around.kind === 'while') return true;
    if (around.kind === 'each' || around.kind === 'numbers')
      return role === 'encoded' || !around.values.some(isFromArgumentsOrLiteral);
  }
  return false;
}

/** Whether a loop copies from KEYS or ARGV, or iterates over something whose size the script has already checked. */
function isLoopSourceChecked(loop: AncestorNode, tree: TreeIndex): boolean {
  if (loop.kind !== 'each' && loop.kind !== 'numbers') return false;
  const isCompared = (name: Name): boolean => {
    const parent = tree.parentOf(name);
    const comparison = parent?.kind === 'unary' && parent.operator === '#' ? tree.parentOf(parent) : parent;
    return (
      name.at < loop.at &&
      comparison?.kind === 'binary' &&
      /^(?:[=~]=|[<>]=?)$/.test(comparison.operator) &&
      /^[01]$/.test(textOf(comparison.right) ?? '')
    );
  };
  let isChecked = false;
  walk(loop.values, (node) => {
    isChecked ||=
      node.kind === 'name' && node.variable !== undefined && tree.usesOf(node.variable).some(isCompared);
  });
  walk(loop.block, (node) => {
    isChecked ||=
      node.kind === 'index' &&
      node.object.kind === 'name' &&
      /^(?:KEYS|ARGV)$/.test(node.object.name) &&
      node.key.kind !== 'number';
  });
  return isChecked;
}

/** Returns the nodes that enclose `part` but not `other`, innermost first. */
function ancestorsNotShared(part: Name, other: Name, tree: TreeIndex): readonly AncestorNode[] {
  const shared = new Set(tree.ancestorsOf(other));
  return [...tree.ancestorsOf(part)].filter((around) => !shared.has(around));
}

/**
 * Whether an enclosing condition or loop checks that the array `part` isn't empty. A check on the length of a different
 * array is accepted too, because `part` may be built from that array; but it isn't accepted if the elements are
 * filtered on the way (`isFiltered`). An upper limit such as `#list < 100` is never accepted.
 */
function hasNonEmptyGuard(part: Name, isFiltered: boolean, tree: TreeIndex): boolean {
  for (const around of tree.ancestorsOf(part)) {
    if (around.kind === 'repeat' || !('condition' in around || around.kind === 'numbers')) continue;
    let isMeasured = false;
    walk('condition' in around ? around.condition : around.values, (node, outer) => {
      const isLimit = outer?.kind === 'binary' && outer.operator.startsWith('<') && outer.left === node;
      const length = node.kind === 'name' ? node.variable?.initializer : node;
      const list =
        length?.kind === 'unary' && length.operator === '#' && !isLimit ? length.operand : undefined;
      isMeasured ||=
        (list !== undefined && (!isFiltered || isSameExpression(list, part))) ||
        /^(?:next|table\.getn)$/.test(calledName(node) ?? '');
    });
    if (isMeasured) return true;
  }
  return false;
}

/** Whether a value derives from KEYS, ARGV or a table constructor. */
function isFromArgumentsOrLiteral(e: Expression | undefined): boolean {
  switch (e?.kind) {
    case 'table':
      return true;
    case 'name':
      return e.variable === undefined
        ? /^(?:KEYS|ARGV)$/.test(e.name)
        : isFromArgumentsOrLiteral(e.variable.initializer);
    case 'call':
      return e.args.some(isFromArgumentsOrLiteral) && !isRequest(e);
    case 'unary':
      return isFromArgumentsOrLiteral(e.operand);
    case 'binary':
      return isFromArgumentsOrLiteral(e.left) || isFromArgumentsOrLiteral(e.right);
    default:
      return false;
  }
}
