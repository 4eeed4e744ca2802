/**
 * The one hook for sockets. It patches `net.connect` and `tls.connect`, classifies each new connection, and hands those
 * of Redis clients to a router. This leaves the clients' options unchanged, and works for every installed copy of a
 * client library. All other sockets connect as usual.
 *
 * The call stack only decides whether a connection is redirected. Real data is protected by a second check, on the
 * bytes that are written: Redis commands on any other socket are diverted or refused.
 */
import { syncBuiltinESMExports } from 'node:module';
import net, { type Socket } from 'node:net';
import tls from 'node:tls';
import { connectionRefusedError } from '../../embedded/network/refused-connection.ts';
import { type Address, type ConnectOptions, normalizeAddress, toAddress } from './base/address.ts';
import { mainGlobal, oncePerProcess } from './base/realm.ts';
import { findExclusiveRouter, findRegistration, type Registration } from './base/registration.ts';
import { ROUTE_OPTION_KEY, type Route } from './base/router.ts';
import { identifyCaller } from './connect-caller.ts';

type Connect = (...args: unknown[]) => Socket;
type SocketOptions = ConnectOptions & { readonly [ROUTE_OPTION_KEY]?: Route };
type Chunks = readonly { readonly chunk: string | Uint8Array; readonly encoding: BufferEncoding }[];
type WriteCallback = (error?: Error | null) => void;

/** The sockets of unrecognised clients under `tidelock/register`, until their protocol is known. */
type UnidentifiedSockets = WeakMap<
  Socket,
  { readonly address: Address; readonly registration: Registration }
>;

const REDIS_PORT = 6379;
/** The start of a command in RESP: an array of bulk strings. Some clients write the array's header by itself. */
const RESP_COMMAND_START_PATTERN = /^\*\d+\r\n(\$\d|$)/;
const RESP_HEAD_BYTES = 16;
/** A readiness check, which neither reads nor changes data. */
const RESP_PING_PATTERN = /^\*1\r\n\$4\r\nping\r\n$/i;

export function hookSockets(): void {
  oncePerProcess('sockets', () => {
    const watched: UnidentifiedSockets = new WeakMap();
    const connectPlain = net.connect as Connect;
    const connect = interceptConnect(connectPlain, connectPlain, watched);
    Object.assign(net, { connect, createConnection: connect });
    Object.assign(tls, { connect: interceptConnect(tls.connect as Connect, connectPlain, watched) });
    hookWrites(watched);
    syncBuiltinESMExports();
  });
}

function interceptConnect(original: Connect, connectPlain: Connect, watched: UnidentifiedSockets): Connect {
  const redirect = (options: SocketOptions, route: Route, args: readonly unknown[]): Socket => {
    const target = route(options);
    const socket =
      'write' in target ? (target as Socket) : connectPlain({ ...target, signal: options.signal });
    const listener = args.at(-1);
    if (typeof listener === 'function') socket.once('connect', () => listener.call(socket));
    // Embedded servers have no certificates, so skip the TLS handshake and just emit `secureConnect`.
    if (original !== connectPlain) socket.once('connect', () => socket.emit('secureConnect'));
    return socket.prependOnceListener('error', (error) => rewriteErrorAddress(error, options));
  };
  return function connect(...args) {
    const options = readArguments(args);
    const exclusive = findExclusiveRouter();
    exclusive?.willConnect();
    if (exclusive !== undefined) {
      const isRedis = ROUTE_OPTION_KEY in options || Number(options.port) === REDIS_PORT;
      if (isRedis || identifyCaller(connect) === 'redis-client') {
        const socket = exclusive.openSocket() as Socket;
        const listener = args.at(-1);
        return typeof listener === 'function' ? socket.once('connect', () => listener.call(socket)) : socket;
      }
    }
    if (options[ROUTE_OPTION_KEY] !== undefined) return redirect(options, options[ROUTE_OPTION_KEY], args);
    const registration = findRegistration(args[0]);
    if (registration === undefined) return original(...args);
    const { router } = registration;
    const [caller, address] = [identifyCaller(connect), toAddress(options)];
    if (caller === 'redis-client' && !router.isReal(address))
      return redirect(options, (given) => router.openSocket(given), args);
    const socket = original(...args);
    if (caller === 'unknown') watched.set(socket, { address, registration });
    return socket;
  };
}

/** `connect` takes `(options)`, `(port, host)` or `(path)`. */
function readArguments([first, second]: readonly unknown[]): SocketOptions {
  if (typeof first === 'object') return first ?? {};
  if (typeof first === 'string' && !/^\d+$/.test(first)) return { path: first };
  return { port: Number(first), host: typeof second === 'string' ? second : undefined };
}

/** Rewrites a connection error to show the address that the client asked for, instead of our internal Unix socket. */
function rewriteErrorAddress(error: NodeJS.ErrnoException, options: ConnectOptions): void {
  if (error.syscall !== 'connect' || !(error.code === 'ECONNREFUSED' || error.code === 'ENOENT')) return;
  const refusal = connectionRefusedError(options);
  const stack = error.stack?.replace(error.message, refusal.message);
  Object.assign(error, refusal, { message: refusal.message, stack });
}

/** Patches the methods below `socket.write`, which spies and tracers may wrap for themselves. */
function hookWrites(watched: UnidentifiedSockets): void {
  const { prototype } = net.Socket;
  const { _write: write, _writev: writeMany } = prototype;
  const isTaken = (socket: Socket, chunks: Chunks, done: WriteCallback): boolean => {
    if (tryDivertWrite(socket, chunks)) {
      done();
      return true;
    }
    const refusal = findBlockedWriteError(socket, chunks, watched);
    if (refusal !== undefined) done(refusal);
    return refusal !== undefined;
  };
  prototype._write = function (chunk, encoding, done) {
    if (!isTaken(this, [{ chunk, encoding }], done)) write.call(this, chunk, encoding, done);
  };
  if (writeMany !== undefined)
    prototype._writev = function (chunks, done) {
      if (!isTaken(this, chunks, done)) writeMany.call(this, chunks, done);
    };
}

function tryDivertWrite(socket: Socket, chunks: Chunks): boolean {
  const router = findExclusiveRouter();
  // A server's replies and the data on a pipe may look like commands, but no client has sent them to Redis.
  if (router === undefined || Reflect.get(socket, 'server') || '_isStdio' in socket || !socket.readable)
    return false;
  return (
    (router.hasDiverted(socket) || RESP_COMMAND_START_PATTERN.test(readFirstBytes(chunks))) &&
    router.divert(socket, concatChunks(chunks))
  );
}

/** Returns an error if a client that can't be redirected, such as a bundled ioredis, writes to a real server. */
function findBlockedWriteError(
  socket: Socket,
  chunks: Chunks,
  watched: UnidentifiedSockets,
): Error | undefined {
  const watch = watched.get(socket);
  if (watch === undefined) return undefined;
  const head = readFirstBytes(chunks);
  if (RESP_PING_PATTERN.test(head)) return undefined;
  watched.delete(socket);
  const { address } = watch;
  const { router, describeBlocked = describeBlockedConnection } = watch.registration;
  if (!RESP_COMMAND_START_PATTERN.test(head)) return undefined;
  const isAllowed = router.isReal(address) || router.listensAt(address) || isServedByThisProcess(address);
  return isAllowed ? undefined : new Error(describeBlocked(normalizeAddress(address)));
}

function readFirstBytes(chunks: Chunks): string {
  const heads = chunks
    .slice(0, RESP_HEAD_BYTES)
    .map(({ chunk }) =>
      typeof chunk === 'string'
        ? chunk.slice(0, RESP_HEAD_BYTES)
        : String.fromCharCode(...chunk.subarray(0, RESP_HEAD_BYTES)),
    );
  return heads.join('');
}

function concatChunks(chunks: Chunks): Buffer {
  return Buffer.concat(
    chunks.map(({ chunk, encoding }) => (typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk)),
  );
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

function describeBlockedConnection(address: string): string {
  return (
    `tidelock/register blocked a Redis command to the real server at ${address}. ` +
    'It cannot redirect this client, which is bundled or is not ioredis, iovalkey or node-redis. ' +
    'Run the tests with `tidelock exec` instead, ' +
    `or allow the real server with servers.configure({ passthrough: ['${address}'] }).`
  );
}
