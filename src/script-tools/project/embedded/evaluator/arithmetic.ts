/** Folds constant arithmetic, such as `6 * 60 * 1000`, and prints numbers as JavaScript does. */

import type { SourceFile } from '../source/file-position.ts';
import { languageOf } from '../source/host-language.ts';
import { type Scope, UNKNOWN, type Value } from './value.ts';

interface Operator {
  readonly precedence: number;
  readonly isRightAssociative?: true;
  apply(left: number, right: number): number;
}

export const OPERATORS: ReadonlyMap<string | undefined, Operator> = new Map<string, Operator>([
  ['<<', { precedence: 1, apply: (left, right) => left << right }],
  ['+', { precedence: 2, apply: (left, right) => left + right }],
  ['-', { precedence: 2, apply: (left, right) => left - right }],
  ['*', { precedence: 3, apply: (left, right) => left * right }],
  ['/', { precedence: 3, apply: (left, right) => left / right }],
  ['%', { precedence: 3, apply: (left, right) => left % right }],
  ['**', { precedence: 4, isRightAssociative: true, apply: (left, right) => left ** right }],
]);

export const isString = (value: Value): boolean => value.kind === 'text' && !value.isNumber;

/** A string that is only a guess, such as one branch of `a ? '3' : 6`, may be a number at run time. */
export function mayBeNumber(value: Value): boolean {
  if (value.kind !== 'text' || value.isNumber || value.isDoubtful) return true;
  const known = value.fragments.filter((each) => each.kind === 'known');
  return known.length > 0 && known.every(({ isGuess }) => isGuess);
}

/** @param start the offset of the literal, or of its minus sign */
export function evaluateNumber(literal: string, start: number, scope: Scope): Value {
  const { file } = scope.sourceModule;
  const text = literal.replaceAll('_', '');
  const asWritten: Value = {
    kind: 'text',
    isNumber: true,
    fragments: [{ kind: 'known', value: text, file, start }],
  };
  if (String(Number(text)) === text) return asWritten;
  // A leading zero may mean octal.
  const isUnderstood = languageOf(file.path) === undefined && !/^-?0\d/.test(text);
  return isUnderstood ? toValue(Number(text), start, file) : scope.evaluator.doubt(asWritten);
}

/** The result is unknown unless both operands are numbers. */
export function applyOperator(
  { apply }: Operator,
  operands: readonly [Value, Value],
  start: number,
  scope: Scope,
): Value {
  const { file } = scope.sourceModule;
  const fragments = operands.flatMap((each) => (each.kind === 'text' && each.isNumber ? each.fragments : []));
  const [left, right] = fragments;
  if (left?.kind !== 'known' || right?.kind !== 'known') return UNKNOWN;
  const value = toValue(apply(Number(left.value), Number(right.value)), start, file);
  // Other languages divide and print numbers differently.
  return left.isGuess || right.isGuess || languageOf(file.path) !== undefined
    ? scope.evaluator.doubt(value)
    : value;
}

/** Every digit of a computed number maps to the start of its expression. */
function toValue(number: number, start: number, file: SourceFile): Value {
  if (!Number.isFinite(number)) return UNKNOWN;
  const value = String(number);
  const characterOffsets = Array<number>(value.length + 1).fill(start);
  return {
    kind: 'text',
    isNumber: true,
    fragments: [{ kind: 'known', value, file, start, characterOffsets }],
  };
}
