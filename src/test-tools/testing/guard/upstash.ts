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

export function hookUpstashRequests(): void {
  subscribe('undici:client:sendHeaders', (message) => {
    const { request, socket } = message as SendHeadersMessage;
    // Before undici 6, the headers are one string.
    const words = typeof request.headers === 'string' ? request.headers.split(/: |\r\n/) : request.headers;
    const headers = Object.fromEntries(
      words.flatMap((name, at) => (at % 2 ? [] : [[name, words[at + 1] ?? '']])),
    );
    const url = upstashUrlOf([String(request.origin), { headers }], mainGlobal.process.env);
    const error = url && checkServer(normalizeAddress(url.host), socket);
    if (error !== undefined) socket.destroy(error);
  });
}
