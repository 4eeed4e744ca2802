/** How long each client keeps a command waiting while it is disconnected. None of these clients connects. */
import { Cluster, Redis, type RedisOptions } from 'ioredis';
import { Cluster as Cluster5, Redis as Redis5 } from 'ioredis5';
import { createClient, createClientPool, createCluster, createSentinel } from 'redis';
import * as redis47 from 'redis-4.7';
import * as redis5 from 'redis5';
import { expect, it } from 'vitest';
import { type LockClient, toInstance } from '../../src/client/lock/to-instance.ts';

const ioredis = (options: Omit<RedisOptions, 'replyMapping'> = {}) =>
  new Redis({ lazyConnect: true, ...options });
const ioredisCluster = (options = {}) => new Cluster([], { lazyConnect: true, ...options });
const SENTINEL = { name: 'main', sentinelRootNodes: [] };
const commandOptions = { timeout: 700 };

it.each<[string, () => unknown, number | undefined]>([
  ['ioredis with default options', ioredis, undefined],
  ['ioredis without an offline queue', () => ioredis({ enableOfflineQueue: false }), 0],
  ['ioredis with a command timeout', () => ioredis({ commandTimeout: 700 }), 700],
  ['ioredis with three retries', () => ioredis({ maxRetriesPerRequest: 3 }), undefined],
  ['ioredis with both options', () => ioredis({ maxRetriesPerRequest: 0, commandTimeout: 700 }), 700],
  ['an ioredis cluster with default options', ioredisCluster, undefined],
  ['an ioredis cluster without an offline queue', () => ioredisCluster({ enableOfflineQueue: false }), 0],
  ['an ioredis cluster with a timeout', () => ioredisCluster({ redisOptions: { commandTimeout: 700 } }), 700],
  ['ioredis 5 with default options', () => new Redis5({ lazyConnect: true }), undefined],
  [
    'ioredis 5 without an offline queue',
    () => new Redis5({ lazyConnect: true, enableOfflineQueue: false }),
    0,
  ],
  ['ioredis 5 with a command timeout', () => new Redis5({ lazyConnect: true, commandTimeout: 700 }), 700],
  [
    'an ioredis 5 cluster with a timeout',
    () => new Cluster5([], { lazyConnect: true, redisOptions: { commandTimeout: 700 } }),
    700,
  ],
  ['node-redis with default options', () => createClient(), undefined],
  ['node-redis without an offline queue', () => createClient({ disableOfflineQueue: true }), 0],
  ['node-redis with a command timeout', () => createClient({ commandOptions }), 700],
  [
    'node-redis with a timeout that equals the default',
    () => createClient({ commandOptions: { timeout: 5_000 } }),
    5_000,
  ],
  [
    'node-redis with the timeout turned off',
    () => createClient({ commandOptions: { timeout: 0 } }),
    undefined,
  ],
  ['node-redis through withCommandOptions', () => createClient().withCommandOptions(commandOptions), 700],
  ['node-redis 5 with a command timeout', () => redis5.createClient({ commandOptions }), 700],
  ['node-redis 4 with default options', () => redis47.createClient(), undefined],
  ['node-redis 4 without an offline queue', () => redis47.createClient({ disableOfflineQueue: true }), 0],
  ['a node-redis 4 cluster', () => redis47.createCluster({ rootNodes: [] }), undefined],
  ['a node-redis cluster with default options', () => createCluster({ rootNodes: [] }), undefined],
  ['a node-redis cluster with a timeout', () => createCluster({ rootNodes: [], commandOptions }), 700],
  [
    'a node-redis cluster without an offline queue',
    () => createCluster({ rootNodes: [], defaults: { disableOfflineQueue: true } }),
    0,
  ],
  ['a node-redis pool with default options', () => createClientPool(), undefined],
  ['a node-redis pool with a timeout', () => createClientPool({ commandOptions }), 700],
  ['a node-redis Sentinel client with default options', () => createSentinel(SENTINEL), undefined],
  ['a node-redis Sentinel client with a timeout', () => createSentinel({ ...SENTINEL, commandOptions }), 700],
])('maxQueueMs reports the limit of %s', (_, create, expectedMs) => {
  expect(toInstance(create() as LockClient, 'one').maxQueueMs?.()).toBe(expectedMs);
});
