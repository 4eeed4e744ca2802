/**
 * Tells the application under test from the services that it calls, such as a mock server in the same process. A server is the
 * application's once one of its handlers has issued a step. Until then, requests to it are effects (see step/unlisted-requests.ts).
 */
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

export class Peers {
  readonly #runtime: RaceRuntime;
  readonly #roleByName = new Map<string, 'application' | 'service'>();
  /** The servers that have started during the exploration. They may get a new port in each schedule. */
  readonly #nameByServer = new Map<Server, string>();
  /** The port whose handler is running. */
  readonly #servedPort = new AsyncLocalStorage<Peer>();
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

  isService({ name }: Peer): boolean {
    return this.#roleByName.get(name) === 'service';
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

  serve<Result>(port: number | undefined, handle: () => Result): Result {
    return this.#servedPort.run(this.find('localhost', port), handle);
  }

  /** Like `serve`, for the rest of the current callback. */
  beginServing(port: number | undefined): void {
    this.#servedPort.enterWith(this.find('localhost', port));
  }

  /** Call this from the code that issues a step. */
  recordStep(): void {
    const peer = this.#servedPort.getStore();
    if (peer === undefined) return;
    this.#runtime.needsRestart ||= this.isService(peer);
    this.#roleByName.set(peer.name, 'application');
  }

  /** @param used the peers to which the callers have sent something outside a step */
  endSchedule(used: Iterable<Peer>): void {
    for (const { name } of used) {
      if (this.#roleByName.has(name)) continue;
      this.#roleByName.set(name, 'service');
      this.#runtime.needsRestart = true;
    }
    for (const server of this.#nameByServer.keys()) if (!server.listening) this.#nameByServer.delete(server);
    this.#setupServerCount = 0;
  }
}
