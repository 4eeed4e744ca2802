/** Makes an engine listen on TCP addresses and a Unix socket. */
import { chmodSync, existsSync, lstatSync, rmSync } from 'node:fs';
import type { Server as NetServer } from 'node:net';
import type { TlsOptions } from 'node:tls';
import { retainPackageFiles } from '../../base/package-files.ts';
import { RealWorld, type Timer } from '../../base/world.ts';
import type { CommandsByName } from '../core/command/command-table.ts';
import type { Core } from '../core/core.ts';
import { CANNOT_LISTEN, type PortName, type RebindPort } from '../core/port/port-rebinders.ts';
import { ConnectionAcceptor } from './connection-acceptor.ts';
import {
  type BindAddress,
  closeServer,
  createListeningServer,
  type ListenerOptions,
  TcpListener,
} from './listener.ts';
import { type MovableListener, PortSwitch } from './movable-listener.ts';

/** Options for {@link Engine.listen}. */
export interface ListenOptions {
  /**
   * The TCP port. With 0, a free port is chosen. If you set `path`, a port is only opened if you set this option too.
   * @defaultValue `0`
   */
  readonly port?: number | undefined;
  /**
   * The address or addresses to listen on. As with `bind` in redis.conf, an address prefixed with `-` is skipped if
   * this machine doesn't have it.
   * @defaultValue `'127.0.0.1'`
   */
  readonly host?: string | readonly string[] | undefined;
  /**
   * The path of a Unix socket to listen on. An existing socket file at that path is replaced, but any other file is
   * left alone.
   */
  readonly path?: string | undefined;
  /**
   * Rejects clients from other machines as long as no password is set. Like `CONFIG SET protected-mode`, it applies to
   * the whole engine.
   * @defaultValue `true`
   */
  readonly protectedMode?: boolean | undefined;
  /**
   * Makes the port accept only TLS connections. It takes the options of Node's `tls.createServer`, such as `cert` and
   * `key`. To accept plain connections too, call `listen` again with another port.
   */
  readonly tls?: TlsOptions | undefined;
  /**
   * Serves Upstash's REST protocol instead of RESP, for `@upstash/redis` and `@vercel/kv`. To serve both protocols,
   * call `listen` twice.
   *
   * Without a `token`, any token is accepted. That is only allowed on a loopback address, and only if the engine has no
   * password.
   * @defaultValue `false`
   * @example
   * ```ts
   * import { Redis } from '@upstash/redis';
   *
   * const { url } = await engine.listen({ http: { token: 'secret' } });
   * const redis = new Redis({ url, token: 'secret' });
   * ```
   */
  readonly http?: boolean | { readonly token?: string | undefined } | undefined;
}

/**
 * A listening server, as returned by {@link Engine.listen}. If `CONFIG SET` changes `port` or `bind`, the server moves
 * and its properties are updated.
 */
export interface Server {
  /** The address, such as `127.0.0.1:6379`. If there is no TCP port, it is the path of the Unix socket. */
  readonly address: string;
  /** A URL for clients and `REDIS_URL`, such as `redis://127.0.0.1:6379`. It doesn't include the password. */
  readonly url: string;
  /** The TCP port. It is 0 if the server only has a Unix socket, or after `CONFIG SET port 0`. */
  readonly port: number;
  /** The path of the Unix socket, if there is one. */
  readonly path: string | undefined;
  /**
   * Replaces the certificate, key and other TLS options for new connections, like the method of Node's `tls.Server`. It
   * can also change `requestCert` and `rejectUnauthorized`.
   *
   * @throws Error if the options are invalid or the server doesn't use TLS. Nothing is changed then.
   */
  setSecureContext(options: TlsOptions): void;
  /** Stops listening and closes this server's connections. The engine keeps running. */
  close(): Promise<void>;
  /** Lets the process exit even though the server is listening, as in `node:net`. */
  unref(): void;
}

/** By default, servers only accept connections from this machine. */
export const DEFAULT_HOST = '127.0.0.1';
const FILE_PRELOAD_DELAY_MS = 1_000;

/**
 * Starts a server, and resolves once it accepts connections. `commands` replaces the engine's command table for its
 * clients.
 * @throws Error from node:net, such as EADDRINUSE
 */
export async function listen(
  first: Core,
  options: ListenOptions,
  commands: CommandsByName = first.commands,
): Promise<Server & MovableListener> {
  let core = first;
  const { path, protectedMode, tls } = options;
  const acceptor = new ConnectionAcceptor(core, commands);
  const listenerOptions = (socketPath?: string): ListenerOptions => ({
    accept: (socket) => acceptor.accept(socket, socketPath),
    backlog: core.config['tcp-backlog'],
  });
  const tcp = new TcpListener({ ...listenerOptions(), tls });
  const name: PortName = tls === undefined ? 'port' : 'tls-port';
  const rebind: RebindPort = (port, hosts) => rebindPort(core, tcp, { port, hosts });
  /** Makes the server's settings describe this listener. */
  const register = (): void => {
    if (protectedMode !== undefined) core.config['protected-mode'] = protectedMode;
    if (tcp.port === 0) return;
    Object.assign(core.config, { [name]: tcp.port, bind: tcp.hosts.join(' ') });
    core.listening[name] = rebind;
  };
  if (path === undefined || options.port !== undefined) await openPort(tcp, options);
  register();
  const retaining = scheduleFilePreload();
  let unix: NetServer | undefined;
  const openUnixSocket = async (): Promise<void> => {
    if (path !== undefined) unix = await listenOnUnixSocket(core, path, listenerOptions(path));
    if (!tcp.keepsProcessAlive) unix?.unref();
  };
  const portSwitch = new PortSwitch({
    isOpen: true,
    open: () => tcp.reopen().then(openUnixSocket),
    close: () => acceptor.closeAll(() => Promise.all([tcp.close(), unix && closeServer(unix)])),
  });
  const close = (): Promise<void> => {
    if (core.listening[name] === rebind) delete core.listening[name];
    retaining.cancel();
    acceptor.breakSilentConnections();
    return portSwitch.closeForGood();
  };
  try {
    await openUnixSocket();
  } catch (error) {
    await close();
    throw error;
  }
  const moveTo = (next: Core | undefined): Promise<void> => {
    if (next !== undefined && next !== core && !portSwitch.isClosedForGood) {
      core = next;
      acceptor.moveTo(core, commands);
      if (path !== undefined) core.config.unixsocket = path;
      register();
    }
    return portSwitch.set(next !== undefined);
  };
  const unref = (): void => {
    tcp.unref();
    unix?.unref();
  };
  return Object.assign(describeAddress(tcp, options), { moveTo, close, unref });
}

/** Returns the members of a `Server` that depend on its port, which can change. */
function describeAddress(tcp: TcpListener, { path, tls }: ListenOptions): Omit<Server, 'close' | 'unref'> {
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
      if (tls === undefined) throw new Error('this server does not use TLS: pass the option tls to listen()');
      tcp.setTlsOptions(changed);
    },
  };
}

/**
 * Schedules loading the package's lazily loaded files into memory, so that a running server keeps working if the
 * package is removed or upgraded. The delay lets servers in tests, which are usually closed sooner, skip the work.
 */
export function scheduleFilePreload(): Timer {
  return new RealWorld().setTimer(retainPackageFiles, FILE_PRELOAD_DELAY_MS);
}

async function openPort(tcp: TcpListener, { port = 0, host = DEFAULT_HOST }: ListenOptions): Promise<void> {
  const hosts = [host].flat();
  await tcp.open({ port, hosts });
  if (tcp.port === 0)
    throw new Error(`cannot listen: this machine has none of the addresses ${hosts.join(' ')}`);
}

async function rebindPort({ log }: Core, tcp: TcpListener, address: BindAddress): ReturnType<RebindPort> {
  try {
    await tcp.rebind(address);
    return undefined;
  } catch (error) {
    const { port, hosts } = address;
    log.write('warning', `Cannot listen on port ${port} of ${hosts.join(' ')}: ${(error as Error).message}`);
    return CANNOT_LISTEN;
  }
}

/**
 * Prepares the path of a Unix socket by removing any leftover socket file.
 * @throws Error if the directory is missing or another kind of file is there, which the OS would only report as EACCES
 * or EADDRINUSE
 */
function removeStaleSocket(path: string): void {
  const directory = path.slice(0, path.lastIndexOf('/') + 1) || '.';
  if (!existsSync(directory))
    throw new Error(`cannot create the socket: the directory ${directory} does not exist`);
  const found = lstatSync(path, { throwIfNoEntry: false });
  if (found?.isSocket()) rmSync(path);
  else if (found !== undefined)
    throw new Error(
      `cannot create the socket: ${path} already exists and is a ${found.isDirectory() ? 'directory' : 'file'}`,
    );
}

async function listenOnUnixSocket(
  { config }: Core,
  path: string,
  listenerOptions: ListenerOptions,
): Promise<NetServer> {
  const isWindows = process.platform === 'win32';
  if (isWindows && !/^[\\/]{2}[.?][\\/]pipe[\\/]/i.test(path))
    throw new Error(
      `cannot create the socket ${path}: on Windows, it must be a named pipe, such as \\\\.\\pipe\\redis`,
    );
  // A name that begins with NUL is in Linux's abstract namespace, without a file.
  if (!path.startsWith('\0') && !isWindows) removeStaleSocket(path);
  const net = await createListeningServer({ path }, listenerOptions);
  const { unixsocketperm } = config;
  if (unixsocketperm !== 0 && !isWindows) chmodSync(path, Number.parseInt(String(unixsocketperm), 8));
  config.unixsocket = path;
  return net;
}
