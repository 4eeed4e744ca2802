/** Finds the hash slot to which a cluster client routes a key. One call may only use the keys of one slot. */
import { fromBuffer, fromText } from '../../base/bytes.ts';
import { hashSlotOf } from '../../base/cluster/hash-slot.ts';
import type { Operand } from './sender.ts';

/** @param prefix the client's `keyPrefix` option */
export function slotOf(key: Operand, prefix: Operand = ''): number {
  if (typeof prefix === 'string' && typeof key === 'string') return hashSlotOf(fromText(prefix + key));
  return hashSlotOf(fromBuffer(Buffer.concat([Buffer.from(prefix), Buffer.from(key)])));
}
