/**
 * The options shared by SET and GETEX. They are parsed into a single number, with one bit per option and the index of
 * the expiry argument in the higher bits. That way, parsing `SET lock token NX PX 30000` allocates nothing.
 */
import type { ByteString } from '../../../base/bytes.ts';
import { SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { type Argv, arg } from '../../core/command/command.ts';
import {
  EX,
  EXAT,
  type ExpireTimeFormat,
  PX,
  PXAT,
  positiveExpireTimeArg,
} from '../../core/command/expire-time.ts';
import type { Context } from '../../core/run/context.ts';

export const OPTION_BITS = {
  NX: 1,
  XX: 2,
  GET: 4,
  KEEPTTL: 8,
  PERSIST: 16,
  EX: 32,
  PX: 64,
  EXAT: 128,
  PXAT: 256,
  IFEQ: 512,
  IFNE: 1024,
  IFDEQ: 2048,
  IFDNE: 4096,
} as const;

const EXPIRE_TIME_OPTIONS = OPTION_BITS.EX | OPTION_BITS.PX | OPTION_BITS.EXAT | OPTION_BITS.PXAT;
/** The mutually exclusive expiry options. Repeating the same option is allowed. */
const EXPIRY_OPTIONS = EXPIRE_TIME_OPTIONS | OPTION_BITS.KEEPTTL | OPTION_BITS.PERSIST;
/**
 * In the number that encodes the parsed options, the bits from this one upwards store the index of the expiry argument.
 */
const EXPIRY_INDEX_SHIFT = 13;
const OPTION_MASK = (1 << EXPIRY_INDEX_SHIFT) - 1;

/** The Redis 8.4 options that compare the current value with their argument. */
export const COMPARE_OPTIONS = OPTION_BITS.IFEQ | OPTION_BITS.IFNE | OPTION_BITS.IFDEQ | OPTION_BITS.IFDNE;
/** The mutually exclusive conditions. NX and XX may be repeated, but the comparing options may not. */
const CONDITION_OPTIONS = OPTION_BITS.NX | OPTION_BITS.XX | COMPARE_OPTIONS;

export const SET_OPTIONS = EXPIRE_TIME_OPTIONS | OPTION_BITS.KEEPTTL | CONDITION_OPTIONS | OPTION_BITS.GET;
export const MSETEX_OPTIONS = EXPIRE_TIME_OPTIONS | OPTION_BITS.KEEPTTL | OPTION_BITS.NX | OPTION_BITS.XX;
export const GETEX_OPTIONS = EXPIRE_TIME_OPTIONS | OPTION_BITS.PERSIST;

/**
 * Parses the options from index `from` onwards. `allowed` is the mask of options that the command accepts.
 * @throws ErrorReply on a syntax error
 */
export function readOptions(argv: Argv, from: number, allowed: number): number {
  let options = 0;
  for (let i = from; i < argv.length; i++) {
    const option = optionBitOf(arg(argv, i)) & allowed;
    if (option === 0 || (options & conflictingOptionsOf(option)) !== 0) throw SYNTAX_ERROR;
    options |= option;
    if ((option & (EXPIRE_TIME_OPTIONS | COMPARE_OPTIONS)) === 0) continue;
    if (++i === argv.length) throw SYNTAX_ERROR;
    if ((option & COMPARE_OPTIONS) !== 0) continue;
    options = (options & OPTION_MASK) | (i << EXPIRY_INDEX_SHIFT);
  }
  return options;
}

/**
 * Returns the expiry time in Unix milliseconds, or undefined if none was given.
 * @throws ErrorReply if the time is not an integer, not positive, or too large
 */
export function parseExpireAtMs(
  ctx: Context,
  argv: Argv,
  options: number,
  commandName: string,
): number | undefined {
  if ((options & EXPIRE_TIME_OPTIONS) === 0) return undefined;
  const text = arg(argv, options >> EXPIRY_INDEX_SHIFT);
  return positiveExpireTimeArg(text, expireTimeFormatOf(options), { nowMs: ctx.nowMs(), commandName });
}

function expireTimeFormatOf(options: number): ExpireTimeFormat {
  if ((options & OPTION_BITS.PX) !== 0) return PX;
  if ((options & OPTION_BITS.EX) !== 0) return EX;
  return (options & OPTION_BITS.EXAT) !== 0 ? EXAT : PXAT;
}

function conflictingOptionsOf(option: number): number {
  if ((option & COMPARE_OPTIONS) !== 0) return CONDITION_OPTIONS;
  if ((option & CONDITION_OPTIONS) !== 0) return CONDITION_OPTIONS & ~option;
  return option === OPTION_BITS.GET ? 0 : EXPIRY_OPTIONS & ~option;
}

/**
 * Setting this bit lowercases an ASCII letter. It never turns a non-letter into a letter, so case-insensitive
 * comparisons with it are safe.
 */
const CASE_BIT = 0x20;
const LOWER_N_CHAR_CODE = 110;
const LOWER_X_CHAR_CODE = 120;
const LOWER_E_CHAR_CODE = 101;
const LOWER_P_CHAR_CODE = 112;

const BIT_BY_LONG_OPTION: ReadonlyMap<string, number> = new Map([
  ['GET', OPTION_BITS.GET],
  ['EXAT', OPTION_BITS.EXAT],
  ['PXAT', OPTION_BITS.PXAT],
  ['KEEPTTL', OPTION_BITS.KEEPTTL],
  ['PERSIST', OPTION_BITS.PERSIST],
  ['IFEQ', OPTION_BITS.IFEQ],
  ['IFNE', OPTION_BITS.IFNE],
  ['IFDEQ', OPTION_BITS.IFDEQ],
  ['IFDNE', OPTION_BITS.IFDNE],
]);

/**
 * Returns the bit of the named option, or 0 if it is unknown. For two-letter options, comparing characters is faster
 * than a Map lookup.
 */
function optionBitOf(argument: ByteString): number {
  if (argument.length !== 2)
    return BIT_BY_LONG_OPTION.get(argument) ?? BIT_BY_LONG_OPTION.get(argument.toUpperCase()) ?? 0;
  if ((argument.charCodeAt(1) | CASE_BIT) !== LOWER_X_CHAR_CODE) return 0;
  switch (argument.charCodeAt(0) | CASE_BIT) {
    case LOWER_N_CHAR_CODE:
      return OPTION_BITS.NX;
    case LOWER_X_CHAR_CODE:
      return OPTION_BITS.XX;
    case LOWER_E_CHAR_CODE:
      return OPTION_BITS.EX;
    case LOWER_P_CHAR_CODE:
      return OPTION_BITS.PX;
    default:
      return 0;
  }
}
