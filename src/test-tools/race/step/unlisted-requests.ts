/**
 * Records the requests that callers send, for the default check, and makes them steps. It works on the socket, so it covers every
 * client, and mocks such as nock and MSW. The step only holds back the start of a request: the server then answers as part of the
 * caller's code, on the virtual clock. A request needs no step of its own if its handler has steps.
 *
 * Only a finished schedule shows that, and that a peer is neither a database nor another process. So the first schedule that uses each
 * peer holds back nothing, and is repeated if it should have.
 */
import { AsyncResource } from 'node:async_hooks';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import http, { type ClientRequest, type IncomingMessage } from 'node:http';
import net, { type Socket } from 'node:net';
import type { Patches } from '../../intercept/base/patches.ts';
import type { Actor, Operation, Step, Write } from '../runtime/actor.ts';
import { formatContent } from '../runtime/format-value.ts';
import { generalizePath, nameRoute, type Peer } from '../runtime/peers.ts';
import type { RaceRuntime } from '../runtime/race-runtime.ts';
import { isIntercepted, type RealIo } from '../runtime/real-io.ts';
import { type CallDescription, describeHttpRequest } from './call-description.ts';
import { recordCall } from './scheduled-call.ts';

type Chunk = { readonly chunk: string | Uint8Array; readonly encoding: BufferEncoding };

/** Everything that a caller writes to a socket until the peer replies. */
interface Request {
  readonly actor: Actor;
  /** Undefined if a mock has answered without one. */
  readonly socket: Socket | undefined;
  readonly peer: Peer;
  readonly route: string;
  /** Whether a server's handler has sent it. */
  readonly isNested: boolean;
  readonly chunks: Buffer[];
  describe(): CallDescription;
  isHeld?: boolean;
  reply?: string;
  /** Whether the server has answered, with a status below 400. */
  wasAccepted?: boolean;
}

interface HiddenRequest {
  readonly socket?: Socket;
  readonly method: string;
  readonly url: string;
  readonly body?: string;
}

interface HeldRequest {
  describe(): CallDescription;
  readReply(): string | undefined;
  readonly send: () => void;
}

const REQUEST_HEAD_PATTERN = /^([A-Z]+) (\S+) HTTP\/1\.[01]\r\n(.*?)\r\n\r\n/s;
const CHUNK_SIZE_PATTERN = /(^|\r\n)[\da-f]+\r\n(\r\n$)?/gi;

export class UnlistedRequests {
  readonly #runtime: RaceRuntime;
  readonly #io: RealIo;
  #requests: Request[] = [];
  readonly #lastRequestBySocket = new Map<Socket, Request>();
  /** The routes whose handlers have issued a step. */
  readonly #routesWithSteps = new Set<string>();
  /** A copy of the routes from each peer's first use, because the set of requests that are steps must not change during a search. */
  readonly #unheldRoutesByPeer = new Map<string, ReadonlySet<string>>();
  /** The actors that have issued a step outside a server's handler. */
  readonly #actorsWithOwnSteps = new WeakSet<Actor>();
  readonly #writtenSockets = new WeakSet<object>();
  /** The sockets on which a mock passes requests on to a server. Those have been recorded already. */
  readonly #forwardingSockets = new WeakSet<Socket>();
  /** Once this is set, no socket is held back: nock and MSW would connect a silent one to the real service. */
  #hasMockedSockets = false;

  constructor(runtime: RaceRuntime, io: RealIo, patches: Patches) {
    this.#runtime = runtime;
    this.#io = io;
    for (const name of ['_write', '_writev'])
      patches.intercept(net.Socket.prototype, name, (original, socket: Socket, args) => {
        const chunks = (name === '_writev' ? args[0] : [{ chunk: args[0], encoding: args[1] }]) as Chunk[];
        this.#write(socket, chunks, () => original.apply(socket, args));
      });
    patches.intercept(net.Socket.prototype, 'push', (original, socket: Socket, args) => {
      const request = this.#lastRequestBySocket.get(socket);
      if (request !== undefined && !request.isHeld && request.reply === undefined)
        Object.assign(request, readReply(args[0]));
      return original.apply(socket, args);
    });
    patches.intercept(http.Agent.prototype, 'addRequest', (original, agent, args) =>
      this.#addRequest(args[0] as ClientRequest, Number(Object(args[1]).port), () =>
        original.apply(agent, args),
      ),
    );
    this.#watchHiddenRequests(patches);
  }

  /** Call this from the code that issues a step. */
  recordStep(actor: Actor, operation: Operation | undefined): void {
    if (operation?.queueOwner === this) return;
    const route = this.#io.peers.servedRoute.getStore();
    if (route !== undefined) this.#routesWithSteps.add(route);
    else this.#actorsWithOwnSteps.add(actor);
  }

  /**
   * Lists the requests that an actor has sent in this schedule.
   *
   * If all its steps are those of handlers, as with supertest, its requests are the calls under test, and their effects are compared
   * anyway. A schedule may then change what it asks, and it may poll, or retry after an error. But no accepted write may be added.
   */
  listWrites(actor: Actor, { isRefused }: { readonly isRefused: boolean }): readonly Write[] {
    const requests = this.#countedRequests.filter((request) => request.actor === actor && !request.isHeld);
    const hasSteps = ({ route }: Request) => this.#routesWithSteps.has(route);
    const onlySendsRequests = !this.#actorsWithOwnSteps.has(actor) && requests.some(hasSteps);
    return requests.flatMap((request): Write | [] => {
      const { text, callName, isWrite } = request.describe();
      const kind = isWrite ? 'uncertain call' : 'presumed read';
      const write = { kind, text, callName, mayBeHarmless: true, isUnlisted: true } as const;
      if (!onlySendsRequests || request.isNested || (isWrite && !hasSteps(request))) return write;
      if (isRefused || !request.wasAccepted || (!isWrite && hasSteps(request))) return [];
      return { ...write, text: callName.replace(/\/.*/s, generalizePath), mayBeMissing: true };
    });
  }

  /** Leaves out the traffic of Redis clients, database drivers and other processes. */
  get #countedRequests(): readonly Request[] {
    return this.#requests.filter(({ socket }) => socket === undefined || !this.#io.accountsFor(socket));
  }

  #isStep(peer: Peer, route: string): boolean {
    return this.#unheldRoutesByPeer.get(peer.name)?.has(route) === false && !this.#runtime.omitsExtraSteps;
  }

  endSchedule(): void {
    const first = this.#countedRequests.filter(({ peer }) => !this.#unheldRoutesByPeer.has(peer.name));
    for (const { peer, route } of first) {
      this.#unheldRoutesByPeer.set(peer.name, new Set(this.#routesWithSteps));
      this.#runtime.needsRestart ||= this.#isStep(peer, route);
    }
    this.#io.peers.endSchedule();
    // The request of a stopped worker is never sent, and must not keep the process alive.
    for (const [socket, { isHeld }] of this.#lastRequestBySocket) if (isHeld) socket.unref();
    this.#requests = [];
    this.#lastRequestBySocket.clear();
  }

  get #sender(): Actor | undefined {
    const { scheduledActor, originActor } = this.#runtime;
    return scheduledActor === originActor ? scheduledActor : undefined;
  }

  get #isInHandler(): boolean {
    return this.#io.peers.servedRoute.getStore() !== undefined;
  }

  get #hasOpenMockedRequest(): boolean {
    return [...this.#lastRequestBySocket].some(
      ([socket, { reply }]) => isIntercepted(socket) && !socket.destroyed && reply === undefined,
    );
  }

  #write(socket: Socket, chunks: readonly Chunk[], send: () => unknown): unknown {
    if (!this.#writtenSockets.has(socket) && !isIntercepted(socket) && this.#hasOpenMockedRequest)
      this.#forwardingSockets.add(socket);
    this.#writtenSockets.add(socket);
    if (this.#forwardingSockets.has(socket)) return send();
    if (!this.#hasMockedSockets && isIntercepted(socket) && this.#sender !== undefined)
      this.#hasMockedSockets = this.#runtime.needsRestart = true;
    const last = this.#lastRequestBySocket.get(socket);
    const isContinued = last !== undefined && last.reply === undefined;
    if (isContinued) last.chunks.push(...chunks.map(toBuffer));
    const request = isContinued ? undefined : this.#beginRequest(socket, chunks);
    if (request === undefined || this.#hasMockedSockets || !this.#isStep(request.peer, request.route))
      return send();
    request.isHeld = true;
    this.#io.stopAwaitingReply(socket);
    return this.#hold(request.actor, {
      describe: request.describe,
      readReply: () => request.reply,
      send: () => {
        request.isHeld = false;
        send();
      },
    });
  }

  #beginRequest(socket: Socket, written: readonly Chunk[]): Request | undefined {
    const actor = this.#sender;
    const target = actor && this.#io.findTarget(socket);
    if (actor === undefined || target === undefined || this.#io.accountsFor(socket)) return undefined;
    const peer = this.#io.peers.find(target.host, target.port);
    const origin = formatOrigin(target.host, target.port, peer);
    const chunks = written.map(toBuffer);
    const [, method, path] = REQUEST_HEAD_PATTERN.exec(Buffer.concat(chunks).toString('latin1')) ?? [];
    const describe = () => describeBytes(Buffer.concat(chunks), origin);
    const route = nameRoute(peer, method, path);
    const request = { actor, socket, peer, route, isNested: this.#isInHandler, chunks, describe };
    this.#requests.push(request);
    this.#lastRequestBySocket.set(socket, request);
    return request;
  }

  /** Holds back a request until the scheduler picks it. `send` runs in the async context of the caller. */
  #hold(actor: Actor, request: HeldRequest): void {
    // Whether the body is among the first bytes depends on the state of the connection, so a step is described without it.
    const { callName, isWrite } = request.describe();
    const send = AsyncResource.bind(request.send);
    const run = (step: Step) => {
      recordCall(this.#runtime, step, { isReadRequest: !isWrite });
      step.hasWritten = isWrite;
      step.describeReply = () => request.readReply() ?? 'sent';
      actor.activityCount++;
      send();
    };
    actor.addPending({
      kind: 'call',
      queueOwner: this,
      isUnordered: true,
      name: 'request',
      stack: this.#runtime.captureStack(),
      describe: (options) => (options?.isVerbatim ? request.describe().text : callName),
      run,
    });
    this.#runtime.hasExtraSteps = true;
    this.#runtime.recordActivity();
  }

  /** Holds back a request of `node:http` before it has a socket, if the socket can't be held. */
  #addRequest(request: ClientRequest, port: number, send: () => unknown): unknown {
    const actor = this.#sender;
    const peer = this.#io.peers.find(request.host, port);
    const isStep =
      this.#hasMockedSockets && this.#isStep(peer, nameRoute(peer, request.method, request.path));
    if (actor === undefined || !isStep) return send();
    const response = () => (request as { readonly res?: IncomingMessage }).res;
    return this.#hold(actor, {
      describe: () =>
        describeHttpRequest(request.method, formatOrigin(request.host, port, peer) + request.path),
      readReply: () => response() && `HTTP ${response()?.statusCode}`,
      send,
    });
  }

  /** Records a request that bypasses a socket's methods. It isn't a step. */
  recordHiddenRequest(request: HiddenRequest, actor = this.#sender): void {
    const { socket, method, url, body } = request;
    if (actor === undefined || actor.hasRunEnded || !URL.canParse(url)) return;
    const { hostname, port, pathname, search } = new URL(url);
    const peer = this.#io.peers.find(hostname, Number(port));
    const origin = formatOrigin(hostname, Number(port || 80), peer);
    const describe = () => describeHttpRequest(method, origin + pathname + search, body);
    const [route, isNested] = [nameRoute(peer), this.#isInHandler];
    this.#requests.push({ actor, socket, peer, route, isNested, chunks: [], describe, wasAccepted: true });
  }

  /** The requests of HTTP/2 and of older mocking libraries are compared without a body. */
  #watchHiddenRequests(patches: Patches): void {
    const record = (actor: Actor | undefined, socket: Socket, method: string, url: string) =>
      actor && this.recordHiddenRequest({ socket, method, url }, actor);
    const senderByRequest = new WeakMap<ClientRequest, Actor | undefined>();
    const listeners = {
      'http.client.request.created': ({ request }: { request: ClientRequest }) =>
        senderByRequest.set(request, this.#sender),
      'http.client.response.finish': ({ request }: { request: ClientRequest }) => {
        const { socket, method, path } = request;
        if (socket !== null && !this.#writtenSockets.has(socket))
          record(senderByRequest.get(request), socket, method, `http://${request.getHeader('host')}${path}`);
      },
      'http2.client.stream.created': ({
        stream,
        headers,
      }: {
        stream: Socket;
        headers: Record<string, string>;
      }) =>
        record(
          this.#sender,
          stream,
          `${headers[':method']}`,
          `http://${headers[':authority']}${headers[':path']}`,
        ),
    };
    for (const [channel, listener] of Object.entries(listeners)) {
      subscribe(channel, listener as (message: unknown) => void);
      patches.onUndo(() => unsubscribe(channel, listener as (message: unknown) => void));
    }
  }
}

function formatOrigin(host: string, port: number, { hasStablePort }: Peer): string {
  if (!hasStablePort) return `${host}:*`;
  return port === 80 || port === 443 ? host : `${host}:${port}`;
}

/** As with `fetch`, the headers of an HTTP request aren't compared. */
function describeBytes(data: Buffer, origin: string): CallDescription {
  const text = data.toString('latin1');
  const [head, method = '', path = '', headers = ''] = REQUEST_HEAD_PATTERN.exec(text) ?? [];
  if (head === undefined) {
    const callName = `send to ${origin}`;
    return { text: `${callName} (${formatContent(data)})`, callName, sql: undefined, isWrite: true };
  }
  const body = text.slice(head.length);
  const content = /^transfer-encoding: chunked/im.test(headers) ? body.replace(CHUNK_SIZE_PATTERN, '') : body;
  const url = path.startsWith('/') ? origin + path : path;
  return describeHttpRequest(method, url, formatContent(Buffer.from(content, 'latin1')));
}

function readReply(data: unknown): Pick<Request, 'reply' | 'wasAccepted'> {
  const status = /^HTTP\/1\.[01] (\d+)/.exec(String(data))?.[1];
  if (status === undefined) return { reply: data === null ? 'closed' : 'answered' };
  return { reply: `HTTP ${status}`, wasAccepted: Number(status) < 400 };
}

function toBuffer({ chunk, encoding }: Chunk): Buffer {
  return typeof chunk === 'string' ? Buffer.from(chunk, encoding) : Buffer.from(chunk);
}
