/**
 * Undoes ioredis's `stringNumbers`, which applies to the whole connection. In a reply of Buffers, it leaves three kinds of
 * values as strings: integers, and RESP3's doubles and big numbers. Only their text tells them apart, so a double or a big
 * number that is also a possible integer reply becomes a number.
 */
import type { DecodingOption } from '../transport/sender.ts';

export interface ReplyOptions {
  readonly stringNumbers?: boolean;
  readonly replyMapping?: string;
}

const INTEGER_LIMIT = 2 ** 63;

export function findStringNumbers(options: ReplyOptions | undefined): DecodingOption | undefined {
  if (!options?.stringNumbers) return undefined;
  return {
    restoreString: (text, wantsBuffers) => {
      if (/^-?\d+$/.test(text)) return isIntegerReply(text) ? Number(text) : text;
      if (options.replyMapping === 'resp3') return Number(text.replace('inf', 'Infinity'));
      return wantsBuffers ? Buffer.from(text) : text;
    },
  };
}

/** Redis casts a Lua number, which is a double, to 64 bits. Some processors turn a larger one into the maximum. */
function isIntegerReply(digits: string): boolean {
  const value = Number(digits);
  return value === INTEGER_LIMIT || (Math.abs(value) <= INTEGER_LIMIT && BigInt(value) === BigInt(digits));
}
