/**
 * Serves an engine on a Unix socket (a named pipe on Windows), for clients that need one. The socket is removed when
 * the process exits.
 */
import { rmSync } from 'node:fs';
import type { Server, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { CommandsByName } from '../../embedded/core/command/command-table.ts';
import type { Core } from '../../embedded/core/core.ts';
import type { Engine } from '../../embedded/engine/engine.ts';
import type { ConnectionAddresses } from '../../embedded/network/connection.ts';
import { ConnectionAcceptor } from '../../embedded/network/connection-acceptor.ts';
import { closeServer, createListeningServer } from '../../embedded/network/listener.ts';
import { PortSwitch } from '../../embedded/network/movable-listener.ts';
import { mainGlobal, oncePerProcess } from '../intercept/base/realm.ts';

/**
 * The server shares a thread with its clients, so it can't accept any until they have all called `connect`, and a Unix
 * socket fails with EAGAIN once its backlog is full. The operating system lowers this number to its own limit.
 */
export const LISTEN_BACKLOG = 65_535;

/** A listener of a server, such as a port or a Unix socket, that can be closed and reopened at the same address. */
export interface ReopenableListener {
  /** Starts listening. */
  open(): Promise<void>;
  /** Stops listening, and closes the listener's connections. */
  close(): Promise<void>;
}

const acceptorsByPath = oncePerProcess('local sockets', () => new Map<string, (socket: Socket) => void>());

/** Serves a connected socket as if it had connected to `path`. Returns false if no listener of this thread is open there. */
export function handOverSocket(socket: Socket, path: string): boolean {
  const accept = acceptorsByPath.get(path);
  accept?.(socket);
  return accept !== undefined;
}

/** Creates a socket listener for an engine. Call `open` to start it. It stays closed while the engine is killed. */
export function createLocalSocketListener(
  engine: Engine,
  getCommands: (core: Core) => CommandsByName,
  nextAddresses: () => ConnectionAddresses,
): ReopenableListener & { readonly path: string } {
  const { core, supervisor } = engine;
  const path = createSocketPath(core.world.randomName(8));
  const acceptor = new ConnectionAcceptor(core, getCommands(core));
  const accept = (socket: Socket): void => acceptor.accept(socket, path, nextAddresses());
  let server: Server | undefined;
  let isWanted = false;
  const portSwitch = new PortSwitch({
    isOpen: false,
    async open() {
      // `createListeningServer` binds the socket synchronously, so clients can connect before its promise resolves.
      acceptorsByPath.set(path, accept);
      server = (await createListeningServer({ path }, { accept, backlog: LISTEN_BACKLOG })).unref();
    },
    async close() {
      acceptorsByPath.delete(path);
      await acceptor.closeAll(() => server && closeServer(server));
    },
  });
  const update = (wanted: boolean): Promise<void> => {
    isWanted = wanted;
    return portSwitch.set(wanted && supervisor.listeningCore !== undefined);
  };
  const moveTo = (next: Core | undefined): Promise<void> => {
    if (next !== undefined) acceptor.moveTo(next, getCommands(next));
    return update(isWanted);
  };
  // Like the clients of `engine.ioredis()`, this socket's clients survive `engine.close()`.
  const opened = { moveTo, close: async () => {} };
  return {
    path,
    open() {
      isWanted = true;
      return supervisor.addPort(opened).then(() => {});
    },
    close: () => update(false),
  };
}

/** Returns an unused socket path. If it is a file, it is removed when the process exits. */
export function createSocketPath(random: string, platform: NodeJS.Platform = process.platform): string {
  const name = `tidelock-${random}`;
  if (platform === 'linux') return `\0${name}`;
  if (platform === 'win32') return `\\\\.\\pipe\\${name}`;
  const path = join(tmpdir(), `${name}.sock`);
  oncePerProcess('socket files', createExitCleanupSet).add(path);
  return path;
}

/** Returns a set of files to delete on exit. Listens on the real `process`, because Jest's copy never emits `exit`. */
function createExitCleanupSet(): Set<string> {
  const paths = new Set<string>();
  mainGlobal.process.once('exit', () => {
    for (const path of paths) rmSync(path, { force: true });
  });
  return paths;
}
