/** Finds ids that became numbers and become text again: a number has 53 bits, and its text in JSON 14 digits. */
import { type Report, warning } from '../finding/rule.ts';
import { isDecoded, isDecodedField, isEncoded, lastName } from '../syntax/json.ts';
import { isRequest } from '../syntax/request.ts';
import type { Call, Expression, Name, Variable } from '../syntax/tree.ts';
import { calledName, type Uses } from '../syntax/variable-use.ts';

export const ID_AS_NUMBER = warning('an ID converted to a number and back, which keeps only 15 digits');

/** `userId`, `order_id`, `jid`, but not `paid`. */
const isId = (name = ''): boolean =>
  /[a-z]I[dD]$|(?:^|_)ID$|id$/.test(name) && !/(?:[Vv]al|[Pp]a|[Vv]o|B|Gr|M|(?:^|_)(?:b|gr|m))id$/.test(name);

export function checkIdAsNumber(calls: readonly Call[], uses: Uses, report: Report): void {
  for (const call of calls) {
    const called = calledName(call);
    const [from] = call.args;
    const isText = called === 'tostring' && isDecodedField(from);
    if (call.args.length !== 1 || (called !== 'tonumber' && called !== 'cjson.decode' && !isText)) continue;
    const variable = uses.variableWith(call);
    const isWritten =
      variable === undefined
        ? [lastName(from), uses.fieldFor(call)].some(isId) && becomesText(call, uses)
        : isId(variable.name) &&
          !isCounted(variable, uses) &&
          !(isDecoded(call) && isTable(variable, uses)) &&
          uses.of(variable).some((name) => becomesText(name, uses));
    if (isWritten)
      report(
        'id-as-number',
        call.at,
        'converting an ID to a number corrupts it if it has more than 15 digits; keep it as a string',
      );
  }
}

/** Whether a value is written, or joined with a text. */
function becomesText(e: Expression, uses: Uses): boolean {
  const around = uses.around(e);
  return isRequest(around) || (around?.kind === 'binary' && around.operator === '..') || isEncoded(e, uses);
}

/** Whether the script calculates with it: then it is a count, and no long one. */
function isCounted(variable: Variable, uses: Uses): boolean {
  return uses.of(variable).some((name: Name) => {
    const around = uses.around(name);
    return around?.kind === 'binary' && /^[-+*/%<>]/.test(around.operator);
  });
}

/** JSON with a name such as `byId` is a record, if the script looks into it or goes through it. */
function isTable(variable: Variable, uses: Uses): boolean {
  return uses.of(variable).some((name) => {
    const around = uses.around(name);
    return (around?.kind === 'index' && around.object === name) || /^i?pairs$/.test(calledName(around) ?? '');
  });
}
