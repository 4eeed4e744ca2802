/**
 * The oldest and newest version of each supported range, with the kinds of clients that each has. When you add a range
 * to peerDependencies, add it here, and its versions to devDependencies.
 */

import * as ioredis6 from 'ioredis';
import ioredis50 from 'ioredis-5.0';
import * as ioredis60 from 'ioredis-6.0';
import * as ioredis5 from 'ioredis5';
import * as iovalkey from 'iovalkey';
import * as iovalkey02 from 'iovalkey-0.2';
import * as redis from 'redis';
import * as redis40 from 'redis-4.0';
import * as redis47 from 'redis-4.7';
import * as redis50 from 'redis-5.0';
import * as redis60 from 'redis-6.0';
import * as redis5 from 'redis5';
import type { LockClient } from '../../src/redlock.ts';
import { MASTER_NAME } from '../support/redis/redis-sentinel.ts';

/** A client, and a function that closes it. */
export interface OpenClient {
  readonly client: LockClient;
  readonly end: () => unknown;
}

export interface ClientRow {
  readonly title: string;
  readonly isCluster: boolean;
  readonly library: 'ioredis' | 'node-redis';
  /** A pool spreads commands over several connections, so they have no order. */
  readonly isPool?: true;
  /** Whether `open` takes the port of a sentinel. */
  readonly isSentinel?: true;
  open(port: number, extraOptions?: object): Promise<OpenClient>;
}

interface IoredisModule {
  readonly Redis: new (options: object) => object;
  readonly Cluster: new (nodes: readonly object[], options?: object) => object;
}

interface Disconnectable {
  disconnect(): unknown;
}

const LOOPBACK = '127.0.0.1';

function ioredisRows(
  version: string,
  { Redis, Cluster }: IoredisModule,
  options: object,
): readonly ClientRow[] {
  const opened = (client: object): OpenClient => ({
    client: client as LockClient,
    end: () => (client as Disconnectable).disconnect(),
  });
  return [
    {
      title: version,
      isCluster: false,
      library: 'ioredis',
      open: async (port, extra) => opened(new Redis({ ...options, ...extra, host: LOOPBACK, port })),
    },
    {
      title: `a Cluster of ${version}`,
      isCluster: true,
      library: 'ioredis',
      open: async (port, extra) => opened(new Cluster([{ host: LOOPBACK, port }], { ...options, ...extra })),
    },
    {
      title: `a Sentinel client of ${version}`,
      isCluster: false,
      isSentinel: true,
      library: 'ioredis',
      open: async (port, extra) =>
        opened(new Redis({ ...options, ...extra, name: MASTER_NAME, sentinels: [{ host: LOOPBACK, port }] })),
    },
  ];
}

interface NodeRedisClient {
  connect(): Promise<unknown>;
  on(event: 'error', listener: () => void): unknown;
  destroy?(): unknown;
  disconnect?(): unknown;
}

interface NodeRedisModule {
  createClient(options: object): object;
  createCluster(options: object): object;
  createClientPool?(options: object): object;
  createSentinel?(options: object): object;
}

function nodeRedisRows(version: string, module: NodeRedisModule, options: object): readonly ClientRow[] {
  const { createClient, createCluster, createClientPool, createSentinel } = module;
  const opened = async (made: object): Promise<OpenClient> => {
    const client = made as NodeRedisClient;
    client.on('error', () => {});
    await client.connect();
    const end = () => {
      // If a pool of 5.12 or 6.0 is destroyed with several commands in flight, it sets a timer that throws.
      if ('cleanupTimeout' in made && '_self' in made) {
        clearTimeout(made.cleanupTimeout as NodeJS.Timeout);
        Object.defineProperty(made._self, 'cleanupTimeout', { set: clearTimeout });
      }
      return (client.destroy ?? client.disconnect)?.call(client);
    };
    return { client: made as LockClient, end };
  };
  const urlOf = (port: number) => `redis://${LOOPBACK}:${port}`;
  const rows: ClientRow[] = [
    {
      title: version,
      isCluster: false,
      library: 'node-redis',
      open: (port, extra) => opened(createClient({ ...options, ...extra, url: urlOf(port) })),
    },
    {
      title: `a cluster of ${version}`,
      isCluster: true,
      library: 'node-redis',
      open: (port, extra) =>
        opened(createCluster({ ...options, ...extra, rootNodes: [{ url: urlOf(port) }] })),
    },
  ];
  if (createClientPool !== undefined)
    rows.push({
      title: `a pool of ${version}`,
      isPool: true,
      isCluster: false,
      library: 'node-redis',
      open: (port, extra) => opened(createClientPool({ ...options, ...extra, url: urlOf(port) })),
    });
  if (createSentinel !== undefined)
    rows.push({
      title: `a Sentinel client of ${version}`,
      isCluster: false,
      isSentinel: true,
      library: 'node-redis',
      open: (port, extra) =>
        opened(
          createSentinel({
            ...options,
            ...extra,
            name: MASTER_NAME,
            sentinelRootNodes: [{ host: LOOPBACK, port }],
          }),
        ),
    });
  return rows;
}

/** The newest versions are tested with a key prefix, and the oldest without one. */
const PREFIXED = { keyPrefix: 'app:' };

const ROWS: readonly ClientRow[] = [
  ...ioredisRows(
    'ioredis 5.0.0',
    { Redis: ioredis50, Cluster: ioredis50.Cluster } as unknown as IoredisModule,
    {},
  ),
  ...ioredisRows('the newest ioredis 5', ioredis5 as unknown as IoredisModule, PREFIXED),
  ...ioredisRows('ioredis 6.0.0', ioredis60 as unknown as IoredisModule, {}),
  ...ioredisRows('the newest ioredis 6', ioredis6 as unknown as IoredisModule, PREFIXED),
  ...ioredisRows('iovalkey 0.2.1', iovalkey02 as unknown as IoredisModule, {}),
  ...ioredisRows('the newest iovalkey 0.4', iovalkey as unknown as IoredisModule, PREFIXED),
  ...nodeRedisRows('node-redis 4.0.0', redis40 as unknown as NodeRedisModule, {}),
  ...nodeRedisRows('the newest node-redis 4', redis47 as unknown as NodeRedisModule, {}),
  ...nodeRedisRows('node-redis 5.0.0', redis50 as unknown as NodeRedisModule, {}),
  ...nodeRedisRows('the newest node-redis 5', redis5 as unknown as NodeRedisModule, {}),
  ...nodeRedisRows('node-redis 6.0.0', redis60 as unknown as NodeRedisModule, {}),
  ...nodeRedisRows('the newest node-redis 6', redis as unknown as NodeRedisModule, PREFIXED),
];

export const CLIENT_ROWS = ROWS.filter(({ isSentinel }) => !isSentinel);
export const SENTINEL_ROWS = ROWS.filter(({ isSentinel }) => isSentinel);

export const AUTO_PIPELINING_ROWS = CLIENT_ROWS.filter(({ library }) => library === 'ioredis').map(
  (row): ClientRow => ({
    ...row,
    title: `${row.title} with auto-pipelining`,
    open: (port, extra) => row.open(port, { ...extra, enableAutoPipelining: true }),
  }),
);

/** In legacy mode, the methods of a node-redis 4 client and of its transactions take callbacks. */
export const LEGACY_ROW = nodeRedisRows(
  'the newest node-redis 4 in legacy mode',
  redis47 as unknown as NodeRedisModule,
  { legacyMode: true },
)[0]!;
