/**
 * Converts between buffers and latin1 strings, using the fastest method for each length. For a short string, a native
 * call such as latin1Slice costs more than copying the characters in JavaScript.
 */
import { type ByteString, bytes, EMPTY } from '../bytes.ts';

const fromCharCode = String.fromCharCode as (...codes: readonly (number | undefined)[]) => string;

/** Up to this length, it is fastest to read with a single fromCharCode call and to write with a loop. */
const MAX_SHORT_STRING_LENGTH = 24;

/** Writes a string into the buffer at an offset. The buffer must be long enough. */
export function writeLatin1(to: Buffer, text: ByteString, at: number): void {
  const { length } = text;
  if (length > MAX_SHORT_STRING_LENGTH) to.latin1Write(text, at, length);
  else for (let i = 0; i < length; i++) to[at + i] = text.charCodeAt(i);
}

/**
 * Copies the bytes `[at, at + length)` of `b` into a new string. The result is never a V8 sliced string, which would
 * keep its longer parent in memory.
 */
export function readLatin1(b: Buffer, at: number, length: number): ByteString {
  if (length <= MAX_SHORT_STRING_LENGTH) return bytes(readShortLatin1(b, at, length));
  return bytes(b.latin1Slice(at, at + length));
}

/** Maximum length of a string returned by `withByte`. */
export const MAX_WITH_BYTE_LENGTH = 64;
/** Scratch buffer for `withByte`. */
const scratchBuffer = Buffer.alloc(MAX_WITH_BYTE_LENGTH);

/**
 * Returns a flat copy of `text` with the byte at `at` replaced, padding with zero bytes if `at` is past the end.
 * Concatenating the prefix, the byte and the suffix would keep all three parts in memory.
 */
export function withByte(text: ByteString, at: number, byte: number): ByteString {
  const { length } = text;
  writeLatin1(scratchBuffer, text, 0);
  if (at > length) scratchBuffer.fill(0, length, at);
  scratchBuffer[at] = byte;
  return readLatin1(scratchBuffer, 0, Math.max(length, at + 1));
}

// biome-ignore format: one line for each length is easier to read
function readShortLatin1(b: Buffer, i: number, length: number): string {
  switch (length) {
    case 0: return EMPTY;
    case 1: return fromCharCode(b[i]);
    case 2: return fromCharCode(b[i], b[i+1]);
    case 3: return fromCharCode(b[i], b[i+1], b[i+2]);
    case 4: return fromCharCode(b[i], b[i+1], b[i+2], b[i+3]);
    case 5: return fromCharCode(b[i], b[i+1], b[i+2], b[i+3], b[i+4]);
    case 6: return fromCharCode(b[i], b[i+1], b[i+2], b[i+3], b[i+4], b[i+5]);
    case 7: return fromCharCode(b[i], b[i+1], b[i+2], b[i+3], b[i+4], b[i+5], b[i+6]);
    case 8: return fromCharCode(b[i], b[i+1], b[i+2], b[i+3], b[i+4], b[i+5], b[i+6], b[i+7]);
    case 9: return fromCharCode(b[i], b[i+1], b[i+2], b[i+3], b[i+4], b[i+5], b[i+6], b[i+7], b[i+8]);
    case 10: return fromCharCode(b[i], b[i+1], b[i+2], b[i+3], b[i+4], b[i+5], b[i+6], b[i+7], b[i+8], b[i+9]);
    case 11: return fromCharCode(b[i], b[i+1], b[i+2], b[i+3], b[i+4], b[i+5], b[i+6], b[i+7], b[i+8], b[i+9], b[i+10]);
    case 12: return fromCharCode(b[i], b[i+1], b[i+2], b[i+3], b[i+4], b[i+5], b[i+6], b[i+7], b[i+8], b[i+9], b[i+10], b[i+11]);
    case 13: return fromCharCode(b[i], b[i+1], b[i+2], b[i+3], b[i+4], b[i+5], b[i+6], b[i+7], b[i+8], b[i+9], b[i+10], b[i+11], b[i+12]);
    case 14: return fromCharCode(b[i], b[i+1], b[i+2], b[i+3], b[i+4], b[i+5], b[i+6], b[i+7], b[i+8], b[i+9], b[i+10], b[i+11], b[i+12], b[i+13]);
    case 15: return fromCharCode(b[i], b[i+1], b[i+2], b[i+3], b[i+4], b[i+5], b[i+6], b[i+7], b[i+8], b[i+9], b[i+10], b[i+11], b[i+12], b[i+13], b[i+14]);
    case 16: return fromCharCode(b[i], b[i+1], b[i+2], b[i+3], b[i+4], b[i+5], b[i+6], b[i+7], b[i+8], b[i+9], b[i+10], b[i+11], b[i+12], b[i+13], b[i+14], b[i+15]);
    case 17: return fromCharCode(b[i], b[i+1], b[i+2], b[i+3], b[i+4], b[i+5], b[i+6], b[i+7], b[i+8], b[i+9], b[i+10], b[i+11], b[i+12], b[i+13], b[i+14], b[i+15], b[i+16]);
    case 18: return fromCharCode(b[i], b[i+1], b[i+2], b[i+3], b[i+4], b[i+5], b[i+6], b[i+7], b[i+8], b[i+9], b[i+10], b[i+11], b[i+12], b[i+13], b[i+14], b[i+15], b[i+16], b[i+17]);
    case 19: return fromCharCode(b[i], b[i+1], b[i+2], b[i+3], b[i+4], b[i+5], b[i+6], b[i+7], b[i+8], b[i+9], b[i+10], b[i+11], b[i+12], b[i+13], b[i+14], b[i+15], b[i+16], b[i+17], b[i+18]);
    case 20: return fromCharCode(b[i], b[i+1], b[i+2], b[i+3], b[i+4], b[i+5], b[i+6], b[i+7], b[i+8], b[i+9], b[i+10], b[i+11], b[i+12], b[i+13], b[i+14], b[i+15], b[i+16], b[i+17], b[i+18], b[i+19]);
    case 21: return fromCharCode(b[i], b[i+1], b[i+2], b[i+3], b[i+4], b[i+5], b[i+6], b[i+7], b[i+8], b[i+9], b[i+10], b[i+11], b[i+12], b[i+13], b[i+14], b[i+15], b[i+16], b[i+17], b[i+18], b[i+19], b[i+20]);
    case 22: return fromCharCode(b[i], b[i+1], b[i+2], b[i+3], b[i+4], b[i+5], b[i+6], b[i+7], b[i+8], b[i+9], b[i+10], b[i+11], b[i+12], b[i+13], b[i+14], b[i+15], b[i+16], b[i+17], b[i+18], b[i+19], b[i+20], b[i+21]);
    case 23: return fromCharCode(b[i], b[i+1], b[i+2], b[i+3], b[i+4], b[i+5], b[i+6], b[i+7], b[i+8], b[i+9], b[i+10], b[i+11], b[i+12], b[i+13], b[i+14], b[i+15], b[i+16], b[i+17], b[i+18], b[i+19], b[i+20], b[i+21], b[i+22]);
    case 24: return fromCharCode(b[i], b[i+1], b[i+2], b[i+3], b[i+4], b[i+5], b[i+6], b[i+7], b[i+8], b[i+9], b[i+10], b[i+11], b[i+12], b[i+13], b[i+14], b[i+15], b[i+16], b[i+17], b[i+18], b[i+19], b[i+20], b[i+21], b[i+22], b[i+23]);
    default: throw new RangeError(`too long for a short string: ${length} bytes`);
  }
}
