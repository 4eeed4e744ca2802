/** Addresses of servers as clients give them: clients with the same address share the same data. */

/** An address in any form that clients accept. */
export type Address = string | number | { readonly host?: string; readonly port?: number | string };

const DEFAULT_PORT = 6379;
/** Names of the local machine: for a client they are the same server, as they usually are outside of a test. */
const LOOPBACK: ReadonlySet<string> = new Set(['localhost', '127.0.0.1', '::1', '[::1]', '0.0.0.0']);

/** The normalised address of a server: `localhost:6379`, or the path of a unix socket. */
export function placeOf(address: Address = {}): string {
  if (typeof address === 'number') return placeOf({ port: address });
  if (typeof address === 'string') return placeOfText(address);
  const { host = 'localhost', port = DEFAULT_PORT } = address;
  return `${LOOPBACK.has(host) ? 'localhost' : host.toLowerCase()}:${port}`;
}

/** `redis://host:port/db`, `host:port`, `port`, `host`, or a path. */
function placeOfText(text: string): string {
  if (text.startsWith('/')) return text;
  if (/^\d+$/.test(text)) return placeOf({ port: text });
  const url = new URL(text.includes('://') ? text : `redis://${text}`);
  return placeOf({ host: url.hostname || 'localhost', port: url.port || DEFAULT_PORT });
}
