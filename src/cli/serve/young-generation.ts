/**
 * Limits the size of V8's young generation in a server. Most objects either become garbage immediately or live for a
 * long time, so with little data, a young generation larger than a few MiB only costs memory and saves no time. But each
 * of its collections visits every page of the old generation, so the limit rises with the data.
 */
import { PerformanceObserver } from 'node:perf_hooks';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import { changeV8Flags } from '../../base/package-files.ts';

/** The limit for one semi-space while there is little data. V8 doubles it past this, to about 4 MiB. */
const MIN_LIMIT_BYTES = 3.5 * 2 ** 20;
/** With more data, the limit is this fraction of the old generation. */
const OLD_GENERATION_FRACTION = 1 / 32;

/** The size is checked after each garbage collection, because that is when V8 grows it, or shrinks it in an idle process. */
export function limitYoungGeneration(): void {
  let growthFactor = 2;
  new PerformanceObserver(() => {
    const spaces = getHeapSpaceStatistics();
    const capacityOf = (name: string): number => {
      const space = spaces.find((each) => each.space_name === name);
      return space === undefined ? 0 : space.space_used_size + space.space_available_size;
    };
    const limit = Math.max(MIN_LIMIT_BYTES, capacityOf('old_space') * OLD_GENERATION_FRACTION);
    const wanted = capacityOf('new_space') < limit ? 2 : 1;
    if (wanted === growthFactor) return;
    growthFactor = wanted;
    changeV8Flags(() => setFlagsFromString(`--semi-space-growth-factor=${growthFactor}`));
  }).observe({ entryTypes: ['gc'] });
}
