/**
 * Encodes replies as the body of a response: as JSON (structured like RESP2 replies), or as raw RESP2. The body is kept
 * outside V8's heap, and nothing here recurses, because scripts can return deeply nested arrays.
 */
import { type ByteString, bytes, toBuffer, toText } from '../../base/bytes.ts';
import { formatShortest } from '../../base/number/shortest-double.ts';
import { ErrorReply, isArrayReply, type Reply, Status } from '../../base/reply.ts';
import { ReplyWriter } from '../wire/encoder.ts';
import { MAX_RESPONSE_BYTES } from './limit.ts';
import type { ReplyFormat } from './request.ts';

/** Long strings are encoded in slices of this size. It is a multiple of 3, so base64 needs no padding in between. */
const ENCODING_SLICE_BYTES = 48 * 1024;
/** Once a reply has been too large, only replies up to this size are still sent. */
const SMALL_REPLY_BYTES = 1024;

export const RESPONSE_TOO_LARGE = new ErrorReply(
  `ERR max response size exceeded: the command ran, but its reply does not fit into a response of ${MAX_RESPONSE_BYTES / 2 ** 20} MB`,
);

export class ReplyBody {
  readonly #format: ReplyFormat;
  readonly #maxBytes: number;
  readonly #respWriter = new ReplyWriter({ shortens: true });
  /** The body consists of these buffers, followed by `#pendingText` or the contents of `#respWriter`. */
  readonly #buffers: Buffer[] = [];
  #bufferedBytes = 0;
  #pendingText = '';
  #isFull = false;
  /** The size beyond which encoding stops, because the reply will be undone. */
  #stopAtBytes = Number.POSITIVE_INFINITY;

  constructor(format: ReplyFormat, maxBytes = MAX_RESPONSE_BYTES) {
    this.#format = format;
    this.#maxBytes = maxBytes;
  }

  /** Appends JSON punctuation. RESP2 has none. */
  appendPunctuation(text: string): void {
    if (this.#format !== 'resp2') this.#append(text);
  }

  /** Appends a reply, or RESPONSE_TOO_LARGE in its place. Returns the one that was appended. */
  add(reply: Reply): Reply {
    const size = minEncodedBytes(reply);
    if (size <= SMALL_REPLY_BYTES) this.#write(reply);
    else if (this.#isFull || this.#bufferedBytes + size > this.#maxBytes || !this.#tryWrite(reply)) {
      this.#isFull = true;
      this.#write(RESPONSE_TOO_LARGE);
      return RESPONSE_TOO_LARGE;
    }
    return reply;
  }

  finish(): readonly (string | Buffer)[] {
    const last = this.#format === 'resp2' ? this.#respWriter.take() : this.#pendingText;
    return [...this.#buffers, last];
  }

  /** Undoes the write if JSON's escapes have made the reply too large after all. */
  #tryWrite(reply: Reply): boolean {
    const [count, bufferedBytes, text] = [this.#buffers.length, this.#bufferedBytes, this.#pendingText];
    this.#stopAtBytes = this.#maxBytes;
    this.#write(reply);
    this.#stopAtBytes = Number.POSITIVE_INFINITY;
    if (this.#format === 'resp2' || this.#bufferedBytes <= this.#maxBytes) return true;
    [this.#buffers.length, this.#bufferedBytes, this.#pendingText] = [count, bufferedBytes, text];
    return false;
  }

  #write(reply: Reply): void {
    if (this.#format === 'resp2') {
      this.#respWriter.write(reply, 2);
      if (this.#respWriter.length >= ENCODING_SLICE_BYTES) this.#flush();
    } else if (reply instanceof ErrorReply) this.#writeJson(reply);
    // Only a top-level "OK" is sent without base64 encoding. An "OK" nested in an array is encoded like any other string,
    // because Upstash's SDK decodes it.
    else if (reply instanceof Status && reply.text === 'OK') this.#append('{"result":"OK"}');
    else {
      this.#append('{"result":');
      this.#writeJson(reply);
      this.#append('}');
    }
  }

  /** Written by hand, because JSON.stringify cannot write 64-bit integers. */
  #writeJson(reply: Reply): void {
    const open: { readonly items: readonly Reply[]; next: number }[] = [{ items: [reply], next: 0 }];
    for (
      let top = open.at(-1);
      top !== undefined && this.#bufferedBytes <= this.#stopAtBytes;
      top = open.at(-1)
    ) {
      if (top.next === top.items.length) {
        open.pop();
        if (open.length > 0) this.#append(']');
        continue;
      }
      if (top.next > 0) this.#append(',');
      const item = toJsonReply(top.items[top.next++] as Reply);
      if (typeof item === 'string') this.#writeString(item, this.#format === 'base64');
      else if (item instanceof ErrorReply) {
        this.#append('{"error":');
        this.#writeString(item.text, false);
        this.#append('}');
      } else if (typeof item !== 'object' || item === null) this.#append(String(item));
      else {
        this.#append('[');
        open.push({ items: item, next: 0 });
      }
    }
  }

  #writeString(value: ByteString, isBase64: boolean): void {
    const encode = isBase64 ? toBase64 : toJsonEscaped;
    if (value.length <= ENCODING_SLICE_BYTES) {
      this.#append(`"${encode(value)}"`);
      return;
    }
    this.#append('"');
    for (const slice of slicesOf(value, { keepsCharacters: !isBase64 })) {
      if (this.#bufferedBytes > this.#stopAtBytes) return;
      this.#append(encode(slice));
    }
    this.#append('"');
  }

  #append(text: string): void {
    this.#pendingText += text;
    if (this.#pendingText.length >= ENCODING_SLICE_BYTES) this.#flush();
  }

  #flush(): void {
    const buffer = this.#format === 'resp2' ? this.#respWriter.take() : Buffer.from(this.#pendingText);
    this.#pendingText = '';
    this.#buffers.push(buffer);
    this.#bufferedBytes += buffer.length;
  }
}

const toBase64 = (value: ByteString): string => toBuffer(value).toString('base64');
const toJsonEscaped = (value: ByteString): string => JSON.stringify(toText(value)).slice(1, -1);

/** Cuts a string into slices. With `keepsCharacters`, it cuts neither a UTF-8 character nor a CRLF. */
export function* slicesOf(
  value: ByteString,
  { keepsCharacters }: { readonly keepsCharacters: boolean },
): Iterable<ByteString> {
  const continues = (at: number): boolean =>
    (value.charCodeAt(at) & 0xc0) === 0x80 || value.startsWith('\r\n', at - 1);
  for (let start = 0, end = 0; start < value.length; start = end) {
    end = start + ENCODING_SLICE_BYTES;
    // A character has at most three continuation bytes.
    for (let left = keepsCharacters ? 3 : 0; left > 0 && continues(end); left--) end++;
    yield bytes(value.slice(start, end));
  }
}

/** Reduces a reply to the types that JSON has. */
function toJsonReply(reply: Reply): ByteString | number | bigint | null | ErrorReply | readonly Reply[] {
  if (typeof reply === 'boolean') return reply ? 1 : 0;
  if (typeof reply !== 'object' || reply === null || isArrayReply(reply)) return reply;
  switch (reply.kind) {
    case 'null-array':
      return null;
    case 'error':
      return reply;
    case 'status':
    case 'verbatim':
      return reply.text;
    case 'double':
      return reply.text ?? formatShortest(reply.value);
    case 'big-number':
      return reply.digits;
    case 'attributed':
      return toJsonReply(reply.reply);
    case 'map':
      return reply.flat;
    case 'set':
    case 'push':
      return reply.items;
    case 'sequence':
      return reply.replies;
  }
}

/** Returns a lower bound for a reply's size in any format, without encoding it. */
export function minEncodedBytes(reply: Reply): number {
  let size = 0;
  const lists: (readonly Reply[])[] = [[reply]];
  for (let list = lists.pop(); list !== undefined; list = lists.pop())
    for (const each of list) {
      const item = toJsonReply(each);
      size++;
      if (typeof item === 'string') size += item.length;
      else if (item instanceof ErrorReply) size += item.text.length;
      else if (typeof item === 'object' && item !== null) lists.push(item);
    }
  return size;
}
