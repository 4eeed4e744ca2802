/** Calls the rules for which a syntax tree is enough: they do not ask what the values of variables can be. */
import { commandTable } from '../../commands/table.ts';
import type { Report, RuleName } from '../finding/rule.ts';
import { checkEmptyList } from '../rule/empty-list.ts';
import { checkEmptyObject } from '../rule/empty-object.ts';
import { checkEmptyRange } from '../rule/empty-range.ts';
import { checkIdAsNumber } from '../rule/id-as-number.ts';
import { checkJsonNull } from '../rule/json-null.ts';
import { checkLostError } from '../rule/lost-error.ts';
import { checkLostExpiry } from '../rule/lost-expiry.ts';
import { checkNoExpiry, ENDS } from '../rule/no-expiry.ts';
import { checkOneReply } from '../rule/one-reply.ts';
import { checkPersistentKey } from '../rule/persistent-key.ts';
import { checkSlowCommand } from '../rule/slow-command.ts';
import { checkUnusedResult } from '../rule/unused-result.ts';
import { fixedValue } from '../syntax/json.ts';
import { madeLists } from '../syntax/made-list.ts';
import { areDifferent, isRequest, type Request, requestIn, textOf } from '../syntax/request.ts';
import type { Block, Call } from '../syntax/tree.ts';
import { calledName, Uses } from '../syntax/variable-use.ts';

/** `isOn` spares the time of a rule that few projects use. */
export function checkTree(block: Block, report: Report, isOn: (rule: RuleName) => boolean): void {
  const uses = new Uses(block);
  const calls: Call[] = [];
  for (const node of uses.nodes) {
    if (node.kind === 'local') checkOneReply(node.variables, node.values, report);
    else if (node.kind === 'assignment') checkOneReply(node.targets, node.values, report);
    else if (node.kind === 'call' && 'call' in node) checkUnusedResult(node, report);
    else if (node.kind === 'call' && 'callee' in node) calls.push(node);
  }
  const requestCalls = calls.filter(isRequest);
  const requests = requestCalls.map(requestIn);
  for (const request of requests) {
    if (request === undefined) continue;
    checkEmptyRange(request, report);
    checkSlowCommand(request, report);
    checkTableArguments(request, uses, report);
  }
  checkIdAsNumber(calls, uses, report);
  checkLostError(calls, uses, report);
  checkJsonNull(uses, report);
  const lists = madeLists(uses);
  checkEmptyObject(lists, report);
  checkEmptyList(lists, uses, report);
  // A command that is not known, perhaps misspelt, may be the one that gives its key an end.
  const unknown = requestCalls.filter(
    (call, i) => commandTable.get(requests[i]?.name ?? listedCommand(call)) === undefined,
  );
  const known = requests
    .filter((request) => request !== undefined)
    .filter(({ args }) => unknown.every((other) => areDifferent(args[0], other.args[1])));
  checkNoExpiry(known, uses, report);
  checkLostExpiry(known, uses, report);
  if (isOn('persistent-key')) checkPersistentKey(known, uses, report);
}

/** XADD in `redis.call(unpack(words))` after `local words = { 'XADD', key }`. Empty if it is not known, or may give a key its end. */
function listedCommand({ args: [first] }: Call): string {
  const list = calledName(first) === 'unpack' ? fixedValue((first as Call).args[0]) : undefined;
  const name = (list?.kind === 'table' && textOf(list.items[0]?.value)?.toLowerCase()) || '';
  return ENDS.test(name) ? '' : name;
}

/** A batch that a loop begins anew: the analysis of values forgets what it is, but it only ever gets tables. */
function checkTableArguments({ args }: Request, uses: Uses, report: Report): void {
  for (const arg of args) {
    const variable = arg.kind === 'name' ? arg.variable : undefined;
    if (variable?.initial?.kind !== 'table') continue;
    const tables = uses.valuesOf(variable).filter(({ kind }) => kind === 'table');
    if (tables.length > variable.assignments.length)
      report('type-error', arg.at, 'redis.call takes only strings and numbers, not a table value');
  }
}
