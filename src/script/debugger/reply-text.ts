/** Formats command replies the way redis-server's debugger prints them. */
import { bytes } from '../../base/bytes.ts';
import { formatG } from '../../base/number/number.ts';
import { quoteWord } from '../../base/quoted-words.ts';
import {
  BigNumber,
  Double,
  ErrorReply,
  MapReply,
  NullArray,
  type Reply,
  SetReply,
  Status,
  Verbatim,
} from '../../base/reply.ts';

const NULL = { 2: 'NULL', 3: '(null)' } as const;

/** Formats a reply in the RESP version that the script has selected. */
export function replyText(reply: Reply, resp: 2 | 3): string {
  if (typeof reply === 'string') return quoteWord(reply);
  if (typeof reply === 'number' || typeof reply === 'bigint') return `${reply}`;
  if (reply === null || reply instanceof NullArray) return NULL[resp];
  if (typeof reply === 'boolean') return resp === 3 ? `#${reply}` : reply ? '1' : '0';
  if (reply instanceof Status) return quoteWord(bytes(`+${reply.text}`));
  if (reply instanceof ErrorReply) return quoteWord(bytes(`-${reply.text}`));
  if (Array.isArray(reply)) return list(reply, resp);
  return resp === 2 ? flatText(reply) : richText(reply);
}

function list(items: readonly Reply[], resp: 2 | 3): string {
  return `[${items.map((item) => replyText(item, resp)).join(',')}]`;
}

function flatText(reply: Reply): string {
  if (reply instanceof Double) return quoteWord(doubleText(reply));
  if (reply instanceof MapReply) return list(reply.flat, 2);
  if (reply instanceof SetReply) return list(reply.items, 2);
  if (reply instanceof Verbatim) return quoteWord(reply.text);
  return reply instanceof BigNumber ? quoteWord(reply.digits) : '';
}

/**
 * Formats RESP3 types. Types that redis-server's debugger doesn't know, such as verbatim strings, print as an empty
 * string.
 */
function richText(reply: Reply): string {
  if (reply instanceof Double) return `(double) ${doubleText(reply)}`;
  if (reply instanceof SetReply) return `~(${reply.items.map((item) => replyText(item, 3)).join(',')})`;
  if (!(reply instanceof MapReply)) return '';
  const pairs: string[] = [];
  for (let i = 0; i + 1 < reply.flat.length; i += 2)
    pairs.push(`${replyText(reply.flat[i] as Reply, 3)} => ${replyText(reply.flat[i + 1] as Reply, 3)}`);
  return `{${pairs.join(',')}}`;
}

function doubleText({ text, value }: Double): ReturnType<typeof formatG> {
  return text ?? formatG(value, 17);
}
