/**
 * A program under test may have threads: their clients connect to the servers of the thread that has started them, through a
 * gate that it opens then. Where a test runner gives each file a thread, files have servers of their own.
 */
import { createRequire, syncBuiltinESMExports } from 'node:module';
import { connect, createServer, type Socket } from 'node:net';
import threads, {
  getEnvironmentData,
  setEnvironmentData,
  threadId,
  type Worker,
  type WorkerOptions,
} from 'node:worker_threads';
import { RealWorld } from '../base/world.ts';
import type { SocketlessOptions } from '../server/ioredis-connector.ts';
import type { Address } from './address.ts';
import { mainGlobal, oncePerProcess } from './realm.ts';
import { findRegistration } from './registration.ts';
import { socketPath } from './unix-socket.ts';

/** The sockets that lead to the servers. */
export interface Paths {
  pathTo(address: Address, via?: readonly Address[]): string;
  pathToCluster(addresses: readonly Address[]): string;
  pathToSentinel(name: string, sentinels?: readonly Address[]): string;
}

/** Which socket a client wants: a method of `Paths`, and its arguments. */
type Way = { readonly [Name in keyof Paths]: readonly [Name, ...Parameters<Paths[Name]>] }[keyof Paths];

/** What a thread knows of the one that has started it. */
interface Parent {
  readonly path: string;
  readonly threadId: number;
  /** vitest says so to its own threads, which are not started by the code under test. */
  readonly vitest: string | undefined;
}

const KEY = 'tidelock.servers';
const END_OF_WAY = '\n';

/** Returns a function that opens the gate for a new thread, and returns the file that the thread must preload. */
export function shareWithThreads(paths: Paths): () => string {
  const open = gateOfParent() === undefined ? prepareGate(paths) : () => {};
  return () => {
    open();
    return createRequire(import.meta.url).resolve('tidelock/register');
  };
}

function prepareGate(paths: Paths): () => void {
  const path = socketPath(new RealWorld().randomName(8));
  const parent: Parent = { path, threadId, vitest: process.env.VITEST };
  setEnvironmentData(KEY, { ...parent });
  let isOpen = false;
  const open = (): void => {
    if (isOpen) return;
    isOpen = true;
    createServer((client) => admit(client, paths))
      .listen(path)
      .unref();
  };
  // Covers code that took `Worker` before it was hooked. Sandboxes would add a listener for each test file.
  if (globalThis === mainGlobal) process.once('worker', open);
  return open;
}

/** Makes new threads load tidelock/register. They inherit it from Node's flags, but not from a test runner's setup files. */
export function hookWorkers(): void {
  oncePerProcess('workers', () => {
    Object.assign(threads, { Worker: withPreload(threads.Worker) });
    syncBuiltinESMExports();
  });
}

function withPreload(thread: typeof Worker): typeof Worker {
  return new Proxy(thread, {
    construct(_, [program, options]: [string, WorkerOptions?], made) {
      const preload = findRegistration(options)?.prepareThread();
      if (preload === undefined) return Reflect.construct(thread, [program, options], made);
      const start = (flags: readonly string[]): Worker => {
        const execArgv = [...flags, '--require', preload];
        return Reflect.construct(thread, [program, { ...options, execArgv }], made);
      };
      if (options?.execArgv !== undefined) return start(options.execArgv);
      try {
        return start(process.execArgv);
      } catch (error) {
        // It names the flags that only a process can have; they hold for its threads anyway.
        const { code, message } = error as NodeJS.ErrnoException;
        if (code !== 'ERR_WORKER_INVALID_EXEC_ARGV') throw error;
        return start(process.execArgv.filter((flag) => !message.includes(flag)));
      }
    },
  });
}

/** The first line says where the client wants to go; what follows is for the server. */
function admit(client: Socket, paths: Paths): void {
  client.unref().once('data', (first) => {
    const end = first.indexOf(END_OF_WAY);
    const [name, ...args] = JSON.parse(first.toString('utf8', 0, end)) as Way;
    client.pause().unshift(first.subarray(end + 1));
    join(
      client,
      connect(
        Reflect.apply(
          paths[name],
          paths,
          args.filter((each) => each !== null),
        ),
      ).unref(),
    );
  });
}

/** Where one ends, the other does. */
function join(one: Socket, other: Socket): void {
  for (const [from, to] of [
    [one, other],
    [other, one],
  ] as const)
    from
      .on('error', () => {})
      .on('close', () => to.destroy())
      .pipe(to);
}

/** The way to the servers of the thread that has started this one. */
export class ThreadGate {
  readonly #path: string;
  readonly #paths = new Map<string, string>();

  constructor(path: string) {
    this.#path = path;
  }

  /** Options for ioredis. */
  connector(...way: Way): SocketlessOptions {
    const open = (): Socket => this.#open(way);
    return {
      Connector: class {
        #socket: Socket | undefined;

        check(): boolean {
          return true;
        }

        connect(): Promise<Socket> {
          this.#socket = open();
          return Promise.resolve(this.#socket);
        }

        disconnect(): void {
          this.#socket?.end();
        }
      },
    };
  }

  /** A socket of this thread, for clients that need a path. */
  path(...way: Way): string {
    const key = JSON.stringify(way);
    const known = this.#paths.get(key);
    if (known !== undefined) return known;
    const path = socketPath(new RealWorld().randomName(8));
    createServer((client) => join(client, this.#open(way)))
      .listen(path)
      .unref();
    this.#paths.set(key, path);
    return path;
  }

  #open(way: Way): Socket {
    const socket = connect(this.#path);
    socket.write(JSON.stringify(way) + END_OF_WAY);
    return socket;
  }
}

/** Undefined where this thread has servers of its own. */
export function gateOfParent(): ThreadGate | undefined {
  const parent = getEnvironmentData(KEY) as unknown as Parent | undefined;
  if (parent === undefined || parent.threadId === threadId) return undefined;
  return parent.vitest === process.env.VITEST ? new ThreadGate(parent.path) : undefined;
}
