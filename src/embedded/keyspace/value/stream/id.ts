/**
 * Parses and formats stream IDs (`ms-seq` in decimal). Parsing is as lenient as Redis's, which uses C's strtoull: it
 * accepts leading zeros, whitespace and a plus sign. Negative numbers are rejected, unless they have a leading zero or
 * are too large for an int64, in which case they wrap around.
 */
import { type ByteString, bytes } from '../../../../base/bytes.ts';
import { readLatin1 } from '../../../../base/memory/latin1.ts';
import { writeSafeInteger } from '../../../../base/number/write-number.ts';
import { canonicalUint64, type StreamId, type Uint64 } from '../../../../base/structs/stream-id.ts';

/** The maximum length of a stream ID argument, set by the size of the buffer that Redis parses it in. */
const MAX_ID_LENGTH = 127;
/** A number of up to this many digits is always a safe integer. */
const MAX_SAFE_DIGITS = 15;
const MIN_INT64 = -(2n ** 63n);
const UINT64_MODULUS = 2n ** 64n;

const DASH = 45;
const scratch = Buffer.alloc(MAX_ID_LENGTH);

/** Formats an ID such as `1526919030474-55`. This is a hot path, and V8 would format the time as a double. */
export function formatStreamId({ ms, seq }: StreamId): ByteString {
  if (typeof ms !== 'number' || typeof seq !== 'number') return bytes(`${ms}-${seq}`);
  const dash = writeSafeInteger(scratch, 0, ms);
  scratch[dash] = DASH;
  return readLatin1(scratch, 0, writeSafeInteger(scratch, dash + 1, seq));
}

/** Parses `ms-seq`, or `ms` alone with `missingSeq` as the sequence number. Returns undefined for an invalid ID. */
export function parseStreamId(given: ByteString, missingSeq: Uint64): StreamId | undefined {
  const text = truncateIdAtNul(given);
  if (text === undefined) return undefined;
  const dash = text.indexOf('-');
  const ms = parseUint64(dash < 0 ? text : text.slice(0, dash));
  const seq = dash < 0 ? missingSeq : parseUint64(text.slice(dash + 1));
  return ms === undefined || seq === undefined ? undefined : { ms, seq };
}

/** Parses an ID of the form `ms-*` and returns `ms`. Returns undefined for any other form. */
export function parseAutoSequenceId(given: ByteString): Uint64 | undefined {
  const text = truncateIdAtNul(given);
  if (text === undefined || !text.endsWith('-*') || text.indexOf('-') !== text.length - 2) return undefined;
  return parseUint64(text.slice(0, -2));
}

function truncateIdAtNul(given: ByteString): string | undefined {
  if (given.length > MAX_ID_LENGTH) return undefined;
  const nul = given.indexOf('\0');
  return nul < 0 ? given : given.slice(0, nul);
}

function parseUint64(text: string): Uint64 | undefined {
  const { length } = text;
  if (length === 0 || length > MAX_SAFE_DIGITS) return parseLikeStrtoull(text);
  let value = 0;
  for (let i = 0; i < length; i++) {
    const digit = text.charCodeAt(i) - 48;
    if (digit < 0 || digit > 9) return parseLikeStrtoull(text);
    value = value * 10 + digit;
  }
  return value;
}

/** Reads what C's strtoull accepts, except a negative number that fits in an int64. */
function parseLikeStrtoull(text: string): Uint64 | undefined {
  const [, sign, digits] = /^[\t-\r ]*([+-]?)([0-9]+)$/.exec(text) ?? [];
  if (digits === undefined) return undefined;
  const magnitude = BigInt(digits);
  if (magnitude >= UINT64_MODULUS) return undefined;
  if (sign !== '-') return canonicalUint64(magnitude);
  if (/^-[1-9]/.test(text) && -magnitude >= MIN_INT64) return undefined;
  return canonicalUint64(BigInt.asUintN(64, -magnitude));
}
