/**
 * Finds tests that would be reported on their own, but are fine as part of a larger condition.
 * For a GET reply `v`, the test `v == nil` is never true, but `v == nil or v == false` is correct. Likewise, an array
 * reply `list` is always truthy, but `list and #list > 0` is correct.
 */

import { numberKindOf } from '../syntax/computed-number.ts';
import { constantInitializer } from '../syntax/json.ts';
import { isSameExpression, textOf } from '../syntax/request.ts';
import type { BinaryOperation, Call, Expression, If, Name, Statement, Variable } from '../syntax/tree.ts';
import { calledName } from '../syntax/tree-index.ts';
import { type Node, walk } from '../syntax/walk.ts';

interface ClassifiedTests {
  /** Tests that would be a mistake on their own, but are correct in combination with the rest of the condition. */
  readonly defensiveTests: readonly Expression[];
  /** Comparisons with nil or false that protect a use of the same value in another part of the condition. */
  readonly guards: readonly Expression[];
}

/** Classifies the parts of an `and` or `or`. */
export function classifyTests(e: BinaryOperation): ClassifiedTests {
  const parts = operandsOf(e, e.operator);
  const falsy = new Set(parts.map(truthinessTestOperandKey));
  const measured = new Set<string | undefined>();
  const mentions: (string | undefined)[] = [];
  walk(parts, (node) => {
    if (node.kind === 'name' || node.kind === 'index') mentions.push(expressionKeyOf(node));
    if (node.kind === 'unary' && node.operator === '#') measured.add(expressionKeyOf(node.operand));
    else if (node.kind === 'index' && node.key.kind === 'number') measured.add(expressionKeyOf(node.object));
    else if (calledName(node) === 'next') measured.add(expressionKeyOf((node as Call).args[0]));
  });
  const defensiveTests = parts.flatMap((part) => {
    const compared = comparedOperandKey(part, 'nil');
    // In `v ~= nil and v == wanted`, the second test also rules out false.
    const isOnlyEqual = (other: Expression): boolean =>
      other.kind === 'binary' &&
      other.operator === '==' &&
      other !== part &&
      expressionKeyOf(other.left) === compared;
    if (compared !== undefined)
      return falsy.has(compared) || (e.operator === 'and' && parts.some(isOnlyEqual)) ? [part] : [];
    if (parts.some((other) => comparesNumberAndString(part, other))) return [part];
    const tested = part.kind === 'unary' && part.operator === 'not' ? withoutParentheses(part.operand) : part;
    if (numberKindOf(tested) !== undefined)
      return parts.some((other) => other !== part && examinesNumber(other, tested)) ? [tested] : [];
    const key = expressionKeyOf(tested);
    return key !== undefined && measured.has(key) ? [tested] : [];
  });
  const guards = parts.filter((part) => {
    const subject = comparedOperandKey(part, 'nil') ?? comparedOperandKey(part, 'false');
    return subject !== undefined && mentions.indexOf(subject) !== mentions.lastIndexOf(subject);
  });
  return { defensiveTests, guards };
}

const withoutParentheses = (e: Expression): Expression =>
  e.kind === 'group' ? withoutParentheses(e.inner) : e;

/** Whether a test uses the same number again, as in `#list and #list > 0`, or an element, as in `#list and list[1]`. */
function examinesNumber(test: Expression, number: Expression): boolean {
  return contains(test, (node) =>
    node.kind === 'index' && number.kind === 'unary'
      ? isSameExpression(node.object, number.operand)
      : node.kind === number.kind && isSameExpression(node as Expression, number),
  );
}

/** Whether two tests compare one value with a number and with its string form, as `v == 0` and `v == '0'` do. */
function comparesNumberAndString(a: Expression, b: Expression): boolean {
  if (a.kind !== 'binary' || b.kind !== 'binary' || a.right.kind === b.right.kind) return false;
  const [one, other] = [textOf(a.right), textOf(b.right)];
  return (
    a.operator === b.operator &&
    isSameExpression(a.left, b.left) &&
    one !== undefined &&
    Number(one) === Number(other)
  );
}

function operandsOf(e: Expression, operator: string): readonly Expression[] {
  if (e.kind === 'group') return operandsOf(e.inner, operator);
  if (e.kind !== 'binary' || e.operator !== operator) return [e];
  return [...operandsOf(e.left, operator), ...operandsOf(e.right, operator)];
}

/** Returns the `v` in `v`, `not v` or `v == false`. */
function truthinessTestOperandKey(e: Expression): string | undefined {
  if (e.kind === 'unary' && e.operator === 'not') return expressionKeyOf(e.operand);
  return comparedOperandKey(e, 'false') ?? expressionKeyOf(e);
}

/** Returns the `v` in `v == nil` or `v == false`, and likewise for `~=`. */
function comparedOperandKey(e: Expression, kind: 'nil' | 'false'): string | undefined {
  if (e.kind !== 'binary' || (e.operator !== '==' && e.operator !== '~=')) return undefined;
  if (e.right.kind === kind) return expressionKeyOf(e.left);
  return e.left.kind === kind ? expressionKeyOf(e.right) : undefined;
}

/** Returns a string that identifies a variable or a field access, for comparing expressions. */
function expressionKeyOf(e: Expression | undefined): string | undefined {
  if (e?.kind === 'name') return e.name;
  if (e?.kind !== 'index') return undefined;
  const object = expressionKeyOf(e.object);
  const { key } = e;
  const field =
    key.kind === 'string' || key.kind === 'number' ? `${key.kind} ${key.value}` : expressionKeyOf(key);
  return object === undefined || field === undefined ? undefined : `${object}[${field}]`;
}

/** Returns the `list` in `#list` or `#(list)`. */
export function measuredListOf(e: Expression): Name | undefined {
  const operand = e.kind === 'unary' && e.operator === '#' ? withoutParentheses(e.operand) : undefined;
  return operand?.kind === 'name' ? operand : undefined;
}

/**
 * Whether the statement is `if #list then … end`, and its block does nothing for an empty list anyway: it only loops over
 * the list, or tests an element or the length again. The length may be in a variable.
 */
export function isRedundantLengthTest({ clauses, elseBlock }: If): boolean {
  const { condition, block } = clauses[0]!;
  const tested = withoutParentheses(condition);
  const count = tested.kind === 'name' ? tested.variable : undefined;
  const list = measuredListOf(constantInitializer(tested) ?? tested)?.variable;
  if (list === undefined || clauses.length > 1 || elseBlock !== undefined) return false;
  const derived = new Set([list, count ?? list]);
  const usesList = (part: unknown): boolean =>
    contains(part, (node) => node.kind === 'name' && derived.has(node.variable as Variable));
  const isHarmless = (statement: Statement): boolean => {
    if (statement.kind === 'numbers' || statement.kind === 'each') return usesList(statement.values);
    if (statement.kind === 'if')
      return statement.elseBlock === undefined && statement.clauses.every((each) => usesList(each.condition));
    if (statement.kind !== 'local') return false;
    if (usesList(statement.values)) for (const variable of statement.variables) derived.add(variable);
    return !contains(
      statement.values,
      (node) => node.kind === 'method' || (node.kind === 'call' && calledName(node) !== 'tonumber'),
    );
  };
  return block.statements.some(({ kind }) => kind !== 'local') && block.statements.every(isHarmless);
}

function contains(part: unknown, matches: (node: Node) => boolean): boolean {
  let isFound = false;
  walk(part, (node) => {
    isFound ||= matches(node);
  });
  return isFound;
}
