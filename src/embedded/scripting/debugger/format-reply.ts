/** Formats command replies the way redis-server's debugger prints them. */
import { bytes } from '../../../base/bytes.ts';
import { formatG } from '../../../base/number/number.ts';
import { type Double, isArrayReply, type MapReply, type Reply } from '../../../base/reply.ts';
import { quoteArgument } from '../../../base/split-arguments.ts';

const NULL_TEXT_BY_RESP = { 2: 'NULL', 3: '(null)' } as const;

/** Formats a reply in the RESP version that the script has selected. */
export function formatDebugReply(reply: Reply, resp: 2 | 3): string {
  if (typeof reply === 'string') return quoteArgument(reply);
  if (typeof reply === 'number' || typeof reply === 'bigint') return `${reply}`;
  if (reply === null) return NULL_TEXT_BY_RESP[resp];
  if (typeof reply === 'boolean') return resp === 3 ? `#${reply}` : reply ? '1' : '0';
  if (isArrayReply(reply)) return `[${formatItems(reply, resp)}]`;
  switch (reply.kind) {
    case 'null-array':
      return NULL_TEXT_BY_RESP[resp];
    case 'status':
      return quoteArgument(bytes(`+${reply.text}`));
    case 'error':
      return quoteArgument(bytes(`-${reply.text}`));
    case 'double':
      return resp === 2 ? quoteArgument(formatDoubleReply(reply)) : `(double) ${formatDoubleReply(reply)}`;
    case 'map':
      return resp === 2 ? formatDebugReply(reply.flat, 2) : formatMap(reply);
    case 'set':
      return resp === 2 ? formatDebugReply(reply.items, 2) : `~(${formatItems(reply.items, 3)})`;
    // redis-server's debugger prints nothing for the RESP3 types that it doesn't know.
    case 'verbatim':
      return resp === 2 ? quoteArgument(reply.text) : '';
    case 'big-number':
      return resp === 2 ? quoteArgument(reply.digits) : '';
    case 'push':
    case 'sequence':
    case 'attributed':
      return '';
  }
}

function formatItems(items: readonly Reply[], resp: 2 | 3): string {
  return items.map((item) => formatDebugReply(item, resp)).join(',');
}

function formatMap({ flat }: MapReply): string {
  const pairs: string[] = [];
  for (let i = 0; i + 1 < flat.length; i += 2)
    pairs.push(`${formatDebugReply(flat[i] as Reply, 3)} => ${formatDebugReply(flat[i + 1] as Reply, 3)}`);
  return `{${pairs.join(',')}}`;
}

function formatDoubleReply({ text, value }: Double): ReturnType<typeof formatG> {
  return text ?? formatG(value, 17);
}
