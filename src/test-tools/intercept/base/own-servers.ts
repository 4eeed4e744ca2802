/**
 * Tracks the servers that the tests themselves open, such as a proxy or a mock, so that Redis clients can reach them.
 *
 * A real Redis may listen on the same port at another IP address. So servers are identified by _endpoints_, which are
 * `ip port` or the path of a Unix socket, and a client is only ever sent to the IP address that the server has bound.
 */
import { type EventEmitter, errorMonitor } from 'node:events';
import net, { type LookupFunction, type Server } from 'node:net';
import { realSetImmediate } from '../../../base/event-loop.ts';
import { connectionRefusedError } from '../../../embedded/network/refused-connection.ts';
import { type Address, type ConnectOptions, DEFAULT_PORT, toAddress, toHostAndPort } from './address.ts';
import { mainGlobal, oncePerProcess } from './realm.ts';
import { findRegistration } from './registration.ts';
import type { AddressRouter } from './router.ts';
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

/** Replaces some of a client's socket options. */
export type ConnectOverrides = ConnectOptions & { readonly lookup?: LookupFunction };

/** The IP addresses that a client's host stands for. */
const IPS_BY_HOST: ReadonlyMap<string, readonly string[]> = new Map([
  ['localhost', ['127.0.0.1', '::1']],
  ['0.0.0.0', ['127.0.0.1']],
  ['::', ['::1']],
]);

const { ownServers, usedEndpointsByRouter } = oncePerProcess('own servers', () => ({
  ownServers: new Set<OwnServer>(),
  usedEndpointsByRouter: new WeakMap<AddressRouter, Set<string>>(),
}));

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

/**
 * Decides whether a Redis client is connecting to one of the tests' own servers, and returns the options that take it
 * there. Once a client has used such a server, its port is refused while it is closed, because the test is simulating
 * an outage. A port that the tests only opened to see whether it is free stays redirected.
 */
export function routeToOwnServer(
  options: ConnectOptions,
  router: AddressRouter,
): ConnectOverrides | undefined {
  if (router.listensAt(toAddress(options))) return undefined;
  const used = usedEndpointsByRouter.get(router) ?? new Set();
  usedEndpointsByRouter.set(router, used);
  const endpoints = listWantedEndpoints(options);
  const claim = (): string | undefined => {
    const endpoint = endpoints.find(isListening);
    if (endpoint === undefined) return undefined;
    used.add(endpoint);
    const own = findLocalServer(endpoint);
    if (own !== undefined) own.isUsed = true;
    else appendToRunFile(fileName('used', endpoint), '');
    return endpoint.split(' ')[0];
  };
  const ip = claim();
  if (ip !== undefined) return options.path ? {} : { lookup: createLookup(options, async () => ip) };
  const pending = findPendingServer(options);
  // Node only calls `lookup` for a host name.
  if (pending !== undefined)
    return { host: 'localhost', lookup: createLookup(options, () => waitForListen(pending).then(claim)) };
  return endpoints.some((endpoint) => used.has(endpoint)) ? refuseConnection(options) : undefined;
}

/** Returns options with which a socket fails with ECONNREFUSED, without contacting anything. */
export function refuseConnection(options: ConnectOptions): ConnectOverrides & { readonly port: number } {
  return {
    host: 'localhost',
    port: 0,
    path: undefined,
    lookup: createLookup(options, async () => undefined),
  };
}

export function isOwnServer(options: ConnectOptions): boolean {
  return listWantedEndpoints(options).some(isListening) || findPendingServer(options) !== undefined;
}

/**
 * Whether a cluster or Sentinel client starts at one of the tests' own servers, such as a mock sentinel. It must then
 * keep its own way of finding nodes, and each of its connections is routed like that of a standalone client.
 */
export function includesOwnServer(seeds: readonly Address[], router: AddressRouter): boolean {
  // Invalid options are left for the client library to report.
  if (!Array.isArray(seeds)) return false;
  return seeds.some((seed: Address) => {
    const { host, port } = typeof seed === 'object' ? seed : toHostAndPort(seed);
    return (
      !router.listensAt(seed) && !router.isReal(seed) && isOwnServer({ host, port: port ?? DEFAULT_PORT })
    );
  });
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

function listWantedEndpoints({ path, host, port }: ConnectOptions): readonly string[] {
  if (path) return [path];
  return (IPS_BY_HOST.get(host || 'localhost') ?? [host]).map((ip) => `${ip} ${port ?? DEFAULT_PORT}`);
}

function findLocalServer(endpoint: string): OwnServer | undefined {
  return [...ownServers].find((own) => listEndpoints(own).includes(endpoint));
}

/** Finds a server that is about to listen on the client's port: given a host, `listen` binds asynchronously. */
function findPendingServer({ path, host, port }: ConnectOptions): Server | undefined {
  if (path || !(IPS_BY_HOST.has(host || 'localhost') || host === '127.0.0.1' || host === '::1'))
    return undefined;
  return [...ownServers].find((own) => own.pendingPort === Number(port) && !own.server.listening)?.server;
}

function isListening(endpoint: string): boolean {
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

function waitForListen(server: EventEmitter): Promise<unknown> {
  return new Promise((resolve) =>
    server.once('listening', resolve).once(errorMonitor, resolve).once('close', resolve),
  );
}

/** Returns a `lookup` option that resolves to the given IP address, and refuses the connection if there is none. */
function createLookup(options: ConnectOptions, findIp: () => Promise<string | undefined>): LookupFunction {
  return (_host, { all }, done) => {
    const finish = (address: string | undefined): void => {
      if (address === undefined) done(connectionRefusedError(options), '');
      else if (all) done(null, [{ address, family: net.isIP(address) }]);
      else done(null, address, net.isIP(address));
    };
    // ioredis adds its error listener only after the current promise callbacks have run.
    void findIp().then((address) => realSetImmediate(finish, address));
  };
}
