/**
 * Makes the requests that callers send to a service steps, and records them for the default check. It works on the socket, so it
 * covers every client, and mocks such as nock and MSW. The step only holds back the start of a request: the service then
 * answers as part of the caller's code, on the virtual clock.
 *
 * Only a finished schedule shows which peers are services (see runtime/peers.ts), so the first one that uses each is repeated.
 */
import { AsyncResource } from 'node:async_hooks';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import http, { type ClientRequest, type IncomingMessage } from 'node:http';
import net, { type Socket } from 'node:net';
import type { Patches } from '../../intercept/base/patches.ts';
import type { Actor, Step, Write } from '../runtime/actor.ts';
import { formatContent } from '../runtime/format-value.ts';
import type { Peer } from '../runtime/peers.ts';
import type { RaceRuntime } from '../runtime/race-runtime.ts';
import { isIntercepted, type RealIo } from '../runtime/real-io.ts';
import { type CallDescription, describeHttpRequest } from './call-description.ts';
import { STEPS_RESOURCE } from './scheduled-call.ts';

type Chunk = { readonly chunk: string | Uint8Array; readonly encoding: BufferEncoding };

/** Everything that a caller writes to a socket until the peer replies. */
interface Request {
  readonly actor: Actor;
  readonly chunks: Buffer[];
  describe(): CallDescription;
  isHeld?: boolean;
  reply?: string;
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
  readonly #peerBySocket = new Map<Socket, Peer>();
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
      if (request !== undefined && !request.isHeld) request.reply ??= describeReply(args[0]);
      return original.apply(socket, args);
    });
    patches.intercept(http.Agent.prototype, 'addRequest', (original, agent, args) =>
      this.#addRequest(args[0] as ClientRequest, Number(Object(args[1]).port), () =>
        original.apply(agent, args),
      ),
    );
    this.#watchHiddenRequests(patches);
  }

  /** Lists the requests that an actor has sent in this schedule. */
  listWrites(actor: Actor): readonly Write[] {
    return this.#requests
      .filter((request) => request.actor === actor && !request.isHeld)
      .map((request) => request.describe())
      .map(({ text, callName, isWrite }) => {
        const kind = isWrite ? 'uncertain call' : 'presumed read';
        return { kind, text, callName, mayBeHarmless: true, isUnlisted: true };
      });
  }

  endSchedule(): void {
    const used = [...this.#peerBySocket].filter(([socket]) => !this.#io.accountsFor(socket));
    this.#io.peers.endSchedule(used.map(([, peer]) => peer));
    // The request of a stopped worker is never sent, and must not keep the process alive.
    for (const [socket, { isHeld }] of this.#lastRequestBySocket) if (isHeld) socket.unref();
    this.#requests = [];
    this.#lastRequestBySocket.clear();
    this.#peerBySocket.clear();
  }

  get #sender(): Actor | undefined {
    const { scheduledActor, originActor } = this.#runtime;
    return scheduledActor === originActor ? scheduledActor : undefined;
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
    const request = isContinued ? last : this.#beginRequest(socket);
    request?.chunks.push(
      ...chunks.map(({ chunk, encoding }) =>
        typeof chunk === 'string' ? Buffer.from(chunk, encoding) : Buffer.from(chunk),
      ),
    );
    if (request === undefined || isContinued || this.#hasMockedSockets || this.#runtime.omitsExtraSteps)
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

  #beginRequest(socket: Socket): Request | undefined {
    const actor = this.#sender;
    const target = actor && this.#io.findTarget(socket);
    if (actor === undefined || target === undefined || this.#io.accountsFor(socket)) return undefined;
    const peer = this.#io.peers.find(target.host, target.port);
    this.#peerBySocket.set(socket, peer);
    if (!this.#io.peers.isService(peer)) return undefined;
    const origin = formatOrigin(target.host, target.port, peer);
    const chunks: Buffer[] = [];
    const request = { actor, chunks, describe: () => describeBytes(Buffer.concat(chunks), origin) };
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
      step.footprint.writes.add(STEPS_RESOURCE);
      step.footprint.potentialWrites.add(STEPS_RESOURCE);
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
    const isStep = this.#hasMockedSockets && this.#io.peers.isService(peer) && !this.#runtime.omitsExtraSteps;
    if (actor === undefined || !isStep) return send();
    const response = () => (request as { readonly res?: IncomingMessage }).res;
    return this.#hold(actor, {
      describe: () =>
        describeHttpRequest(request.method, formatOrigin(request.host, port, peer) + request.path),
      readReply: () => response() && `HTTP ${response()?.statusCode}`,
      send,
    });
  }

  /** HTTP/2 and older mocking libraries bypass a socket's methods. Their requests are compared without a body, and aren't steps. */
  #watchHiddenRequests(patches: Patches): void {
    const record = (actor: Actor | undefined, socket: Socket, method: string, url: string) => {
      if (actor === undefined || actor.hasRunEnded || !URL.canParse(url)) return;
      const { hostname, port, pathname, search } = new URL(url);
      const peer = this.#io.peers.find(hostname, Number(port));
      this.#peerBySocket.set(socket, peer);
      const describe = () =>
        describeHttpRequest(method, formatOrigin(hostname, Number(port || 80), peer) + pathname + search);
      if (this.#io.peers.isService(peer)) this.#requests.push({ actor, chunks: [], describe });
    };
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

function describeReply(data: unknown): string {
  if (data === null) return 'closed';
  return /^HTTP\/1\.[01] \d+/.exec(String(data))?.[0].replace(/\/\S+/, '') ?? 'answered';
}
