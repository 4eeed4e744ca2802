/**
 * CRC-64 with the Jones polynomial (reflected input and output, initial value 0), the checksum at the end of RDB files
 * and DUMP payloads. It is computed in two 32-bit halves, because BigInt would be about fifty times slower.
 * Slicing-by-8 processes eight bytes in each step.
 */

/** The polynomial 0xad93d23594c935a9, bit-reversed. */
const POLYNOMIAL_HIGH = 0x95ac9329;
const POLYNOMIAL_LOW = 0xac4bc9b5;
/** How many bytes are processed at a time. */
const SLICE_BYTES = 8;

/**
 * The lookup tables for slicing-by-8: 256 entries for each byte position in a slice, starting with the last position.
 */
interface CrcTables {
  readonly high: Int32Array;
  readonly low: Int32Array;
}

const CRC_TABLES = createCrcTables();

function createCrcTables(): CrcTables {
  const high = new Int32Array(256 * SLICE_BYTES);
  const low = new Int32Array(256 * SLICE_BYTES);
  for (let byte = 0; byte < 256; byte++) {
    let sumHigh = 0;
    let sumLow = byte;
    for (let bit = 0; bit < 8; bit++) {
      const carry = sumLow & 1;
      sumLow = (sumLow >>> 1) | (sumHigh << 31);
      sumHigh >>>= 1;
      if (carry === 0) continue;
      sumHigh ^= POLYNOMIAL_HIGH;
      sumLow ^= POLYNOMIAL_LOW;
    }
    high[byte] = sumHigh;
    low[byte] = sumLow;
  }
  for (let at = 256; at < 256 * SLICE_BYTES; at++) {
    const before = at - 256;
    const byte = low[before]! & 0xff;
    low[at] = ((low[before]! >>> 8) | (high[before]! << 24)) ^ low[byte]!;
    high[at] = (high[before]! >>> 8) ^ high[byte]!;
  }
  return { high, low };
}

/** Computes a checksum incrementally, chunk by chunk. */
export class Crc64 {
  #high = 0;
  #low = 0;

  update(bytes: Uint8Array): this {
    const { high: addHigh, low: addLow } = CRC_TABLES;
    const whole = bytes.length - (bytes.length % SLICE_BYTES);
    let high = this.#high;
    let low = this.#low;
    let at = 0;
    const words = new DataView(bytes.buffer, bytes.byteOffset, whole);
    for (; at < whole; at += SLICE_BYTES) {
      const first = low ^ words.getInt32(at, true);
      const second = high ^ words.getInt32(at + 4, true);
      const a = 1792 + (first & 0xff);
      const b = 1536 + ((first >>> 8) & 0xff);
      const c = 1280 + ((first >>> 16) & 0xff);
      const d = 1024 + (first >>> 24);
      const e = 768 + (second & 0xff);
      const f = 512 + ((second >>> 8) & 0xff);
      const g = 256 + ((second >>> 16) & 0xff);
      const h = second >>> 24;
      low = addLow[a]! ^ addLow[b]! ^ addLow[c]! ^ addLow[d]!;
      low ^= addLow[e]! ^ addLow[f]! ^ addLow[g]! ^ addLow[h]!;
      high = addHigh[a]! ^ addHigh[b]! ^ addHigh[c]! ^ addHigh[d]!;
      high ^= addHigh[e]! ^ addHigh[f]! ^ addHigh[g]! ^ addHigh[h]!;
    }
    for (; at < bytes.length; at++) {
      const index = (low ^ bytes[at]!) & 0xff;
      low = ((low >>> 8) | (high << 24)) ^ addLow[index]!;
      high = (high >>> 8) ^ addHigh[index]!;
    }
    this.#high = high;
    this.#low = low;
    return this;
  }

  /** Returns the checksum as it is stored in files: eight bytes, little-endian. */
  digest(): Buffer {
    const digest = Buffer.alloc(8);
    digest.writeInt32LE(this.#low, 0);
    digest.writeInt32LE(this.#high, 4);
    return digest;
  }
}
