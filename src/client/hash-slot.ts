/** Hash slots of Redis Cluster: keys may only be used in the same call if they have the same slot. */
import { fromText } from '../base/bytes.ts';
import { hashSlotOf } from '../base/cluster/hash-slot.ts';

/** Returns the hash slot of a key that is an ordinary string, not a ByteString. */
export function slotOf(key: string): number {
  return hashSlotOf(fromText(key));
}
