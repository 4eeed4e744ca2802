/** Checks the operand types of binary operators, and infers their results. */

import { FOLD } from '../../../vm/code/folding.ts';
import { toNumber } from '../../../vm/index.ts';
import type { Report } from '../diagnostic/rule.ts';
import { checkLostDigits } from '../rule/lost-digits.ts';
import { checkNeverEqual } from '../rule/never-equal.ts';
import { checkStringOrder } from '../rule/string-order.ts';
import { checkOperandType, reportNotNumeric } from '../rule/type-error.ts';
import { constantInitializer } from '../syntax/json.ts';
import { requestIn, textOf } from '../syntax/request.ts';
import type { BinaryOperation, BinaryOperator, Expression } from '../syntax/tree.ts';
import { sourceBitsOfValue } from '../value/builtin.ts';
import {
  BOOLEAN,
  constantValue,
  findRejectedTypes,
  fractionLikelihoodOf,
  NUMBER,
  ofType,
  STRING,
  TYPE,
  type Value,
  withFacts,
} from '../value/value.ts';

/** Types that arithmetic and concatenation never accept. */
const INVALID_OPERAND_TYPES = TYPE.true | TYPE.function | TYPE.table;
/** Concatenated constants longer than this are not folded. */
const MAX_FOLDED_LENGTH = 1000;
const FOLD_BY_OPERATOR: Partial<Record<BinaryOperator, (a: number, b: number) => number>> = {
  '+': FOLD.add,
  '-': FOLD.subtract,
  '*': FOLD.multiply,
  '/': FOLD.divide,
  '%': FOLD.modulo,
  '^': FOLD.power,
};

/** Checks a binary operation other than `and` and `or`, and returns its result. */
export function checkOperation(e: BinaryOperation, left: Value, right: Value, report: Report): Value {
  switch (e.operator) {
    case '==':
    case '~=':
      checkNeverEqual(e, left, right, report);
      return ofType(BOOLEAN);
    case '<':
    case '<=':
    case '>':
    case '>=':
      checkStringOrder(e, left, right, report);
      return ofType(BOOLEAN);
    case '..':
      return checkConcatenation(e, left, right, report);
    default:
      return checkArithmetic(e, left, right, report);
  }
}

function checkConcatenation(e: BinaryOperation, left: Value, right: Value, report: Report): Value {
  for (const value of [left, right])
    checkOperandType(
      'concatenate',
      { types: findRejectedTypes(value, TYPE.string | TYPE.number, INVALID_OPERAND_TYPES), at: e.at },
      report,
    );
  for (const value of [left, right]) checkLostDigits(value, e.at, report);
  const sourceBits = sourceBitsOfValue(left) | sourceBitsOfValue(right);
  const isShort = typeof left.constant === 'string' && typeof right.constant === 'string';
  const text = isShort ? `${left.constant}${right.constant}` : undefined;
  if (text === undefined || text.length > MAX_FOLDED_LENGTH)
    return withFacts(STRING, {
      sourceBits,
      isComputed: true,
      containsArgument: left.containsArgument ?? right.containsArgument,
    });
  return withFacts(constantValue(text), { sourceBits });
}

/** Estimates the magnitude of the result. */
function estimateMagnitude(operator: BinaryOperator, left: Value, right: Value): number | undefined {
  if (operator === '+') return Math.max(left.magnitude ?? 0, right.magnitude ?? 0);
  if (left.magnitude === undefined || right.magnitude === undefined) return undefined;
  return FOLD_BY_OPERATOR[operator]?.(left.magnitude, right.magnitude);
}

function checkArithmetic(e: BinaryOperation, left: Value, right: Value, report: Report): Value {
  for (const value of [left, right]) {
    const wrong = findRejectedTypes(value, TYPE.number | TYPE.string, INVALID_OPERAND_TYPES);
    checkOperandType('perform arithmetic on', { types: wrong, at: e.at }, report);
    if (typeof value.constant === 'string' && toNumber(value.constant) === undefined)
      reportNotNumeric(value.constant, e.at, report);
  }
  const fold = FOLD_BY_OPERATOR[e.operator];
  if (typeof left.constant === 'number' && typeof right.constant === 'number' && fold !== undefined)
    return constantValue(fold(left.constant, right.constant));
  let fractionLikelihood = fractionLikelihoodOf([left, right]);
  // Dividing by a constant usually converts a unit, and then dropping the fraction is often intended.
  if (e.operator === '/' && !isPairCount(e.left, right))
    fractionLikelihood = right.constant === undefined ? 'likely' : (fractionLikelihood ?? 'possible');
  return withFacts(NUMBER, {
    sourceBits: left.sourceBits | right.sourceBits,
    magnitude: estimateMagnitude(e.operator, left, right),
    fractionLikelihood,
  });
}

/**
 * Whether a division counts the pairs or groups in an array, and so gives an integer: `#ARGV / 3`, `(#ARGV - 1) / 2`,
 * `#reply / 2`.
 */
function isPairCount(e: Expression, divisor: Value): boolean {
  if (e.kind === 'group') return isPairCount(e.inner, divisor);
  if (e.kind === 'binary' && /[-+]/.test(e.operator)) return isPairCount(e.left, divisor);
  const isLength = e.kind === 'unary' && e.operator === '#' && e.operand.kind === 'name';
  if (!isLength || divisor.constant === undefined) return false;
  const request = requestIn(constantInitializer(e.operand));
  const hasPairs =
    request?.name === 'hgetall' ||
    request?.args.some((arg) => /^WITH(?:SCORES|VALUES)$/i.test(textOf(arg) ?? ''));
  return /^(?:KEYS|ARGV)$/.test(e.operand.name) || (hasPairs === true && divisor.constant === 2);
}
