/**
 * Listens on one TCP port, on one or several addresses. It can move to another port without closing existing
 * connections.
 */
import { createServer, type ListenOptions, type Server as NetServer, type Socket } from 'node:net';
import type { TlsOptions, Server as TlsServer } from 'node:tls';
import { formatAddress } from '../core/client/socket-info.ts';

/** Options that control how a listener accepts clients. */
export interface ListenerOptions {
  readonly accept: (socket: Socket) => void;
  readonly backlog: number;
  /** Creates the server for each address, if it isn't a plain TCP or TLS one. It must call `accept` itself. */
  readonly createServer?: () => NetServer;
  /** If set, the port accepts only TLS. */
  readonly tls?: TlsOptions | undefined;
}

export interface BindAddress {
  readonly port: number;
  readonly hosts: readonly string[];
}

/** Translates the wildcards of redis.conf's `bind` into addresses. */
const ADDRESS_BY_WILDCARD: Readonly<Record<string, string>> = { '*': '0.0.0.0', '::*': '::' };

export class TcpListener {
  #options: ListenerOptions;
  #bindAddress: BindAddress = { port: 0, hosts: [] };
  #servers: readonly NetServer[] = [];
  /** The listening address. It is stored here because Node forgets a server's address when the server closes. */
  #address = '';
  #keepsProcessAlive = true;

  constructor(listenerOptions: ListenerOptions) {
    this.#options = listenerOptions;
  }

  /** The port, or 0 if the listener was never opened or has moved to port 0. */
  get port(): number {
    return this.#servers.length === 0 ? 0 : this.#bindAddress.port;
  }

  get hosts(): readonly string[] {
    return this.#bindAddress.hosts;
  }

  get keepsProcessAlive(): boolean {
    return this.#keepsProcessAlive;
  }

  /** The first address with its port, or an empty string if `port` is 0. */
  get address(): string {
    return this.#servers.length === 0 ? '' : this.#address;
  }

  /**
   * Listens on all hosts. With port 0, they all use the free port that the first one gets.
   * @throws Error from node:net, leaving nothing open
   */
  async open({ port, hosts }: BindAddress): Promise<void> {
    const opened: NetServer[] = [];
    let found = port;
    try {
      for (const host of hosts) {
        const address = host.replace(/^-/, '');
        const bindAddress = {
          port: found,
          host: ADDRESS_BY_WILDCARD[address] ?? address,
          ipv6Only: hosts.length > 1,
        };
        const net = await createListeningServer(bindAddress, this.#options).catch(
          (error: NodeJS.ErrnoException) => {
            if (host.startsWith('-') && isAddressUnavailable(error)) return undefined;
            throw error;
          },
        );
        if (net === undefined) continue;
        opened.push(net);
        found = portOf(net);
      }
    } catch (error) {
      for (const net of opened) net.close();
      throw error;
    }
    this.#servers = opened;
    this.#address = opened[0] === undefined ? '' : addressOf(opened[0]);
    this.#bindAddress = { port: found, hosts };
    if (!this.#keepsProcessAlive) this.unref();
  }

  /** Listens again where it did before `close`. @throws Error from node:net */
  async reopen(): Promise<void> {
    if (this.#servers.length > 0) await this.open(this.#bindAddress);
  }

  /**
   * Moves to another port or address. Port 0 stops listening.
   * @throws Error from node:net, after trying to reopen the previous port and addresses
   */
  async rebind(bindAddress: BindAddress): Promise<void> {
    const before = this.#bindAddress;
    const wasOpen = this.#servers.length > 0;
    // Close first, because the new addresses may include the old ones.
    for (const net of this.#servers) net.close();
    this.#servers = [];
    if (bindAddress.port === 0) return;
    try {
      await this.open(bindAddress);
    } catch (error) {
      if (wasOpen) await this.open(before);
      throw error;
    }
  }

  /**
   * Replaces the TLS options, such as the certificate. @throws Error if they are invalid, leaving the old ones in place
   */
  setTlsOptions(tls: TlsOptions): void {
    for (const net of this.#servers) applyTlsOptions(net as TlsServer, tls);
    this.#options = { ...this.#options, tls: { ...this.#options.tls, ...tls } };
  }

  unref(): void {
    this.#keepsProcessAlive = false;
    for (const net of this.#servers) net.unref();
  }

  async close(): Promise<void> {
    await Promise.all(this.#servers.map(closeServer));
  }
}

/** Creates a server, and resolves once it is listening. @throws Error from node:net */
export async function createListeningServer(
  bindAddress: ListenOptions,
  listenerOptions: ListenerOptions,
): Promise<NetServer> {
  const { accept, backlog, tls } = listenerOptions;
  // `allowHalfOpen` lets a client that has closed its sending side still receive its replies.
  const options = { noDelay: true, allowHalfOpen: true };
  // Import node:tls lazily, because it takes a few milliseconds to load and most servers don't need it.
  const net =
    listenerOptions.createServer?.() ??
    (tls === undefined
      ? createServer({ ...options, pauseOnConnect: true }, accept)
      : (await import('node:tls')).createServer({ ...tls, ...options }, accept));
  return new Promise((resolve, reject) => {
    net.once('error', reject);
    net.listen({ ...bindAddress, backlog }, () => {
      net.off('error', reject);
      net.on('error', () => {});
      resolve(net);
    });
  });
}

/** Closes a server, and resolves once all its connections have ended. */
export function closeServer(net: NetServer): Promise<unknown> {
  return new Promise((resolve) => net.close(resolve));
}

/**
 * `setSecureContext` ignores the client certificate options, so set those as properties, which Node reads for each
 * connection.
 */
function applyTlsOptions(net: TlsServer, options: TlsOptions): void {
  net.setSecureContext(options);
  const { requestCert, rejectUnauthorized } = options;
  if (requestCert !== undefined) Object.assign(net, { requestCert });
  if (rejectUnauthorized !== undefined) Object.assign(net, { rejectUnauthorized });
}

function isAddressUnavailable({ code }: NodeJS.ErrnoException): boolean {
  return code === 'EADDRNOTAVAIL' || code === 'EAFNOSUPPORT';
}

function portOf(net: NetServer): number {
  const address = net.address();
  return typeof address === 'object' && address !== null ? address.port : 0;
}

function addressOf(net: NetServer): string {
  const address = net.address();
  return typeof address === 'object' && address !== null
    ? formatAddress(address.address, address.port)
    : String(address);
}
