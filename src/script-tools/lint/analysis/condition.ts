/** Type narrowing by conditions: inside `if v then`, `v` is neither nil nor false. */
import type { BinaryOperation, BinaryOperator, Expression, Variable } from '../syntax/tree.ts';
import type { Environment } from '../value/frame.ts';
import { ALL_TYPES, FALSY, narrow, TYPE, UNKNOWN, union, type Value, withFacts } from '../value/value.ts';

export interface ConditionResult {
  readonly value: Value;
  /**
   * The variables' values when the condition is true, and when it is false. Undefined if that outcome is impossible.
   */
  readonly whenTrue: Environment | undefined;
  readonly whenFalse: Environment | undefined;
}

/** Maps the names that Lua's `type()` returns to TYPE bits. */
const TYPE_BITS_BY_NAME: Readonly<Record<string, number>> = {
  nil: TYPE.nil,
  boolean: TYPE.true | TYPE.false,
  number: TYPE.number,
  string: TYPE.string,
  table: TYPE.table,
  function: TYPE.function,
  userdata: TYPE.other,
};

/** Narrows the variables by a condition that has no `and`, `or` or `not`. `peek` evaluates simple expressions. */
export function narrowByCondition(
  e: Expression,
  value: Value,
  environment: Environment,
  peek: (e: Expression) => Value,
): ConditionResult {
  if (e.kind === 'true') return { value, whenTrue: environment, whenFalse: undefined };
  if (e.kind === 'false' || e.kind === 'nil' || isMissingFunction(value))
    return { value, whenTrue: undefined, whenFalse: environment };
  const measured = narrowByLength(e, value, environment);
  if (measured !== undefined) return measured;
  const [variable, types] = typeGuardOf(e, peek) ?? [];
  if (variable === undefined || types === undefined)
    return { value, whenTrue: environment, whenFalse: environment };
  const isNegated = e.kind === 'binary' && e.operator === '~=';
  const whenTrue = withTypes(narrowRightOperand(e, environment, peek), variable, types);
  const whenFalse = withTypes(environment, variable, typesWhenFalse(e, types));
  return isNegated ? { value, whenTrue: whenFalse, whenFalse: whenTrue } : { value, whenTrue, whenFalse };
}

/** For each comparison `#list OP n`: the least length of the list if it is true, and if it is false. */
const MIN_LENGTHS_BY_OPERATOR: Partial<Record<BinaryOperator, (n: number) => readonly [number, number]>> = {
  '>': (n) => [n + 1, 0],
  '>=': (n) => [n, 0],
  '<': (n) => [0, n],
  '<=': (n) => [0, n + 1],
  '==': (n) => [n, n === 0 ? 1 : 0],
  '~=': (n) => [n === 0 ? 1 : 0, n],
};

/** Handles the conditions `#list > 0` and `list[1]`, and their relatives. */
function narrowByLength(e: Expression, value: Value, environment: Environment): ConditionResult | undefined {
  const branches = (list: Expression, lengths: readonly number[] = []): ConditionResult | undefined => {
    const variable = list.kind === 'name' ? list.variable : undefined;
    const known = variable && environment.get(variable);
    if (variable === undefined || known?.table?.kind !== 'list') return undefined;
    const [whenTrue = environment, whenFalse = environment] = lengths.map((length) =>
      length > (known.minLength ?? 0)
        ? new Map(environment).set(variable, withFacts(known, { minLength: Math.floor(length) }))
        : environment,
    );
    return { value, whenTrue, whenFalse };
  };
  if (e.kind === 'index' && e.key.kind === 'number') return branches(e.object, [e.key.value]);
  if (e.kind !== 'binary' || e.left.kind !== 'unary' || e.left.operator !== '#' || e.right.kind !== 'number')
    return undefined;
  return branches(e.left.operand, MIN_LENGTHS_BY_OPERATOR[e.operator]?.(e.right.value));
}

/** Narrows the operands of an operation that would have raised an error for nil or false, such as `n < 5` or `n + 1`. */
export function narrowAfterOperation(
  { operator, left, right }: BinaryOperation,
  environment: Environment,
): Environment {
  if (operator === '==' || operator === '~=') return environment;
  return [left, right].reduce((narrowed, side) => {
    const variable = side.kind === 'name' ? side.variable : undefined;
    // An unknown value stays unknown, which is a more useful type than a union of everything else.
    const isKnown = variable !== undefined && (narrowed.get(variable)?.types ?? ALL_TYPES) !== ALL_TYPES;
    return isKnown ? withTypes(narrowed, variable, ~FALSY) : narrowed;
  }, environment);
}

/** Whether the value is a function that the sandbox lacks. Scripts may test for such a function before they call it. */
function isMissingFunction({ types, builtinName }: Value): boolean {
  return types === TYPE.nil && builtinName !== undefined;
}

/**
 * Returns the variable that a condition tests, and the types that the variable can have when the condition is true. For
 * `~=`, these are its types when the condition is false.
 */
function typeGuardOf(e: Expression, peek: (e: Expression) => Value): readonly [Variable, number] | undefined {
  if (e.kind === 'name') return e.variable && [e.variable, ~FALSY];
  if (e.kind !== 'binary' || (e.operator !== '==' && e.operator !== '~=')) return undefined;
  const { left, right } = e;
  if (left.kind === 'name' && left.variable !== undefined) return [left.variable, peek(right).types];
  if (right.kind === 'name' && right.variable !== undefined) return [right.variable, peek(left).types];
  return parseTypeCheck(left, right) ?? parseTypeCheck(right, left);
}

/** Narrows `b` in `a == b` to the types of `a`. */
function narrowRightOperand(
  e: Expression,
  environment: Environment,
  peek: (e: Expression) => Value,
): Environment {
  if (e.kind !== 'binary' || e.left.kind !== 'name' || e.right.kind !== 'name') return environment;
  const { variable } = e.right;
  return variable === undefined ? environment : withTypes(environment, variable, peek(e.left).types);
}

/** Recognises `type(v) == 'string'`. */
function parseTypeCheck(call: Expression, name: Expression): readonly [Variable, number] | undefined {
  if (call.kind !== 'call' || name.kind !== 'string' || call.callee.kind !== 'name') return undefined;
  const [argument] = call.args;
  if (call.callee.name !== 'type' || argument?.kind !== 'name' || argument.variable === undefined)
    return undefined;
  const types = Object.hasOwn(TYPE_BITS_BY_NAME, name.value) ? TYPE_BITS_BY_NAME[name.value] : undefined;
  return types === undefined ? undefined : [argument.variable, types];
}

/**
 * Returns the types that the variable can still have if the test fails. If `v == 'a'` fails, `v` may still be another
 * string. Only nil, true and false are single values that a failed comparison rules out.
 */
function typesWhenFalse(e: Expression, types: number): number {
  const saysAll =
    e.kind === 'name' || (e.kind === 'binary' && (e.left.kind === 'call' || e.right.kind === 'call'));
  return saysAll || types === TYPE.nil || types === TYPE.true || types === TYPE.false ? ~types : ~0;
}

function withTypes(environment: Environment, variable: Variable, types: number): Environment {
  // Any call may undo what a condition has shown about this variable.
  if (variable.isAssignedInClosure) return environment;
  const value = environment.get(variable) ?? UNKNOWN;
  const narrowed = narrow(value, types);
  return narrowed === value ? environment : new Map(environment).set(variable, narrowed);
}

/** Merges two environments where control flow joins. */
export function joinEnvironments(
  a: Environment | undefined,
  b: Environment | undefined,
): Environment | undefined {
  if (a === undefined || b === undefined || a === b) return a ?? b;
  const both = new Map<Variable, Value>();
  for (const [variable, value] of a) {
    const other = b.get(variable);
    if (other !== undefined) both.set(variable, union(value, other));
  }
  return both;
}
