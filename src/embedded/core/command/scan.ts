/**
 * Parses the arguments of SCAN, HSCAN, SSCAN and ZSCAN: the cursor, MATCH, COUNT and command-specific options. Each
 * collection defines the meaning of its own cursor.
 */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { INVALID_CURSOR, SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { parseInt64 } from '../../../base/number/number.ts';
import { ErrorReply, type Reply } from '../../../base/reply.ts';
import { compileGlob, type GlobMatcher } from '../../../base/structs/glob.ts';
import type { AddedOptions } from '../../compat/added-options.ts';
import type { Differences } from '../../compat/difference.ts';
import { integerArg, isKeyword } from './argument.ts';

/** The number of elements to examine per call if COUNT isn't given. */
const DEFAULT_COUNT = 10;
const MAX_CURSOR = (1n << 64n) - 1n;

export interface ScanOptions {
  /** COUNT: roughly how many elements to examine. At least 1. */
  readonly count: number;
  /** Tests an element against the MATCH pattern. Undefined if all elements match. */
  readonly matchesPattern: GlobMatcher | undefined;
  /** The raw argument of TYPE. */
  readonly type: ByteString | undefined;
  /** NOVALUES or NOSCORES: return only the fields or members. */
  readonly omitsValues: boolean;
}

/** The kind of collection being scanned. */
export type ScanTarget = 'keys' | 'hash' | 'set' | 'zset';

const NOVALUES_NEEDS_HSCAN = new ErrorReply('ERR NOVALUES option can only be used in HSCAN');
const NOSCORES_NEEDS_ZSCAN = new ErrorReply('ERR NOSCORES option can only be used in ZSCAN');

/**
 * Parses a cursor like C's strtoul, which accepts `''`, `+7` and `-1`. Newer versions reject an empty or negative
 * cursor, but allow leading whitespace. Values beyond 2^53 are rounded to the nearest double, since no collection is
 * that large.
 * @throws ErrorReply `ERR invalid cursor`
 */
export function cursorArg(text: ByteString, { rejectsInvalidCursors }: Differences): number {
  if (text === '0') return 0;
  if (rejectsInvalidCursors) {
    if (text === '' || Number(parseInt64(text) ?? 0) < 0) throw INVALID_CURSOR;
    return parseCursor(text.replace(/^[ \t\n\v\f\r]+/, ''));
  }
  return text === '' ? 0 : parseCursor(text);
}

function parseCursor(text: string): number {
  if (!/^[+-]?[0-9]+$/.test(text)) throw INVALID_CURSOR;
  const negative = text.startsWith('-');
  const magnitude = BigInt(text.replace(/^[+-]/, ''));
  if (magnitude > MAX_CURSOR) throw INVALID_CURSOR;
  return Number(negative && magnitude > 0n ? MAX_CURSOR + 1n - magnitude : magnitude);
}

/**
 * Parses the options after the cursor. TYPE is only valid for SCAN.
 * @throws ErrorReply syntax error, or "value is not an integer or out of range" for COUNT
 */
export function parseScanOptions(
  addedOptions: AddedOptions,
  argv: readonly ByteString[],
  scanned: ScanTarget,
): ScanOptions {
  let count = DEFAULT_COUNT;
  let matchesPattern: GlobMatcher | undefined;
  let type: ByteString | undefined;
  let omitsValues = false;
  for (let i = scanned === 'keys' ? 2 : 3; i < argv.length; i += 2) {
    const arg = argv[i];
    const value = argv[i + 1];
    if (isNoValuesOption(addedOptions, arg, scanned)) {
      omitsValues = true;
      i--;
      continue;
    }
    if (value === undefined) throw SYNTAX_ERROR;
    if (isKeyword(arg, 'COUNT')) {
      count = integerArg(value);
      if (count < 1) throw SYNTAX_ERROR;
    } else if (isKeyword(arg, 'MATCH')) matchesPattern = value === '*' ? undefined : compileGlob(value);
    else if (scanned === 'keys' && isKeyword(arg, 'TYPE')) type = value;
    else throw SYNTAX_ERROR;
  }
  return { count, matchesPattern, type, omitsValues };
}

/**
 * Whether an argument is NOVALUES or NOSCORES.
 * @throws ErrorReply if that option belongs to a different scan command
 */
function isNoValuesOption(
  addedOptions: AddedOptions,
  arg: ByteString | undefined,
  scanned: ScanTarget,
): boolean {
  if (arg?.length !== 'NOVALUES'.length) return false;
  if (addedOptions.scansWithoutValues && isKeyword(arg, 'NOVALUES')) {
    if (scanned !== 'hash') throw NOVALUES_NEEDS_HSCAN;
    return true;
  }
  if (!addedOptions.scansWithoutScores || !isKeyword(arg, 'NOSCORES')) return false;
  if (scanned !== 'zset') throw NOSCORES_NEEDS_ZSCAN;
  return true;
}

/** Builds a scan reply: the next cursor, followed by the elements found. */
export function scanReply(cursor: number, found: readonly Reply[]): Reply {
  return [bytes(String(cursor)), found];
}
