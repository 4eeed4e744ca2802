/** How large the array part of a table should be, from the integer keys that it has (ltable.c). */
const MAX_ARRAY_BITS = 26;

export function ceilLog2(value: number): number {
  return value <= 1 ? 0 : 32 - Math.clz32(value - 1);
}

/** How many integer keys with a value are in each range (2^(i-1), 2^i]; ltable.c's nums. */
export type Census = { readonly counts: number[]; integers: number; total: number };

export function countKey(key: unknown, census: Census): void {
  if (typeof key !== 'number' || key < 1 || key > 1 << MAX_ARRAY_BITS || (key | 0) !== key) return;
  const bucket = ceilLog2(key);
  census.counts[bucket] = (census.counts[bucket] as number) + 1;
  census.integers++;
}

/**
 * The size of the array part: the largest power of two of which more than half would be used (ltable.c computesizes).
 */
export function chooseArraySize(census: Census): { size: number; used: number } {
  let sum = 0;
  let size = 0;
  let used = 0;
  for (let i = 0, power = 1; power / 2 < census.integers; i++, power *= 2) {
    const count = census.counts[i] as number;
    if (count > 0) {
      sum += count;
      if (sum > power / 2) {
        size = power;
        used = sum;
      }
    }
    if (sum === census.integers) break;
  }
  return { size, used };
}

/** To copy it takes less time than `fill`, which leaves JavaScript. */
const NO_COUNTS: readonly number[] = Array.from({ length: MAX_ARRAY_BITS + 1 }, () => 0);

export function newCensus(): Census {
  return { counts: NO_COUNTS.slice(), integers: 0, total: 1 };
}
