/** Finds digits that a string lacks: those after the 14th of a number, and the leading zeros of TIME's microseconds. */
import { type Report, warningRule } from '../diagnostic/rule.ts';
import { requestIn, textOf } from '../syntax/request.ts';
import { isTimeReply, timePartOf } from '../syntax/time.ts';
import { type BinaryOperation, type Call, type Expression, startOf } from '../syntax/tree.ts';
import { calledName, type TreeIndex } from '../syntax/tree-index.ts';
import { TYPE, type Value } from '../value/value.ts';

export const LOST_DIGITS = warningRule(
  'a large number converted with `..` or `tostring`, which keep only 14 digits, or the microseconds of `TIME` joined without their leading zeros',
);

/** Integers of this size or larger have more than 14 digits. */
const MIN_LOSSY_INTEGER = 1e14;

export function checkLostDigits(
  { types, magnitude = 0, constant: known }: Value,
  at: number,
  report: Report,
): void {
  if (types !== TYPE.number || magnitude < MIN_LOSSY_INTEGER || !Number.isFinite(magnitude)) return;
  if (typeof known === 'number' && Number(known.toPrecision(14)) === known) return;
  report(
    'lost-digits',
    at,
    "converting this number to a string keeps only 14 digits; use string.format('%.0f', ...)",
  );
}

/** Reports TIME's microseconds joined to its seconds. They have no leading zeros, so 5 µs reads as half a second. */
export function checkUnpaddedTime(tree: TreeIndex, report: Report): void {
  for (const node of tree.nodes) {
    if (node.kind !== 'binary' && !('callee' in node)) continue;
    const separator = findTimeSeparator(node);
    // As a part of an ID, the text is unique with or without the zeros.
    if ((separator === '' || separator === '.') && isUsedAsTime(node, { tree, isDecimal: separator === '.' }))
      report(
        'lost-digits',
        startOf(node),
        `TIME's microseconds have no leading zeros, so this time is wrong for a tenth of each second; use string.format('%d${separator}%06d', time[1], time[2])`,
      );
  }
}

/** Returns the text between TIME's two elements, if an expression joins them and nothing else. */
function findTimeSeparator(e: BinaryOperation | Call): string | undefined {
  const isTime = (seconds?: Expression, microseconds?: Expression): boolean =>
    timePartOf(seconds) === 'seconds' && timePartOf(microseconds) === 'microseconds';
  if (e.kind === 'binary') {
    if (e.operator !== '..') return undefined;
    if (isTime(e.left, e.right)) return '';
    const { right } = e;
    const hasThreeParts = right.kind === 'binary' && right.operator === '..';
    return hasThreeParts && isTime(e.left, right.right) ? textOf(right.left) : undefined;
  }
  const [first, second, third] = e.args;
  const name = calledName(e);
  if (name === 'table.concat' && first !== undefined && isTimeReply(first))
    return second === undefined ? '' : textOf(second);
  if (name !== 'string.format' || !isTime(second, third)) return undefined;
  return /^%[sdi](\.?)%[sdi]$/.exec(textOf(first) ?? '')?.[1];
}

/** The maximum number of variables to follow. */
const MAX_TRACE_DEPTH = 4;

/** Whether a string is used as a number or a score. With a decimal point, it is also a time if it is stored or returned. */
function isUsedAsTime(
  e: Expression,
  { tree, isDecimal }: { readonly tree: TreeIndex; readonly isDecimal: boolean },
  depth = MAX_TRACE_DEPTH,
): boolean {
  const variable = tree.constantInitializedBy(e);
  if (variable !== undefined)
    return (
      depth > 0 && tree.usesOf(variable).some((use) => isUsedAsTime(use, { tree, isDecimal }, depth - 1))
    );
  const parent = tree.parentOf(e);
  if (parent?.kind === 'binary') return /^[-+*/<>]/.test(parent.operator);
  if (calledName(parent) === 'tonumber') return true;
  const request = requestIn(parent);
  if (request === undefined) return isDecimal && parent?.kind === 'return';
  const position = request.args.indexOf(e);
  if (request.name === 'zadd') return (request.args.length - position) % 2 === 0;
  if (request.name === 'set') return isDecimal && position === 1;
  if (/^hm?set$/.test(request.name)) return isDecimal && position > 0 && position % 2 === 0;
  return /^z(?:count|\w+byscore)$/.test(request.name) && position > 0;
}
