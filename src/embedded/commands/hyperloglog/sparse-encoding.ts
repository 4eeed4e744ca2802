/**
 * The sparse HyperLogLog encoding, which run-length encodes the registers with three opcodes:
 * - `00xxxxxx` (ZERO): up to 64 registers with value 0
 * - `01xxxxxx xxxxxxxx` (XZERO): up to 16,384 registers with value 0
 * - `1vvvvvxx` (VAL): up to 4 registers with a value up to 32
 *
 * Lengths (x) and values (v) are stored minus one.
 */

export const MAX_SPARSE_VALUE = 32;
export const MAX_VALUE_RUN_LENGTH = 4;
const MAX_ZERO_OPCODE_RUN = 64;

/** Returns the size in bytes of the sparse-encoding opcode at an offset. */
export function opcodeBytesAt(bytes: Uint8Array, at: number): number {
  return isXzeroOpcode(bytes[at]!) ? 2 : 1;
}

/** Returns the number of registers in the run at a position. */
export function runLengthAt(bytes: Uint8Array, at: number): number {
  const first = bytes[at]!;
  if (isValOpcode(first)) return (first & 3) + 1;
  return isXzeroOpcode(first) ? (((first & 0x3f) << 8) | (bytes[at + 1] ?? 0)) + 1 : (first & 0x3f) + 1;
}

/** Returns the value of the registers in the run at a position. */
export function runValueAt(bytes: Uint8Array, at: number): number {
  const first = bytes[at]!;
  return isValOpcode(first) ? ((first >> 2) & 0x1f) + 1 : 0;
}

/** Returns the encoded size in bytes of a run of `length` registers, or 0 for an empty run. */
export function sizeOfRun(value: number, length: number): number {
  if (length === 0) return 0;
  return value > 0 || length <= MAX_ZERO_OPCODE_RUN ? 1 : 2;
}

/** Writes a run, and returns the position after it. */
export function writeRun(bytes: Uint8Array, at: number, value: number, length: number): number {
  if (value > 0) bytes[at] = 0x80 | ((value - 1) << 2) | (length - 1);
  else if (length <= MAX_ZERO_OPCODE_RUN) bytes[at] = length - 1;
  else {
    bytes[at] = 0x40 | ((length - 1) >> 8);
    bytes[at + 1] = (length - 1) & 0xff;
    return at + 2;
  }
  return at + 1;
}

function isValOpcode(first: number): boolean {
  return first >= 0x80;
}

function isXzeroOpcode(first: number): boolean {
  return first >= 0x40 && first < 0x80;
}
