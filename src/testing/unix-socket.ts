/**
 * A unix socket (or a named pipe) for clients that need one. It is removed when the process ends.
 */
import { rmSync } from 'node:fs';
import type { Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { CommandsByName } from '../core/command/command-table.ts';
import type { Core } from '../core/core.ts';
import { Acceptor } from '../server/acceptor.ts';
import { closed, listenAt } from '../server/listener.ts';
import { mainGlobal, oncePerProcess } from './realm.ts';

/**
 * The server shares its thread with its clients, so it accepts none until they have all called `connect`. A unix socket fails
 * with EAGAIN once its backlog is full. The system lowers this number to its own limit.
 */
const BACKLOG = 65_535;

/** A way to a server from outside: it can be closed, and opened again at the same place. */
export interface Entrance {
  /** Is open when the call returns. */
  open(): Promise<void>;
  /** Also breaks its connections. */
  close(): Promise<void>;
}

/** A socket for clients with these `commands`; not open yet. */
export function localSocket(
  core: Core,
  commands: CommandsByName,
  platform: NodeJS.Platform = process.platform,
): Entrance & { readonly path: string } {
  const path = socketPath(core.world.randomName(8), platform);
  const acceptor = new Acceptor(core, commands);
  let opening: Promise<Server> | undefined;
  return {
    path,
    async open() {
      // The socket is bound within the call, although the promise only resolves a turn later.
      opening = listenAt({ path }, { accept: (socket) => acceptor.accept(socket, path), backlog: BACKLOG });
      (await opening).unref();
    },
    async close() {
      const server = await opening;
      acceptor.closeAll();
      if (server !== undefined) await closed(server);
    },
  };
}

/** A free path for a socket, which is removed when the process ends. */
export function socketPath(random: string, platform: NodeJS.Platform = process.platform): string {
  const name = `tidelock-${random}`;
  if (platform === 'linux') return `\0${name}`;
  if (platform === 'win32') return `\\\\.\\pipe\\${name}`;
  const path = join(tmpdir(), `${name}.sock`);
  oncePerProcess('socket files', removeAtExit).add(path);
  return path;
}

/** Listens on the real process, because Jest's copy of it never emits `exit`. */
function removeAtExit(): Set<string> {
  const paths = new Set<string>();
  mainGlobal.process.once('exit', () => {
    for (const path of paths) rmSync(path, { force: true });
  });
  return paths;
}
