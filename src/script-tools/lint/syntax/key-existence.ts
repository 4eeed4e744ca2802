/** Determines whether the conditions that lead to a call prove that a key exists. */
import { enclosingBranches, isFactGuaranteedAt } from './branch.ts';
import { ARRAY_REPLY_COMMANDS, isSameExpression, requestIn, textOf } from './request.ts';
import type { Call, Expression } from './tree.ts';
import { calledName, type TreeIndex } from './tree-index.ts';
import type { AncestorNode } from './walk.ts';

export function isKeyKnownToExist(call: Call, key: Expression, tree: TreeIndex): boolean {
  // Comparing the reply for a missing key with `<` or `>` raises an error. So if an `if` starts with such a comparison,
  // the key exists in all of its branches.
  const isRead = (e: Expression): boolean =>
    READ_COMMANDS.test(sourceCommandOf(e, key)) &&
    !(e.kind === 'name' && e.variable?.assignmentOffsets.some((at) => at < e.at));
  const isOrdered = (e: Expression | undefined): boolean =>
    e?.kind === 'binary' && /^[<>]/.test(e.operator) && [e.left, e.right].some(isRead);
  return (
    isFactGuaranteedAt(call, (e) => outcomeImplyingExistence(e, key), tree) ||
    [...tree.ancestorsOf(call)].some((part) => iteratesOverKey(part, key)) ||
    enclosingBranches(call, tree).some(({ statement }) => isOrdered(statement.clauses[0]?.condition))
  );
}

/** Whether a node is a loop over the elements of the key. */
function iteratesOverKey(part: AncestorNode, key: Expression): boolean {
  const limit = part.kind === 'numbers' ? part.values[1] : undefined;
  const iterator = part.kind === 'each' ? part.values[0] : undefined;
  const list = limit?.kind === 'unary' ? limit.operand : iterator?.kind === 'call' && iterator.args[0];
  return list ? ARRAY_REPLY_COMMANDS.test(sourceCommandOf(list, key)) : false;
}

/** For a missing key, the commands in `READ_COMMANDS` return nothing, and those in `NUMERIC_REPLY_COMMANDS` return 0 or less. */
const READ_COMMANDS = /^(?:h?get|hmget|hgetall|getex|zscore|zrank|lindex)$/;
const NUMERIC_REPLY_COMMANDS =
  /^(?:h?exists|sismember|p?ttl|p?expire|[hlx]len|[sz]card|zcount|[szl]rem|hdel)$/;

/** Returns which result of a test (true or false) proves that the key exists, or undefined if neither does. */
function outcomeImplyingExistence(e: Expression, key: Expression): boolean | undefined {
  if (e.kind !== 'binary') return READ_COMMANDS.test(sourceCommandOf(e, key)) ? true : undefined;
  const { left, operator, right } = e;
  const isEquality = operator === '==' || operator === '~=';
  if (isEquality && [left, right].some((side) => READ_COMMANDS.test(sourceCommandOf(side, key))))
    return (operator === '==') !== (right.kind === 'false' || right.kind === 'nil');
  const value = unwrapExpression(left);
  const isDefault = value.kind === 'binary' && value.operator === 'or' && textOf(value.right) === '0';
  const command = sourceCommandOf(isDefault ? value.left : value, key);
  const limit = Number(textOf(right));
  if (!(NUMERIC_REPLY_COMMANDS.test(command) || READ_COMMANDS.test(command)) || Number.isNaN(limit))
    return undefined;
  const none = command.endsWith('ttl') ? -2 : 0;
  const outcomes: Partial<Record<string, boolean>> = {
    '==': none === limit,
    '~=': none !== limit,
    '<': none < limit,
    '<=': none <= limit,
    '>': none > limit,
    '>=': none >= limit,
  };
  return operator in outcomes ? !outcomes[operator] : undefined;
}

/**
 * If `e` is the reply of a command on `key`, or an element of that reply, returns the command's name. Otherwise returns
 * ''.
 */
function sourceCommandOf(e: Expression, key: Expression): string {
  const value = unwrapExpression(e);
  const request = requestIn(value.kind === 'index' ? unwrapExpression(value.object) : value);
  return request !== undefined && isSameExpression(request.args[0], key) ? request.name : '';
}

/** Looks through variables, parentheses and `tonumber` to the underlying expression. */
function unwrapExpression(e: Expression): Expression {
  if (e.kind === 'group') return unwrapExpression(e.inner);
  const inner =
    e.kind === 'name' ? e.variable?.initializer : calledName(e) === 'tonumber' && (e as Call).args[0];
  return inner ? unwrapExpression(inner) : e;
}
