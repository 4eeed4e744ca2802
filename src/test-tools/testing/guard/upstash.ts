/**
 * Applies the guard to the REST requests of Upstash's SDKs. Node's `fetch` announces each request just before it writes it
 * to a socket, so a request that a mock answers is left alone.
 */
import { subscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import { upstashUrlOf } from '../../../embedded/upstash/detect-request.ts';
import { normalizeAddress } from '../../intercept/base/address.ts';
import { mainGlobal } from '../../intercept/base/realm.ts';
import { checkServer } from './verdict.ts';

interface SendHeadersMessage {
  /** `headers` alternates between names and values. */
  readonly request: { readonly origin: unknown; readonly headers: readonly string[] | string };
  readonly socket: Socket;
}

const MAX_HEAD_BYTES = 16_384;

export function hookUpstashRequests(): void {
  subscribe('undici:client:sendHeaders', (message) => {
    const { request, socket } = message as SendHeadersMessage;
    // Before undici 6, the headers are one string.
    const words = typeof request.headers === 'string' ? request.headers.split(/: |\r\n/) : request.headers;
    const error = checkRequest(String(request.origin), words, socket);
    if (error !== undefined) socket.destroy(error);
  });
}

/** Checks the first data of a socket, which reveals the requests of a `fetch` polyfill. */
export function checkUpstashSocket(socket: Socket, data: string | Uint8Array = ''): Error | undefined {
  const text = Buffer.from(data.slice(0, MAX_HEAD_BYTES)).toString('latin1');
  const head = /^[A-Z]+ \S+ HTTP\/1\.[01]\r\n(.*?)\r\n\r\n/s.exec(text)?.[1] ?? '';
  const host = /^host: (.*)/im.exec(head)?.[1];
  const words = head.split('\r\n').flatMap((line) => line.split(/: (.*)/, 2));
  return host === undefined
    ? undefined
    : checkRequest(`http${'encrypted' in socket ? 's' : ''}://${host}`, words, socket);
}

/** @param words the names and values of the headers */
function checkRequest(origin: string, words: readonly string[], socket: Socket): Error | undefined {
  const headers = Object.fromEntries(
    words.flatMap((name, at) => (at % 2 ? [] : [[name, words[at + 1] ?? '']])),
  );
  const url = upstashUrlOf([origin, { headers }], mainGlobal.process.env);
  return url && checkServer(normalizeAddress(url.host), socket);
}
