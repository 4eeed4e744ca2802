/**
 * Finds IDs that are converted to a number and then back to a string. A Lua number has 53 bits of precision, and cjson
 * writes only 14 digits.
 */
import { type Report, warningRule } from '../diagnostic/rule.ts';
import { isDecodedField, isJsonDecodeCall, isJsonEncoded, lastFieldName } from '../syntax/json.ts';
import { isRequest } from '../syntax/request.ts';
import type { Call, Expression, Name, Variable } from '../syntax/tree.ts';
import { calledName, type TreeIndex } from '../syntax/tree-index.ts';

export const ID_AS_NUMBER = warningRule('an ID converted to a number and back, which keeps only 15 digits');

/** Matches names such as `userId`, `order_id` and `jid`, but not `paid`. */
const isIdName = (name = ''): boolean =>
  /[a-z]I[dD]$|(?:^|_)ID$|id$/.test(name) && !/(?:[Vv]al|[Pp]a|[Vv]o|B|Gr|M|(?:^|_)(?:b|gr|m))id$/.test(name);

export function checkIdAsNumber(calls: readonly Call[], tree: TreeIndex, report: Report): void {
  for (const call of calls) {
    const called = calledName(call);
    const [from] = call.args;
    const isText = called === 'tostring' && isDecodedField(from);
    if (call.args.length !== 1 || (called !== 'tonumber' && called !== 'cjson.decode' && !isText)) continue;
    const variable = tree.variableInitializedBy(call);
    const isWritten =
      variable === undefined
        ? [lastFieldName(from), tree.fieldNameFor(call)].some(isIdName) && isConvertedToString(call, tree)
        : isIdName(variable.name) &&
          !isUsedAsCounter(variable, tree) &&
          !(isJsonDecodeCall(call) && isUsedAsTable(variable, tree)) &&
          tree.usesOf(variable).some((name) => isConvertedToString(name, tree));
    if (isWritten)
      report(
        'id-as-number',
        call.at,
        'converting an ID to a number corrupts it if it has more than 15 digits; keep it as a string',
      );
  }
}

/** Whether a value is converted to a string: passed to a command, concatenated or encoded as JSON. */
function isConvertedToString(e: Expression, tree: TreeIndex): boolean {
  const around = tree.parentOf(e);
  return (
    isRequest(around) || (around?.kind === 'binary' && around.operator === '..') || isJsonEncoded(e, tree)
  );
}

/**
 * Whether the script uses a variable in arithmetic or with `<` or `>`. If so, we assume that it is a small counter, not
 * a long ID.
 */
function isUsedAsCounter(variable: Variable, tree: TreeIndex): boolean {
  return tree.usesOf(variable).some((name: Name) => {
    const around = tree.parentOf(name);
    return around?.kind === 'binary' && /^[-+*/%<>]/.test(around.operator);
  });
}

/**
 * Whether the script indexes or iterates over a variable. If so, the variable holds a table and not an ID, even if it
 * has a name such as `byId`.
 */
function isUsedAsTable(variable: Variable, tree: TreeIndex): boolean {
  return tree.usesOf(variable).some((name) => {
    const around = tree.parentOf(name);
    return (around?.kind === 'index' && around.object === name) || /^i?pairs$/.test(calledName(around) ?? '');
  });
}
