/** Locks refuse node-redis's multi-database clients. No client in this file connects. */
import {
  createClient,
  createClientPool,
  createCluster,
  createMultiDbClient,
  createMultiDbClientPool,
  createMultiDbCluster,
  createMultiDbSentinel,
  createSentinel,
} from 'redis';
import { describe, expect, it } from 'vitest';
import DropIn from '../../../src/node-redlock.ts';
import { type LockClient, Redlock, redisFence } from '../../../src/redlock.ts';
import { FORWARDING_WRAPPERS, forwardReads, lazily, type Wrap } from '../wrapper.ts';

const REFUSAL = /is a multi-database client.*Give the locks/;
const socket = { host: '127.0.0.1', port: 1 };
const cluster = { rootNodes: [{ socket }] };
const sentinel = { name: 'main', sentinelRootNodes: [socket] };
const createPlain = (): object => createMultiDbClient({ databases: [{ options: { socket } }] }).client;

const WRAPPERS: Readonly<Record<string, Wrap>> = {
  'no wrapper': (client) => client,
  'a proxy that only forwards reads': forwardReads,
  ...FORWARDING_WRAPPERS,
};

describe.each(Object.entries(WRAPPERS))('with %s', (_, wrap) => {
  it.each<[string, () => object]>([
    ['client', createPlain],
    ['view', () => (createPlain() as { withTypeMapping(mapping: object): object }).withTypeMapping({})],
    ['pool', () => createMultiDbClientPool({ databases: [{ options: { socket } }] }).client],
    ['cluster', () => createMultiDbCluster({ databases: [{ options: cluster }] }).client],
    ['Sentinel client', () => createMultiDbSentinel({ databases: [{ options: sentinel }] }).client],
  ])('a multi-database %s is refused', async (_, create) => {
    const client = wrap(create()) as LockClient;
    expect(() => new Redlock([client])).toThrow(REFUSAL);
    await expect(new DropIn([client as never]).acquire(['a'], 1_000)).rejects.toThrow(REFUSAL);
  });

  it.each<[string, () => object]>([
    ['client', () => createClient({ socket })],
    ['pool', () => createClientPool({ socket })],
    ['cluster', () => createCluster(cluster)],
    ['Sentinel client', () => createSentinel(sentinel)],
  ])('an ordinary %s is accepted', (_, create) => new Redlock([wrap(create()) as LockClient]).close());
});

it('an object that copies the methods of a multi-database client is refused', () => {
  const client = createPlain();
  const names = ['eval', 'evalSha', 'on', 'off'] as const;
  const copy = Object.fromEntries(names.map((name) => [name, Reflect.get(client, name).bind(client)]));
  expect(() => new Redlock([copy as never])).toThrow(REFUSAL);
});

it('lock calls fail once a wrapper has swapped its client for a multi-database client', async () => {
  let client: object = createClient({ socket });
  const locks = new Redlock([lazily(() => client) as LockClient]);
  client = createPlain();
  await expect(locks.acquire('a', { waitMs: 0 })).rejects.toThrow(REFUSAL);
});

it('a fence accepts a multi-database client, because its marks are stored with your data', () => {
  expect(() => redisFence(createPlain() as LockClient)).not.toThrow();
});
