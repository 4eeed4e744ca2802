/**
 * Encodes replies for Upstash's REST protocol: as JSON (structured like RESP2 replies), as raw RESP2, or as server-sent
 * events.
 */
import { type ByteString, toBuffer, toText } from '../base/bytes.ts';
import { formatShortest } from '../base/number/shortest-double.ts';
import { ErrorReply, isArrayReply, Push, type Reply, Sequence, Status } from '../base/reply.ts';
import { ReplyWriter } from '../wire/encoder.ts';
import type { ReplyFormat } from './request.ts';

export interface RestResponse {
  readonly status: number;
  readonly contentType: string;
  readonly body: string | Buffer;
}

/**
 * The headers of a response. The SDK sends the sync token back so that a replica can wait for the client's writes.
 * There are no replicas here, so any number that grows will do.
 */
export function responseHeaders(
  { status, contentType, body }: RestResponse,
  syncToken: number,
): Record<string, string> {
  const headers: Record<string, string> = {
    'content-type': contentType,
    'content-length': String(Buffer.byteLength(body)),
  };
  if (status === 200) headers['upstash-sync-token'] = String(syncToken);
  if (status === 405) headers.allow = 'GET, HEAD, POST, PUT';
  return headers;
}

export const STREAM_HEADERS = { 'content-type': 'text/event-stream', 'cache-control': 'no-cache' };

export function errorResponse(status: number, message: string): RestResponse {
  return jsonResponse(status, JSON.stringify({ error: message }));
}

/** The response to a single command, which has status 400 if the command failed. */
export function commandResponse(reply: Reply, format: ReplyFormat): RestResponse {
  const status = reply instanceof ErrorReply ? 400 : 200;
  return format === 'resp2' ? respResponse(status, [reply]) : jsonResponse(status, envelope(reply, format));
}

/** The response to a pipeline or a transaction. Its status is 200 even if some commands failed. */
export function batchResponse(replies: readonly Reply[], format: ReplyFormat): RestResponse {
  if (format === 'resp2') return respResponse(200, replies);
  return jsonResponse(200, `[${replies.map((reply) => envelope(reply, format)).join(',')}]`);
}

/** A server-sent event, such as `data: message,chat,hello`. Each line of a message gets its own `data:` field. */
export function streamEvent(reply: Reply): string {
  if (reply instanceof Sequence) return reply.replies.map(streamEvent).join('');
  const words = reply instanceof Push ? reply.items : [reply instanceof Status ? reply.text : reply];
  // Upstash sends MONITOR's confirmation in quotes.
  const text = words.length === 1 && words[0] === 'OK' ? '"OK"' : toText(words.join(',') as ByteString);
  return `data: ${text.replace(/\r\n?|\n/g, '\ndata: ')}\n\n`;
}

function jsonResponse(status: number, body: string): RestResponse {
  return { status, contentType: 'application/json', body };
}

function respResponse(status: number, replies: readonly Reply[]): RestResponse {
  const writer = new ReplyWriter({ shortens: true });
  for (const reply of replies) writer.write(reply, 2);
  return { status, contentType: 'application/octet-stream', body: writer.take() };
}

function envelope(reply: Reply, format: ReplyFormat): string {
  if (reply instanceof ErrorReply) return toJson(reply, format);
  // Only a top-level "OK" is sent without base64 encoding. An "OK" nested in an array is encoded like any other string,
  // because Upstash's SDK decodes it.
  const isOk = reply instanceof Status && reply.text === 'OK';
  return `{"result":${isOk ? '"OK"' : toJson(reply, format)}}`;
}

/** Written by hand, because JSON.stringify cannot write 64-bit integers. */
function toJson(reply: Reply, format: ReplyFormat): string {
  if (typeof reply === 'string')
    return format === 'base64' ? `"${toBuffer(reply).toString('base64')}"` : JSON.stringify(toText(reply));
  if (typeof reply === 'boolean') return reply ? '1' : '0';
  if (typeof reply !== 'object') return String(reply);
  if (reply === null) return 'null';
  if (isArrayReply(reply)) return `[${reply.map((item) => toJson(item, format)).join(',')}]`;
  switch (reply.kind) {
    case 'null-array':
      return 'null';
    case 'error':
      return JSON.stringify({ error: toText(reply.text) });
    case 'status':
    case 'verbatim':
      return toJson(reply.text, format);
    case 'double':
      return toJson(reply.text ?? formatShortest(reply.value), format);
    case 'big-number':
      return toJson(reply.digits, format);
    case 'attributed':
      return toJson(reply.reply, format);
    case 'map':
      return toJson(reply.flat, format);
    case 'set':
    case 'push':
      return toJson(reply.items, format);
    case 'sequence':
      return toJson(reply.replies, format);
  }
}
