/**
 * A program under test may have threads: their clients connect to the servers of the thread that has started them, through a
 * gate that it opens then. Where a test runner gives each file a thread, files have servers of their own.
 */
import { createRequire, syncBuiltinESMExports } from 'node:module';
import { connect, createServer, type Socket } from 'node:net';
import {
  getEnvironmentData,
  setEnvironmentData,
  threadId,
  type Worker,
  type WorkerOptions,
} from 'node:worker_threads';
import { RealWorld } from '../base/world.ts';
import type { SocketlessOptions } from '../server/ioredis-connector.ts';
import type { Address } from './address.ts';
import type { JestModules } from './jest-modules.ts';
import { socketPath } from './unix-socket.ts';

/** The sockets that lead to the servers. */
export interface Paths {
  pathTo(address: Address): string;
  pathToCluster(addresses: readonly Address[]): string;
  pathToSentinel(name: string): string;
}

/** Which socket a client wants: a method of `Paths`, and its argument. */
type Way = { readonly [Name in keyof Paths]: readonly [Name, Parameters<Paths[Name]>[0]] }[keyof Paths];

/** What a thread knows of the one that has started it. */
interface Parent {
  readonly path: string;
  readonly threadId: number;
  /** vitest says so to its own threads, which are not started by the code under test. */
  readonly vitest: string | undefined;
}

const KEY = 'tidelock.servers';
const END_OF_WAY = '\n';

/** Opens the gate as soon as there is a thread. Returns what opens it at once, for a process that does not tell of threads. */
export function shareWithThreads(paths: Paths): () => void {
  if (gateOfParent() !== undefined) return () => {};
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
  process.once('worker', open);
  return open;
}

/**
 * Has all threads that are started from now on load tidelock/register. They would do so if Node itself was told to load it, but
 * not where a test runner has.
 */
export function replaceInThreads(): void {
  const threads: { Worker: typeof Worker } = createRequire(import.meta.url)('node:worker_threads');
  threads.Worker = registering(threads.Worker);
  syncBuiltinESMExports();
}

/** The same in Jest, for one test file. There, `process` is a copy without events of threads. */
export function replaceThreadsInJest(paths: Paths, jest: JestModules): void {
  const open = shareWithThreads(paths);
  for (const name of ['worker_threads', 'node:worker_threads'])
    jest.mock(name, () => {
      const real = jest.requireActual(name) as { readonly Worker: typeof Worker };
      return { ...real, Worker: registering(real.Worker, open) };
    });
}

/** A class whose threads load tidelock/register first. */
function registering(thread: typeof Worker, onStart = () => {}): typeof Worker {
  const { resolve } = createRequire(import.meta.url);
  return new Proxy(thread, {
    construct(_, [program, options]: [string, WorkerOptions?], made) {
      onStart();
      const start = (flags: readonly string[]): Worker => {
        const execArgv = [...flags, '--require', resolve('tidelock/register')];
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
    const [name, target] = JSON.parse(first.toString('utf8', 0, end)) as Way;
    client.pause().unshift(first.subarray(end + 1));
    join(client, connect((paths[name] as (target: unknown) => string).call(paths, target)).unref());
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
