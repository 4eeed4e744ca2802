/** Finds a null of JSON that is taken for nil. */
import { optional, type Report } from '../finding/rule.ts';
import { decodedVariables, fixedValue, isDecoded, isDecodedField, lastName } from '../syntax/json.ts';
import { isSame } from '../syntax/request.ts';
import type { Call, Expression, Operation } from '../syntax/tree.ts';
import { calledName, memberName, type Uses } from '../syntax/variable-use.ts';
import { type Around, walk } from '../syntax/walk.ts';

export const JSON_NULL = optional(
  'a JSON value that is only compared with nil, although JSON null is `cjson.null`',
);

/** Comparisons with nil that a null passes. */
export function checkJsonNull(uses: Uses, report: Report): void {
  const decoded = decodedVariables(uses);
  for (const comparison of uses.nodes.filter(isEquality)) {
    const { at, left, right } = comparison;
    if (right.kind !== 'nil') continue;
    const isWhole = isDecoded(fixedValue(left)) || isCaught(left, decoded);
    if (!(isWhole || isDecodedField(left, decoded)) || isLookedAt(comparison, uses)) continue;
    const name = lastName(left);
    const shown = name === undefined ? 'the field' : `'${name}'`;
    if (isWhole)
      report(
        'json-null',
        at,
        'cjson.decode never returns nil; compare with cjson.null to detect a JSON null',
      );
    else
      report(
        'json-null',
        at,
        `a JSON null decodes to cjson.null, not nil; also compare ${shown} with cjson.null`,
      );
  }
}

/** `job` after `local ok, job = pcall(cjson.decode, text)`. A function of the script that decodes may also return nil. */
const isCaught = (e: Expression, decoded: ReadonlySet<unknown>): boolean =>
  e.kind === 'name' && decoded.has(e.variable) && e.variable?.initial === undefined;

const isEquality = (node: Around): node is Operation =>
  node.kind === 'binary' && (node.operator === '==' || node.operator === '~=');

/** Whether the same condition also looks for a null, or at the type. A field that the script sets is no longer that of the JSON. */
function isLookedAt(comparison: Operation, uses: Uses): boolean {
  let condition: Around = comparison;
  for (const around of uses.allAround(comparison)) {
    if (around.kind !== 'binary' && around.kind !== 'group') break;
    condition = around;
  }
  let isFound = false;
  walk(condition, (node) => {
    const isType =
      calledName(node) === 'type' && lastName((node as Call).args[0]) === lastName(comparison.left);
    isFound ||= isType || (isEquality(node) && memberName(node.right) === 'cjson.null');
  });
  return (
    isFound ||
    uses.nodes.some(
      (node) => node.kind === 'assignment' && node.targets.some((each) => isSame(each, comparison.left)),
    )
  );
}
