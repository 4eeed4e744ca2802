/** Finds code that expects a JSON null to decode to nil. It decodes to `cjson.null`. */
import { optionalRule, type Report } from '../diagnostic/rule.ts';
import {
  constantInitializer,
  decodedVariables,
  isDecodedField,
  isJsonDecodeCall,
  lastFieldName,
} from '../syntax/json.ts';
import { isSameExpression } from '../syntax/request.ts';
import type { BinaryOperation, Call, Expression } from '../syntax/tree.ts';
import { calledName, memberName, type TreeIndex } from '../syntax/tree-index.ts';
import { type AncestorNode, walk } from '../syntax/walk.ts';

export const JSON_NULL = optionalRule(
  'a JSON value that is only compared with nil, although JSON null is `cjson.null`',
);

/** Reports comparisons of decoded JSON with nil that overlook `cjson.null`. */
export function checkJsonNull(tree: TreeIndex, report: Report): void {
  const decoded = decodedVariables(tree);
  for (const comparison of tree.nodes.filter(isEquality)) {
    const { at, left, right } = comparison;
    if (right.kind !== 'nil') continue;
    const isWhole = isJsonDecodeCall(constantInitializer(left)) || isDecodedValue(left, decoded);
    if (!(isWhole || isDecodedField(left, decoded)) || handlesJsonNull(comparison, tree)) continue;
    const name = lastFieldName(left);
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

/**
 * Recognises `job` after `local ok, job = pcall(cjson.decode, text)`. Results of the script's own decoding functions
 * don't count, because those may really return nil.
 */
const isDecodedValue = (e: Expression, decoded: ReadonlySet<unknown>): boolean =>
  e.kind === 'name' && decoded.has(e.variable) && e.variable?.initializer === undefined;

const isEquality = (node: AncestorNode): node is BinaryOperation =>
  node.kind === 'binary' && (node.operator === '==' || node.operator === '~=');

/**
 * Whether the comparison is safe: the same condition also tests for `cjson.null` or calls `type`, or the script assigns
 * the field itself.
 */
function handlesJsonNull(comparison: BinaryOperation, tree: TreeIndex): boolean {
  let condition: AncestorNode = comparison;
  for (const around of tree.ancestorsOf(comparison)) {
    if (around.kind !== 'binary' && around.kind !== 'group') break;
    condition = around;
  }
  let isFound = false;
  walk(condition, (node) => {
    const isType =
      calledName(node) === 'type' && lastFieldName((node as Call).args[0]) === lastFieldName(comparison.left);
    isFound ||= isType || (isEquality(node) && memberName(node.right) === 'cjson.null');
  });
  return (
    isFound ||
    tree.nodes.some(
      (node) =>
        node.kind === 'assignment' && node.targets.some((each) => isSameExpression(each, comparison.left)),
    )
  );
}
