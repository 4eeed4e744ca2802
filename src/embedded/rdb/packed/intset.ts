/**
 * Intset, Redis's encoding for small sets of integers (intset.c): a u32 member width, a u32 member count, then the
 * sorted members.
 */
import { canonicalInt } from '../../../base/structs/int-set.ts';
import { RdbCorruptionError } from '../rdb-corruption-error.ts';

const HEADER_BYTES = 8;
const VALID_INTEGER_WIDTHS: ReadonlySet<number> = new Set([2, 4, 8]);

/** A member: a number if it is a safe integer, otherwise a bigint. */
export type WideInteger = number | bigint;

/** Returns the members in ascending order. @throws RdbCorruptionError if the intset is corrupt */
export function readIntset(content: Buffer, offset: number): WideInteger[] {
  const width = content.length < HEADER_BYTES ? 0 : content.readUInt32LE(0);
  if (!VALID_INTEGER_WIDTHS.has(width) || content.readUInt32LE(4) * width !== content.length - HEADER_BYTES)
    throw new RdbCorruptionError('an intset has the wrong length in its header', offset);
  const members: WideInteger[] = [];
  for (let at = HEADER_BYTES; at < content.length; at += width) {
    const member = width === 8 ? canonicalInt(content.readBigInt64LE(at)) : content.readIntLE(at, width);
    const before = members.at(-1);
    if (before !== undefined && before >= member)
      throw new RdbCorruptionError('the members of an intset are not in order', offset + at);
    members.push(member);
  }
  return members;
}

/** Makes an intset of members in ascending order, with the smallest possible width. */
export function writeIntset(members: readonly WideInteger[]): Buffer {
  const width = Math.max(widthOf(members[0] ?? 0), widthOf(members.at(-1) ?? 0));
  const content = Buffer.allocUnsafe(HEADER_BYTES + members.length * width);
  content.writeUInt32LE(width, 0);
  content.writeUInt32LE(members.length, 4);
  let at = HEADER_BYTES;
  for (const member of members)
    at =
      width === 8
        ? content.writeBigInt64LE(BigInt(member), at)
        : content.writeIntLE(member as number, at, width);
  return content;
}

function widthOf(value: WideInteger): number {
  if (value >= -32768 && value <= 32767) return 2;
  return value >= -2147483648 && value <= 2147483647 ? 4 : 8;
}
