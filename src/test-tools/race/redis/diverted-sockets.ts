/**
 * Serves Redis clients that tidelock doesn't recognise, such as a bundled ioredis, on the real socket that they already
 * have. From its first command about data, everything that such a client writes goes to the embedded server, whose
 * replies are pushed into the socket. The connection to the real server stays open and unused until the exploration
 * ends.
 */
import type { Socket } from 'node:net';
import { RequestDecoder } from '../../../embedded/wire/decoder.ts';
import { Connection, type ConnectionHost, isHandshake } from './connection.ts';
import { commandName } from './request-formatter.ts';
import type { Argv } from './server.ts';

/** The commands of a replica in this process, which isn't part of the test. */
const REPLICATION_COMMANDS = new Set(['replconf', 'psync']);
/** The subcommands of `CLIENT` and `CLUSTER` that clients send when they connect. Others, such as `KILL`, affect the server. */
const HANDSHAKE_SUBCOMMANDS = new Set(
  'setinfo setname getname id info capa tracking maint_notifications slots shards nodes'.split(' '),
);

export class DivertedSockets {
  readonly #host: ConnectionHost;
  readonly #connections = new Map<Socket, Connection>();
  readonly #resp3Sockets = new WeakSet<Socket>();

  constructor(host: ConnectionHost) {
    this.#host = host;
  }

  has(socket: Socket): boolean {
    return this.#connections.has(socket);
  }

  /** Returns false if the data only sets up or checks the connection, and must go to the real server. */
  write(socket: Socket, data: Buffer): boolean {
    if (!this.has(socket) && this.#isForRealServer(socket, data)) return false;
    (this.#connections.get(socket) ?? this.#openConnection(socket)).write(data);
    return true;
  }

  /** Whether the data only sets up or checks a connection, so that it can't harm a real server. */
  isHandshake(data: Buffer): boolean {
    return this.#decode(data)?.every(isHarmless) ?? false;
  }

  #isForRealServer(socket: Socket, data: Buffer): boolean {
    const requests = this.#decode(data);
    if (!requests?.every((argv) => isHarmless(argv) || REPLICATION_COMMANDS.has(commandName(argv[0]))))
      return false;
    if (requests.some(([name, version]) => commandName(name) === 'hello' && version === '3'))
      this.#resp3Sockets.add(socket);
    return true;
  }

  /** Returns undefined unless the data consists of complete commands. */
  #decode(data: Buffer): readonly Argv[] | undefined {
    const decoder = new RequestDecoder(this.#host.server.commandTable);
    decoder.feed(data, 0, data.length);
    const requests: Argv[] = [];
    while (decoder.next()) requests.push([...decoder.argv]);
    const decodedBytes = requests.reduce((sum, argv) => sum + encodedLength(argv), 0);
    return decodedBytes === data.length ? requests : undefined;
  }

  #openConnection(socket: Socket): Connection {
    const destroy = () => void socket.destroy();
    const events = {
      onOpen() {},
      onData: (bytes: Buffer) => void socket.push(bytes),
      onEnd: destroy,
      onError: destroy,
    };
    const connection = new Connection(this.#host, events);
    connection.isLongLived = true;
    if (this.#resp3Sockets.has(socket)) connection.peer.session.resp = 3;
    this.#connections.set(socket, connection);
    this.#host.connections.add(connection);
    socket.once('close', () => connection.close());
    return connection;
  }

  /** Makes a client reconnect if its real server has missed a SELECT or SUBSCRIBE. The others just carry on. */
  restoreSockets(): void {
    for (const [socket, { peer }] of this.#connections)
      if (peer.session.db.index !== 0 || peer.session.isSubscribed) socket.destroy();
  }
}

function isHarmless([command, subcommand]: Argv): boolean {
  const name = commandName(command);
  return name === 'client' || name === 'cluster'
    ? HANDSHAKE_SUBCOMMANDS.has(commandName(subcommand))
    : isHandshake(name);
}

function encodedLength(argv: Argv): number {
  return argv.reduce(
    (sum, { length }) => sum + `$${length}\r\n\r\n`.length + length,
    `*${argv.length}\r\n`.length,
  );
}
