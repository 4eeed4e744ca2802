/** Finds the requests in a syntax tree: calls of redis.call and redis.pcall whose command is a constant. */

import type { Call, Expression } from './tree.ts';
import { calledName } from './variable-use.ts';

export interface Request {
  /** In lower case. */
  readonly name: string;
  /** What follows the name. */
  readonly args: readonly Expression[];
  readonly call: Call;
  /** Where the name stands. */
  readonly at: number;
}

/** Commands that reply with elements of their key, or with an empty list. */
export const LISTS = /^(?:[lz](?:rev)?range(?:by\w+)?|smembers|hkeys|hvals|hgetall)$/;
/** Commands that say how many elements there are. */
export const COUNTS = /^(?:exists|llen|scard|hlen|xlen|zcard|zcount)$/;

/** Whether an expression is `redis.call(…)` or `redis.pcall(…)`, also by another name. */
export function isRequest(e: unknown): e is Call {
  return /^(?:redis|server)\.p?call$/.test(calledName(e) ?? '');
}

/** The request that an expression is, if its command is a constant. */
export function requestIn(e: unknown): Request | undefined {
  if (!isRequest(e)) return undefined;
  const [name, ...args] = e.args;
  return name?.kind === 'string' ? { name: name.value.toLowerCase(), args, call: e, at: name.at } : undefined;
}

/** The constant text of an argument, if it has one. */
export function textOf(e: Expression | undefined): string | undefined {
  if (e?.kind === 'string') return e.value;
  if (e?.kind === 'number') return String(e.value);
  const isNegative = e?.kind === 'unary' && e.operator === '-' && e.operand.kind === 'number';
  return isNegative ? `-${textOf(e.operand)}` : undefined;
}

/** The words behind the range of a ZRANGE and its like, in upper case; undefined for those that are not constant. */
export function rangeOptions(args: readonly Expression[]): readonly (string | undefined)[] {
  return args.slice(3).map((arg) => textOf(arg)?.toUpperCase());
}

/** What a variable stands for that never gets another value: `KEYS[1]` after `local key = KEYS[1]`. */
export function resolved(e: Expression): Expression {
  if (e.kind !== 'name' || e.variable === undefined) return e;
  const { initial, assignments } = e.variable;
  const isSimple = initial?.kind === 'name' || initial?.kind === 'index' || initial?.kind === 'binary';
  return isSimple && assignments.length === 0 ? resolved(initial) : e;
}

/** Whether two simple expressions read the same: they have the same value in one pass of a loop, or go through the same keys. */
export function isSame(a: Expression | undefined, b: Expression | undefined): boolean {
  if (a === undefined || b === undefined) return false;
  return isAlike(a, b) || isAlike(resolved(a), resolved(b));
}

function isAlike(a: Expression, b: Expression): boolean {
  if (a.kind === 'name' && b.kind === 'name') return a.name === b.name;
  if (a.kind === 'index' && b.kind === 'index') return isAlike(a.object, b.object) && isAlike(a.key, b.key);
  if (a.kind === 'unary' && b.kind === 'unary' && a.operator === '#')
    return b.operator === '#' && isAlike(a.operand, b.operand);
  if (a.kind === 'binary' && b.kind === 'binary')
    return a.operator === b.operator && isAlike(a.left, b.left) && isAlike(a.right, b.right);
  return textOf(a) !== undefined && textOf(a) === textOf(b);
}

/** Whether two keys are sure to be different: other elements of KEYS, one and a name made of another, or names with another end. */
export function areDifferent(a: Expression | undefined, b: Expression | undefined): boolean {
  if (a === undefined || b === undefined) return false;
  const [left, right] = [resolved(a), resolved(b)];
  if (areOtherElements(headOf(left), right) || areOtherElements(left, headOf(right))) return true;
  const [end, other] = [endOf(left), endOf(right)];
  return end !== undefined && other !== undefined && !end.endsWith(other) && !other.endsWith(end);
}

function areOtherElements(a: Expression, b: Expression): boolean {
  if (a.kind !== 'index' || b.kind !== 'index' || !isAlike(a.object, b.object)) return false;
  return [a.key, b.key].every((key) => textOf(key) !== undefined) && !isAlike(a.key, b.key);
}

/** `KEYS[1]` in `KEYS[1] .. ':lock'` */
const headOf = (e: Expression): Expression =>
  e.kind === 'binary' && e.operator === '..' ? resolved(e.left) : e;

/** `:lock` in `KEYS[1] .. ':lock'` */
export const endOf = (e: Expression): string | undefined =>
  e.kind === 'binary' && e.operator === '..' ? endOf(e.right) : textOf(e);
