/** Parses hash slot arguments, given individually or as ranges. */
import type { ByteString } from '../../../base/bytes.ts';
import { SLOT_COUNT } from '../../../base/cluster/hash-slot.ts';
import { ErrorReply } from '../../../base/reply.ts';

const INVALID_SLOT = new ErrorReply('ERR Invalid or out of range slot');

/** @throws ErrorReply if the argument isn't a valid slot number */
export function slotArg(text: ByteString): number {
  const slot = /^\d{1,5}$/.test(text) ? Number(text) : SLOT_COUNT;
  if (slot >= SLOT_COUNT) throw INVALID_SLOT;
  return slot;
}

/** Parses a list of slots. @throws ErrorReply if an argument isn't a valid slot number */
export function parseSlotList(args: readonly ByteString[]): readonly number[] {
  return args.map(slotArg);
}

/** Expands (start, end) pairs to a list of slots. @throws ErrorReply if a start is greater than its end */
export function parseSlotRanges(args: readonly ByteString[]): readonly number[] {
  const slots: number[] = [];
  for (let i = 0; i < args.length; i += 2) {
    const first = slotArg(args[i]!);
    const last = slotArg(args[i + 1]!);
    if (first > last)
      throw new ErrorReply(`ERR start slot number ${first} is greater than end slot number ${last}`);
    for (let slot = first; slot <= last; slot++) slots.push(slot);
  }
  return slots;
}
