/** Exact 64-bit integer addition. Safe integers are represented as numbers, and larger ones as bigints. */

const INT64_MAX = 2n ** 63n - 1n;
const INT64_MIN = -(2n ** 63n);

/** The sum of two 64-bit integers, or undefined when it does not fit in 64 bits. */
export function addInt64(a: number | bigint, b: number | bigint): number | bigint | undefined {
  if (typeof a === 'number' && typeof b === 'number') {
    const sum = a + b;
    if (Number.isSafeInteger(sum)) return sum;
  }
  const exact = BigInt(a) + BigInt(b);
  if (exact > INT64_MAX || exact < INT64_MIN) return undefined;
  const near = Number(exact);
  return Number.isSafeInteger(near) ? near : exact;
}
