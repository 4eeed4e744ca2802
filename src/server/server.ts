/**
 * The server: listens on TCP addresses and a unix socket.
 */
import { chmodSync, existsSync, lstatSync, rmSync } from 'node:fs';
import type { Server as NetServer } from 'node:net';
import type { TlsOptions } from 'node:tls';
import { retainPackageFiles } from '../base/package-files.ts';
import { RealWorld, type Timer } from '../base/world.ts';
import type { CommandsByName } from '../core/command/command-table.ts';
import type { Core } from '../core/core.ts';
import { CANNOT_LISTEN, type MovePort, type PortName } from '../core/port/listening.ts';
import { Acceptor } from './acceptor.ts';
import { closed, type ListenerTerms, listenAt, TcpListener } from './listener.ts';

/** Where a server listens. */
export interface ListenOptions {
  /** TCP port; 0 selects a free one. Default 0. With a `path`, a port is only opened if this option is set. */
  readonly port?: number;
  /**
   * Address to listen on, or several. Default `127.0.0.1`. An address with a `-` before it is skipped if this machine
   * does not have it, as in the server's `bind`.
   */
  readonly host?: string | readonly string[];
  /** Path of a unix socket. A socket that a dead server has left there is replaced; any other file is not. */
  readonly path?: string;
  /**
   * Whether clients of other machines are refused while there is no password. Default true; as `CONFIG SET
   * protected-mode` it holds for the whole engine.
   */
  readonly protectedMode?: boolean;
  /**
   * Certificate, key and the rest, as for Node's `tls.createServer`: the port then speaks TLS only. For clients with and
   * without TLS call `listen` twice.
   */
  readonly tls?: TlsOptions;
  /**
   * Makes the port speak Upstash's REST protocol instead of RESP, for `@upstash/redis` and `@vercel/kv`. To serve both,
   * call `listen` twice. Without a `token`, any token is accepted, which is allowed only on a loopback address and only
   * if the engine has no password.
   * @example
   * const { url } = await engine.listen({ http: { token: 'secret' } });
   * const redis = new Redis({ url, token: 'secret' });
   */
  readonly http?: boolean | { readonly token?: string };
}

/** A server that accepts connections. `CONFIG SET port` and `bind` move it, and its fields follow. */
export interface Server {
  /** Such as `127.0.0.1:6379`; without a port, the path of the unix socket. */
  readonly address: string;
  /** Such as `redis://127.0.0.1:6379`, for clients and `REDIS_URL`; it has no password. */
  readonly url: string;
  /** The TCP port; 0 for a unix socket alone, and while `CONFIG SET port 0` holds. */
  readonly port: number;
  /** The unix socket, if there is one. */
  readonly path: string | undefined;
  /**
   * Takes another certificate, key and so on for the TLS connections to come, as the method of Node's TLS servers; here
   * `requestCert` and `rejectUnauthorized` can change, too. @throws Error if they do not fit; then nothing has changed
   */
  setSecureContext(options: TlsOptions): void;
  /** Stops listening and closes all connections of this server. */
  close(): Promise<void>;
  /** Lets the process end while the server is listening, as in node:net. */
  unref(): void;
}

/** Servers listen only on this machine unless they are told otherwise. */
export const DEFAULT_HOST = '127.0.0.1';
const RETAIN_AFTER_MS = 1_000;

/**
 * Opens a server; resolves when it accepts connections. Its clients may see other `commands` than the engine's own.
 * @throws Error of node:net, such as EADDRINUSE
 */
export async function listen(
  core: Core,
  options: ListenOptions,
  commands: CommandsByName = core.commands,
): Promise<Server> {
  const { path, protectedMode, tls } = options;
  if (protectedMode !== undefined) core.config['protected-mode'] = protectedMode;
  const acceptor = new Acceptor(core, commands);
  const retaining = retainFilesSoon();
  const termsOf = (place?: string): ListenerTerms => ({
    accept: (socket) => acceptor.accept(socket, place),
    backlog: core.config['tcp-backlog'],
  });
  const tcp = new TcpListener({ ...termsOf(), tls });
  const name: PortName = tls === undefined ? 'port' : 'tls-port';
  if (path === undefined || options.port !== undefined) await openPort(core, tcp, name, options);
  const move = movePort(core, tcp);
  if (tcp.port !== 0) core.listening[name] = move;
  let unix: NetServer | undefined;
  const close = async (): Promise<void> => {
    if (core.listening[name] === move) delete core.listening[name];
    retaining.cancel();
    acceptor.closeAll();
    await Promise.all([tcp.close(), unix && closed(unix)]);
  };
  try {
    if (path !== undefined) unix = await openPath(core, path, termsOf(path));
  } catch (error) {
    await close();
    throw error;
  }
  const addressNow = (): string => tcp.address || (path ?? '');
  return {
    get address() {
      return addressNow();
    },
    get url() {
      const scheme = tcp.port === 0 ? 'unix' : tls === undefined ? 'redis' : 'rediss';
      return `${scheme}://${addressNow()}`;
    },
    get port() {
      return tcp.port;
    },
    path,
    setSecureContext(changed) {
      if (tls === undefined) throw new Error('this server has no TLS');
      tcp.secure(changed);
    },
    close,
    unref() {
      tcp.unref();
      unix?.unref();
    },
  };
}

/** Makes a server independent of the package's files. Servers in tests are usually gone by then, and skip the work. */
export function retainFilesSoon(): Timer {
  return new RealWorld().setTimer(retainPackageFiles, RETAIN_AFTER_MS);
}

async function openPort(
  { config }: Core,
  tcp: TcpListener,
  name: PortName,
  { port = 0, host = DEFAULT_HOST }: ListenOptions,
): Promise<void> {
  const hosts = [host].flat();
  await tcp.open({ port, hosts });
  if (tcp.port === 0) throw new Error(`this machine has none of the addresses ${hosts.join(' ')}`);
  Object.assign(config, { [name]: tcp.port, bind: hosts.join(' ') });
}

function movePort({ log }: Core, tcp: TcpListener): MovePort {
  return async (port, hosts) => {
    try {
      await tcp.move({ port, hosts });
      return undefined;
    } catch (error) {
      log.write(
        'warning',
        `Cannot listen on port ${port} of ${hosts.join(' ')}: ${(error as Error).message}`,
      );
      return CANNOT_LISTEN;
    }
  };
}

/** Removes the socket of a server that has ended. @throws Error for what the system calls EACCES or EADDRINUSE */
function makeWay(path: string): void {
  const folder = path.slice(0, path.lastIndexOf('/') + 1) || '.';
  if (!existsSync(folder)) throw new Error(`there is no folder ${folder} for the socket`);
  const found = lstatSync(path, { throwIfNoEntry: false });
  if (found?.isSocket()) rmSync(path);
  else if (found !== undefined)
    throw new Error(
      `there is a ${found.isDirectory() ? 'folder' : 'file'} in the place of the socket ${path}`,
    );
}

async function openPath({ config }: Core, path: string, terms: ListenerTerms): Promise<NetServer> {
  // A name that begins with NUL is in Linux's abstract namespace, without a file.
  if (!path.startsWith('\0') && process.platform !== 'win32') makeWay(path);
  const net = await listenAt({ path }, terms);
  const { unixsocketperm } = config;
  if (unixsocketperm !== 0) chmodSync(path, Number.parseInt(String(unixsocketperm), 8));
  config.unixsocket = path;
  return net;
}
