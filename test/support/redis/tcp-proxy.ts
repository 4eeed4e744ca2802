/** A TCP proxy on the loopback interface. It can cut or stall connections, or switch to another server. */
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';

export class TcpProxy {
  readonly #server: Server = createServer((client) => {
    const server = connect(this.target, '127.0.0.1');
    server.on('data', (bytes: Buffer) => {
      if (this.#textToDrop === undefined || !bytes.includes(this.#textToDrop)) return;
      this.#textToDrop = undefined;
      client.destroy();
    });
    server.on('data', (bytes: Buffer) => {
      if (this.#bytesUntilDrop === undefined) return;
      if (bytes.length < this.#bytesUntilDrop) return void (this.#bytesUntilDrop -= bytes.length);
      client.end(bytes.subarray(0, this.#bytesUntilDrop), () => client.destroy());
      this.#bytesUntilDrop = undefined;
    });
    pipeBothWays(client, server, this.#sockets, () => this.#isPartitioned(client.remoteAddress));
  });
  #textToDrop: string | undefined;
  #bytesUntilDrop: number | undefined;
  #isPartitioned = (_clientAddress: string | undefined) => false;
  readonly #sockets = new Set<Socket>();
  /** The port to which new connections go. */
  target: number;

  private constructor(target: number) {
    this.target = target;
  }

  static async startForPort(port: number): Promise<TcpProxy> {
    const proxy = new TcpProxy(port);
    await new Promise<void>((resolve) => proxy.#server.listen(0, '127.0.0.1', resolve));
    return proxy;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  /** Closes all connections, but keeps accepting new ones. */
  dropConnections(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  /** The same with a TCP reset. After a close, it depends on timing whether a client sees an error. */
  resetConnections(): void {
    for (const socket of this.#sockets) socket.resetAndDestroy();
  }

  /** Closes a connection instead of forwarding the next reply that contains this text. */
  dropReplyContaining(text: string): void {
    this.#textToDrop = text;
  }

  /** Closes a connection once the server has sent this many more bytes, even in the middle of a reply. */
  dropAfterBytes(count: number): void {
    this.#bytesUntilDrop = count;
  }

  /** Blocks traffic in both directions until `unblockTraffic`, which leaves connections half-open as a broken route does. */
  blockTraffic(): void {
    for (const socket of this.#sockets) socket.pause();
  }

  /** From now on, discards the traffic of old and new connections without closing them. @param from only for clients at this address */
  partition(from?: string): void {
    this.#isPartitioned = (clientAddress) => from === undefined || clientAddress === from;
  }

  unblockTraffic(): void {
    for (const socket of this.#sockets) socket.resume();
  }

  async close(): Promise<void> {
    this.dropConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}

function pipeBothWays(
  client: Socket,
  server: Socket,
  sockets: Set<Socket>,
  isPartitioned: () => boolean,
): void {
  for (const [from, to] of [
    [client, server],
    [server, client],
  ] as const) {
    sockets.add(from);
    from.setNoDelay(true);
    from.on('data', (bytes) => isPartitioned() || to.writableEnded || to.write(bytes));
    from.on('error', () => {});
    from.on('close', () => {
      sockets.delete(from);
      if (!isPartitioned()) to.destroy();
    });
  }
}
