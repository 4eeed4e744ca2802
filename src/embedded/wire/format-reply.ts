/**
 * Formats replies like redis-cli: with types and quotes for a terminal, or raw for a pipe. It works on bytes
 * throughout, because a script may return binary data.
 */
import { type ByteString, bytes } from '../../base/bytes.ts';
import { formatG } from '../../base/number/number.ts';
import { isArrayReply, MapReply, type Reply, SetReply } from '../../base/reply.ts';
import { quoteArgument } from '../../base/split-arguments.ts';
import { ReplyWriter } from './encoder.ts';
import { ReplyDecoder } from './reply-decoder.ts';

export interface ReplyTextOptions {
  /** Prints one element per line, without types or quotes. */
  readonly raw: boolean;
}

/**
 * Converts a reply to what a RESP2 client would receive, so that a script prints the same on an engine as on a server.
 */
export function toResp2Reply(reply: Reply): Reply {
  const writer = new ReplyWriter();
  writer.write(reply, 2);
  const decoder = new ReplyDecoder();
  decoder.feed(writer.view());
  return decoder.next() ?? null;
}

/** Formats a reply as redis-cli shows it to a client of this protocol version, without a trailing newline. */
export function formatReceivedReply(reply: Reply, resp: 2 | 3): string {
  try {
    return formatReply(resp === 2 ? toResp2Reply(reply) : reply, { raw: false }).trimEnd();
  } catch (error) {
    return `This reply can't be shown: ${(error as Error).message}.`;
  }
}

/** Formats a reply, with a trailing newline. */
export function formatReply(reply: Reply, { raw }: ReplyTextOptions): ByteString {
  return bytes(raw ? `${formatRaw(reply)}\n` : formatPretty(reply, ''));
}

function formatRaw(reply: Reply): string {
  const shown = toDisplayForm(reply);
  return 'raw' in shown ? shown.raw : shown.map(formatRaw).join('\n');
}

function formatPretty(reply: Reply, indent: string): string {
  const shown = toDisplayForm(reply);
  if ('raw' in shown) return `${shown.pretty ?? shown.raw}\n`;
  const kind = reply instanceof MapReply ? 'hash' : reply instanceof SetReply ? 'set' : 'array';
  return formatPrettyItems(shown, kind, indent);
}

/** The character that follows an item's number. */
const LABEL_ENDINGS = { array: ')', set: '~', hash: '#' } as const;

function formatPrettyItems(
  items: readonly Reply[],
  kind: keyof typeof LABEL_ENDINGS,
  indent: string,
): string {
  if (items.length === 0) return `(empty ${kind})\n`;
  const itemsPerRow = kind === 'hash' ? 2 : 1;
  const width = String(items.length / itemsPerRow).length;
  const inner = indent + ' '.repeat(width + 2);
  return items
    .map((item, i) => {
      const text = formatPretty(item, inner);
      if (i % itemsPerRow === 1) return text.trimEnd().includes('\n') ? `\n${inner}${text}` : text;
      const label = `${String(i / itemsPerRow + 1).padStart(width)}${LABEL_ENDINGS[kind]} `;
      return `${i === 0 ? '' : indent}${label}${kind === 'hash' ? `${text.trimEnd()} => ` : text}`;
    })
    .join('');
}

/** The text of a reply without elements. `pretty` is only set if a terminal shows something else than a pipe. */
interface ScalarText {
  readonly raw: string;
  readonly pretty?: string;
}

const NIL: ScalarText = { raw: '', pretty: '(nil)' };

/** Returns a reply's elements, or its text if it isn't an aggregate. */
function toDisplayForm(reply: Reply): ScalarText | readonly Reply[] {
  if (reply === null) return NIL;
  if (typeof reply === 'string') return { raw: reply, pretty: quoteArgument(reply) };
  if (typeof reply === 'boolean') return { raw: `${reply}`, pretty: `(${reply})` };
  if (typeof reply !== 'object') return { raw: `${reply}`, pretty: `(integer) ${reply}` };
  if (isArrayReply(reply)) return reply;
  switch (reply.kind) {
    case 'null-array':
      return NIL;
    case 'status':
    case 'verbatim':
      return { raw: reply.text };
    case 'error':
      return { raw: reply.text, pretty: `(error) ${reply.text}` };
    case 'double': {
      const raw = reply.text ?? formatG(reply.value, 17);
      return { raw, pretty: `(double) ${raw}` };
    }
    case 'big-number':
      return { raw: reply.digits, pretty: `(big number) ${reply.digits}` };
    case 'map':
      return reply.flat;
    case 'set':
    case 'push':
      return reply.items;
    case 'sequence':
      return reply.replies;
    case 'attributed':
      return toDisplayForm(reply.reply);
  }
}
