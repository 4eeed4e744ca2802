/** Hash slots of Redis Cluster: keys may only be used in the same call if they have the same slot. */
import { fromText } from '../base/bytes.ts';
import { hashSlotOf } from '../base/cluster/hash-slot.ts';

/** The slot of a key that is a JS string, not a ByteString. */
export function slotOf(key: string): number {
  return hashSlotOf(fromText(key));
}
