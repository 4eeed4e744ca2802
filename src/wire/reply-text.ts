/**
 * Formats replies like redis-cli: with types and quotes for a terminal, or raw for a pipe. It works on bytes
 * throughout, because a script may return binary data.
 */
import { type ByteString, bytes } from '../base/bytes.ts';
import { quoteWord } from '../base/quoted-words.ts';
import {
  BigNumber,
  Double,
  ErrorReply,
  MapReply,
  NullArray,
  Push,
  type Reply,
  Sequence,
  SetReply,
  Status,
  Verbatim,
} from '../base/reply.ts';
import { ReplyWriter } from './encoder.ts';
import { ReplyDecoder } from './reply-decoder.ts';

export interface ReplyTextOptions {
  /** Prints one element per line, without types or quotes. */
  readonly raw: boolean;
}

/**
 * Converts a reply to what a RESP2 client would receive, so that a script prints the same on an engine as on a server.
 */
export function asReceived(reply: Reply): Reply {
  const writer = new ReplyWriter();
  writer.write(reply, 2);
  const decoder = new ReplyDecoder();
  decoder.feed(writer.view());
  return decoder.next() ?? null;
}

/** Formats a reply, with a trailing newline. */
export function formatReply(reply: Reply, { raw }: ReplyTextOptions): ByteString {
  return bytes(raw ? `${rawText(reply)}\n` : pretty(reply, ''));
}

function rawText(reply: Reply): string {
  const items = itemsOf(reply);
  if (items !== undefined) return items.map(rawText).join('\n');
  if (reply === null || reply instanceof NullArray) return '';
  if (typeof reply === 'string') return reply;
  if (reply instanceof Status || reply instanceof ErrorReply || reply instanceof Verbatim) return reply.text;
  if (reply instanceof Double) return String(reply.value);
  if (reply instanceof BigNumber) return reply.digits;
  return String(reply);
}

function pretty(reply: Reply, indent: string): string {
  const items = itemsOf(reply);
  if (items !== undefined) return prettyItems(items, indent);
  return `${prettyScalar(reply)}\n`;
}

function prettyScalar(reply: Reply): string {
  if (reply === null || reply instanceof NullArray) return '(nil)';
  if (typeof reply === 'string') return quoteWord(reply);
  if (typeof reply === 'boolean') return `(${reply})`;
  if (typeof reply === 'number' || typeof reply === 'bigint') return `(integer) ${reply}`;
  if (reply instanceof Status) return reply.text;
  if (reply instanceof ErrorReply) return `(error) ${reply.text}`;
  if (reply instanceof Double) return `(double) ${reply.value}`;
  return rawText(reply);
}

function prettyItems(items: readonly Reply[], indent: string): string {
  if (items.length === 0) return '(empty array)\n';
  const width = String(items.length).length;
  return items
    .map((item, i) => {
      const label = `${String(i + 1).padStart(width)}) `;
      return `${i === 0 ? '' : indent}${label}${pretty(item, `${indent}${' '.repeat(label.length)}`)}`;
    })
    .join('');
}

function itemsOf(reply: Reply): readonly Reply[] | undefined {
  if (Array.isArray(reply)) return reply;
  if (reply instanceof MapReply) return reply.flat;
  if (reply instanceof SetReply || reply instanceof Push) return reply.items;
  if (reply instanceof Sequence) return reply.replies;
  return undefined;
}
