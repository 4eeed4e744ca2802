/**
 * The simulated network for a process that uses a real Redis client (the lab's `socket` level). It has TCP semantics: a
 * partition delays the handshake, a closed port refuses connections, a FIN arrives after the link's delay, and a reset
 * arrives once the return path is unblocked.
 */

import type { Core } from '../../../embedded/core/core.ts';
import type { Connection as ServerConnection } from '../../../embedded/network/connection.ts';
import type { ClientConnection, Network, Peer, SocketEvents, SocketFault } from '../../simulation/network.ts';
import type { SendingCall } from '../history/recorder.ts';
import type { Server } from '../instance/server.ts';
import { PORT } from '../instance/single-server.ts';
import { openConnection } from '../instance/socket-connection.ts';
import type { Machine } from '../world/machine.ts';
import type { Connection, Link } from './link.ts';
import { formatReplies, formatRequests } from './resp-text.ts';

/** An instance and the link to it. */
export interface Route {
  readonly server: Server;
  readonly link: Link;
}

const FIRST_LOCAL_PORT = 40_000;
const LOCAL_ADDRESS = '10.0.1.1';

/** Returns the IP address of the instance with this zero-based index. */
export function addressOf(index: number): string {
  return `10.0.0.${index + 1}`;
}

interface SocketNetworkOptions {
  /** Returns the client and call that the process is currently acting for. */
  readonly sender: () => SendingCall;
  /** Whether every unknown host name and address leads to the first instance. */
  readonly redirectsAll?: boolean;
  /** Called with the bytes that the process writes to a connection. */
  readonly onSent?: (bytes: Buffer) => void;
}

export class SocketNetwork implements Network {
  readonly localAddress = LOCAL_ADDRESS;
  readonly #machine: Machine;
  readonly #getSender: () => SendingCall;
  readonly #redirectsAll: boolean;
  readonly #onSent: ConnectionOptions['onSent'];
  readonly #routes = new Map<string, Route>();
  readonly #addressByName = new Map<string, string>();
  #lastPort = FIRST_LOCAL_PORT;

  /** @param routes the instances, whose names also work as host names */
  constructor(
    machine: Machine,
    routes: readonly Route[],
    { sender, redirectsAll = false, onSent }: SocketNetworkOptions,
  ) {
    this.#redirectsAll = redirectsAll;
    this.#onSent = onSent;
    this.#machine = machine;
    this.#getSender = sender;
    routes.forEach((route, index) => {
      this.#routes.set(addressOf(index), route);
      this.#addressByName.set(route.server.name, addressOf(index));
    });
  }

  resolve(name: string): string | undefined {
    if (name === 'localhost') return '127.0.0.1';
    return this.#addressByName.get(name) ?? (this.#redirectsAll ? '127.0.0.1' : undefined);
  }

  connect(asked: Peer, events: SocketEvents): ClientConnection {
    const isRedirected = this.#redirectsAll && !this.#routes.has(asked.address);
    const peer = isRedirected ? { address: addressOf(0), port: PORT } : asked;
    const localPort = ++this.#lastPort;
    const route = this.#routes.get(peer.address);
    if (route?.server.ports.includes(peer.port) !== true)
      return refuseConnection(this.#machine, { localPort, events });
    return new SimulatedConnection(this.#machine, route, {
      localPort,
      peer,
      events,
      sender: this.#getSender,
      onSent: this.#onSent,
    });
  }
}

/** Refuses a connection to an address where no server exists. No message crosses the network. */
function refuseConnection(
  machine: Machine,
  { localPort, events }: { localPort: number; events: SocketEvents },
): ClientConnection {
  let isClosed = false;
  machine.defer(() => {
    if (!isClosed) events.onError('ECONNREFUSED');
  });
  const close = () => {
    isClosed = true;
  };
  return { localPort, write: () => {}, end: () => {}, close };
}

interface ConnectionOptions {
  readonly localPort: number;
  readonly peer: Peer;
  readonly events: SocketEvents;
  readonly sender: () => SendingCall;
  readonly onSent: SocketNetworkOptions['onSent'];
}

class SimulatedConnection implements ClientConnection {
  readonly localPort: number;
  readonly #machine: Machine;
  readonly #route: Route;
  readonly #options: ConnectionOptions;
  readonly #linkConnection: Connection;
  #serverConnection: ServerConnection | undefined;
  #isAccepted = false;
  /** Whether the instance has closed its side. */
  #isClosedByServer = false;
  /** Whether the process has closed the connection. */
  #isClosedByClient = false;

  constructor(machine: Machine, route: Route, options: ConnectionOptions) {
    this.localPort = options.localPort;
    this.#machine = machine;
    this.#route = route;
    this.#options = options;
    this.#linkConnection = route.link.open(() => this.#onConnectionLost(), 0);
    this.#linkConnection.send({ direction: 'to', describe: () => 'connect', deliver: () => this.#accept() });
  }

  write(bytes: Buffer): void {
    const sender = this.#options.sender();
    this.#options.onSent?.(bytes);
    this.#linkConnection.send({
      direction: 'to',
      describe: () => formatRequests(bytes),
      deliver: () => this.#runOnServer(sender, (server) => server.receive(bytes, 0, bytes.length)),
    });
  }

  end(): void {
    this.#linkConnection.send({
      direction: 'to',
      describe: () => 'end',
      deliver: () => {
        this.#serverConnection?.onDisconnect();
        this.#serverConnection = undefined;
        this.#endFromServer();
      },
    });
  }

  close(): void {
    if (this.#isClosedByClient) return;
    this.#isClosedByClient = true;
    if (!this.#linkConnection.isOpen) return;
    const deliver = () => {
      this.#serverConnection?.onDisconnect();
      this.#linkConnection.close();
    };
    this.#linkConnection.send({ direction: 'to', describe: () => 'close', deliver });
  }

  #accept(): void {
    const core = this.#route.server.coreAt(this.#options.peer.port);
    if (core === undefined) {
      this.#failConnection(this.#linkConnection, 'ECONNREFUSED');
      return;
    }
    this.#serverConnection = this.#openServerConnection(core);
    const opened = () => {
      this.#isAccepted = true;
      this.#notifyClient((events) => events.onOpen());
    };
    this.#linkConnection.send({ direction: 'from', describe: () => 'accepted', deliver: opened });
  }

  #openServerConnection(core: Core): ServerConnection {
    const { peer, localPort } = this.#options;
    return openConnection(core, {
      addr: `${LOCAL_ADDRESS}:${localPort}`,
      laddr: `${peer.address}:${peer.port}`,
      send: (bytes) =>
        this.#linkConnection.send({
          direction: 'from',
          describe: () => formatReplies(bytes),
          deliver: () => this.#notifyClient((events) => events.onData(bytes)),
        }),
      end: () => this.#endFromServer(),
    });
  }

  #endFromServer(): void {
    if (this.#isClosedByServer) return;
    this.#isClosedByServer = true;
    this.#linkConnection.send({
      direction: 'from',
      describe: () => 'end',
      deliver: () => this.#notifyClient((events) => events.onEnd()),
    });
  }

  #runOnServer(sender: SendingCall, work: (server: ServerConnection) => void): void {
    const server = this.#serverConnection;
    if (server !== undefined) this.#route.server.runAsSender(sender, () => work(server));
  }

  /** Handles a connection that a fault or the instance has closed. */
  #onConnectionLost(): void {
    this.#linkConnection.onInFlightDrained(() => {
      this.#serverConnection?.onDisconnect();
      this.#serverConnection = undefined;
    });
    this.#sendReset();
  }

  /**
   * Tells the client that its connection is gone, with a TCP reset. The reset travels as a message, so a partition
   * delays it. If a later `reset` fault on the link discards that message, it is sent again.
   */
  #sendReset(): void {
    if (this.#isClosedByClient || this.#machine.state === 'dead') return;
    const carrier = this.#route.link.open(() => this.#sendReset(), 0);
    this.#failConnection(carrier, this.#isAccepted ? 'ECONNRESET' : 'ECONNREFUSED');
  }

  #failConnection(carrier: Connection, fault: SocketFault): void {
    const deliver = () => {
      carrier.close();
      this.#notifyClient((events) => events.onError(fault));
    };
    carrier.send({ direction: 'from', describe: () => 'reset', deliver });
  }

  #notifyClient(act: (events: SocketEvents) => void): void {
    if (!this.#isClosedByClient) act(this.#options.events);
  }
}
