/** Chooses the size of a table's array part from its integer keys, as ltable.c does when it rehashes. */
const MAX_ARRAY_BITS = 26;

export function ceilLog2(value: number): number {
  return value <= 1 ? 0 : 32 - Math.clz32(value - 1);
}

/** Key counts for a rehash. `counts[i]` is the number of integer keys in (2^(i-1), 2^i] (`nums` in ltable.c). */
export type KeyCounts = { readonly countsByLog2: number[]; integerKeyCount: number; totalKeyCount: number };

export function countKey(key: unknown, keyCounts: KeyCounts): void {
  if (typeof key !== 'number' || key < 1 || key > 1 << MAX_ARRAY_BITS || (key | 0) !== key) return;
  const bucket = ceilLog2(key);
  keyCounts.countsByLog2[bucket] = keyCounts.countsByLog2[bucket]! + 1;
  keyCounts.integerKeyCount++;
}

/** Picks the largest power of two for which the array part would be more than half full (computesizes in ltable.c). */
export function chooseArraySize(keyCounts: KeyCounts): { size: number; used: number } {
  let sum = 0;
  let size = 0;
  let used = 0;
  for (let i = 0, power = 1; power / 2 < keyCounts.integerKeyCount; i++, power *= 2) {
    const count = keyCounts.countsByLog2[i]!;
    if (count > 0) {
      sum += count;
      if (sum > power / 2) {
        size = power;
        used = sum;
      }
    }
    if (sum === keyCounts.integerKeyCount) break;
  }
  return { size, used };
}

/** Copying this array is faster than `fill`, which calls into V8's runtime. */
const ZERO_COUNTS: readonly number[] = Array.from({ length: MAX_ARRAY_BITS + 1 }, () => 0);

export function newKeyCounts(): KeyCounts {
  return { countsByLog2: ZERO_COUNTS.slice(), integerKeyCount: 0, totalKeyCount: 1 };
}
