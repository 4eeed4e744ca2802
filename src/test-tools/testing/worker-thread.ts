/**
 * Connects the clients in worker threads to the embedded servers of the thread that started them. The parent opens a
 * socket for this, called the gate, when it starts its first worker. If the test runner itself gives each file a
 * thread, each file keeps its own servers.
 */
import { createRequire, syncBuiltinESMExports } from 'node:module';
import { connect, createServer, type Server, type Socket, type TcpNetConnectOpts } from 'node:net';
import threads, {
  getEnvironmentData,
  setEnvironmentData,
  threadId,
  type Worker,
  type WorkerOptions,
} from 'node:worker_threads';
import { realSetImmediate } from '../../base/event-loop.ts';
import { RealWorld } from '../../base/world.ts';
import { CONNECT_DELAY_TURNS, type SocketlessOptions } from '../../embedded/network/ioredis-connector.ts';
import type { Address, ConnectOptions } from '../intercept/base/address.ts';
import { refuseConnection } from '../intercept/base/connect-overrides.ts';
import { mainGlobal, oncePerProcess } from '../intercept/base/realm.ts';
import { findRegistration } from '../intercept/base/registration.ts';
import { createSocketPath, handOverSocket, LISTEN_BACKLOG } from './unix-socket.ts';

/** The methods of `Servers` that return socket paths. */
export interface SocketPathProvider {
  pathTo(address: Address, via?: readonly Address[]): string;
  pathToCluster(addresses: readonly Address[]): string;
  pathToSentinel(name: string, sentinels?: readonly Address[]): string;
}

/** A worker's request for a socket: the name of a `SocketPathProvider` method, followed by its arguments. */
type SocketRequest = {
  readonly [Name in keyof SocketPathProvider]: readonly [Name, ...Parameters<SocketPathProvider[Name]>];
}[keyof SocketPathProvider];

/** The environment data that a parent thread passes to its workers, which may run another version of tidelock. */
interface ParentThreadData {
  readonly path: string;
  readonly threadId: number;
  /**
   * The parent's `VITEST` variable. Vitest sets it for its own pool threads, so a different value marks a thread that
   * Vitest started.
   */
  readonly vitest: string | undefined;
}

const ENVIRONMENT_DATA_KEY = 'tidelock.servers';
const REQUEST_TERMINATOR = '\n';

/**
 * Shares this thread's servers with worker threads. Call the returned function for each new worker: it opens the socket
 * that workers connect to, and returns the file that the worker must preload.
 */
export function shareServersWithThreads(paths: SocketPathProvider): () => string {
  const open = findParentThreadLink() === undefined ? prepareWorkerListener(paths) : () => {};
  return () => {
    open();
    return createRequire(import.meta.url).resolve('tidelock/register');
  };
}

function prepareWorkerListener(paths: SocketPathProvider): () => void {
  const path = createSocketPath(new RealWorld().randomName(8));
  const parent: ParentThreadData = { path, threadId, vitest: process.env.VITEST };
  setEnvironmentData(ENVIRONMENT_DATA_KEY, { ...parent });
  let isOpen = false;
  const open = (): void => {
    if (isOpen) return;
    isOpen = true;
    openGate(path, paths);
  };
  // Also open the socket for code that imported `Worker` before it was patched. Skip this in test sandboxes, where it
  // would add a listener for each test file.
  if (globalThis === mainGlobal) process.once('worker', open);
  return open;
}

/** Opens the socket through which other threads, or with `--redirect` other processes, reach the servers. */
export function openGate(path: string, paths: SocketPathProvider): Server {
  return createServer({ allowHalfOpen: true }, (client) => handleWorkerConnection(client, paths))
    .listen({ path, backlog: LISTEN_BACKLOG })
    .unref();
}

/**
 * Patches `Worker` so that new threads load tidelock/register. Threads inherit it from Node's command-line flags, but
 * not from a test runner's setup files.
 */
export function hookWorkers(): void {
  oncePerProcess('workers', () => {
    Object.assign(threads, { Worker: withPreload(threads.Worker) });
    syncBuiltinESMExports();
  });
}

function withPreload(thread: typeof Worker): typeof Worker {
  return new Proxy(thread, {
    construct(_, [program, options]: [string, WorkerOptions?], made) {
      const preload = findRegistration(options)?.prepareThread?.();
      if (preload === undefined) return Reflect.construct(thread, [program, options], made);
      const start = (flags: readonly string[]): Worker => {
        const execArgv = [...flags, '--require', preload];
        return Reflect.construct(thread, [program, { ...options, execArgv }], made);
      };
      if (options?.execArgv !== undefined) return start(options.execArgv);
      try {
        return start(process.execArgv);
      } catch (error) {
        // Node rejects flags that are only valid for a whole process, and lists them in the error message. Retry
        // without them, because they apply to all threads anyway.
        const { code, message } = error as NodeJS.ErrnoException;
        if (code !== 'ERR_WORKER_INVALID_EXEC_ARGV') throw error;
        return start(process.execArgv.filter((flag) => !message.includes(flag)));
      }
    },
  });
}

/**
 * Handles a connection from a worker. Its first line says which server it wants, and the rest goes to that server.
 * A connection without a request is a probe from {@link waitForParent}.
 */
function handleWorkerConnection(client: Socket, paths: SocketPathProvider): void {
  // A process may be killed before it has sent its request.
  client.on('error', () => {});
  const answerProbe = async (): Promise<void> => {
    for (let turn = 0; turn < CONNECT_DELAY_TURNS; turn++)
      await new Promise((next) => realSetImmediate(next));
    client.destroy();
  };
  client
    .unref()
    .once('end', answerProbe)
    .once('data', (first: Buffer) => {
      client.off('end', answerProbe);
      const end = first.indexOf(REQUEST_TERMINATOR);
      const [name, ...args] = JSON.parse(first.toString('utf8', 0, end)) as SocketRequest;
      client.pause().unshift(first.subarray(end + 1));
      const given = args.filter((each) => each !== null);
      const path: string = Reflect.apply(paths[name], paths, given);
      // A pipe would delay each reply, and widen the gap between a publisher's reply and its subscribers' messages.
      if (!handOverSocket(client, path)) pipeBothWays(client, connect(path).unref());
    });
}

/**
 * Pipes a client's socket and a server's into each other, so that no reply is lost. The client's must allow half-open
 * connections, because a client that has stopped writing still gets its replies. When either closes, the other is only
 * ended and drained: on a closed Unix socket, a late write fails at once and discards the unread replies.
 */
function pipeBothWays(one: Socket, other: Socket): void {
  for (const [from, to] of [
    [one, other],
    [other, one],
  ] as const)
    from
      .on('error', () => {})
      .on('close', () => to.end().resume())
      .pipe(to);
}

/**
 * Waits until the parent has had time to answer the commands that are already on their way. Over TCP, those replies
 * arrive before a new connection is open. Applications rely on that, because ioredis fails if a reply triggers a
 * SUBSCRIBE on a connection that is in its handshake.
 */
function waitForParent(path: string): Promise<unknown> {
  return new Promise((resolve) =>
    connect(path)
      .on('error', () => {})
      .on('close', resolve)
      .end()
      .resume(),
  );
}

/** A worker thread's access to the embedded servers of its parent thread. */
export class ParentThreadLink {
  readonly #parentSocketPath: string;
  readonly #proxyPathByRequest = new Map<string, string>();
  readonly #isReachable: (addresses: readonly Address[]) => boolean;
  #connectionCount = 0;

  /** @param isReachable lets the link refuse a connection itself; the parent can only close one */
  constructor(path: string, isReachable: (addresses: readonly Address[]) => boolean = () => true) {
    this.#parentSocketPath = path;
    this.#isReachable = isReachable;
  }

  /** Returns ioredis options that connect to a server in the parent thread. */
  createConnectorOptions(...request: SocketRequest): SocketlessOptions {
    const open = (options: ConnectOptions): Socket =>
      this.#isRefused(request)
        ? connect(refuseConnection(options) as TcpNetConnectOpts)
        : this.#connectToParent(request);
    // Without a connection, no command is on its way.
    const wait = (): unknown => this.#connectionCount > 0 && waitForParent(this.#parentSocketPath);
    return {
      Connector: class {
        readonly #options: ConnectOptions;
        #isWanted = false;
        stream: Socket | undefined;

        constructor(options: ConnectOptions) {
          this.#options = options;
        }

        check(): boolean {
          return true;
        }

        async connect(): Promise<Socket> {
          this.#isWanted = true;
          await wait();
          // ioredis's own connector rejects with this message, which the client then doesn't report.
          if (!this.#isWanted) throw new Error('Connection is closed.');
          const socket = open(this.#options);
          this.stream = socket;
          // ioredis waits for this event instead of `connect` if the client has options for TLS.
          return socket.once('connect', () => socket.emit('secureConnect'));
        }

        disconnect(): void {
          this.#isWanted = false;
          this.stream?.end();
        }
      },
    };
  }

  /**
   * Opens a local socket that forwards to a server in the parent thread, and returns its path. This is for clients that
   * can only connect to a path.
   */
  openProxySocket(...request: SocketRequest): string {
    if (this.#isRefused(request)) return `${this.#parentSocketPath}-refused`;
    const key = JSON.stringify(request);
    const known = this.#proxyPathByRequest.get(key);
    if (known !== undefined) return known;
    const path = createSocketPath(new RealWorld().randomName(8));
    // Only the client's own socket decides whether the process stays alive.
    createServer({ allowHalfOpen: true }, (client) =>
      pipeBothWays(client.unref(), this.#connectToParent(request).unref()),
    )
      .listen({ path, backlog: LISTEN_BACKLOG })
      .unref();
    this.#proxyPathByRequest.set(key, path);
    return path;
  }

  /** The last argument of a request lists the addresses that the client was given. */
  #isRefused(request: SocketRequest): boolean {
    const via = request.at(-1);
    return Array.isArray(via) && !this.#isReachable(via);
  }

  #connectToParent(request: SocketRequest): Socket {
    const socket = connect(this.#parentSocketPath).once('close', () => this.#connectionCount--);
    this.#connectionCount++;
    socket.write(JSON.stringify(request) + REQUEST_TERMINATOR);
    return socket;
  }
}

/** Returns the gate to the parent thread's servers, or undefined if this thread has its own servers. */
export function findParentThreadLink(): ParentThreadLink | undefined {
  const parent = getEnvironmentData(ENVIRONMENT_DATA_KEY) as unknown as ParentThreadData | undefined;
  if (parent === undefined || parent.threadId === threadId) return undefined;
  return parent.vitest === process.env.VITEST ? new ParentThreadLink(parent.path) : undefined;
}
