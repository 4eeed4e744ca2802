/**
 * The Keysizes section of INFO: histograms of string lengths and collection sizes. Redis updates them on every write. We
 * visit every key instead, so that writes cost nothing extra, and therefore only if a client asks for this section.
 */
import type { Context } from '../../core/run/context.ts';
import { isString, stringLength } from '../../keyspace/value/string.ts';
import { elementCount, type TypeName, typeOf } from '../../keyspace/value/value.ts';

const HISTOGRAM_NAMES_BY_TYPE: ReadonlyMap<TypeName, string> = new Map([
  ['string', 'strings_sizes'],
  ['list', 'lists_items'],
  ['set', 'sets_items'],
  ['zset', 'zsets_items'],
  ['hash', 'hashes_items'],
]);

export function keySizeFields({ keyspace }: Context): Record<string, string> {
  const fields: Record<string, string> = {};
  for (const db of keyspace.databases) {
    const counts = new Map(
      [...HISTOGRAM_NAMES_BY_TYPE.keys()].map((type): [TypeName, number[]] => [type, []]),
    );
    for (let slot = 0; slot < db.size; slot++) {
      const { value } = db.keyInSlot(slot);
      const bins = counts.get(typeOf(value));
      if (bins === undefined) continue;
      const bin = 32 - Math.clz32(isString(value) ? stringLength(value) : elementCount(value));
      bins[bin] = (bins[bin] ?? 0) + 1;
    }
    for (const [type, bins] of counts)
      if (bins.length > 0)
        fields[`db${db.index}_distrib_${HISTOGRAM_NAMES_BY_TYPE.get(type)}`] = bins
          .flatMap((count, bin) => `${binLabel(bin)}=${count}`)
          .join(',');
  }
  return fields;
}

/** Returns the smallest size in a bin: 0, 1, 2, 4 … 512, 1K, 2K and so on. */
function binLabel(bin: number): string {
  return bin === 0 ? '0' : `${2 ** ((bin - 1) % 10)}${['', 'K', 'M', 'G'][Math.floor((bin - 1) / 10)]}`;
}
