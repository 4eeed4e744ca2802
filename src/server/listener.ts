/** TcpListener: one port of a server, at one address or several. It can move, and its connections live on. */
import { createServer, type ListenOptions, type Server as NetServer, type Socket } from 'node:net';
import type { TlsOptions, Server as TlsServer } from 'node:tls';
import { formatAddress } from '../core/client/socket-facts.ts';

/** What a listener does with a client, and how many may wait for that. */
export interface ListenerTerms {
  readonly accept: (socket: Socket) => void;
  readonly backlog: number;
  /** Creates the server for each address, if it isn't a plain TCP or TLS one. It must call `accept` itself. */
  readonly create?: () => NetServer;
  /** The clients speak TLS. */
  readonly tls?: TlsOptions | undefined;
}

interface Place {
  readonly port: number;
  readonly hosts: readonly string[];
}

/** What `bind` has for all addresses. */
const ALL: Readonly<Record<string, string>> = { '*': '0.0.0.0', '::*': '::' };

export class TcpListener {
  #terms: ListenerTerms;
  #place: Place = { port: 0, hosts: [] };
  #nets: readonly NetServer[] = [];
  #keepsProcess = true;

  constructor(terms: ListenerTerms) {
    this.#terms = terms;
  }

  /** 0 while it is closed. */
  get port(): number {
    return this.#nets.length === 0 ? 0 : this.#place.port;
  }

  /** The first address with the port; empty while it is closed. */
  get address(): string {
    const [first] = this.#nets;
    return first === undefined ? '' : addressOf(first);
  }

  /** For port 0, all addresses get the free one of the first. @throws Error of node:net; then nothing is open */
  async open({ port, hosts }: Place): Promise<void> {
    const opened: NetServer[] = [];
    let found = port;
    try {
      for (const host of hosts) {
        const address = host.replace(/^-/, '');
        const place = { port: found, host: ALL[address] ?? address, ipv6Only: hosts.length > 1 };
        const net = await listenAt(place, this.#terms).catch((error: NodeJS.ErrnoException) => {
          if (host.startsWith('-') && isMissing(error)) return undefined;
          throw error;
        });
        if (net === undefined) continue;
        opened.push(net);
        found = portOf(net);
      }
    } catch (error) {
      for (const net of opened) net.close();
      throw error;
    }
    this.#nets = opened;
    this.#place = { port: found, hosts };
    if (!this.#keepsProcess) this.unref();
  }

  /** Listens elsewhere, or nowhere for port 0. @throws Error of node:net; then it listens where it did before, if it can */
  async move(place: Place): Promise<void> {
    const before = this.#place;
    const wasOpen = this.#nets.length > 0;
    // First, as the new addresses may include the old ones.
    for (const net of this.#nets) net.close();
    this.#nets = [];
    if (place.port === 0) return;
    try {
      await this.open(place);
    } catch (error) {
      if (wasOpen) await this.open(before);
      throw error;
    }
  }

  /** Takes other certificates and so on. @throws Error if they do not fit; then nothing has changed */
  secure(tls: TlsOptions): void {
    for (const net of this.#nets) secure(net as TlsServer, tls);
    this.#terms = { ...this.#terms, tls: { ...this.#terms.tls, ...tls } };
  }

  unref(): void {
    this.#keepsProcess = false;
    for (const net of this.#nets) net.unref();
  }

  async close(): Promise<void> {
    await Promise.all(this.#nets.map(closed));
  }
}

/** Resolves when it listens. @throws Error of node:net */
export async function listenAt(place: ListenOptions, terms: ListenerTerms): Promise<NetServer> {
  const { accept, backlog, tls } = terms;
  // A client that has ended its requests still gets the replies.
  const options = { noDelay: true, allowHalfOpen: true };
  // Most servers do without TLS, which takes some milliseconds to load.
  const net =
    terms.create?.() ??
    (tls === undefined
      ? createServer({ ...options, pauseOnConnect: true }, accept)
      : (await import('node:tls')).createServer({ ...tls, ...options }, accept));
  return new Promise((resolve, reject) => {
    net.once('error', reject);
    net.listen({ ...place, backlog }, () => {
      net.off('error', reject);
      net.on('error', () => {});
      resolve(net);
    });
  });
}

/** Resolves when it has no connections any more. */
export function closed(net: NetServer): Promise<unknown> {
  return new Promise((resolve) => net.close(resolve));
}

/** Whether clients are asked for certificates is in two properties, which Node reads for each connection. */
function secure(net: TlsServer, options: TlsOptions): void {
  net.setSecureContext(options);
  const { requestCert, rejectUnauthorized } = options;
  if (requestCert !== undefined) Object.assign(net, { requestCert });
  if (rejectUnauthorized !== undefined) Object.assign(net, { rejectUnauthorized });
}

function isMissing({ code }: NodeJS.ErrnoException): boolean {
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
