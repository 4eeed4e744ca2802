/** Gives the servers that callers talk to names that last across schedules, and tracks which request a handler is serving. */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { AddressInfo, Server } from 'node:net';
import { isLoopback } from '../../../base/input/loopback.ts';
import type { RaceRuntime } from './race-runtime.ts';

export interface Peer {
  /** The same in every schedule, even if the port isn't. */
  readonly name: string;
  readonly hasStablePort: boolean;
}

/** A client may connect to the address on which a server listens. */
const WILDCARD_HOSTS = ['0.0.0.0', '::', '[::]'];

/** Leaves out the query, and the parts of the path that may be IDs. */
export function generalizePath(path: string): string {
  return path.replace(/\?.*/s, '').replace(/[^/]+/g, (segment) => (/\d/.test(segment) ? '*' : segment));
}

/** Names the handler of a request, alike on the client and on the server. A server that doesn't speak HTTP/1 has only one. */
export function nameRoute(peer: Peer, method = '', path = ''): string {
  return `${peer.name} ${method} ${generalizePath(path)}`;
}

export class Peers {
  /** The route whose handler is running. */
  readonly servedRoute = new AsyncLocalStorage<string>();
  readonly #runtime: RaceRuntime;
  /** The servers that have started during the exploration. They may get a new port in each schedule. */
  readonly #nameByServer = new Map<Server, string>();
  #setupServerCount = 0;

  constructor(runtime: RaceRuntime) {
    this.#runtime = runtime;
  }

  find(host: string, port: number | undefined): Peer {
    if (!isLoopback(host) && !WILDCARD_HOSTS.includes(host))
      return { name: `${host}:${port}`, hasStablePort: true };
    for (const [server, name] of this.#nameByServer)
      if ((server.address() as AddressInfo | null)?.port === port) return { name, hasStablePort: false };
    return { name: `port ${port}`, hasStablePort: true };
  }

  /** The servers that callers start count as one, because supertest starts a new one for each request. */
  recordListening(server: Server): void {
    const role = this.#runtime.originActor?.role;
    if (role === undefined) return;
    this.#nameByServer.set(
      server,
      role === 'hook' ? `server ${this.#setupServerCount++} of setup` : 'callers',
    );
  }

  endSchedule(): void {
    for (const server of this.#nameByServer.keys()) if (!server.listening) this.#nameByServer.delete(server);
    this.#setupServerCount = 0;
  }
}
