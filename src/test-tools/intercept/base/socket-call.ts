/** Reads the arguments of a socket's `connect` and `write`, for the hooks that look for Redis clients. */
import type { ConnectOptions } from './address.ts';

/** The start of a command in RESP: an array of bulk strings. Some clients write the array's header by itself. */
export const RESP_COMMAND_START_PATTERN = /^\*\d+\r\n(\$\d|$)/;
/** A readiness check, which neither reads nor changes data. */
export const RESP_PING_PATTERN = /^\*1\r\n\$4\r\nping\r\n$/i;
const RESP_HEAD_BYTES = 16;

/** `connect` takes `(options)`, `(port, host)` or `(path)`. In `tls.connect`, options may follow the last two. */
export function readSocketArguments(args: readonly unknown[]): ConnectOptions {
  const [first, second] = args;
  if (typeof first === 'object') return first ?? {};
  const options = args.find((arg) => typeof arg === 'object');
  if (typeof first === 'string' && !/^\d+$/.test(first)) return { path: first, ...options };
  return { port: Number(first), host: typeof second === 'string' ? second : undefined, ...options };
}

export function readFirstBytes(chunks: readonly { readonly chunk: string | Uint8Array }[]): string {
  const heads = chunks
    .slice(0, RESP_HEAD_BYTES)
    .map(({ chunk }) =>
      typeof chunk === 'string'
        ? chunk.slice(0, RESP_HEAD_BYTES)
        : String.fromCharCode(...chunk.subarray(0, RESP_HEAD_BYTES)),
    );
  return heads.join('');
}
