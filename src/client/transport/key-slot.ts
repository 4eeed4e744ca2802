/** Finds the hash slot to which a cluster client routes a key. */
import { fromBuffer, fromText } from '../../base/bytes.ts';
import { hashSlotOf } from '../../base/cluster/hash-slot.ts';

/** Includes the client's `keyPrefix`, which ioredis keeps in `options`, and node-redis in `_options`. */
export function slotOfPrefixedKey(client: object, key: string | Buffer): number {
  const { options, _options } = client as Record<
    string,
    { readonly keyPrefix?: string | Buffer } | undefined
  >;
  const prefix = (options ?? _options)?.keyPrefix ?? '';
  if (typeof prefix === 'string' && typeof key === 'string') return hashSlotOf(fromText(prefix + key));
  return hashSlotOf(fromBuffer(Buffer.concat([Buffer.from(prefix), Buffer.from(key)])));
}
