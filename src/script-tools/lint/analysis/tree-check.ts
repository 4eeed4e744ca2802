/** Runs the rules that only need the syntax tree, and not the inferred values of variables. */

import { commandTable } from '../../../embedded/commands/table.ts';
import type { Report, RuleName } from '../diagnostic/rule.ts';
import { checkEmptyList } from '../rule/empty-list.ts';
import { checkEmptyObject } from '../rule/empty-object.ts';
import { checkEmptyRange } from '../rule/empty-range.ts';
import { checkFlatListLoops } from '../rule/flat-list-loop.ts';
import { checkIdAsNumber } from '../rule/id-as-number.ts';
import { checkJsonNull } from '../rule/json-null.ts';
import { checkLostError } from '../rule/lost-error.ts';
import { checkLostExpiry } from '../rule/lost-expiry.ts';
import { type CallSite, checkMissingArguments } from '../rule/missing-argument.ts';
import { checkNoExpiry, KEY_RESETTING_COMMANDS } from '../rule/no-expiry.ts';
import { checkOneReply } from '../rule/one-reply.ts';
import { checkPersistentKey } from '../rule/persistent-key.ts';
import { checkSlowCommand } from '../rule/slow-command.ts';
import { checkTimestampMember } from '../rule/timestamp-member.ts';
import { reportRedisCallArgumentType } from '../rule/type-error.ts';
import { checkUnknownEscapes, type ScriptText } from '../rule/unknown-escape.ts';
import { checkUnpaddedTime } from '../rule/unpadded-time.ts';
import { checkUnusedResult } from '../rule/unused-result.ts';
import { checkValueInKeys } from '../rule/value-in-keys.ts';
import { FIRST_ARGUMENT_TYPES } from '../sandbox/argument-type.ts';
import { constantInitializer } from '../syntax/json.ts';
import { findPossiblyEmptyArrays } from '../syntax/possibly-empty-array.ts';
import { areDifferentKeys, isRequest, type Request, requestIn } from '../syntax/request.ts';
import type { Call, Expression, Name, Variable } from '../syntax/tree.ts';
import { calledName, type TreeIndex } from '../syntax/tree-index.ts';
import type { AncestorNode } from '../syntax/walk.ts';

/** The maximum number of variables and calls to follow when tracing a command name back to a constant. */
const MAX_TRACE_DEPTH = 6;

interface TreeOptions extends ScriptText {
  /** Whether a rule is enabled. The checks of optional rules don't run at all when they are off, to save time. */
  readonly isRuleEnabled: (rule: RuleName) => boolean;
  readonly callSites: readonly CallSite[];
  /** The source file that contains the script, or an empty string. */
  readonly hostText: string;
}

export function checkTree(tree: TreeIndex, report: Report, options: TreeOptions): void {
  const { isRuleEnabled, callSites, text, hostText } = options;
  const calls: Call[] = [];
  for (const node of tree.nodes) {
    if (node.kind === 'local') checkOneReply(node.variables, node.values, report);
    else if (node.kind === 'assignment') checkOneReply(node.targets, node.values, report);
    else if (node.kind === 'call' && 'call' in node) checkUnusedResult(node, report);
    else if (node.kind === 'call' && 'callee' in node) calls.push(node);
  }
  const requestCalls = calls.filter(isRequest);
  const requests = requestCalls.map(requestIn);
  const constant = requests.filter((request) => request !== undefined);
  for (const request of constant) {
    checkEmptyRange(request, report);
    checkSlowCommand(request, report);
  }
  const run = (rules: readonly RuleName[], check: () => void): void => {
    const enabled = rules.filter(isRuleEnabled);
    if (enabled.length > 0) tree.budget.run(enabled.join(', '), check);
  };
  run(['type-error'], () => {
    for (const request of constant) checkTableArguments(request, tree, report);
    checkUsedAsTables(calls, tree, report);
  });
  run(['id-as-number'], () => checkIdAsNumber(calls, tree, report));
  run(['lost-error'], () => checkLostError(calls, tree, report));
  run(['unpadded-time'], () => {
    if (constant.some(({ name }) => name === 'time')) checkUnpaddedTime(tree, report);
  });
  run(['timestamp-member'], () => checkTimestampMember(constant, { tree, texts: [text, hostText] }, report));
  run(['unknown-escape'], () => checkUnknownEscapes(tree, options, report));
  run(['flat-list-loop'], () => checkFlatListLoops(tree, report));
  run(['json-null'], () => checkJsonNull(tree, report));
  if (callSites.length > 0) run(['missing-argument'], () => checkMissingArguments(callSites, tree, report));
  run(['value-in-keys'], () => checkValueInKeys(constant, tree, report));
  run(['empty-object', 'empty-list'], () => {
    const lists = findPossiblyEmptyArrays(tree);
    checkEmptyObject(lists, report);
    checkEmptyList(lists, tree, report);
  });
  run(['no-expiry', 'lost-expiry', 'persistent-key'], () => {
    const known = findRequestsOnKnownKeys(requestCalls, tree);
    checkNoExpiry(known, tree, report);
    checkLostExpiry(known, tree, report);
    if (isRuleEnabled('persistent-key')) checkPersistentKey(known, tree, report);
  });
}

function findRequestsOnKnownKeys(requestCalls: readonly Call[], tree: TreeIndex): readonly Request[] {
  const requests = requestCalls.map(requestIn);
  // A command that we can't identify, perhaps a misspelt EXPIRE, may set a TTL on its key, so the TTL rules skip that
  // key.
  const isUnknown = (name: string): boolean => commandTable.get(name) === undefined;
  const unknown = requestCalls.filter(({ args }, i) => {
    const request = requests[i];
    return request
      ? isUnknown(request.name)
      : possibleCommands(args[0], tree).some((name) => isUnknown(name) || KEY_RESETTING_COMMANDS.test(name));
  });
  tree.budget.spend(requests.length * unknown.length);
  return requests
    .filter((request) => request !== undefined)
    .filter(({ args }) => unknown.every((other) => areDifferentKeys(args[0], other.args[1])));
}

/** Returns the commands that a non-constant command name may evaluate to. An empty string stands for an unknown one. */
function possibleCommands(
  e: Expression | undefined,
  tree: TreeIndex,
  steps = MAX_TRACE_DEPTH,
): readonly string[] {
  const ofAll = (all: readonly (Expression | undefined)[]): readonly string[] =>
    all.length === 0 || steps === 0 ? [''] : all.flatMap((each) => possibleCommands(each, tree, steps - 1));
  if (e?.kind === 'string') return [e.value.toLowerCase()];
  // Follow the operands of `and` and `or`, as in `isLifo and 'RPUSH' or 'LPUSH'`.
  if (e?.kind === 'binary' && e.operator === 'or') return ofAll([e.left, e.right]);
  if (e?.kind === 'binary' && e.operator === 'and') return ofAll([e.right]);
  const variable = e?.kind === 'name' && e.variable?.assignmentOffsets.length === 0 ? e.variable : undefined;
  if (variable?.kind === 'parameter')
    return ofAll(
      tree.callsOfEnclosingFunction(e).map(({ call, parameters }) => call.args[parameters.indexOf(variable)]),
    );
  // If a table is unpacked, its first item is the command name, as in `redis.call(unpack(words))` after `local words =
  // { 'XADD', key }`.
  const list = calledName(e) === 'unpack' ? constantInitializer((e as Call).args[0]) : undefined;
  return ofAll(list?.kind === 'table' ? [list.items[0]?.value] : variable ? [variable.initializer] : []);
}

/**
 * Reports a command argument that is a variable which only ever holds tables. The value analysis misses this if a loop
 * reassigns the variable, as in `batch = {}` after each batch is sent.
 */
function checkTableArguments({ args }: Request, tree: TreeIndex, report: Report): void {
  for (const arg of args) {
    const variable = arg.kind === 'name' ? arg.variable : undefined;
    if (variable?.initializer?.kind !== 'table') continue;
    const tables = tree.valuesOf(variable).filter(({ kind }) => kind === 'table');
    if (tables.length > variable.assignmentOffsets.length)
      reportRedisCallArgumentType('table', arg.at, report);
  }
}

/**
 * Reports a value that one block passes both to a table function, such as `unpack`, and to a command. Whatever its type
 * is, one of the two calls fails.
 */
function checkUsedAsTables(calls: readonly Call[], tree: TreeIndex, report: Report): void {
  // Only compare two uses of a variable if they are in the same block, or under the same `and` or `or`. Otherwise a
  // type check may guard one of them.
  const placeOf = (name: Name): AncestorNode | undefined =>
    [...tree.ancestorsOf(name)].find((around) => 'statements' in around || around.kind === 'binary');
  const tables = new Map<Variable, Name[]>();
  for (const call of calls) {
    const [name] = call.args;
    if (name?.kind !== 'name' || name.variable?.assignmentOffsets.length !== 0) continue;
    if (FIRST_ARGUMENT_TYPES.get(calledName(call) ?? '') === 'table')
      tables.set(name.variable, [...(tables.get(name.variable) ?? []), name]);
  }
  for (const [variable, names] of tables)
    for (const arg of tree.usesOf(variable)) {
      const place = isRequest(tree.parentOf(arg)) ? placeOf(arg) : undefined;
      if (place !== undefined && names.some((name) => placeOf(name) === place))
        reportRedisCallArgumentType('table', arg.at, report);
    }
}
