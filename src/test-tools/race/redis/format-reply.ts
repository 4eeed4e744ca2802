/** Formats Redis replies and arguments for people. */
import { type ByteString, toText } from '../../../base/bytes.ts';
import {
  AttributedReply,
  BigNumber,
  Double,
  ErrorReply,
  MapReply,
  NullArray,
  Push,
  type Reply,
  ReplySequence,
  SetReply,
  Status,
  Verbatim,
} from '../../../base/reply.ts';
import { quoteArgument } from '../../../base/split-arguments.ts';

/** Formats a reply on one line, such as `nil`, `3`, `[a, b]` or `{name: alice}`. */
export function formatReply(reply: Reply): string {
  const text = formatFullReply(reply);
  return text.includes('\n') ? `${text.slice(0, text.search(/\r?\n/))}…` : text;
}

export function formatFullReply(reply: Reply): string {
  if (reply === null || reply instanceof NullArray) return 'nil';
  if (typeof reply === 'string') return formatArgument(reply);
  if (typeof reply !== 'object') return String(reply);
  if (isList(reply)) return `[${reply.map(formatFullReply).join(', ')}]`;
  if (reply instanceof Push) return formatFullReply(reply.items);
  if (reply instanceof SetReply || reply instanceof MapReply) return `{${formatMembers(reply).join(', ')}}`;
  if (reply instanceof ReplySequence) return reply.replies.map(formatFullReply).join(', ');
  if (reply instanceof AttributedReply) return formatFullReply(reply.reply);
  if (reply instanceof Double) return String(reply.text ?? reply.value);
  if (reply instanceof BigNumber) return reply.digits;
  if (reply instanceof Status || reply instanceof ErrorReply || reply instanceof Verbatim)
    return toText(reply.text);
  return reply satisfies never;
}

function isList(reply: Reply): reply is readonly Reply[] {
  return Array.isArray(reply);
}

export function formatMembers(reply: SetReply | MapReply): readonly string[] {
  if (reply instanceof SetReply) return reply.items.map(formatFullReply);
  const texts = reply.flat.map(formatFullReply);
  return texts.flatMap((field, at) => (at % 2 === 0 ? [`${field}: ${texts[at + 1]}`] : []));
}

/**
 * Formats an argument, and quotes it if it is binary or contains spaces or punctuation. JSON gets single quotes, so
 * that it needs no escaping.
 */
export function formatArgument(argument: ByteString): string {
  const text = toText(argument);
  if (/^[[{][^\x00-\x1f\x7f\ufffd]*[\]}]$/.test(text)) return `'${text}'`;
  return /^[^\s"'[\]{},\x00-\x1f\x7f\ufffd]+$/.test(text) ? text : quoteArgument(argument);
}
