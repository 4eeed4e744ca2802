/**
 * Parses command arguments: numbers, timeouts and option keywords. Invalid arguments throw the same errors as in Redis.
 */

import type { ByteString } from '../../../base/bytes.ts';
import {
  NOT_FLOAT,
  NOT_INTEGER,
  TIMEOUT_NEGATIVE,
  TIMEOUT_NOT_FLOAT,
  TIMEOUT_TOO_LARGE,
} from '../../../base/error-reply.ts';
import { LONG_DOUBLE_FORMAT, roundBinary } from '../../../base/number/binary-float.ts';
import { parseLongDouble } from '../../../base/number/long-double.ts';
import { parseDouble, parseInt64 } from '../../../base/number/number.ts';
import { ErrorReply } from '../../../base/reply.ts';
import type { Differences } from '../../compat/difference.ts';

/** The smallest positive integer that a signed 64-bit integer cannot hold. */
const INT64_BOUND = 2 ** 63;
const INT32_MIN = -(2 ** 31);
const INT32_MAX = 2 ** 31 - 1;
const NOT_INT32 = new ErrorReply(
  `ERR value is out of range, value must between ${INT32_MIN} and ${INT32_MAX}`,
);

/**
 * Parses a 64-bit integer as a number. Values beyond 2^53 are rounded to the nearest double, which is precise enough
 * for indexes, counts and times. Use `int64Arg` if you need the exact value.
 * @throws ErrorReply `error`, by default "value is not an integer or out of range"
 */
export function integerArg(text: ByteString, error: ErrorReply = NOT_INTEGER): number {
  const value = parseInt64(text);
  if (value === undefined) throw error;
  return typeof value === 'number' ? value : Number(value);
}

/** Parses a 64-bit integer exactly, as a bigint if necessary. */
export function int64Arg(text: ByteString, error: ErrorReply = NOT_INTEGER): number | bigint {
  const value = parseInt64(text);
  if (value === undefined) throw error;
  return value;
}

/** Parses an integer between `min` and `max`, inclusive. */
export function boundedArg(text: ByteString, min: number, max: number, error: ErrorReply): number {
  const value = integerArg(text, error);
  if (value < min || value > max) throw error;
  return value;
}

/** Parses a 32-bit integer, such as a database number. */
export function int32Arg(text: ByteString): number {
  const value = integerArg(text);
  if (value < INT32_MIN || value > INT32_MAX) throw NOT_INT32;
  return value;
}

/** Parses a floating point number. Infinity is accepted, but NaN isn't. */
export function floatArg(text: ByteString, error: ErrorReply = NOT_FLOAT): number {
  const value = parseDouble(text);
  if (value === undefined) throw error;
  return value;
}

/** The engine state needed to validate a timeout. */
interface TimeoutContext {
  readonly compat: Pick<Differences, 'limitsTimeouts'>;
  nowMs(): number;
}

/** Timeouts below this value can't overflow, so they need no further checks. */
const MAX_SAFE_TIMEOUT_MS = 2 ** 62;

/**
 * Parses the timeout of a blocking command from fractional seconds to whole milliseconds, rounding up. 0 means no
 * timeout. In Redis 7.0, a timeout that overflows 64 bits (including infinity) wraps around and is rejected as
 * negative. Newer versions report it as out of range, and also check that the deadline doesn't overflow.
 */
export function timeoutArg(text: ByteString, context: TimeoutContext): number {
  const seconds = parseInt64(text);
  const ms = typeof seconds === 'number' ? seconds * 1000 : parseSecondsToMs(text);
  if (ms < 0) throw TIMEOUT_NEGATIVE;
  if (ms < MAX_SAFE_TIMEOUT_MS) return ms;
  const { limitsTimeouts } = context.compat;
  if (ms >= INT64_BOUND - (limitsTimeouts ? context.nowMs() : 0))
    throw limitsTimeouts ? TIMEOUT_TOO_LARGE : TIMEOUT_NEGATIVE;
  return ms;
}

/**
 * Converts seconds to milliseconds, rounding up. It uses long double precision like Redis, where -0.001 s comes to
 * slightly more than -1 ms and so rounds up to a valid timeout of 0.
 */
function parseSecondsToMs(text: ByteString): number {
  const seconds = parseLongDouble(text);
  if (seconds === undefined) throw TIMEOUT_NOT_FLOAT;
  if (typeof seconds === 'string') return seconds === 'inf' ? Infinity : -Infinity;
  const product = roundBinary(seconds.mantissa * 1000n, seconds.exponent, false, LONG_DOUBLE_FORMAT);
  if (product === undefined || product.exponent > 0) return seconds.negative ? -Infinity : Infinity;
  const shift = BigInt(-product.exponent);
  const whole = product.mantissa >> shift;
  if (seconds.negative) return whole === 0n ? 0 : -1;
  return Number(whole << shift === product.mantissa ? whole : whole + 1n);
}

/** Whether an argument equals an option keyword, ignoring case. `upper` must be uppercase. */
export function isKeyword(text: ByteString | undefined, upper: string): boolean {
  return (
    text !== undefined && text.length === upper.length && (text === upper || text.toUpperCase() === upper)
  );
}
