/**
 * Finds keys that a script may leave without a TTL, for projects where every key should expire. A conditional EXPIRE,
 * as in `if count == 1`, is assumed to run when it is needed. A key that already exists is assumed to have a TTL.
 */
import { optionalRule, type Report } from '../diagnostic/rule.ts';
import { areMutuallyExclusive, enclosingBranches } from '../syntax/branch.ts';
import { isKeyKnownToExist } from '../syntax/key-existence.ts';
import { isSameExpression, type Request, resolveVariable, textOf } from '../syntax/request.ts';
import type { Call, Expression } from '../syntax/tree.ts';
import type { TreeIndex } from '../syntax/tree-index.ts';
import {
  describeExpireFix,
  hasOption,
  KEY_REMOVING_COMMANDS,
  needsExistingTtl,
  omitsTtlOnPurpose,
  setsTtl,
} from './lost-expiry.ts';

export const PERSISTENT_KEY = optionalRule(
  'a key that may be left without a TTL, such as after `INCR` or `HSET` without `EXPIRE`',
);

/** Commands that create their key if it is missing, and otherwise keep its TTL. */
const KEY_CREATING_COMMANDS =
  /^(?:[hz]?incr(?:by(?:float)?)?|decr(?:by)?|append|set(?:nx|range|bit)|msetnx|hm?set|hsetnx|[lr]push|(?:[szx]|pf|geo)add|pfmerge)$/;
/** Commands that may create their second key. */
const SECOND_KEY_CREATING_COMMANDS = /^(?:rpoplpush|[ls]move)$/;
/** Commands that leave their key without a TTL. */
const TTL_CLEARING_COMMANDS = /^(?:m?set|getset|persist|[sz](?:union|inter|diff|range)store)$/;

/**
 * One command applied to one key. A command inside a helper function also gets a `KeyOperation` for each call of that function,
 * with the key that the call passes.
 */
interface KeyOperation {
  readonly request: Request;
  readonly key: Expression;
  readonly call: Call;
}

/**
 * If a helper function leaves a key without a TTL, the rule checks whether its callers set one, up to this many levels
 * of callers.
 */
const MAX_CALLER_DEPTH = 3;

export function checkPersistentKey(requests: readonly Request[], treeIndex: TreeIndex, report: Report): void {
  const operations = requests.flatMap(keyOperationsOf);
  const expiriesAndDeletes = addCallerOperations(
    operations.filter(({ request }) => setsAnyTtl(request) || KEY_REMOVING_COMMANDS.test(request.name)),
    treeIndex,
  );
  const isLeft = (step: KeyOperation, depth: number): boolean => {
    treeIndex.budget.spend(expiriesAndDeletes.length);
    if (isExpiredOrDeleted(step, { expiriesAndDeletes, operations, treeIndex })) return false;
    const callers = depth < MAX_CALLER_DEPTH ? callerOperationsOf(step, treeIndex) : [];
    return callers.length === 0 || callers.some((caller) => isLeft(caller, depth + 1));
  };
  const reported: Expression[] = [];
  for (const step of operations) {
    const { request, key } = step;
    treeIndex.budget.spend(reported.length);
    if (!createsKey(request) || reported.some((other) => isSameKey(other, key)) || !isLeft(step, 0)) continue;
    reported.push(key);
    const advice =
      request.name === 'set' ? 'add EX or PX' : (describeExpireFix(key, requests) ?? 'call EXPIRE after it');
    report(
      'persistent-key',
      request.at,
      `${request.name.toUpperCase()} may leave this key without a TTL; ${advice}`,
    );
  }
}

function keyOperationsOf(request: Request): readonly KeyOperation[] {
  const { name, args, call } = request;
  const isKey = (position: number): boolean => {
    if (name === 'del' || name === 'unlink') return true;
    return name.startsWith('mset')
      ? position % 2 === 0
      : position === (SECOND_KEY_CREATING_COMMANDS.test(name) ? 1 : 0);
  };
  return args.filter((_, i) => isKey(i)).map((key) => ({ request, key, call }));
}

/** Whether a command sets a TTL. HEXPIRE counts, because a hash is deleted when its last field expires. */
const setsAnyTtl = (request: Request): boolean =>
  setsTtl(request) || (/^hp?expire(?:at)?$/.test(request.name) && !needsExistingTtl(request));

/** Whether a command that sets a TTL also creates its key. */
const isCreatingSet = (request: Request): boolean =>
  /^p?set/.test(request.name) && !(request.name === 'set' && hasOption(request, /^XX$/i));

function createsKey(request: Request): boolean {
  const { name, args } = request;
  const words = args.slice(1).map((arg) => textOf(arg)?.toUpperCase() ?? '');
  const firstOperand = words.find((word) => !/^(?:GT|LT|CH|INCR)$/.test(word));
  const needsKey = /^(?:[zx]|geo)add$/.test(name) && (firstOperand === 'XX' || firstOperand === 'NOMKSTREAM');
  return (
    (KEY_CREATING_COMMANDS.test(name) ||
      SECOND_KEY_CREATING_COMMANDS.test(name) ||
      TTL_CLEARING_COMMANDS.test(name)) &&
    !needsKey &&
    !setsAnyTtl(request)
  );
}

/** Whether two expressions are the same key. Variables with the same name in different functions are different keys. */
function isSameKey(a: Expression, b: Expression): boolean {
  const [left, right] = [resolveVariable(a), resolveVariable(b)];
  return left.kind === 'name' && right.kind === 'name'
    ? left.variable === right.variable
    : isSameExpression(a, b);
}

function addCallerOperations(
  steps: readonly KeyOperation[],
  tree: TreeIndex,
  depth = 0,
): readonly KeyOperation[] {
  if (depth === MAX_CALLER_DEPTH) return steps;
  const callers = steps.flatMap((step) => callerOperationsOf(step, tree));
  return [...steps, ...addCallerOperations(callers, tree, depth + 1)];
}

function callerOperationsOf({ request, key, call }: KeyOperation, tree: TreeIndex): readonly KeyOperation[] {
  const name = resolveVariable(key);
  return tree.callsOfEnclosingFunction(call).map(({ call: caller, parameters }) => {
    const position = parameters.findIndex((each) => name.kind === 'name' && each === name.variable);
    return { request, key: caller.args[position] ?? key, call: caller };
  });
}

interface ScriptOperations {
  readonly operations: readonly KeyOperation[];
  /** The commands in the script that set a TTL or delete a key. */
  readonly expiriesAndDeletes: readonly KeyOperation[];
  readonly treeIndex: TreeIndex;
}

/** Whether the function that writes a key also makes sure that the key expires or is deleted. */
function isExpiredOrDeleted(
  step: KeyOperation,
  { operations, expiriesAndDeletes, treeIndex }: ScriptOperations,
): boolean {
  const { request, key, call } = step;
  const own = treeIndex.enclosingFunction(call);
  const ofKey = expiriesAndDeletes.filter(
    (end) => mayBeSameKey(end.key, key) && treeIndex.enclosingFunction(end.call) === own,
  );
  if (ofKey.some((end) => runsAfter(end, step, treeIndex))) return true;
  const given = ofKey.filter((end) => setsAnyTtl(end.request));
  // EXPIRE has no effect on a key that doesn't exist yet.
  const isMade = (end: KeyOperation): boolean =>
    isCreatingSet(end.request) ||
    operations.some(
      (each) => createsKey(each.request) && isSameExpression(each.key, key) && isBefore(each, end, treeIndex),
    );
  if (given.some((end) => omitsTtlOnPurpose(end.request, request, treeIndex) && isMade(end))) return true;
  if (TTL_CLEARING_COMMANDS.test(request.name)) return false;
  // Don't report `if isNew then SET … EX … else INCR … end`, where another branch of the same `if` creates the key with
  // a TTL.
  const choice = enclosingBranches(call, treeIndex)[0]?.statement;
  const isInstead = (end: KeyOperation): boolean =>
    isCreatingSet(end.request) &&
    choice !== undefined &&
    enclosingBranches(end.call, treeIndex)[0]?.statement === choice;
  return (
    given.some((end) => isInstead(end) || (isBefore(end, step, treeIndex) && isMade(end))) ||
    isKeyKnownToExist(call, key, treeIndex)
  );
}

/**
 * Whether `ended`, a key that the script expires or deletes, may be the same as `key`. If `ended` depends on a loop
 * variable, it may be any key.
 */
function mayBeSameKey(ended: Expression, key: Expression): boolean {
  const e = resolveVariable(ended);
  const position = e.kind === 'index' ? e.key : e;
  return isSameExpression(ended, key) || (position.kind === 'name' && position.variable?.kind === 'loop');
}

const isBefore = (first: KeyOperation, second: KeyOperation, tree: TreeIndex): boolean =>
  first.call.at < second.call.at && !areMutuallyExclusive(first.call, second.call, tree);

/**
 * Whether the step `end`, which expires or deletes the key, runs after the step `write`. A DEL or SET only qualifies if
 * it is certain to run whenever `write` does.
 */
function runsAfter(end: KeyOperation, write: KeyOperation, tree: TreeIndex): boolean {
  if (!isBefore(write, end, tree)) return false;
  if (setsAnyTtl(end.request) && end.request.name !== 'set') return true;
  const around = [...tree.ancestorsOf(write.call)];
  return enclosingBranches(end.call, tree).every(({ block }) => around.includes(block));
}
