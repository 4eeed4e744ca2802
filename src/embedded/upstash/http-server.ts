/** The HTTP server that speaks Upstash's REST protocol: `engine.listen({ http })` and `tidelock serve --http-port`. */

import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { isLoopback } from '../../base/input/loopback.ts';
import type { Core } from '../core/core.ts';
import { TcpListener } from '../network/listener.ts';
import { type MovableListener, PortSwitch } from '../network/movable-listener.ts';
import { DEFAULT_HOST, type ListenOptions, type Server, scheduleFilePreload } from '../network/server.ts';
import { GrowingBuffer } from '../wire/growing-buffer.ts';
import { createAccessCheck } from './access.ts';
import { MAX_BODY_BYTES, requestTooLargeError } from './limit.ts';
import { checkMethod, parseRequest } from './request.ts';
import { type RestResponse, responseHeaders, STREAM_HEADERS } from './response.ts';
import { type EventSink, failureResponse, openEventStream, RestSession } from './rest-session.ts';

/**
 * The keep-alive timeout is longer than that of clients, so that the server doesn't close a connection that a client is
 * about to reuse.
 */
const KEEP_ALIVE_MS = 65_000;

/** A client that pipelines more refused requests than this is disconnected, because each holds kilobytes until it is answered. */
const MAX_PENDING_REFUSALS = 16;

/** Resolves when the server accepts requests. @throws TypeError for unsafe options, or an Error of node:net */
export async function listenHttp(core: Core, options: ListenOptions): Promise<Server & MovableListener> {
  const { port = 0, host = DEFAULT_HOST, http } = options;
  const token = typeof http === 'object' ? http.token : undefined;
  const hosts = [host].flat();
  if (token === undefined && !hosts.every(isLoopback))
    throw new TypeError(`the HTTP server needs a token to listen on ${hosts.join(' ')}`);
  if (token === undefined && !core.users.default.allowsPasswordlessLogin)
    throw new TypeError('the HTTP server needs a token, because the engine has a password');
  let site = createContext(core, token);
  const sockets = new Set<Socket>();
  let keepsProcess = true;
  const accept = (socket: Socket): void => {
    const { clients, stats } = site.core;
    if (clients.isFull) {
      stats.rejectedConnections++;
      socket.destroy();
      return;
    }
    if (!keepsProcess) socket.unref();
    sockets.add(socket);
    clients.httpConnectionCount++;
    socket.on('close', () => {
      sockets.delete(socket);
      clients.httpConnectionCount--;
    });
  };
  const create = () =>
    createServer({ keepAliveTimeout: KEEP_ALIVE_MS }, (request, response) => {
      void serve(site, request, response);
    }).on('connection', accept);
  const tcp = new TcpListener({ accept, createServer: create, backlog: core.config['tcp-backlog'] });
  await tcp.open({ port, hosts });
  if (tcp.port === 0)
    throw new Error(`cannot listen, because this machine has none of these addresses: ${hosts.join(' ')}`);
  const retaining = scheduleFilePreload();
  const portSwitch = new PortSwitch({
    isOpen: true,
    open: () => tcp.reopen(),
    close() {
      for (const socket of sockets) socket.destroy();
      return tcp.close();
    },
  });
  return {
    address: tcp.address,
    url: `http://${tcp.address}`,
    port: tcp.port,
    path: undefined,
    setSecureContext() {
      throw new Error('cannot set certificates, because the HTTP server does not support TLS');
    },
    moveTo(next) {
      if (next !== undefined && next !== site.core) {
        // A request isn't tied to a connection, so no client stays with an old master.
        for (const socket of sockets) socket.destroy();
        site = createContext(next, token);
      }
      return portSwitch.set(next !== undefined);
    },
    close() {
      retaining.cancel();
      return portSwitch.closeForGood();
    },
    unref() {
      keepsProcess = false;
      tcp.unref();
    },
  };
}

function createContext(core: Core, token: string | undefined): ServerContext {
  return {
    core,
    checkAccess: createAccessCheck(core, token),
    idleSessions: [],
    pendingRefusals: new WeakMap(),
  };
}

interface ServerContext {
  readonly core: Core;
  readonly checkAccess: (request: IncomingMessage) => void;
  /**
   * Sessions kept for reuse. A request leaves no state in its session, and creating one costs more than most commands.
   */
  readonly idleSessions: RestSession[];
  /** The number of unsent responses to requests that weren't authenticated, by connection. */
  readonly pendingRefusals: WeakMap<Socket, number>;
}

/**
 * Handles one HTTP request, and never rejects. If an error is sent before the body has been read, Node discards the
 * rest of the body, so the client can still read the response.
 */
async function serve(
  { core, checkAccess, idleSessions, pendingRefusals }: ServerContext,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const send = (answer: RestResponse): void => {
    response.writeHead(answer.status, responseHeaders(answer, core.stats.commandsProcessed));
    for (const fragment of answer.body.slice(0, -1)) response.write(fragment);
    response.end(answer.body.at(-1));
  };
  let isAuthenticated = false;
  try {
    const { method = '', url: target = '', headers } = request;
    checkMethod(method);
    checkAccess(request);
    isAuthenticated = true;
    const call = parseRequest({ target, headers, body: await readBody(request) });
    if (call.kind === 'stream')
      response.on('close', openEventStream(core, call.argv, createEventSink(response)));
    else {
      const session = idleSessions.pop() ?? new RestSession(core);
      const answer = await session.run(call);
      if (session.replyLoss !== undefined) return void response.destroy();
      send(answer);
      idleSessions.push(session);
    }
  } catch (error) {
    if (!isAuthenticated) countRefusal(pendingRefusals, response);
    send(failureResponse(core, error));
  }
}

function countRefusal(counts: ServerContext['pendingRefusals'], response: ServerResponse): void {
  const { socket } = response.req;
  const count = (counts.get(socket) ?? 0) + 1;
  counts.set(socket, count);
  response.once('finish', () => counts.set(socket, (counts.get(socket) ?? 1) - 1));
  if (count > MAX_PENDING_REFUSALS) socket.destroy();
}

/** Reads the request body. The promise never settles if the client disconnects before sending all of it. */
function readBody(request: IncomingMessage): Promise<Buffer> {
  if (Number(request.headers['content-length']) > MAX_BODY_BYTES) throw requestTooLargeError();
  return new Promise((resolve, reject) => {
    // Don't keep the chunks: a client may send millions of tiny ones, and each is an object on the heap.
    const body = new GrowingBuffer();
    let length = 0;
    request.on('data', (chunk: Buffer) => {
      length += chunk.length;
      if (length <= MAX_BODY_BYTES) body.append(chunk, 0, chunk.length, MAX_BODY_BYTES);
      else if (body.length > 0) {
        body.clear();
        reject(requestTooLargeError());
      }
    });
    request.on('end', () => resolve(body.bytes.subarray(0, body.length)));
  });
}

function createEventSink(response: ServerResponse): EventSink {
  return {
    write(event) {
      if (!response.headersSent) response.writeHead(200, STREAM_HEADERS);
      // End a response to HEAD right away. It has no body, and Node doesn't send its headers until it ends.
      if (response.req.method === 'HEAD') response.end();
      else response.write(event);
    },
    unreadBytes: () => response.writableLength,
    // Destroy the response if it has unsent data, because `end()` would wait for a client that has stopped reading.
    end: () => void (response.writableLength > 0 ? response.destroy() : response.end()),
  };
}
