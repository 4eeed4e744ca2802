/**
 * Formats replies like redis-cli: with types and quotes for a terminal, or raw for a pipe. It works on bytes
 * throughout, because a script may return binary data.
 */
import { type ByteString, bytes } from '../../base/bytes.ts';
import { isArrayReply, type Reply } from '../../base/reply.ts';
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
  return 'raw' in shown ? `${shown.pretty ?? shown.raw}\n` : formatPrettyItems(shown, indent);
}

function formatPrettyItems(items: readonly Reply[], indent: string): string {
  if (items.length === 0) return '(empty array)\n';
  const width = String(items.length).length;
  return items
    .map((item, i) => {
      const label = `${String(i + 1).padStart(width)}) `;
      return `${i === 0 ? '' : indent}${label}${formatPretty(item, `${indent}${' '.repeat(label.length)}`)}`;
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
    case 'double':
      return { raw: `${reply.value}`, pretty: `(double) ${reply.value}` };
    case 'big-number':
      return { raw: reply.digits };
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
