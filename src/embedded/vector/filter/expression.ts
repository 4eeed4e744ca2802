/**
 * Compiles VSIM filter expressions, such as `.year > 1950 and .genre in ["drama"]`, into steps for a stack machine.
 * `and` and `or` don't short-circuit: both sides are always evaluated.
 */
import type { ByteString } from '../../../base/bytes.ts';
import { readAttribute } from './attribute.ts';
import { FilterTokenizer, type Operator, PRECEDENCE, type Token } from './token.ts';
import { areEqual, isTruthy, numberOf, type Value } from './value.ts';

/** Returns whether an element with these attributes matches the filter. */
export type Filter = (attributes: ByteString) => boolean;

type PostfixToken = Extract<Token, { readonly kind: 'value' | 'selector' | 'operator' }>;

/** @throws ErrorReply if the expression has a syntax error */
export function compileFilter(expression: ByteString): Filter {
  const steps = toPostfix(new FilterTokenizer(expression));
  return (attributes) => {
    const stack: Value[] = [];
    for (const step of steps)
      if (step.kind === 'operator') applyOperator(step.name, stack);
      else {
        const value = step.kind === 'value' ? step.value : readAttribute(attributes, step.field);
        // An element that lacks the field never matches, whatever the rest of the expression says.
        if (value === undefined) return false;
        stack.push(value);
      }
    return isTruthy(stack[0] as Value);
  };
}

/**
 * Converts the tokens to postfix order with Dijkstra's shunting-yard algorithm. It checks that operators have enough
 * operands, but not that they are written between them.
 */
function toPostfix(tokens: FilterTokenizer): readonly PostfixToken[] {
  const all: Token[] = [];
  for (let token = tokens.next(); token !== undefined; token = tokens.next()) all.push(token);
  const steps: PostfixToken[] = [];
  const waiting: Token[] = [];
  let depth = 0;
  const finish = (token: Token): void => {
    if (token.kind !== 'operator' || depth < operandCountOf(token.name)) throw tokens.syntaxError();
    depth += 1 - operandCountOf(token.name);
    steps.push(token);
  };
  for (const token of all)
    if (token.kind === 'open') waiting.push(token);
    else if (token.kind === 'close') {
      for (let last = waiting.pop(); last?.kind !== 'open'; last = waiting.pop()) {
        if (last === undefined) throw tokens.syntaxError();
        finish(last);
      }
    } else if (token.kind === 'operator') {
      for (
        let last = waiting.at(-1);
        last !== undefined && takesPrecedence(last, token.name);
        last = waiting.at(-1)
      )
        finish(waiting.pop() as Token);
      waiting.push(token);
    } else {
      steps.push(token);
      depth++;
    }
  while (waiting.length > 0) finish(waiting.pop() as Token);
  if (depth !== 1) throw tokens.syntaxError();
  return steps;
}

function operandCountOf(name: Operator): number {
  return name === 'not' || name === '!' ? 1 : 2;
}

/** Whether the operator on the left is evaluated before the operator `name`, by precedence and associativity. */
function takesPrecedence(left: Token, name: Operator): boolean {
  if (left.kind !== 'operator') return false;
  const difference = (PRECEDENCE.get(left.name) as number) - (PRECEDENCE.get(name) as number);
  return difference > 0 || (difference === 0 && name !== '**');
}

function applyOperator(name: Operator, stack: Value[]): void {
  const right = stack.pop() as Value;
  if (name === 'not' || name === '!') stack.push(isTruthy(right) ? 0 : 1);
  else stack.push(Number(BINARY_OPERATIONS[name](stack.pop() as Value, right)));
}

const BINARY_OPERATIONS: Readonly<
  Record<Exclude<Operator, 'not' | '!'>, (left: Value, right: Value) => number | boolean>
> = {
  or: logicalOr,
  '||': logicalOr,
  and: logicalAnd,
  '&&': logicalAnd,
  '==': areEqual,
  '!=': (left, right) => !areEqual(left, right),
  '<': (left, right) => numberOf(left) < numberOf(right),
  '<=': (left, right) => numberOf(left) <= numberOf(right),
  '>': (left, right) => numberOf(left) > numberOf(right),
  '>=': (left, right) => numberOf(left) >= numberOf(right),
  in: (left, right) => Array.isArray(right) && right.some((element: Value) => areEqual(left, element)),
  '+': (left, right) => numberOf(left) + numberOf(right),
  '-': (left, right) => numberOf(left) - numberOf(right),
  '*': (left, right) => numberOf(left) * numberOf(right),
  '/': (left, right) => numberOf(left) / numberOf(right),
  '%': (left, right) => numberOf(left) % numberOf(right),
  '**': (left, right) => power(numberOf(left), numberOf(right)),
};

function logicalOr(left: Value, right: Value): boolean {
  return isTruthy(left) || isTruthy(right);
}

function logicalAnd(left: Value, right: Value): boolean {
  return isTruthy(left) && isTruthy(right);
}

/**
 * Matches C's `pow`, which differs from `**` in returning 1 for a base of 1 with any exponent, and for -1 with an
 * infinite one.
 */
function power(base: number, exponent: number): number {
  return base === 1 || (base === -1 && !Number.isFinite(exponent) && !Number.isNaN(exponent))
    ? 1
    : base ** exponent;
}
