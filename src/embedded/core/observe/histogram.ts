/**
 * Histogram: counts durations with two significant digits of precision, like HdrHistogram. Each value below 256 ns has
 * its own bucket, and above that each power of two is split into 128 buckets.
 */

/** The number of significant bits kept for each value. */
const PRECISION_BITS = 8;
const MAX_RECORDED_NANOS = 1e9;
/**
 * `cumulativeCounts` groups durations into power-of-two ranges. The first range ends at 2^FIRST_RANGE_LOG2_NANOS ns (about 1 µs), and
 * each later range ends at twice the previous limit.
 */
const FIRST_RANGE_LOG2_NANOS = 10;

/** A cumulative count: `cumulativeCount` values took at most `upperBoundMicros`. */
export interface CumulativeBucket {
  readonly upperBoundMicros: number;
  readonly cumulativeCount: number;
}

export class Histogram {
  /** The count for each bucket, keyed by the bucket's highest value. */
  readonly #countsByBucket = new Map<number, number>();
  /** The number of durations in each power-of-two range (not cumulative). */
  readonly #countsByPowerOfTwo: number[] = [];
  #totalCount = 0;

  get totalCount(): number {
    return this.#totalCount;
  }

  /** Records a duration in ns, `times` times. Durations are capped at one second. */
  add(nanos: number, times: number): void {
    const highest = highestOfBucket(Math.min(Math.max(Math.floor(nanos), 1), MAX_RECORDED_NANOS));
    this.#countsByBucket.set(highest, (this.#countsByBucket.get(highest) ?? 0) + times);
    this.#totalCount += times;
    const step = powerOfTwoIndexOf(highest);
    while (this.#countsByPowerOfTwo.length <= step) this.#countsByPowerOfTwo.push(0);
    this.#countsByPowerOfTwo[step] = this.#countsByPowerOfTwo[step]! + times;
  }

  /** Returns the given percentile in µs. Percentile 0 is the minimum. */
  percentile(percent: number): number {
    const wanted = Math.max(1, Math.floor((percent / 100) * this.#totalCount + 0.5));
    let count = 0;
    for (const [highest, times] of this.#sortedBuckets()) {
      count += times;
      if (count >= wanted) return (percent === 0 ? lowestOfBucket(highest) : highest) / 1000;
    }
    return 0;
  }

  /** Returns cumulative counts up to 1 µs, 2 µs, 4 µs and so on, omitting ranges that contain no durations. */
  cumulativeCounts(): readonly CumulativeBucket[] {
    const steps: CumulativeBucket[] = [];
    let cumulativeCount = 0;
    for (const [step, added] of this.#countsByPowerOfTwo.entries()) {
      if (added === 0) continue;
      cumulativeCount += added;
      steps.push({
        upperBoundMicros: Math.floor(highestOfBucket(2 ** (FIRST_RANGE_LOG2_NANOS + step)) / 1000),
        cumulativeCount,
      });
    }
    return steps;
  }

  #sortedBuckets(): readonly (readonly [number, number])[] {
    return [...this.#countsByBucket].sort(([a], [b]) => a - b);
  }
}

/** Returns the index of the power-of-two range that contains the bucket whose highest value is `highest`. */
function powerOfTwoIndexOf(highest: number): number {
  const power = Math.max(FIRST_RANGE_LOG2_NANOS, 31 - Math.clz32(highest));
  return power - FIRST_RANGE_LOG2_NANOS + (highest > highestOfBucket(2 ** power) ? 1 : 0);
}

/** The lowest value that falls into the same bucket. */
function lowestOfBucket(value: number): number {
  const width = widthOfBucket(value);
  return Math.floor(value / width) * width;
}

/** The highest value that falls into the same bucket. */
function highestOfBucket(value: number): number {
  return lowestOfBucket(value) + widthOfBucket(value) - 1;
}

function widthOfBucket(value: number): number {
  return 2 ** Math.max(0, 32 - Math.clz32(value) - PRECISION_BITS);
}
