/**
 * Limits the size of V8's young generation in a server. Most objects either become garbage immediately or live for a
 * long time, so a young generation larger than a few MiB only costs memory and saves no time.
 */
import { PerformanceObserver } from 'node:perf_hooks';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';

/** The size at which the young generation stops growing, in bytes; V8's own limit is 32 MiB. */
const MAX_YOUNG_BYTES = 8 * 2 ** 20;

/**
 * Lets the young generation grow to MAX_YOUNG_BYTES and no further. It grows during garbage collections, so the size is
 * checked after each.
 */
export function limitYoungGeneration(): void {
  const observer = new PerformanceObserver(() => {
    const young = getHeapSpaceStatistics().find((space) => space.space_name === 'new_space');
    if (young === undefined || young.space_size < MAX_YOUNG_BYTES) return;
    setFlagsFromString('--semi-space-growth-factor=1');
    observer.disconnect();
  });
  observer.observe({ entryTypes: ['gc'] });
}
