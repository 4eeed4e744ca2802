/** The interface between a simulated process and its network. Events are delivered asynchronously. */

/** The IP address and port of a server. */
export interface Peer {
  readonly address: string;
  readonly port: number;
}

/** The operating system's error code for a failed connection. */
export type SocketFault = 'ECONNREFUSED' | 'ECONNRESET';

/** The events that a connection delivers to its process. No event follows `onError` or `onEnd`. */
export interface SocketEvents {
  onOpen(): void;
  onData(bytes: Buffer): void;
  /** The peer has finished sending. */
  onEnd(): void;
  onError(fault: SocketFault): void;
}

/** A process's handle on a connection. It exists from the moment the process starts connecting. */
export interface ClientConnection {
  readonly localPort: number;
  /** Sends bytes. The caller must not modify the buffer afterwards. */
  write(bytes: Buffer): void;
  /** Closes this side for sending. */
  end(): void;
  /** Closes the connection for sending and receiving. */
  close(): void;
}

export interface Network {
  /** The address of this process. */
  readonly localAddress: string;
  /** Resolves a host name to an IP address, or to undefined if the name is unknown. */
  resolve(name: string): string | undefined;
  connect(peer: Peer, events: SocketEvents): ClientConnection;
}

const NO_CONNECTION: ClientConnection = { localPort: 0, write: () => {}, end: () => {}, close: () => {} };

/** A network without any server. */
export const NO_NETWORK: Network = {
  localAddress: '127.0.0.1',
  resolve: () => undefined,
  connect: () => NO_CONNECTION,
};
