/** Connects the process's Redis clients to the embedded server, whatever address they were given. */
import dns from 'node:dns';
import dnsPromises from 'node:dns/promises';
import type { Socket } from 'node:net';
import { fromText } from '../../../base/bytes.ts';
import { VERSION } from '../../../base/package-version.ts';
import { ManualWorld } from '../../../base/world.ts';
import { FLAGS } from '../../../embedded/core/command/command.ts';
import type { Method, Patches } from '../../intercept/base/patches.ts';
import { oncePerProcess } from '../../intercept/base/realm.ts';
import { setExclusiveRouter } from '../../intercept/base/registration.ts';
import type { ExclusiveRouter } from '../../intercept/base/router.ts';
import { identifyCaller } from '../../intercept/connect-caller.ts';
import { hookSockets } from '../../intercept/socket-hook.ts';
import type { Network } from '../../simulation/network.ts';
import { createVirtualDns } from '../../simulation/virtual-net.ts';
import { type SocketContext, VirtualSocket } from '../../simulation/virtual-socket.ts';
import type { Access, Actor, CallStack, Operation, Step } from '../runtime/actor.ts';
import type { RaceRuntime } from '../runtime/race-runtime.ts';
import { ConnectStepTracker } from './connect-step-tracker.ts';
import { Connection, type OperationParts } from './connection.ts';
import { DivertedSockets } from './diverted-sockets.ts';
import type { KeySnapshot } from './final-data.ts';
import { findLockRole, listEnteredKeys, runsLockScript, touchesFence } from './lock-scripts.ts';
import { commandName, RequestFormatter } from './request-formatter.ts';
import { SeededKeys } from './seeded-keys.ts';
import { type Argv, RedisServer, SERVER_ADDRESS } from './server.ts';
import { SessionPeer } from './session-peer.ts';

/**
 * Holds the `RedisHost` of the latest exploration. Connections left over from an earlier exploration switch to that
 * host. They use its internals, so each version of tidelock has its own slot.
 */
const latestHostRef = oncePerProcess<{ host?: RedisHost }>(`race host ${VERSION}`, () => ({}));

export interface HostOptions {
  readonly hasReplica: boolean;
  readonly sharesClient: boolean;
}

export class RedisHost implements ExclusiveRouter {
  readonly runtime: RaceRuntime;
  readonly server: RedisServer;
  readonly seededKeys = new SeededKeys<KeySnapshot>();
  readonly requestFormatter = new RequestFormatter();
  readonly connections = new Set<Connection>();
  readonly network: Network;
  readonly connectSteps: ConnectStepTracker;
  /** Whether several callers have queued commands on the same connection. The explorer can't reorder such commands. */
  hasSharedConnectionQueue = false;
  escapedCommand: string | undefined;
  /** Counts the connections that clients have opened. */
  openedConnectionCount = 0;
  /** Called before a socket connects, so that a client library that has just been loaded can be hooked. */
  willConnect = (): void => {};
  readonly #divertedSockets = new DivertedSockets(this);
  readonly #sharesClient: boolean;
  /** The environment of the virtual sockets. Its clock never advances, so they never time out. */
  readonly #socketContext: SocketContext;
  /** With `sharesClient`, the callers whose first connection has already been attached to the shared session. */
  readonly #actorsOnSharedPeer = new WeakSet<Actor>();
  #sharedPeer: SessionPeer | undefined;
  /** Commands that the scheduler has already picked, and that a shared client is about to write to its socket. */
  #stepsAwaitingSocketWrite: { readonly name: string; readonly step: Step }[] = [];
  /** The call stacks of commands that are on their way from a client to its socket. */
  #pendingCallStacks: { readonly actor: Actor; readonly name: string; readonly stack: CallStack }[] = [];

  constructor(runtime: RaceRuntime, { hasReplica, sharesClient }: HostOptions) {
    this.runtime = runtime;
    this.server = new RedisServer(runtime, { hasReplica });
    this.server.onWrite = (write) => this.seededKeys.recordWrite(write);
    this.#sharesClient = sharesClient;
    this.connectSteps = new ConnectStepTracker(runtime);
    this.network = {
      localAddress: SERVER_ADDRESS.host,
      resolve: () => SERVER_ADDRESS.host,
      connect: (_peer, events) =>
        this.#addConnection(new Connection(this, events, this.connectSteps.createConnectCallback(events))),
    };
    this.#socketContext = { world: new ManualWorld(), network: this.network };
    latestHostRef.host = this;
  }

  get latestHost(): RedisHost {
    return latestHostRef.host ?? this;
  }

  #addConnection(connection: Connection): Connection {
    const { openingActor } = connection;
    if (this.#sharesClient && openingActor.role !== 'hook' && !this.#actorsOnSharedPeer.has(openingActor)) {
      this.#actorsOnSharedPeer.add(openingActor);
      this.#sharedPeer ??= Object.assign(new SessionPeer(this.server), { isShared: true });
      connection.sharedPeer = this.#sharedPeer;
    }
    this.connections.add(connection);
    this.openedConnectionCount++;
    this.runtime.recordActivity();
    return connection;
  }

  /** Routes all Redis traffic of the process to this host, until `patches` is undone. */
  patchNetwork(patches: Patches): void {
    hookSockets();
    setExclusiveRouter(this);
    patches.onUndo(() => setExclusiveRouter(undefined));
    const names = createVirtualDns(this.#socketContext) as { lookup: Method; promises: { lookup: Method } };
    patches.wrap(dns, 'lookup', createRedisOnlyWrapper(names.lookup));
    patches.wrap(dnsPromises, 'lookup', createRedisOnlyWrapper(names.promises.lookup));
  }

  hasDiverted(socket: Socket): boolean {
    return this.#divertedSockets.has(socket);
  }

  isHandshake(data: Buffer): boolean {
    return this.#divertedSockets.isHandshake(data);
  }

  divert(socket: Socket, data: Buffer): boolean {
    return this.#divertedSockets.write(socket, data);
  }

  openSocket(): VirtualSocket {
    const socket = new VirtualSocket(this.#socketContext, {});
    socket.once('connect', () => socket.emit('secureConnect'));
    return socket.open(SERVER_ADDRESS);
  }

  createOperation(actor: Actor, argv: Argv, own: OperationParts): Operation {
    const name = commandName(argv[0]);
    const at = this.#pendingCallStacks.findIndex((each) => each.actor === actor && each.name === name);
    const { isTracing, locks } = this.runtime;
    const lockRole = locks.areAtomic ? findLockRole(argv) : undefined;
    const isRead = () => ((this.server.findCommand(argv)?.mask ?? 0) & FLAGS.readonly) !== 0;
    let access: Access | undefined;
    return {
      kind: 'command',
      ...own,
      sharedQueuePosition: own.sharedConnection && this.runtime.takeQueuePosition(own.sharedConnection),
      name,
      predictAccess: () =>
        this.isSharedConnection(own.queueOwner) ? undefined : (access ??= this.server.predictAccess(argv)),
      stack: at < 0 ? this.runtime.captureStack() : this.#pendingCallStacks.splice(at, 1)[0]?.stack,
      lockRole,
      isOwnScript: () => runsLockScript(argv) || touchesFence(argv) || listEnteredKeys(argv).length > 0,
      releasedLock:
        lockRole === 'release'
          ? locks.clientGrants.find(({ lock }) => argv.includes(fromText(lock.value)))
          : undefined,
      queueRole: () => (actor.role === 'background' ? this.server.findQueueRole(argv) : undefined),
      allowsFault: (fault) => fault === 'lost reply' || (this.server.isReplicaBehind && isRead()),
      describe: (options) => this.requestFormatter.format(argv, isTracing && !options?.isVerbatim),
    };
  }

  /** Remembers the call stack of a command, which the client may write to its socket much later. */
  recordCallSite(actor: Actor, name: string): void {
    const stack = this.runtime.captureStack();
    if (stack !== undefined) this.#pendingCallStacks.push({ actor, name, stack });
  }

  /** Whether an operation's connection is the one that all callers share with `sharesClient`. */
  isSharedConnection(queueOwner: object | undefined): boolean {
    return queueOwner instanceof Connection && queueOwner.sharedPeer !== undefined;
  }

  /**
   * Records that the scheduler has already picked this command while it was still inside the client library, so that
   * the command isn't held back a second time when it reaches the socket.
   */
  recordPickedStep(name: string, step: Step): void {
    this.#stepsAwaitingSocketWrite.push({ name, step });
  }

  takePickedStep(name: string): Step | undefined {
    return this.#stepsAwaitingSocketWrite[0]?.name === name
      ? this.#stepsAwaitingSocketWrite.shift()?.step
      : undefined;
  }

  get #peers(): readonly SessionPeer[] {
    return [...this.connections].map(({ peer }) => peer);
  }

  /** When the next blocking command times out; Infinity if none will. */
  get nextTimeoutAtMs(): number {
    return Math.min(...this.#peers.map(({ timesOutAtMs }) => timesOutAtMs));
  }

  timeOutBlockedCommands(): void {
    for (const peer of this.#peers) if (peer.timesOutAtMs <= this.runtime.clock.elapsedMs) peer.timeOut();
  }

  /** Drops the connections that only this caller uses. */
  disconnect(actor: Actor): void {
    for (const connection of this.connections)
      if (connection.openingActor === actor && !connection.isLongLived) connection.suspend();
  }

  /** Ends a schedule. Clients that the application keeps stay connected, with their subscriptions. */
  endSchedule(): void {
    for (const connection of this.connections)
      if (!connection.isLongLived && connection.openingActor.hasRunEnded) connection.suspend();
      else connection.peer.reset();
    this.#sharedPeer?.disconnect();
    this.#sharedPeer = undefined;
    this.#stepsAwaitingSocketWrite = [];
    this.#pendingCallStacks = [];
  }

  close(): void {
    this.#divertedSockets.restoreSockets();
    for (const connection of this.connections) connection.suspend();
  }
}

/** Creates a wrapper that calls `replacement` for a Redis client, and the original function for all other code. */
function createRedisOnlyWrapper(replacement: Method): (original: Method) => Method {
  return (original) =>
    function lookup(...args) {
      return identifyCaller(lookup) === 'redis-client' ? replacement(...args) : original(...args);
    };
}
