/**
 * Converts arguments such as EX 10 to a Unix time in milliseconds, and converts such times to integer replies. Overflow
 * is checked exactly, at 64 bits. A time beyond 2^53 ms (the year 287396) is then stored as the nearest double.
 */
import type { ByteString } from '../../../base/bytes.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { int64Arg } from './argument.ts';

const INT64_MAX = (1n << 63n) - 1n;
const INT64_MIN = -(1n << 63n);

/** The unit and origin of an expire time. EX and PX are relative to now, while EXAT and PXAT are Unix times. */
export interface ExpireTimeFormat {
  readonly unitMs: 1 | 1000;
  readonly isRelative: boolean;
}

export const EX: ExpireTimeFormat = { unitMs: 1000, isRelative: true };
export const PX: ExpireTimeFormat = { unitMs: 1, isRelative: true };
export const EXAT: ExpireTimeFormat = { unitMs: 1000, isRelative: false };
export const PXAT: ExpireTimeFormat = { unitMs: 1, isRelative: false };

/** The syntax fragment for all four expire options, each of which requires a positive value. */
export const EXPIRE_TIME_SYNTAX =
  'EX seconds!positive|PX milliseconds!positive|EXAT unix-time-seconds!positive|PXAT unix-time-milliseconds!positive';

/** The current time, for EX and PX, and the command name to use in error messages. */
export interface ExpireTimeContext {
  readonly nowMs: number;
  readonly commandName: string;
}

/**
 * Parses an expire argument to a Unix time in milliseconds, which may be in the past.
 * @throws ErrorReply "value is not an integer or out of range", or "invalid expire time in '…' command" if the result
 * overflows 64 bits
 */
export function expireTimeArg(text: ByteString, form: ExpireTimeFormat, origin: ExpireTimeContext): number {
  return toUnixTimeMs(int64Arg(text), form, origin);
}

/** Like `expireTimeArg`, but also rejects zero and negative values, as SET and GETEX do. */
export function positiveExpireTimeArg(
  text: ByteString,
  form: ExpireTimeFormat,
  origin: ExpireTimeContext,
): number {
  const time = int64Arg(text);
  if (time <= 0) throw invalidExpireTime(origin.commandName);
  return toUnixTimeMs(time, form, origin);
}

function toUnixTimeMs(time: number | bigint, form: ExpireTimeFormat, origin: ExpireTimeContext): number {
  const baseMs = form.isRelative ? origin.nowMs : 0;
  if (typeof time === 'number') {
    const atMs = time * form.unitMs + baseMs;
    if (Number.isSafeInteger(atMs)) return atMs;
  }
  const exact = BigInt(time) * BigInt(form.unitMs);
  const atMs = exact + BigInt(baseMs);
  if (exact > INT64_MAX || exact < INT64_MIN || atMs > INT64_MAX) throw invalidExpireTime(origin.commandName);
  return Number(atMs);
}

/** Builds an error such as `ERR invalid expire time in 'set' command`. */
export function invalidExpireTime(commandName: string): ErrorReply {
  return new ErrorReply(`ERR invalid expire time in '${commandName}' command`);
}

/** Returns `atMs - fromMs` as a 64-bit integer, after clamping `atMs` to the largest 64-bit value. */
export function millisecondsReply(atMs: number, fromMs = 0): number | bigint {
  const difference = atMs - fromMs;
  if (Number.isSafeInteger(difference)) return difference;
  const exact = BigInt(atMs);
  return (exact > INT64_MAX ? INT64_MAX : exact) - BigInt(fromMs);
}

/** Like `millisecondsReply`, but rounded to the nearest second, as TTL does. */
export function secondsReply(atMs: number, fromMs = 0): number | bigint {
  const ms = millisecondsReply(atMs, fromMs);
  return typeof ms === 'number' ? Math.floor((ms + 500) / 1000) : (ms + 500n) / 1000n;
}
