/**
 * Hooks into ioredis, iovalkey and node-redis, at the point where each queues a command. This is the only file that knows their
 * internals. Clients of other libraries, and bundled ones, are still explored at their socket.
 */
import type { EventEmitter } from 'node:events';
import { createRequire } from 'node:module';
import { nextTurn } from '../../base/event-loop.ts';
import type { Method, Patches } from '../runtime/patches.ts';
import type { ClientControl, SharedClients } from './shared-clients.ts';

type Exports = Readonly<Record<string, { readonly prototype: object } | undefined>>;
type Stream = EventEmitter & { destroy(): void };

const IOREDIS = /[\\/](ioredis|iovalkey)[^\\/]*[\\/]built[\\/]Redis\.js$/;
const NODE_REDIS = /[\\/]@(redis|node-redis|valkey)[\\/]client[\\/]dist[\\/]lib[\\/]client[\\/]socket\.js$/;
const LEGACY_NODE_REDIS = /[\\/]node_modules[\\/]redis[^\\/]*[\\/]index\.js$/;

const ignore = (): void => {};

export class ClientHooks {
  readonly #clients: SharedClients;
  readonly #patches: Patches;
  readonly #seen = new Set<string>();

  constructor(clients: SharedClients, patches: Patches) {
    this.#clients = clients;
    this.#patches = patches;
  }

  /** Hooks every copy of a library that has been loaded. Under Jest, `require.cache` shows the test's own modules. */
  hookLoadedLibraries(): void {
    const { cache } = createRequire(import.meta.url);
    const classIn = (file: string, name: string) =>
      (cache[file]?.exports as Exports | undefined)?.[name]?.prototype;
    for (const file of Object.keys(cache)) {
      if (this.#seen.has(file)) continue;
      this.#seen.add(file);
      if (IOREDIS.test(file)) this.#hookIoredis(classIn(file, 'default'));
      else if (LEGACY_NODE_REDIS.test(file)) this.#hookLegacy(classIn(file, 'RedisClient'));
      else if (NODE_REDIS.test(file))
        this.#hookNodeRedis(
          classIn(file, 'default'),
          classIn(file.replace(/socket\.js$/, 'commands-queue.js'), 'default'),
        );
    }
  }

  #hookIoredis(prototype: object | undefined): void {
    if (prototype === undefined) return;
    const [clients, patches] = [this.#clients, this.#patches];
    const connector = (client: Ioredis) => connectorFor(client.connector, clients, state);
    const state = { isActive: true };
    patches.onUndo(() => Object.assign(state, { isActive: false }));
    patches.wrap(
      prototype,
      'connect',
      (connect) =>
        function (this: Ioredis, ...args: unknown[]) {
          clients.noteConnect(this);
          this.connector = connector(this);
          return connect.apply(this, args);
        },
    );
    patches.wrap(
      prototype,
      'sendCommand',
      (sendCommand) =>
        function (this: Ioredis, command: IoredisCommand, stream: unknown) {
          if (clients.host.stage.isTracing)
            for (const [name, { sha }] of Object.entries(this.scriptsSet ?? {}))
              clients.host.text.nameScript(sha, name.replace(/:[\d.]+$/, ''));
          // With `lazyConnect`, the first command connects.
          if (this.status === 'wait') this.connect().catch(ignore);
          const isHeld = clients.intercept(controlIoredis(this), {
            name: command.name,
            words: () => [command.name, ...command.args],
            // Don't pass the pipeline's stream, which would buffer each command until the last one is sent.
            send: () => sendCommand.call(this, command),
          });
          if (!isHeld) return sendCommand.call(this, command, stream);
          // Turn off auto-pipelining: while one automatic pipeline is held, ioredis would send no other caller's
          // commands.
          if (this.options.enableAutoPipelining) {
            patches.assign(this.options, { enableAutoPipelining: false });
            clients.host.stage.hasLearned = true;
          }
          return command.promise;
        },
    );
  }

  #hookNodeRedis(socketPrototype: object | undefined, queuePrototype: object | undefined): void {
    const isOpen = socketPrototype && Object.getOwnPropertyDescriptor(socketPrototype, 'isOpen')?.get;
    if (socketPrototype === undefined || queuePrototype === undefined || isOpen === undefined) return;
    const [clients, patches] = [this.#clients, this.#patches];
    // The client's socket and queue are private fields. The client reads `socket.isOpen` just before it queues a
    // command, so that getter tells us which socket the command is for.
    let socket: RedisSocket | undefined;
    patches.define(socketPrototype, 'isOpen', {
      get(this: RedisSocket) {
        socket = this;
        return isOpen.call(this);
      },
    });
    patches.wrap(socketPrototype, 'connect', notingConnect(clients));
    patches.wrap(
      queuePrototype,
      'addCommand',
      (addCommand) =>
        function (this: object, words: readonly unknown[], ...rest: unknown[]) {
          const add = () => addCommand.call(this, words, ...rest);
          if (socket === undefined) return add();
          let resolve: (reply: unknown) => void = ignore;
          const own = socket;
          const send = () => {
            resolve(add());
            // `drain` makes the client flush its queue. Emit it one event loop turn later, so that the rest of a
            // transaction can be queued first.
            nextTurn(() => own.emit('drain'));
          };
          const isHeld = clients.intercept(controlNodeRedis(socket), {
            name: words[0],
            words: () => words,
            send,
          });
          return isHeld ? new Promise((settle) => (resolve = settle)) : add();
        },
    );
    patches.wrap(
      queuePrototype,
      'subscribe',
      (subscribe) =>
        function (this: object, ...args: unknown[]) {
          if (socket?.isOpen) clients.adopt(controlNodeRedis(socket));
          return subscribe.apply(this, args);
        },
    );
  }

  /** Hooks node-redis 2.6 to 3.1, which bee-queue, rsmq and older session stores use. */
  #hookLegacy(prototype: object | undefined): void {
    if (prototype === undefined || !('internal_send_command' in prototype)) return;
    const clients = this.#clients;
    this.#patches.wrap(prototype, 'create_stream', notingConnect(clients));
    this.#patches.wrap(
      prototype,
      'internal_send_command',
      (sendCommand) =>
        function (this: LegacyClient, command: { command: string; args: readonly unknown[] }) {
          const send = () => sendCommand.call(this, command);
          const words = () => [command.command, ...command.args];
          return clients.intercept(controlLegacy(this), { name: command.command, words, send }) || send();
        },
    );
  }
}

function notingConnect(clients: SharedClients): (connect: Method) => Method {
  return (connect) =>
    function (this: object, ...args: unknown[]) {
      clients.noteConnect(this);
      return connect.apply(this, args);
    };
}

interface Connector {
  readonly original?: Connector;
  check(info: unknown): boolean;
  connect(...args: unknown[]): Promise<unknown>;
  disconnect(): void;
}

interface Ioredis {
  status: string;
  connector: Connector;
  condition: unknown;
  prevCondition: unknown;
  reconnectTimeout: NodeJS.Timeout | null;
  readonly stream?: Stream;
  readonly options: { readonly enableAutoPipelining?: boolean };
  readonly scriptsSet?: Readonly<Record<string, { readonly sha: string }>>;
  connect(): Promise<void>;
}

interface IoredisCommand {
  readonly name: string;
  readonly args: readonly unknown[];
  readonly promise: Promise<unknown>;
}

/**
 * Wraps an ioredis connector so that it connects to the embedded server during the exploration, bypassing sentinels and
 * custom connectors. Afterwards it delegates to the original connector.
 */
function connectorFor(current: Connector, { host }: SharedClients, state: { isActive: boolean }): Connector {
  const original = current.original ?? current;
  let socket: { end(): void } | undefined;
  return {
    original,
    check: (info) => socket !== undefined || original.check(info),
    connect: (...args) => {
      socket = state.isActive ? host.openSocket() : undefined;
      return socket === undefined ? original.connect(...args) : Promise.resolve(socket);
    },
    disconnect: () => (socket === undefined ? original.disconnect() : socket.end()),
  };
}

function controlIoredis(client: Ioredis): ClientControl {
  return {
    client,
    isReady: () => client.status === 'ready',
    isClosed: () => client.status === 'end',
    redial: () => {
      if (client.reconnectTimeout) clearTimeout(client.reconnectTimeout);
      client.reconnectTimeout = null;
      // Setting `prevCondition` makes ioredis restore the selected database and subscriptions, as it does after a lost
      // connection.
      if (client.status === 'ready') client.prevCondition ??= client.condition;
      discard(client.stream);
      client.status = 'reconnecting';
      client.connect().catch(ignore);
    },
    rest: () => {
      discard(client.stream);
      client.status = 'wait';
    },
  };
}

function discard(stream: Stream | undefined): void {
  for (const event of ['connect', 'secureConnect', 'data', 'timeout', 'error', 'close'])
    stream?.removeAllListeners(event);
  stream?.on('error', ignore).destroy();
}

interface RedisSocket extends EventEmitter {
  readonly isOpen: boolean;
  readonly isReady: boolean;
  connect(): Promise<void>;
  /** Only exists in node-redis 5 and later. */
  destroy?(): void;
  disconnect(): unknown;
}

function controlNodeRedis(socket: RedisSocket): ClientControl {
  return {
    client: socket,
    isReady: () => socket.isReady,
    isClosed: () => !socket.isOpen,
    redial: () => {
      if (socket.destroy === undefined) socket.disconnect();
      else socket.destroy();
      socket.connect().catch(ignore);
    },
  };
}

interface LegacyClient {
  ready: boolean;
  connected: boolean;
  retry_timer: NodeJS.Timeout | null;
  readonly closing: boolean;
  create_stream(): void;
}

function controlLegacy(client: LegacyClient): ClientControl {
  return {
    client,
    isReady: () => client.ready,
    isClosed: () => client.closing,
    redial: () => {
      if (client.retry_timer) clearTimeout(client.retry_timer);
      Object.assign(client, { ready: false, connected: false, retry_timer: null });
      client.create_stream();
    },
  };
}
