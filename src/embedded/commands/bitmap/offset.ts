/** Reads the bit offsets of SETBIT, GETBIT and BITFIELD. */
import type { ByteString } from '../../../base/bytes.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { integerArg } from '../../core/command/argument.ts';
import type { Context } from '../../core/run/context.ts';
import { lookUpStringForWrite, stringLength, toStringBuffer } from '../../keyspace/value/string.ts';
import type { StringBuffer } from '../../keyspace/value/string-buffer.ts';

const INVALID_OFFSET = new ErrorReply('ERR bit offset is not an integer or out of range');

/** Parses a bit offset. @throws ErrorReply if it is invalid or exceeds the maximum string size */
export function offsetArg(ctx: Context, text: ByteString): number {
  return checkOffset(ctx, integerArg(text, INVALID_OFFSET));
}

/** Parses a BITFIELD offset, where `#7` means 7 times the field's width. */
export function fieldOffsetArg(ctx: Context, text: ByteString, bits: number): number {
  if (text.charCodeAt(0) !== HASH_SIGN_CODE) return offsetArg(ctx, text);
  return checkOffset(ctx, integerArg(text.slice(1) as ByteString, INVALID_OFFSET) * bits);
}

const HASH_SIGN_CODE = 0x23;

function checkOffset(ctx: Context, offset: number): number {
  if (offset < 0 || Math.floor(offset / 8) >= ctx.config['proto-max-bulk-len']) throw INVALID_OFFSET;
  return offset;
}

/** A string value that is long enough to contain a given bit, and whether it had to be extended. */
export interface WritableBitmap {
  readonly buffer: StringBuffer;
  readonly hasGrown: boolean;
}

/**
 * Looks up a string for writing, creating or extending it so that it contains bit `offset`.
 * @throws ErrorReply WRONGTYPE if the key holds another type
 */
export function openBitmapForWrite(ctx: Context, key: ByteString, offset: number): WritableBitmap {
  const existing = lookUpStringForWrite(ctx, key);
  const lastByte = Math.floor(offset / 8);
  const hasGrown = existing === undefined || stringLength(existing) <= lastByte;
  const buffer = toStringBuffer(existing);
  if (hasGrown) buffer.setByte(lastByte, 0);
  else buffer.markModifiedInPlace();
  if (buffer !== existing) ctx.db.put(key, buffer);
  return { buffer, hasGrown };
}
