/**
 * Redirects the connections of Redis clients by patching `net.connect` and `tls.connect`. This leaves the clients'
 * options unchanged, and works for every installed copy of a client library, however the client is constructed. All
 * other sockets connect as usual.
 */
import { syncBuiltinESMExports } from 'node:module';
import net, { type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import tls from 'node:tls';
import { connectionRefused } from '../server/refused-connection.ts';
import { type Address, type ConnectOptions, normalizeAddress, toAddress } from './address.ts';
import { identifyCaller } from './connect-caller.ts';
import { mainGlobal, oncePerProcess } from './realm.ts';
import { findRegistration, type Router } from './registration.ts';

/** Opens the connection that a client asked for, or returns the address to connect to instead. */
export type Route = (options: ConnectOptions) => Duplex | ConnectOptions;

/** The key of a socket option whose value is a `Route`. This option works even if `tidelock/register` isn't loaded. */
export const ROUTE = Symbol.for('tidelock.route');

type Connect = (...args: unknown[]) => Socket;
type SocketOptions = ConnectOptions & { readonly [ROUTE]?: Route };

/** The start of a command in RESP: an array of bulk strings. Some clients write the array's header by itself. */
const RESP_COMMAND = /^\*\d+\r\n(\$\d|$)/;
const RESP_HEAD_BYTES = 16;

export function hookSockets(): void {
  oncePerProcess('sockets', () => {
    const connectPlain = net.connect as Connect;
    const connect = intercept(connectPlain, connectPlain);
    Object.assign(net, { connect, createConnection: connect });
    Object.assign(tls, { connect: intercept(tls.connect as Connect, connectPlain) });
    syncBuiltinESMExports();
  });
}

function intercept(original: Connect, connectPlain: Connect): Connect {
  const redirect = (options: SocketOptions, route: Route, args: readonly unknown[]): Socket => {
    const target = route(options);
    const socket =
      'write' in target ? (target as Socket) : connectPlain({ ...target, signal: options.signal });
    const listener = args.at(-1);
    if (typeof listener === 'function') socket.once('connect', () => listener.call(socket));
    // Embedded servers have no certificates, so skip the TLS handshake and just emit `secureConnect`.
    if (original !== connectPlain) socket.once('connect', () => socket.emit('secureConnect'));
    return socket.prependOnceListener('error', (error) => nameRequestedAddress(error, options));
  };
  return function connect(...args) {
    const options = readArguments(args);
    if (options[ROUTE] !== undefined) return redirect(options, options[ROUTE], args);
    const servers = findRegistration(args[0])?.servers;
    if (servers === undefined) return original(...args);
    const caller = identifyCaller(connect);
    if (caller === 'trusted') return original(...args);
    if (caller === 'unknown') return refuseRedisCommands(original(...args), options, servers);
    if (servers.isReal(toAddress(options))) return original(...args);
    return redirect(options, (given) => servers.openSocket(given), args);
  };
}

/** `connect` takes `(options)`, `(port, host)` or `(path)`. */
function readArguments([first, second]: readonly unknown[]): SocketOptions {
  if (typeof first === 'object') return first ?? {};
  if (typeof first === 'string' && !/^\d+$/.test(first)) return { path: first };
  return { port: Number(first), host: typeof second === 'string' ? second : undefined };
}

/** Rewrites a connection error to show the address that the client asked for, instead of our internal Unix socket. */
function nameRequestedAddress(error: NodeJS.ErrnoException, options: ConnectOptions): void {
  if (error.syscall !== 'connect' || !(error.code === 'ECONNREFUSED' || error.code === 'ENOENT')) return;
  const refusal = connectionRefused(options);
  const stack = error.stack?.replace(error.message, refusal.message);
  Object.assign(error, refusal, { message: refusal.message, stack });
}

/**
 * Watches the first write to a socket, and destroys the socket if that write is a Redis command to a real server. This
 * catches clients that can't be redirected, such as a bundled ioredis.
 */
function refuseRedisCommands(socket: Socket, options: ConnectOptions, servers: Router): Socket {
  const write = (...args: Parameters<Socket['write']>): boolean => {
    Reflect.deleteProperty(socket, 'write');
    if (isRedisCommand(args[0]) && !mayConnect(options, servers))
      socket.destroy(new Error(explainRefusal(normalizeAddress(toAddress(options)))));
    return socket.write(...args);
  };
  if (Object.hasOwn(socket, 'write')) return socket;
  return Object.defineProperty(socket, 'write', { value: write, writable: true, configurable: true });
}

function isRedisCommand(chunk: unknown): boolean {
  if (typeof chunk === 'string') return RESP_COMMAND.test(chunk);
  if (!ArrayBuffer.isView(chunk)) return false;
  const head = new Uint8Array(chunk.buffer, chunk.byteOffset, Math.min(chunk.byteLength, RESP_HEAD_BYTES));
  return RESP_COMMAND.test(String.fromCharCode(...head));
}

function mayConnect(options: ConnectOptions, servers: Router): boolean {
  const address = toAddress(options);
  return servers.isReal(address) || servers.listensAt(address) || isServedByThisProcess(address);
}

/**
 * Whether this process itself listens at the address, as with `engine.listen()`. Such a server holds no real data, so
 * it is safe to use.
 */
function isServedByThisProcess(address: Address): boolean {
  const { _getActiveHandles } = mainGlobal.process as { _getActiveHandles?: () => readonly unknown[] };
  return (_getActiveHandles?.() ?? []).some((handle) => {
    const own = handle instanceof net.Server ? handle.address() : null;
    if (own === null) return false;
    return (
      normalizeAddress(toAddress(typeof own === 'string' ? { path: own } : { port: own.port })) ===
      normalizeAddress(address)
    );
  });
}

function explainRefusal(address: string): string {
  return (
    `tidelock/register blocked a Redis command to the real server at ${address}. ` +
    'It cannot redirect this client, which is bundled or is not ioredis, iovalkey or node-redis. ' +
    'Run the tests with `tidelock exec` instead, ' +
    `or allow the real server with servers.configure({ passthrough: ['${address}'] }).`
  );
}
