/** One process of an application: its Redis clients, and the lock API of a setup behind a common interface. */

import * as ioredis6 from 'ioredis';
import * as ioredis5 from 'ioredis5';
import * as redis6 from 'redis';
import * as redis47 from 'redis-4.7';
import Redlock5 from 'redlock';
import { toMs } from '../../../../src/base/input/duration.ts';
import DropIn from '../../../../src/node-redlock.ts';
import { type LockClient, Redlock } from '../../../../src/redlock.ts';
import { MASTER_NAME } from '../../../support/redis/redis-sentinel.ts';
import { loadGlide } from '../../../support/runtimes.ts';
import type { Defer, Deployment } from './deployment.ts';
import { optionOf, type Setup } from './table.ts';

const HOST = '127.0.0.1';
const RETRY_DELAY_MS = 100;

/** A lock, as its holder sees it. */
export interface Holding {
  readonly isHeld: boolean;
  readonly token: number | undefined;
  /** The drop-in's own lock object. */
  readonly original?: object | undefined;
}

export interface Application {
  /** Runs a callback under a lock that is renewed meanwhile. */
  using<T>(
    name: string,
    terms: { ttlMs: number; waitMs: number },
    work: (lock: Holding) => Promise<T>,
  ): Promise<T>;
  /** Sends a command of the application's own on each of the locks' clients. */
  get(key: string): Promise<unknown>;
  /** Undefined for the APIs that only have mutexes. */
  readonly locks?: Redlock;
}

export interface ApplicationOptions {
  /** Replaces the client's default back-off. */
  readonly reconnectMs?: number | undefined;
  /** Uses the real redlock 5 instead of the setup's API. */
  readonly isRedlock5?: true;
}

type Client = LockClient & { get(key: string): Promise<unknown> };

const OPENERS: Record<Setup['api'], typeof openIoredis> = {
  'ioredis 5': openIoredis,
  ioredis: openIoredis,
  'node-redis 4.7': openNodeRedis,
  'node-redis 6': openNodeRedis,
  Bun: openBun,
  GLIDE: openGlide,
  Deno: openIoredis,
  'drop-in': openIoredis,
};

export async function startApplication(
  setup: Setup,
  { ports }: Deployment,
  { reconnectMs, isRedlock5, defer }: ApplicationOptions & { readonly defer: Defer },
): Promise<Application> {
  const open = OPENERS[setup.api];
  const clients = await Promise.all(ports.map((port) => open(setup, port, { reconnectMs, defer })));
  const get = (key: string) => Promise.all(clients.map((client) => client.get(key)));
  const { options = {} } = optionOf(setup);
  if (setup.api === 'drop-in') {
    const redlock = isRedlock5 ? new Redlock5(clients as ioredis6.Redis[]) : new DropIn(clients, options);
    return { get, using: usingOf(redlock as DropIn, toMs('maxTtlMs', options.maxTtlMs)) };
  }
  const locks = new Redlock(clients, options);
  defer(() => locks.close({ timeoutMs: 0 }));
  const using: Application['using'] = (name, { ttlMs, waitMs }, work) =>
    locks.using(name, { ttlMs: Math.min(ttlMs, toMs('maxTtlMs', options.maxTtlMs ?? ttlMs)), waitMs }, work);
  return { get, using, locks };
}

function usingOf(redlock: DropIn, maxTtlMs: number | undefined): Application['using'] {
  return (name, { ttlMs: wantedMs, waitMs }, work) => {
    const ttlMs = Math.min(wantedMs, maxTtlMs ?? wantedMs);
    const retries = { retryCount: waitMs / RETRY_DELAY_MS, retryDelay: RETRY_DELAY_MS, retryJitter: 0 };
    return redlock.using(
      [name],
      ttlMs,
      { ...retries, automaticExtensionThreshold: ttlMs / 2 },
      (signal, context) =>
        work({
          // redlock 5 passes no context.
          token: context?.lock.token,
          original: context?.lock,
          get isHeld() {
            return !signal.aborted;
          },
        }),
    );
  };
}

interface Opening {
  readonly reconnectMs: number | undefined;
  readonly defer: Defer;
}

async function openIoredis(
  { api, deployment }: Setup,
  port: number,
  { reconnectMs, defer }: Opening,
): Promise<Client> {
  const { Cluster, Redis } = (api === 'ioredis 5' ? ioredis5 : ioredis6) as typeof ioredis6;
  const retry = reconnectMs !== undefined && { retryStrategy: () => reconnectMs };
  const address = { host: HOST, port };
  const sentinel = { sentinels: [address], name: MASTER_NAME, failoverDetector: true };
  // twemproxy closes the connection on HELLO, INFO and CLIENT.
  const proxied = deployment.includes('twemproxy') && {
    protocol: 2 as const,
    enableReadyCheck: false,
    disableClientInfo: true,
  };
  const client =
    deployment === 'Cluster'
      ? new Cluster([address], retry ? { clusterRetryStrategy: retry.retryStrategy } : {})
      : new Redis({ ...(deployment === 'Sentinel' ? sentinel : address), ...proxied, ...retry });
  client.on('error', () => {});
  defer(() => client.disconnect());
  return client;
}

async function openNodeRedis(
  { api, deployment }: Setup,
  port: number,
  { reconnectMs, defer }: Opening,
): Promise<Client> {
  const library = (api === 'node-redis 4.7' ? redis47 : redis6) as typeof redis6;
  const url = `redis://${HOST}:${port}`;
  const socket = reconnectMs === undefined ? {} : { reconnectStrategy: () => reconnectMs };
  const proxied = deployment.includes('twemproxy') && ({ RESP: 2, disableClientInfo: true } as const);
  const create = () => {
    if (deployment === 'Cluster')
      return library.createCluster({ rootNodes: [{ url }], defaults: { socket } });
    if (deployment !== 'Sentinel') return library.createClient({ url, socket, ...proxied });
    return library.createSentinel({ name: MASTER_NAME, sentinelRootNodes: [{ host: HOST, port }] });
  };
  const client = create() as unknown as ReturnType<typeof redis6.createClient>;
  client.on('error', () => {});
  defer(() => (client.destroy ?? client.disconnect).call(client));
  await client.connect();
  return client as Client;
}

/** Bun has no option for the delay before it reconnects. */
async function openBun(_: Setup, port: number, { defer }: Opening): Promise<Client> {
  const { Bun } = globalThis as unknown as {
    Bun: { RedisClient: new (url: string) => Client & { close(): void } };
  };
  const client = new Bun.RedisClient(`redis://${HOST}:${port}`);
  defer(() => client.close());
  return client;
}

async function openGlide(
  { deployment }: Setup,
  port: number,
  { reconnectMs, defer }: Opening,
): Promise<Client> {
  const { GlideClient, GlideClusterClient } = loadGlide();
  const client = await (deployment === 'Cluster' ? GlideClusterClient : GlideClient).createClient({
    addresses: [{ host: HOST, port }],
    ...(reconnectMs && { connectionBackoff: { numberOfRetries: 1, factor: reconnectMs, exponentBase: 1 } }),
    // The default of 250 ms fails healthy requests on a busy machine.
    requestTimeout: 5_000,
    advancedConfiguration: { connectionTimeout: 20_000 },
  });
  defer(() => client.close());
  return client;
}
