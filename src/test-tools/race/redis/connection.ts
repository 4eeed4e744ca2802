/**
 * The server's end of a client's virtual socket. Handshake commands are answered immediately. Any other command from a
 * caller is held until the scheduler picks it, unless it was already held inside the client (see shared-clients.ts).
 */
import { nextTick, realSetImmediate } from '../../../base/event-loop.ts';
import type { Reply } from '../../../base/reply.ts';
import { ReplyWriter } from '../../../embedded/wire/encoder.ts';
import type { ClientConnection, SocketEvents } from '../../simulation/network.ts';
import type { Actor, Operation, Step } from '../runtime/actor.ts';
import type { ActorContext, RaceRuntime } from '../runtime/race-runtime.ts';
import { isLockProtocol, listEnteredKeys, touchesFence } from './lock-scripts.ts';
import { commandName } from './request-formatter.ts';
import { RequestReader } from './request-reader.ts';
import type { Argv, RedisServer, Request } from './server.ts';
import { SessionPeer } from './session-peer.ts';

const HANDSHAKE_COMMANDS = new Set(
  'hello auth select client info ping command cluster sentinel readonly readwrite quit'.split(' '),
);

/** Whether a command concerns the connection rather than the data. */
export function isHandshake(name: string): boolean {
  return HANDSHAKE_COMMANDS.has(name);
}

export interface OperationParts extends Pick<Operation, 'queueOwner' | 'isReady' | 'run'> {
  /** The connection, if the commands of other callers are queued on it too. */
  readonly sharedConnection?: object | undefined;
}

/** The part of the RedisHost that its connections use. */
export interface ConnectionHost {
  readonly runtime: RaceRuntime;
  readonly server: RedisServer;
  readonly connections: Set<Connection>;
  readonly latestHost: ConnectionHost;
  takePickedStep(name: string): Step | undefined;
  createOperation(actor: Actor, argv: Argv, own: OperationParts): Operation;
  hasSharedConnectionQueue: boolean;
  /** The first command that a hooked client has sent for a caller without asking the scheduler. */
  escapedCommand: string | undefined;
}

interface QueuedRequest {
  readonly request: Request;
  readonly context: ActorContext;
  /** The scheduler must pick this first. Without it, the request runs as soon as those before it have. */
  readonly operation?: Operation;
}

export class Connection implements ClientConnection {
  readonly localPort = 1;
  readonly openingActor: Actor;
  /** Whether a later schedule has reused this connection, because the application keeps its client open. */
  isLongLived = false;
  /** The session that runs the commands of all callers. Only set with the `sharesClient` option. */
  sharedPeer: SessionPeer | undefined;
  readonly #events: SocketEvents;
  readonly #writer = new ReplyWriter();
  #host: ConnectionHost;
  #reader: RequestReader;
  #peer: SessionPeer;
  #isSuspended = false;
  #isInTransaction = false;
  #queue: QueuedRequest[] = [];
  /** Replies and messages that the client hasn't received yet. A late one holds up those behind it. */
  #outbox: { readonly data: Buffer; readonly context: ActorContext; isDue: boolean }[] = [];

  constructor(host: ConnectionHost, events: SocketEvents, open = () => events.onOpen()) {
    this.#host = host;
    this.#events = events;
    this.openingActor = host.runtime.context.actor;
    this.#peer = new SessionPeer(host.server);
    this.#reader = new RequestReader(host.server.commandTable);
    realSetImmediate(open);
  }

  get peer(): SessionPeer {
    return this.sharedPeer ?? this.#peer;
  }

  write(input: Buffer): void {
    if (this.#isSuspended) this.#resume();
    this.#host.runtime.recordActivity();
    for (const request of this.#reader.read(input)) this.#onRequest(request);
  }

  #onRequest(request: Request): void {
    const { runtime } = this.#host;
    const name = commandName(request.argv[0]);
    const released = this.#host.takePickedStep(name);
    const isFree = this.#queue.length === 0 && !this.peer.isBlocked;
    const isProtocol = released === undefined && isLockProtocol(request.argv, runtime.locks);
    const isAboutData =
      this.#isInTransaction || !(isProtocol || isHandshake(name) || touchesFence(request.argv));
    if (name === 'multi' || name === 'exec' || name === 'discard') this.#isInTransaction = name === 'multi';
    for (const key of listEnteredKeys(request.argv)) runtime.locks.fenceKeys.add(key);
    if (released !== undefined) this.#peer.isShared = true;
    if (released !== undefined && isFree) {
      this.#run({ request, context: { actor: released.actor } }, released);
      return;
    }
    const actor = released?.actor ?? runtime.scheduledActor;
    const isHooked =
      this.#peer.isShared && (this.openingActor.role === 'hook' || this.openingActor.hasRunEnded);
    const needsScheduler = actor !== undefined && isAboutData;
    if (isHooked && needsScheduler && released === undefined && !name.endsWith('subscribe'))
      this.#host.escapedCommand ??= name;
    if (actor === undefined) runtime.seeded.push(() => request.argv.join(' '));
    if (needsScheduler) this.#queueForScheduler(request, actor);
    else {
      const { context, locks } = runtime;
      this.#queue.push({
        request,
        context: isProtocol ? { ...context, step: locks.protocol?.step } : context,
      });
      this.#runUnscheduled();
    }
  }

  #queueForScheduler(request: Request, actor: Actor): void {
    const operation = this.#host.createOperation(actor, request.argv, {
      queueOwner: this,
      sharedConnection: this.sharedPeer,
      isReady: () => this.#queue[0] === queued && !this.peer.isBlocked,
      run: (step) => {
        // The request is no longer queued if the client closed the connection earlier in this step.
        if (this.#queue[0] !== queued) return;
        this.#queue.shift();
        this.#run(queued, step);
        this.#runUnscheduled();
      },
    });
    const queued = { request, context: { actor }, operation };
    if (this.#queue.some((each) => each.operation !== undefined && each.context.actor !== actor))
      this.#host.hasSharedConnectionQueue = true;
    this.#queue.push(queued);
    actor.addPending(operation);
  }

  /**
   * Runs the requests at the head of the queue that don't need to wait for the scheduler. It stops at the first request
   * that does, because replies must be sent in order.
   */
  #runUnscheduled(): void {
    while (this.#queue[0] !== undefined && this.#queue[0].operation === undefined && !this.#peer.isBlocked)
      this.#run(this.#queue.shift() as QueuedRequest, undefined);
  }

  #run({ request, context }: QueuedRequest, step: Step | undefined): void {
    const peer = step === undefined ? this.#peer : this.peer;
    const { resp, db } = this.#peer.session;
    Object.assign(peer.session, { resp, db });
    if (/^[ps]?subscribe$/.test(commandName(request.argv[0]))) context.actor.isSubscribed = true;
    const isLost = step?.fault === 'lost reply';
    peer.run(request, step ?? context.step, (reply) => {
      // The replies inside a transaction belong to the same step, so only the last one can be late.
      if (!isLost)
        this.#sendReply(reply, peer, context, step?.continuationReason === undefined ? step : undefined);
    });
    if (isLost && peer.session.transaction === undefined) this.#resetConnection(context);
  }

  /**
   * Delivers a reply in the next tick. Clients don't expect one before `write` returns, and the engine may be in the
   * middle of a command.
   */
  #sendReply(reply: Reply, { session }: SessionPeer, context: ActorContext, step: Step | undefined): void {
    this.#writer.write(reply, session.resp);
    const data = Buffer.from(this.#writer.view());
    this.#writer.reset();
    const entry = { data, context, isDue: false };
    this.#outbox.push(entry);
    this.#host.runtime.lateReplies.deliver(step, () => {
      entry.isDue = true;
      context.actor.activityCount++;
      nextTick(() => this.#flush());
    });
  }

  #flush(): void {
    for (let entry = this.#outbox[0]; entry?.isDue; entry = this.#outbox[0]) {
      const { data, context } = entry;
      this.#outbox.shift();
      if (this.#isSuspended || context.actor.hasCrashed) continue;
      this.#host.runtime.run(context, () => this.#events.onData(data));
      this.#runUnscheduled();
    }
  }

  #resetConnection(context: ActorContext): void {
    // Break the connection in the next tick, so that the other commands of this step still run.
    nextTick(() => {
      this.sharedPeer?.reset();
      this.close();
      this.#host.runtime.run(context, () => this.#events.onError('ECONNRESET'));
    });
  }

  /**
   * Frees the server's session without notifying the client, because the client would reconnect. The client's next
   * write opens a new session.
   */
  suspend(): void {
    this.close();
    this.#isSuspended = true;
    this.#outbox = [];
  }

  #resume(): void {
    const { resp, db } = this.#peer.session;
    this.#host = this.#host.latestHost;
    const { server } = this.#host;
    this.#peer = new SessionPeer(server);
    this.#reader = new RequestReader(server.commandTable);
    this.#peer.session.resp = resp;
    server.select(this.#peer.session, db.index);
    this.sharedPeer = undefined;
    this.#isSuspended = false;
    this.isLongLived = true;
    this.#host.connections.add(this);
  }

  end(): void {
    this.close();
    realSetImmediate(() => this.#events.onEnd());
  }

  close(): void {
    for (const { context, operation } of this.#queue.splice(0))
      if (operation !== undefined) context.actor.removePending([operation]);
    this.#peer.disconnect();
    this.#host.connections.delete(this);
  }
}
