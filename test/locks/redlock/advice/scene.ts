/**
 * Real servers and the three lock clients, for tests that follow a piece of advice and then cause its fault. These tests
 * mostly wait for grace periods, so they run side by side, and each has its own scene.
 */
import { Redis, type RedisOptions } from 'ioredis';
import { expect, it } from 'vitest';
import DropIn, { type Settings } from '../../../../src/node-redlock.ts';
import { type Lock, Redlock, type RedlockOptions } from '../../../../src/redlock.ts';
import { buildCommandLine } from '../../../support/cli/command-line.ts';
import { RedisProcess } from '../../../support/redis/redis-process.ts';
import { askSentinel, fieldOf, MASTER_NAME, startSentinel } from '../../../support/redis/redis-sentinel.ts';
import { TcpProxy } from '../../../support/redis/tcp-proxy.ts';
import { until } from '../../../support/until.ts';

export const LOCAL = '127.0.0.1';
export const WAIT_MS = 120_000;

export class Scene {
  readonly #cleanups: (() => unknown)[] = [];

  defer(cleanup: () => unknown): void {
    this.#cleanups.push(cleanup);
  }

  async close(): Promise<void> {
    for (const cleanup of this.#cleanups.reverse()) await cleanup();
  }

  async startServer(...args: string[]): Promise<RedisProcess> {
    const server = await RedisProcess.start(['--repl-diskless-sync-delay', '0', ...args]);
    this.defer(() => server.stop());
    return server;
  }

  async startProxy(port: number): Promise<TcpProxy> {
    const proxy = await TcpProxy.startForPort(port);
    this.defer(() => proxy.close());
    return proxy;
  }

  async startReplicas(count: number, masterPort: number): Promise<RedisProcess[]> {
    const start = async () => {
      const replica = await this.startServer('--replicaof', LOCAL, String(masterPort));
      await untilFollowing(replica);
      return replica;
    };
    return Promise.all(Array.from({ length: count }, start));
  }

  /** Starts a sentinel that can fail over alone, and returns its port once it knows the replicas. */
  async startSentinel(masterPort: number, replicas: number, downAfterMs?: number): Promise<number> {
    const { port, server } = await startSentinel(masterPort, downAfterMs, 1);
    this.defer(() => server.stop());
    await until('the sentinel to know the replicas', async () => {
      const known = await askSentinel(port, 'SENTINEL', 'MASTER', MASTER_NAME);
      return fieldOf(known, 'num-slaves') === String(replicas);
    });
    return port;
  }

  connect(options: Omit<RedisOptions, 'replyMapping'>): Redis {
    const client = new Redis({ host: LOCAL, ...options }).on('error', () => {});
    this.defer(() => client.disconnect());
    return client;
  }

  /** The client never reconnects, like that of a holder that is frozen or cut off. */
  connectOnce(options: Omit<RedisOptions, 'replyMapping'>): Redis {
    return this.connect({ ...options, retryStrategy: () => null });
  }

  connectThroughSentinel(port: number, options: Omit<RedisOptions, 'replyMapping'> = {}): Redis {
    return this.connect({
      name: MASTER_NAME,
      sentinels: [{ host: LOCAL, port }],
      failoverDetector: true,
      ...options,
    });
  }

  createLocks(clients: ConstructorParameters<typeof Redlock>[0], options: RedlockOptions = {}): Redlock {
    const locks = new Redlock(clients, { waitMs: WAIT_MS, ...options });
    this.defer(() => locks.close({ timeoutMs: 0 }));
    return locks;
  }
}

export function itInScene(title: string, body: (scene: Scene) => Promise<void>): void {
  it.concurrent(title, async () => {
    const scene = new Scene();
    await body(scene).finally(() => scene.close());
  });
}

export function untilFollowing(replica: RedisProcess): Promise<void> {
  return until(
    'the replica to follow',
    // Sentinel disconnects all clients of a server that it demotes, so a poll can lose its connection.
    async () => /slave.*connected/s.test(await replica.call('ROLE').catch(() => '')),
    WAIT_MS,
  );
}

/** Expects a rival to get the lock `job` with a larger token, but only once this holder no longer has it. */
export async function expectOneHolder(holder: Lock, rival: Redlock): Promise<void> {
  const { token } = await rival.acquire('job');
  expect([holder.isHeld, token > holder.token]).toEqual([false, true]);
}

/** Parses the options in a piece of advice, such as `{ ttlMs: 20_000 }`. */
export function parseOptions(advice: string): Settings & RedlockOptions {
  const options = [...advice.matchAll(/(\w+): (true|false|[\d_]+)/g)];
  return Object.fromEntries(options.map(([, name, value]) => [name, JSON.parse(value!.replaceAll('_', ''))]));
}

export function parseFlags(advice: string): string[] {
  return [...advice.matchAll(/--[a-z-]+( \d+s)?/g)].flatMap(([flag]) => flag.split(' '));
}

export async function runLockCommand(ports: readonly number[], flags: readonly string[]) {
  const urls = ports.flatMap((port) => ['--url', `redis://${LOCAL}:${port}`]);
  const args = [
    'lock',
    'job',
    ...urls,
    '-q',
    '--wait',
    '2m',
    ...flags,
    '--',
    process.execPath,
    '-p',
    'String(Date.now())',
  ];
  const result = await (await buildCommandLine()).run(args, '', { NODE_ENV: 'production' });
  expect(result).toMatchObject({ code: 0 });
  return result;
}

/** One of the clients, each time as a new process that has never used the servers. Times are on the wall clock. */
export interface LockApi {
  /** Takes the lock `job` on connections that never return, and resolves to its deadline. */
  hold(scene: Scene, ports: readonly number[], ttlMs: number, advice: string): Promise<number>;
  /** Waits for that lock, and resolves to the time at which it got it. */
  acquire(scene: Scene, ports: readonly number[], advice: string): Promise<number>;
}

const main: LockApi = {
  async hold(scene, ports, ttlMs, advice) {
    const clients = ports.map((port) => scene.connectOnce({ port }));
    const lock = await scene.createLocks(clients, parseOptions(advice)).acquire('job', { ttlMs });
    return Date.now() + lock.remainingMs;
  },
  async acquire(scene, ports, advice) {
    const clients = ports.map((port) => scene.connect({ port }));
    return scene.createLocks(clients, parseOptions(advice)).using('job', () => Date.now());
  },
};

export const APIS = {
  Redlock: main,
  'the drop-in': {
    async hold(scene, ports, ttlMs, advice) {
      const clients = ports.map((port) => scene.connectOnce({ port }));
      return (await new DropIn(clients, parseOptions(advice)).acquire(['job'], ttlMs)).expiration;
    },
    async acquire(scene, ports, advice) {
      const clients = ports.map((port) => scene.connect({ port }));
      const settings = { retryCount: WAIT_MS / 200, ...parseOptions(advice) };
      return new DropIn(clients, settings).using(['job'], 5_000, async () => Date.now());
    },
  },
  // Its holder is an application with the same prefix.
  'tidelock lock': {
    hold: main.hold,
    acquire: async (_, ports, advice) => Number((await runLockCommand(ports, parseFlags(advice))).stdout),
  },
} satisfies Record<string, LockApi>;
