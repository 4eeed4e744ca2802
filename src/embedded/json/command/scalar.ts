/** The JSON commands that change numbers, booleans and strings: JSON.NUMINCRBY, NUMMULTBY, NUMPOWBY, TOGGLE and STRAPPEND. */
import { bytes } from '../../../base/bytes.ts';
import { ErrorReply } from '../../../base/reply.ts';
import type { Command } from '../../core/command/command.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import type { JsonDocument, PathMatch } from '../value/document.ts';
import { formatJson } from '../value/format.ts';
import {
  isInteger,
  isNumber,
  type Json,
  type JsonNumber,
  makeFloat,
  makeInteger,
  numericValue,
} from '../value/json.ts';
import { parseJson } from '../value/parse.ts';
import { numberReply } from './get.ts';
import {
  checkGrowthLimits,
  denyOomWriteSpec,
  missingPathError,
  parsePathArg,
  replyForPath,
  updateEachMatch,
  writeSpec,
  wrongValueTypeError,
} from './shared.ts';

const BAD_NUMBER = new ErrorReply('bad input number');
const NUMERIC_OVERFLOW = new ErrorReply('ERR numeric overflow');

interface NumericOperation {
  readonly name: string;
  readonly summary: string;
  readonly applyToIntegers: (a: bigint, b: bigint) => bigint;
  readonly applyToFloats: (a: number, b: number) => number;
  /** Whether the exact result is out of range. It is only needed if `applyToIntegers` doesn't return the exact result. */
  readonly overflows?: (a: bigint, b: bigint) => boolean;
}

const NUMERIC_OPERATIONS: readonly NumericOperation[] = [
  {
    name: 'json.numincrby',
    summary: 'Adds to the numbers at a path.',
    applyToIntegers: (a, b) => a + b,
    applyToFloats: (a, b) => a + b,
  },
  {
    name: 'json.nummultby',
    summary: 'Multiplies the numbers at a path.',
    applyToIntegers: (a, b) => a * b,
    applyToFloats: (a, b) => a * b,
  },
  {
    name: 'json.numpowby',
    summary: 'Raises the numbers at a path to a power.',
    applyToIntegers: power,
    overflows: (a, b) => b !== BigInt.asUintN(32, b) || (a * a > 1n && (b > 63n || a ** b !== power(a, b))),
    applyToFloats: (a, b) => a ** b,
  },
];

/** Exponentiation by squaring, modulo 2^64. Redis reads the exponent as an unsigned 32-bit integer. */
function power(base: bigint, exponent: bigint): bigint {
  let result = 1n;
  for (const bit of BigInt.asUintN(32, exponent).toString(2))
    result = BigInt.asIntN(64, result * result * (bit === '1' ? base : 1n));
  return result;
}

/**
 * Two signed 64-bit integers give an integer, and anything else gives a float. Before Redis 8.8, the integer wraps around
 * on overflow. It always does for the AOF and a master's commands, which may come from such a version.
 */
function applyNumericOperation(
  { compat, keyspace }: Context,
  operation: NumericOperation,
  [a, b]: readonly [JsonNumber, JsonNumber],
): JsonNumber {
  const [x, y] = [numericValue(a), numericValue(b)];
  if (isInteger(a) && isInteger(b) && x < 2n ** 63n && y < 2n ** 63n) {
    const result = operation.applyToIntegers(BigInt(x), BigInt(y));
    const wrapped = BigInt.asIntN(64, result);
    const isChecked = compat.checksJsonArithmetic && !keyspace.isReplaying;
    if (isChecked && (wrapped !== result || operation.overflows?.(BigInt(x), BigInt(y))))
      throw NUMERIC_OVERFLOW;
    return makeInteger(wrapped);
  }
  const result = operation.applyToFloats(Number(x), Number(y));
  if (!Number.isFinite(result))
    throw new ErrorReply(`${compat.checksJsonArithmetic ? 'ERR ' : ''}result is not a number`);
  return makeFloat(result);
}

/** Calculates every result before anything changes. A path can match the same number more than once. */
function calculateResultsByMatch(
  matches: readonly PathMatch[],
  next: (value: JsonNumber) => JsonNumber,
): ReadonlyMap<PathMatch, JsonNumber> {
  const latest = new Map<Json | undefined, Map<PathMatch['key'], JsonNumber>>();
  return new Map(
    matches.map((match) => {
      const siblings = latest.get(match.parent?.value) ?? new Map<PathMatch['key'], JsonNumber>();
      const result = next(siblings.get(match.key) ?? (match.value as JsonNumber));
      latest.set(match.parent?.value, siblings.set(match.key, result));
      return [match, result];
    }),
  );
}

export const numberCommands: readonly Command[] = NUMERIC_OPERATIONS.map((operation) =>
  command(
    {
      ...writeSpec,
      name: operation.name,
      summary: operation.summary,
      arity: -4,
      syntax: 'key path value<double>',
    },
    (ctx, [, key, given, operand]) => {
      const path = parsePathArg(ctx, given);
      let planned: ReadonlyMap<PathMatch, JsonNumber> | undefined;
      const results = updateEachMatch(
        ctx,
        { key, path },
        {
          keyspaceEvent: operation.name,
          accepts: isNumber,
          noMatchError:
            ctx.resp === 3
              ? undefined
              : () => missingPathError(ctx, path.jsonPath, 'does not contains a number'),
          check: (_, matches) => {
            const { value } = parseJson(operand);
            if (!isNumber(value)) throw BAD_NUMBER;
            planned = calculateResultsByMatch(matches, (old) =>
              applyNumericOperation(ctx, operation, [old, value]),
            );
          },
          apply: (document, _, match) => replaceMatch(document, match, planned?.get(match) as JsonNumber),
        },
      );
      if (ctx.resp === 3) return results.map((result) => (result === null ? null : numberReply(result)));
      return formatJson(path.isLegacy ? (results.at(-1) ?? null) : results);
    },
  ),
);

function replaceMatch<Value extends Json>(document: JsonDocument, match: PathMatch, value: Value): Value {
  document.replace(match, value);
  return value;
}

export const toggle = command(
  {
    ...denyOomWriteSpec,
    name: 'json.toggle',
    summary: 'Negates the booleans at a path.',
    arity: -3,
    syntax: 'key path',
  },
  (ctx, [, key, given]) => {
    const path = parsePathArg(ctx, given);
    const results = updateEachMatch(
      ctx,
      { key, path },
      {
        keyspaceEvent: 'json.toggle',
        accepts: (value) => typeof value === 'boolean',
        noMatchError: () => missingPathError(ctx, path.jsonPath, 'not a bool'),
        apply: (document, value, match) => replaceMatch(document, match, !value),
      },
    );
    return path.isLegacy
      ? bytes(`${results.at(-1)}`)
      : results.map((result) => (result === null ? null : Number(result)));
  },
);

export const strappend = command(
  {
    ...denyOomWriteSpec,
    name: 'json.strappend',
    summary: 'Appends a JSON string to the strings at a path.',
    arity: -3,
    syntax: 'key [path] value',
  },
  (ctx, [, key, first, second]) => {
    const path = parsePathArg(ctx, second === undefined ? undefined : first);
    const text = second ?? first;
    let suffix = '';
    const results = updateEachMatch(
      ctx,
      { key, path },
      {
        keyspaceEvent: 'json.strappend',
        accepts: (value) => typeof value === 'string',
        noMatchError: () => missingPathError(ctx, path.jsonPath, 'not a string'),
        check: (document, matches) => {
          const parsed = parseJson(text);
          if (typeof parsed.value !== 'string') throw wrongValueTypeError(ctx, 'string', text);
          checkGrowthLimits(ctx, document, { bytes: matches.length * parsed.bytes, depth: 0 });
          suffix = parsed.value;
        },
        apply: (document, value, match) => replaceMatch(document, match, bytes(value + suffix)).length,
      },
    );
    return replyForPath(path, results);
  },
);
