/** Server addresses in the forms that clients accept. Clients with the same address share the same data. */
import { mayContainPassword } from '../../../base/input/credentials.ts';
import { describeValue } from '../../../base/input/option-value.ts';

/**
 * A server address: a URL, `'host:port'`, a port, a host, the path of a Unix socket, or `{ host, port }`. The host
 * defaults to `localhost` and the port to 6379.
 */
export type Address =
  string | number | { readonly host?: string | undefined; readonly port?: number | string | undefined };

/** The part of a client's or a socket's options that says where to connect. */
export interface ConnectOptions {
  readonly host?: string | undefined;
  readonly port?: number | string | undefined;
  readonly path?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

export const DEFAULT_PORT = 6379;
/** Names of the local machine. They all map to the same embedded server. */
const LOOPBACK_HOSTS: ReadonlySet<string> = new Set(['localhost', '127.0.0.1', '::1', '[::1]', '0.0.0.0']);
const SOCKET_PATH_PATTERN = /^(\/|\0|\.{1,2}\/|\\\\)/;

/** Returns the canonical form of an address: `localhost:6379`, or the path of a unix socket. */
export function normalizeAddress(address: Address = {}): string {
  if (typeof address === 'number') return normalizeAddress({ port: address });
  if (typeof address === 'string') return normalizeAddressString(address);
  const { host = 'localhost', port = DEFAULT_PORT } = address;
  const name = host.includes(':') && !host.startsWith('[') ? `[${host}]` : host.toLowerCase();
  return `${LOOPBACK_HOSTS.has(host) ? 'localhost' : name}:${port}`;
}

function normalizeAddressString(text: string): string {
  if (SOCKET_PATH_PATTERN.test(text)) return text;
  if (/^\d+$/.test(text)) return normalizeAddress({ port: text });
  const href = text.includes('://') ? text : `redis://${text}`;
  // Node's own error would carry the URL, with its password.
  if (!URL.canParse(href)) throw createAddressError(text);
  const url = new URL(href);
  if (url.protocol === 'unix:') return url.pathname;
  return normalizeAddress({ host: url.hostname || 'localhost', port: url.port || DEFAULT_PORT });
}

export function createAddressError(address: unknown): TypeError {
  const advice =
    typeof address === 'string' && mayContainPassword(address)
      ? 'Check its port, and percent-encode its password'
      : "Use a port, 'host:port' or a URL";
  return new TypeError(`${describeValue(address)} is not a server address. ${advice}.`);
}

export function toHostAndPort(address: Address): ConnectOptions {
  const { hostname, port } = new URL(`redis://${normalizeAddress(address)}`);
  return { host: hostname, port: Number(port) };
}

/** Extracts the address from connect options. */
export function toAddress({ path, host, port }: ConnectOptions): Address {
  if (path) return SOCKET_PATH_PATTERN.test(path) ? path : `./${path}`;
  return { ...(host && { host }), ...(port && { port }) };
}
