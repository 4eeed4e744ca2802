/**
 * Tracks the servers that the tests themselves open, such as a proxy or a mock, so that Redis clients can reach them.
 *
 * A real Redis may listen on the same port at another IP address. So servers are identified by _endpoints_, which are
 * `ip port` or the path of a Unix socket, and a client is only ever sent to the IP address that the server has bound.
 */
import { type EventEmitter, errorMonitor } from 'node:events';
import net, { type Server } from 'node:net';
import { type ConnectOptions, DEFAULT_PORT } from './address.ts';
import { mainGlobal, oncePerProcess } from './realm.ts';
import { findRegistration } from './registration.ts';
import { appendToRunFile, readRunFile, removeRunFile } from './run-directory.ts';

interface OwnServer {
  readonly server: Server;
  readonly isIpv6Only: boolean;
  /** The requested port, until `listen` has succeeded or failed. */
  pendingPort: number | undefined;
  /** Whether a Redis client has been sent to it. */
  isUsed: boolean;
  /** The endpoints that other processes were told about. They outlast `close()`, as the server's connections do. */
  shared: readonly string[];
}

/** The IP addresses that a client's host stands for. */
const IPS_BY_HOST: ReadonlyMap<string, readonly string[]> = new Map([
  ['localhost', ['127.0.0.1', '::1']],
  ['0.0.0.0', ['127.0.0.1']],
  ['::', ['::1']],
]);

const ownServers = oncePerProcess('own servers', () => new Set<OwnServer>());

export function hookListen(): void {
  const { prototype } = net.Server;
  const listen = prototype.listen as (...args: unknown[]) => Server;
  prototype.listen = function (this: Server, ...args: unknown[]) {
    const result = listen.apply(this, args);
    const [first] = args;
    track(this, typeof first === 'object' ? (first ?? {}) : { port: first });
    return result;
  };
}

function track(server: Server, { port, ipv6Only }: { port?: unknown; ipv6Only?: unknown }): void {
  const own: OwnServer = {
    server,
    isIpv6Only: Boolean(ipv6Only),
    pendingPort: Number(port),
    isUsed: false,
    shared: [],
  };
  const isShared = findRegistration(undefined)?.sharesOwnServers === true;
  const onListening = (): void => {
    own.pendingPort = undefined;
    if (isShared && typeof server.address() === 'object') own.shared = listEndpoints(own);
    for (const endpoint of own.shared)
      appendToRunFile(fileName('pids', endpoint), `${mainGlobal.process.pid} `);
  };
  const onEnd = (): void => {
    if (server.listening) return;
    ownServers.delete(own);
    server.off('listening', onListening).off(errorMonitor, onEnd).off('close', onEnd);
    for (const endpoint of own.shared)
      for (const kind of ['pids', 'used']) removeRunFile(fileName(kind, endpoint));
  };
  ownServers.add(own);
  server.prependListener('listening', onListening).prependListener('close', onEnd);
  // Unlike an `error` listener, this one doesn't swallow the error.
  (server as EventEmitter).on(errorMonitor, onEnd);
}

export function isOwnServer(options: ConnectOptions): boolean {
  return listWantedEndpoints(options).some(isListening) || findPendingServer(options) !== undefined;
}

/** Records that a Redis client has been sent to the server. */
export function markUsed(endpoint: string): void {
  const own = findLocalServer(endpoint);
  if (own !== undefined) own.isUsed = true;
  else appendToRunFile(fileName('used', endpoint), '');
}

/** Whether a Redis client uses a server in this thread, which may therefore be a proxy. */
export function mayBeProxying(): boolean {
  const isUsedElsewhere = (endpoint: string): boolean =>
    readRunFile(fileName('used', endpoint)) !== undefined;
  return [...ownServers].some((own) => own.isUsed || own.shared.some(isUsedElsewhere));
}

function listEndpoints({ server, isIpv6Only }: OwnServer): readonly string[] {
  const bound = server.address();
  if (bound === null || !server.listening) return [];
  if (typeof bound === 'string') return [bound];
  const { address, port } = bound;
  const loopback = IPS_BY_HOST.get(address === '::' && !isIpv6Only ? 'localhost' : address);
  // macOS and Windows let a server bind all interfaces while a real Redis keeps receiving the connections to loopback.
  if (loopback !== undefined && port === DEFAULT_PORT && process.platform !== 'linux') return [];
  return (loopback ?? [address]).map((ip) => `${ip} ${port}`);
}

export function listWantedEndpoints({ path, host, port }: ConnectOptions): readonly string[] {
  if (path) return [path];
  return (IPS_BY_HOST.get(host || 'localhost') ?? [host]).map((ip) => `${ip} ${port ?? DEFAULT_PORT}`);
}

function findLocalServer(endpoint: string): OwnServer | undefined {
  return [...ownServers].find((own) => listEndpoints(own).includes(endpoint));
}

/** Finds a server that is about to listen on the client's port: given a host, `listen` binds asynchronously. */
export function findPendingServer({ path, host, port }: ConnectOptions): Server | undefined {
  if (path || !(IPS_BY_HOST.has(host || 'localhost') || host === '127.0.0.1' || host === '::1'))
    return undefined;
  return [...ownServers].find((own) => own.pendingPort === Number(port) && !own.server.listening)?.server;
}

export function isListening(endpoint: string): boolean {
  if (findLocalServer(endpoint) !== undefined) return true;
  // A process that was killed leaves its file behind.
  return (readRunFile(fileName('pids', endpoint)) ?? '').split(' ').filter(Boolean).some(isRunning);
}

function isRunning(pid: string): boolean {
  try {
    return mainGlobal.process.kill(Number(pid), 0);
  } catch {
    return false;
  }
}

function fileName(kind: string, endpoint: string): string {
  return `${kind}-${encodeURIComponent(endpoint)}`;
}
