/**
 * Estimates how many different elements were added to a HyperLogLog, from its registers. The algorithm is from Otmar
 * Ertl, "New cardinality estimation algorithms for HyperLogLog sketches", arXiv:1702.01284.
 */
import { REGISTER_COUNT, REMAINING_HASH_BITS } from './element-hash.ts';

const ALPHA = 0.7213475204444817;

/** The estimated number of different elements for these registers. */
export function estimateFromRegisters(registers: Uint8Array): number {
  const counts = buildRegisterHistogram(registers);
  let z = REGISTER_COUNT * tau((REGISTER_COUNT - (counts[REMAINING_HASH_BITS + 1] ?? 0)) / REGISTER_COUNT);
  for (let run = REMAINING_HASH_BITS; run >= 1; run--) z = (z + (counts[run] ?? 0)) * 0.5;
  z += REGISTER_COUNT * sigma((counts[0] ?? 0) / REGISTER_COUNT);
  return Math.round((ALPHA * REGISTER_COUNT * REGISTER_COUNT) / z);
}

/** Builds a histogram of register values. Reads four registers at a time, since most are 0 at low cardinalities. */
function buildRegisterHistogram(registers: Uint8Array): Int32Array {
  const counts = new Int32Array(64);
  const words = new Int32Array(registers.buffer, registers.byteOffset, registers.length / 4);
  let zeros = 0;
  for (let i = 0; i < words.length; i++) {
    const word = words[i]!;
    if (word === 0) zeros += 4;
    else
      for (let shift = 0; shift < 32; shift += 8) {
        const value = (word >> shift) & 63;
        counts[value] = counts[value]! + 1;
      }
  }
  counts[0] = counts[0]! + zeros;
  return counts;
}

function sigma(share: number): number {
  if (share === 1) return Number.POSITIVE_INFINITY;
  let x = share;
  let weight = 1;
  let sum = x;
  for (let before = Number.NaN; before !== sum; weight += weight) {
    x *= x;
    before = sum;
    sum += x * weight;
  }
  return sum;
}

function tau(share: number): number {
  if (share === 0 || share === 1) return 0;
  let x = share;
  let weight = 1;
  let sum = 1 - x;
  for (let before = Number.NaN; before !== sum;) {
    x = Math.sqrt(x);
    before = sum;
    weight *= 0.5;
    sum -= (1 - x) ** 2 * weight;
  }
  return sum / 3;
}
