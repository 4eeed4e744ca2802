/** The clients of contract-program.ts. Each reports its events and the calls of its options. Upstash has neither, nor a connection. */
import type { EventEmitter } from 'node:events';
import { Cluster, Redis } from 'ioredis';
import { Redis as Redis5 } from 'ioredis5';
import { Redis as Valkey } from 'iovalkey';
import { createClient, createClientPool, createCluster, createSentinel } from 'redis';
import { createClient as createClient4 } from 'redis-4.7';
import { createClient as createClient5 } from 'redis5';
import type { LockClient } from '../../../src/redlock.ts';
import { loadGlide } from '../../support/runtimes.ts';

export interface ApplicationClient {
  readonly client: LockClient;
  send(command: string[]): Promise<unknown>;
  close(): unknown;
}

export type Deployment = 'endpoint' | 'Sentinel' | 'cluster';
type Note = (event: string) => void;
type Open = (port: number, note: Note) => Promise<ApplicationClient>;
type NodeRedis = ReturnType<typeof createClient>;

const host = '127.0.0.1';
const MASTER_NAME = 'locks';
const EVENTS = [
  'error',
  'connect',
  'ready',
  'close',
  'reconnecting',
  'end',
  'select',
  'message',
  'disconnect',
];
/** Long enough for tidelock's probes to run meanwhile. */
const RETRY_MS = 400;
/** A busy machine must not cause a reconnect. */
const connectTimeout = 60_000;

function noteEvents(client: unknown, note: Note): void {
  for (const event of EVENTS) (client as EventEmitter).on(event, () => note(`event ${event}`));
}

const noting =
  <Result>(note: Note, name: string, result: Result) =>
  () => {
    note(`callback ${name}`);
    return result;
  };

const callbacksOf = (note: Note) => ({
  connectTimeout,
  retryStrategy: noting(note, 'retryStrategy', RETRY_MS),
  reconnectOnError: (error: Error) =>
    /WRONGTYPE/.test(error.message) && noting(note, 'reconnectOnError', false)(),
});

const ioredis =
  (create: (port: number, note: Note) => unknown): Open =>
  async (port, note) => {
    const client = create(port, note) as Redis;
    noteEvents(client, note);
    return {
      client,
      send: ([name = '', ...args]) => client.call(name, ...args),
      close: () => client.disconnect(),
    };
  };

const nodeRedis =
  (
    create: (port: number, reconnectStrategy: () => number) => unknown,
    route = (_: string[]): unknown[] => [],
  ): Open =>
  async (port, note) => {
    const client = create(port, noting(note, 'reconnectStrategy', RETRY_MS)) as NodeRedis;
    noteEvents(client, note);
    await client.connect();
    const send = (command: string[]) =>
      Reflect.apply(client.sendCommand, client, [...route(command), command]);
    return { client, send, close: () => (client.close ?? client.quit).call(client) };
  };

const glide =
  (kind: 'GlideClient' | 'GlideClusterClient'): Open =>
  async (port) => {
    const client = await loadGlide()[kind].createClient({
      ...{ addresses: [{ host, port }], requestTimeout: 60_000 },
      advancedConfiguration: { connectionTimeout: 30_000 },
    });
    return { client, send: (command) => client.customCommand(command), close: () => client.close() };
  };

const bun: Open = async (port, note) => {
  const { Bun } = globalThis as unknown as { Bun: { RedisClient: new (url: string) => object } };
  const client = Object.assign(new Bun.RedisClient(`redis://${host}:${port}`), {
    onconnect: noting(note, 'onconnect', undefined),
    onclose: noting(note, 'onclose', undefined),
  }) as unknown as Extract<LockClient, { connected: boolean }> & { close(): void };
  return { client, send: ([name = '', ...args]) => client.send(name, args), close: () => client.close() };
};

const singleNodeRedis = (create: unknown) =>
  nodeRedis((port, reconnectStrategy) =>
    (create as typeof createClient)({ socket: { host, port, reconnectStrategy, connectTimeout } }),
  );

export const OPENERS: Record<Deployment, () => Record<string, Open>> = {
  endpoint: () =>
    'Bun' in globalThis
      ? { Bun: bun }
      : {
          'ioredis 6': ioredis((port, note) => new Redis(port, host, callbacksOf(note))),
          'ioredis 5': ioredis((port, note) => new Redis5(port, host, callbacksOf(note))),
          iovalkey: ioredis((port, note) => new Valkey(port, host, callbacksOf(note))),
          'node-redis 6': singleNodeRedis(createClient),
          'node-redis 5': singleNodeRedis(createClient5),
          'node-redis 4.7': singleNodeRedis(createClient4),
          'node-redis pool': singleNodeRedis((options: object) => createClientPool(options, { maximum: 1 })),
          GLIDE: glide('GlideClient'),
        },
  Sentinel: () => ({
    ioredis: ioredis(
      (port, note) => new Redis({ name: MASTER_NAME, sentinels: [{ host, port }], ...callbacksOf(note) }),
    ),
    'node-redis': nodeRedis(
      (port) => createSentinel({ name: MASTER_NAME, sentinelRootNodes: [{ host, port }] }),
      () => [false],
    ),
  }),
  cluster: () => ({
    ioredis: ioredis(
      (port, note) =>
        new Cluster([{ host, port }], { clusterRetryStrategy: callbacksOf(note).retryStrategy }),
    ),
    'node-redis': nodeRedis(
      (port, reconnectStrategy) =>
        createCluster({
          rootNodes: [{ socket: { host, port } }],
          defaults: { socket: { reconnectStrategy } },
        }),
      ([, key]) => [key, false],
    ),
    GLIDE: glide('GlideClusterClient'),
  }),
};
