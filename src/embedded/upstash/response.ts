/** Builds the responses of Upstash's REST protocol, and its server-sent events. */
import { bytes, toText } from '../../base/bytes.ts';
import { ErrorReply, Push, type Reply, ReplySequence, Status } from '../../base/reply.ts';
import { ReplyBody, slicesOf } from './reply-body.ts';
import type { ReplyFormat } from './request.ts';

export interface RestResponse {
  readonly status: number;
  readonly contentType: string;
  /** The fragments of the body, in order. */
  readonly body: readonly (string | Buffer)[];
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
    'content-length': String(body.reduce((sum, fragment) => sum + Buffer.byteLength(fragment), 0)),
  };
  if (status === 200) headers['upstash-sync-token'] = String(syncToken);
  if (status === 405) headers.allow = 'GET, HEAD, POST, PUT';
  return headers;
}

export const STREAM_HEADERS = { 'content-type': 'text/event-stream', 'cache-control': 'no-cache' };

export function errorResponse(status: number, message: string): RestResponse {
  return { status, contentType: contentTypeOf('json'), body: [JSON.stringify({ error: message })] };
}

/** The response to a single command, which has status 400 if the command failed. */
export function commandResponse(reply: Reply, format: ReplyFormat): RestResponse {
  const body = new ReplyBody(format);
  const status = body.add(reply) instanceof ErrorReply ? 400 : 200;
  return { status, contentType: contentTypeOf(format), body: body.finish() };
}

/** The response to a pipeline or a transaction. Its status is 200 even if some commands failed. */
export class BatchResponse {
  readonly #format: ReplyFormat;
  readonly #body: ReplyBody;
  #separator = '';

  constructor(format: ReplyFormat) {
    this.#format = format;
    this.#body = new ReplyBody(format);
    this.#body.appendPunctuation('[');
  }

  add(reply: Reply): void {
    this.#body.appendPunctuation(this.#separator);
    this.#separator = ',';
    this.#body.add(reply);
  }

  finish(): RestResponse {
    this.#body.appendPunctuation(']');
    return { status: 200, contentType: contentTypeOf(this.#format), body: this.#body.finish() };
  }
}

/** A server-sent event, such as `data: message,chat,hello`. Each line of a message gets its own `data:` field. */
export function encodeServerSentEvent(reply: Reply): Buffer {
  if (reply instanceof ReplySequence) return Buffer.concat(reply.replies.map(encodeServerSentEvent));
  const words = reply instanceof Push ? reply.items : [reply instanceof Status ? reply.text : reply];
  // Upstash sends MONITOR's confirmation in quotes.
  const text = words.length === 1 && words[0] === 'OK' ? '"OK"' : words.join(',');
  const lines = Array.from(slicesOf(bytes(text), { keepsCharacters: true }), (slice) =>
    Buffer.from(toText(slice).replace(/\r\n?|\n/g, '\ndata: ')),
  );
  return Buffer.concat([Buffer.from('data: '), ...lines, Buffer.from('\n\n')]);
}

function contentTypeOf(format: ReplyFormat): string {
  return format === 'resp2' ? 'application/octet-stream' : 'application/json';
}
