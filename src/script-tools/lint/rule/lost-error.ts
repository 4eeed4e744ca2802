/**
 * Finds errors from `pcall` and `redis.pcall` that are never checked, so the script continues as if the call had
 * succeeded.
 */
import { commandTable } from '../../../embedded/commands/table.ts';
import { mayWrite } from '../../../embedded/core/command/request.ts';
import { type Report, warningRule } from '../diagnostic/rule.ts';
import { isRequest, type Request, requestIn, textOf } from '../syntax/request.ts';
import type { Call, Expression, Variable } from '../syntax/tree.ts';
import { calledName, type TreeIndex } from '../syntax/tree-index.ts';

export const LOST_ERROR = warningRule('an error from `pcall` or `redis.pcall` that is never checked');

/**
 * Commands whose errors are safe to ignore. All except XGROUP work on keys of any type, so they can't fail with
 * WRONGTYPE. XGROUP's usual error only means that the group already exists.
 */
const IGNORABLE_ERROR_COMMANDS =
  /^(?:del|unlink|exists|touch|type|p?ttl|p?expire(?:at)?|persist|publish|time|scan|dbsize|xgroup)$/;
/** Functions that would treat an error table as a normal value, or fail on it. */
const ERROR_UNAWARE_FUNCTIONS =
  /^(?:tonumber|ipairs|pairs|unpack|next|table\.(?:concat|getn)|math\.\w+|(?:redis|server)\.p?call)$/;

export function checkLostError(calls: readonly Call[], tree: TreeIndex, report: Report): void {
  for (const call of calls) {
    const name = calledName(call);
    if (name === 'pcall') checkPcall(call, tree, report);
    else if (/\.pcall$/.test(name ?? '') && isRequest(call) && !isErrorIgnorable(requestIn(call)))
      checkRedisPcall(call, tree, report);
  }
}

/**
 * Whether a command's error is safe to ignore. EXPIRE only qualifies if its TTL is a constant, because a computed TTL
 * may not be an integer. EXPIRE would then fail, and the key would never expire.
 */
function isErrorIgnorable(request: Request | undefined): boolean {
  if (request === undefined) return true;
  return (
    IGNORABLE_ERROR_COMMANDS.test(request.name) &&
    (!request.name.includes('expire') || textOf(request.args[1]) !== undefined)
  );
}

function checkRedisPcall(call: Call, tree: TreeIndex, report: Report): void {
  const command = commandTable.get(requestIn(call)?.name ?? '');
  const isWrite = command !== undefined && mayWrite(command);
  const isBlind = (e: Expression): boolean => treatsErrorAsValue(e, { tree, isWrite });
  const variable = tree.constantInitializedBy(call);
  const names = variable === undefined ? [] : tree.usesOf(variable);
  const isLost = variable === undefined ? isBlind(call) : names.length > 0 && names.every(isBlind);
  if (isLost)
    report(
      'lost-error',
      call.at,
      'an error from this command is silently ignored; use redis.call, or check the err field of the reply',
      { cause: 'redis.pcall' },
    );
}

/** Reports `local ok, result = pcall(…)` if `result` is used but `ok` is not. */
function checkPcall(call: Call, tree: TreeIndex, report: Report): void {
  const [callee, command] = call.args;
  const isSafe = command?.kind === 'string' && IGNORABLE_ERROR_COMMANDS.test(command.value.toLowerCase());
  const around = tree.parentOf(call);
  if (callee === undefined || isSafe || around === undefined) return;
  // A bare `pcall(…)` statement is how a script ignores an error on purpose.
  if (around.kind !== 'local' || around.values.length !== 1 || !isStatusUnchecked(around.variables, tree))
    return;
  report(
    'lost-error',
    call.at,
    'the status that pcall returns is never checked; test its first result before you use the second',
  );
}

function isStatusUnchecked([ok, result]: readonly Variable[], tree: TreeIndex): boolean {
  if (ok === undefined || ok.readCount > 0 || result === undefined || result.readCount === 0) return false;
  return tree.usesOf(result).every((each) => calledName(tree.parentOf(each)) !== 'type');
}

/**
 * Whether this use of a `redis.pcall` reply would treat an error as a normal value. Passing the reply to other code is
 * fine, because that code may check it. An equality test is fine after a read command, where an error simply means no
 * match, but not after a write command.
 */
function treatsErrorAsValue(
  e: Expression,
  how: { readonly tree: TreeIndex; readonly isWrite: boolean },
): boolean {
  const around = how.tree.parentOf(e);
  switch (around?.kind) {
    case 'call':
      return 'call' in around || ERROR_UNAWARE_FUNCTIONS.test(calledName(around) ?? '');
    case 'binary':
      if (around.operator === 'and' || around.operator === 'or') return treatsErrorAsValue(around, how);
      return how.isWrite || (around.operator !== '==' && around.operator !== '~=');
    case 'unary':
      return true;
    case undefined:
      return around !== undefined && 'condition' in around;
    default:
      return false;
  }
}
