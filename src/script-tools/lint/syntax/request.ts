/** Finds requests in a syntax tree. A request is a `redis.call` or `redis.pcall` whose command name is a constant. */

import { constantInitializer } from './json.ts';
import type { Call, Expression } from './tree.ts';
import { calledName } from './tree-index.ts';

export interface Request {
  /** The command name, in lower case. */
  readonly name: string;
  /** The arguments after the command name. */
  readonly args: readonly Expression[];
  readonly call: Call;
  /** The offset of the command name. */
  readonly at: number;
}

/** Commands that return elements of their key as an array, which may be empty. */
export const ARRAY_REPLY_COMMANDS = /^(?:[lz](?:rev)?range(?:by\w+)?|smembers|hkeys|hvals|hgetall)$/;
/** Commands that return the number of elements in a key, or whether it exists. */
export const COUNTING_COMMANDS = /^(?:exists|llen|scard|hlen|xlen|zcard|zcount)$/;

/** Whether an expression is `redis.call(…)` or `redis.pcall(…)`, also through an alias. */
export function isRequest(e: unknown): e is Call {
  return /^(?:redis|server)\.p?call$/.test(calledName(e) ?? '');
}

/** Returns the request if the expression is a command call with a constant name. */
export function requestIn(e: unknown): Request | undefined {
  if (!isRequest(e)) return undefined;
  const [name, ...args] = e.args;
  return name?.kind === 'string' ? { name: name.value.toLowerCase(), args, call: e, at: name.at } : undefined;
}

/** Returns a string or number literal as a string, and undefined for any other expression. */
export function textOf(e: Expression | undefined): string | undefined {
  if (e?.kind === 'string') return e.value;
  if (e?.kind === 'number') return String(e.value);
  const isNegative = e?.kind === 'unary' && e.operator === '-' && e.operand.kind === 'number';
  return isNegative ? `-${textOf(e.operand)}` : undefined;
}

/**
 * Returns the arguments after the bounds of ZRANGE and similar commands, in upper case. Non-constant arguments are
 * undefined.
 */
export function rangeOptions(args: readonly Expression[]): readonly (string | undefined)[] {
  return args.slice(3).map((arg) => textOf(arg)?.toUpperCase());
}

/**
 * Replaces a variable that is never reassigned with its simple initialiser: `key` becomes `KEYS[1]` after `local key =
 * KEYS[1]`.
 */
export function resolveVariable(e: Expression): Expression {
  if (e.kind !== 'name' || e.variable === undefined) return e;
  const { initializer, assignmentOffsets } = e.variable;
  const isSimple =
    initializer?.kind === 'name' || initializer?.kind === 'index' || initializer?.kind === 'binary';
  return isSimple && assignmentOffsets.length === 0 ? resolveVariable(initializer) : e;
}

/** The maximum number of variables, parentheses and conversions to look through. */
const MAX_TRACE_DEPTH = 8;

/** Returns the expression that a value comes from, through unchanged variables, `tostring` and `tonumber`. */
export function traceValue(e: Expression, depth = MAX_TRACE_DEPTH): Expression {
  const inner = e.kind === 'group' ? e.inner : isConversion(e) ? e.args[0] : constantInitializer(e);
  return inner === undefined || depth === 0 ? e : traceValue(inner, depth - 1);
}

const isConversion = (e: Expression): e is Call => /^to(?:string|number)$/.test(calledName(e) ?? '');

/**
 * Whether two simple expressions have the same source form, after resolving variables. If so, they have the same value
 * within one loop iteration. If the same expression, such as `KEYS[i]`, appears in two separate loops, we assume that
 * both loops visit the same keys.
 */
export function isSameExpression(a: Expression | undefined, b: Expression | undefined): boolean {
  if (a === undefined || b === undefined) return false;
  return hasSameForm(a, b) || hasSameForm(resolveVariable(a), resolveVariable(b));
}

function hasSameForm(a: Expression, b: Expression): boolean {
  if (a.kind === 'name' && b.kind === 'name') return a.name === b.name;
  if (a.kind === 'index' && b.kind === 'index')
    return hasSameForm(a.object, b.object) && hasSameForm(a.key, b.key);
  if (a.kind === 'unary' && b.kind === 'unary' && a.operator === '#')
    return b.operator === '#' && hasSameForm(a.operand, b.operand);
  if (a.kind === 'binary' && b.kind === 'binary')
    return a.operator === b.operator && hasSameForm(a.left, b.left) && hasSameForm(a.right, b.right);
  return textOf(a) !== undefined && textOf(a) === textOf(b);
}

/**
 * Whether two keys are certain to differ: they are, or begin with, different elements of KEYS, or they end in different
 * suffixes.
 */
export function areDifferentKeys(a: Expression | undefined, b: Expression | undefined): boolean {
  if (a === undefined || b === undefined) return false;
  const [left, right] = [resolveVariable(a), resolveVariable(b)];
  if (areDifferentElements(keyPrefixOf(left), right) || areDifferentElements(left, keyPrefixOf(right)))
    return true;
  const [end, other] = [keySuffixOf(left), keySuffixOf(right)];
  return end !== undefined && other !== undefined && !end.endsWith(other) && !other.endsWith(end);
}

function areDifferentElements(a: Expression, b: Expression): boolean {
  if (a.kind !== 'index' || b.kind !== 'index' || !hasSameForm(a.object, b.object)) return false;
  return [a.key, b.key].every((key) => textOf(key) !== undefined) && !hasSameForm(a.key, b.key);
}

/** Returns the `KEYS[1]` in `KEYS[1] .. ':lock'`. */
const keyPrefixOf = (e: Expression): Expression =>
  e.kind === 'binary' && e.operator === '..' ? resolveVariable(e.left) : e;

/** Returns the `:lock` in `KEYS[1] .. ':lock'`. */
export const keySuffixOf = (e: Expression): string | undefined =>
  e.kind === 'binary' && e.operator === '..' ? keySuffixOf(e.right) : textOf(e);
