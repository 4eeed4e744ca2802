/** Hash slots: Redis Cluster maps every key to one of 16384 slots, and each master serves some of them. */
import type { ByteString } from '../bytes.ts';

export const SLOT_COUNT = 16_384;

const CRC16_POLYNOMIAL = 0x1021;
const BITS_PER_BYTE = 8;

/** Lookup table for CRC16 (XMODEM), indexed by byte. */
const CRC16_TABLE: Readonly<Uint16Array> = Uint16Array.from({ length: 256 }, (_, byte) => {
  let crc = byte << BITS_PER_BYTE;
  for (let bit = 0; bit < BITS_PER_BYTE; bit++)
    crc = (crc & 0x8000) !== 0 ? ((crc << 1) ^ CRC16_POLYNOMIAL) & 0xffff : (crc << 1) & 0xffff;
  return crc;
});

/** Returns a key's slot, 0 to 16383. Only the hash tag is hashed if the key contains one. */
export function hashSlotOf(key: ByteString): number {
  const hashed = hashTagOf(key) ?? key;
  let crc = 0;
  for (let i = 0; i < hashed.length; i++)
    crc = ((crc << 8) & 0xffff) ^ CRC16_TABLE[(crc >> 8) ^ hashed.charCodeAt(i)]!;
  return crc & (SLOT_COUNT - 1);
}

/** Returns the hash tag: the text between the first `{` and the next `}`. Undefined if it is missing or empty. */
export function hashTagOf(key: string): string | undefined {
  const open = key.indexOf('{');
  const close = open < 0 ? -1 : key.indexOf('}', open + 1);
  return close > open + 1 ? key.slice(open + 1, close) : undefined;
}
