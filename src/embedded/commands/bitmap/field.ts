/** Reads and writes integers of any width inside a string value, for BITFIELD. The highest bit comes first. */
import type { ByteString } from '../../../base/bytes.ts';
import { parseInt64 } from '../../../base/number/number.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { isKeyword } from '../../core/command/argument.ts';

const INVALID_TYPE = new ErrorReply(
  'ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.',
);
const INVALID_OVERFLOW = new ErrorReply('ERR Invalid OVERFLOW type specified');

/** The type of a field, such as `i16` or `u8`. */
export interface FieldType {
  readonly signed: boolean;
  readonly bitCount: number;
}

/** How to handle a number that doesn't fit in its field: wrap around, saturate or fail. */
export type Overflow = 'WRAP' | 'SAT' | 'FAIL';

/** Parses a field type such as `i16`. @throws ErrorReply if the type is invalid */
export function fieldTypeArg(text: ByteString): FieldType {
  const signed = text[0] === 'i';
  const bitCount = signed || text[0] === 'u' ? parseInt64(text.slice(1) as ByteString) : undefined;
  if (typeof bitCount !== 'number' || bitCount < 1 || bitCount > (signed ? 64 : 63)) throw INVALID_TYPE;
  return { signed, bitCount };
}

/** Parses the argument of OVERFLOW. @throws ErrorReply if it is invalid */
export function overflowArg(text: ByteString): Overflow {
  for (const name of ['WRAP', 'SAT', 'FAIL'] as const) if (isKeyword(text, name)) return name;
  throw INVALID_OVERFLOW;
}

/** Fields are read and written in words of this size, because a BigInt is slow to shift by a variable count. */
const WORD_BITS = 32;
const LOW_WORD: FieldType = { signed: false, bitCount: WORD_BITS };

/** Reads the integer at a bit offset. `byteAt` must return 0 past the end of the string. */
export function readField(
  byteAt: (position: number) => number,
  offset: number,
  { signed, bitCount }: FieldType,
): bigint {
  if (bitCount > WORD_BITS) {
    const highCount = bitCount - WORD_BITS;
    const high = readField(byteAt, offset, { signed, bitCount: highCount });
    return (high << 32n) | readField(byteAt, offset + highCount, LOW_WORD);
  }
  const end = offset + bitCount;
  let window = 0;
  for (let position = Math.floor(offset / 8); position * 8 < end; position++)
    window = window * 256 + byteAt(position);
  const unused = WORD_BITS - bitCount;
  const word = (window / (1 << (-end & 7))) << unused;
  return BigInt(signed ? word >> unused : word >>> unused);
}

/** A value whose bytes can be read and written one by one. */
export interface FieldStore {
  byteAt(position: number): number;
  setByte(position: number, value: number): void;
}

/** Writes the low bits of a number at a bit offset. */
export function writeField(store: FieldStore, offset: number, bits: number, value: bigint): void {
  const highCount = Math.max(0, bits - WORD_BITS);
  if (highCount > 0) writeField(store, offset, highCount, value >> 32n);
  let word = Number(BigInt.asIntN(32, value));
  // Each round replaces the field's last bits in one byte.
  for (let end = offset + bits; end > offset + highCount;) {
    const position = Math.floor((end - 1) / 8);
    const shift = -end & 7;
    const count = Math.min(8 - shift, end - offset - highCount);
    const mask = ((1 << count) - 1) << shift;
    store.setByte(position, (store.byteAt(position) & ~mask) | ((word << shift) & mask));
    word >>= count;
    end -= count;
  }
}

const INT64_MAX = 2n ** 63n - 1n;

/**
 * Like `applyOverflow`, but reproduces a quirk of SET in Redis. Redis subtracts the number from the field's maximum, and if
 * that overflows 64 bits, it treats a number that is too low as too high.
 */
export function applySetOverflow(value: bigint, type: FieldType, overflow: Overflow): bigint | undefined {
  const greatest = (1n << BigInt(type.bitCount - 1)) - 1n;
  const isTakenForHigh = type.signed && type.bitCount < 64 && greatest - value > INT64_MAX;
  return isTakenForHigh && overflow === 'SAT' ? greatest : applyOverflow(value, type, overflow);
}

/** Returns the number to store in the field, or undefined if it overflows and the OVERFLOW option is FAIL. */
export function applyOverflow(
  value: bigint,
  { signed, bitCount }: FieldType,
  overflow: Overflow,
): bigint | undefined {
  const fitted = signed ? BigInt.asIntN(bitCount, value) : BigInt.asUintN(bitCount, value);
  if (fitted === value || overflow === 'WRAP') return fitted;
  if (overflow === 'FAIL') return undefined;
  const width = BigInt(signed ? bitCount - 1 : bitCount);
  if (value > 0n) return (1n << width) - 1n;
  return signed ? -(1n << width) : 0n;
}
