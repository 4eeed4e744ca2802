/** Finds the hash slot shared by all keys that match a glob pattern, for CLUSTERSCAN and SORT. */
import { type ByteString, bytes } from '../bytes.ts';
import { hashSlotOf } from './hash-slot.ts';

/** Matches patterns with no wildcard before or inside the hash tag. All keys matching such a pattern share a slot. */
const SINGLE_SLOT_PATTERN = /^[^*?[\\{]*(\{[^*?[\\}]+\})/;

/** Returns the hash slot of all keys that match a pattern, or undefined if they could be in different slots. */
export function slotOfPattern(pattern: ByteString): number | undefined {
  const tag = SINGLE_SLOT_PATTERN.exec(pattern)?.[1];
  if (tag !== undefined) return hashSlotOf(bytes(tag));
  return /[*?[\\]/.test(pattern) ? undefined : hashSlotOf(pattern);
}
