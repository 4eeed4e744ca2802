/** When a lock fails because of a connection, its error names the connection's problem. */
import { EventEmitter, once } from 'node:events';
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { connectionWatchOf } from '../../src/client/connection-watch.ts';
import { Engine } from '../../src/embedded/engine/engine.ts';
import type { Server } from '../../src/embedded/network/server.ts';
import { type LockClient, Redlock } from '../../src/redlock.ts';
import { freePort } from '../support/redis/guarded-server.ts';

const HOST = '127.0.0.1';

interface Client {
  readonly client: LockClient & { on(event: string, listener: () => void): unknown };
  end(): unknown;
}

const CLIENTS: readonly (readonly [string, (port: number) => Client])[] = [
  [
    'ioredis',
    (port) => {
      const client = new Redis({ port, host: HOST, password: 'wrong' });
      return { client, end: () => client.disconnect() };
    },
  ],
  [
    'node-redis',
    (port) => {
      const client = createClient({ url: `redis://:wrong@${HOST}:${port}` });
      client.connect().catch(() => {});
      return { client, end: () => client.destroy() };
    },
  ],
];

describe.each(CLIENTS)('the error of a failed lock with %s', (_, open) => {
  let server: Server;

  beforeAll(async () => {
    server = await new Engine({ password: 'right' }).listen({ port: 0 });
  });
  afterAll(() => server.close());

  async function refusal(port: number): Promise<unknown> {
    const { client, end } = open(port);
    const failed = once(client as Redis, 'error').catch(() => {});
    client.on('error', () => {});
    const locks = new Redlock([client], { waitMs: 0 });
    await failed;
    const error = await locks.acquire('a').catch((reason: Error) => reason.message);
    await locks.close();
    await end();
    return error;
  }

  it('says that the connection was refused', async () => {
    expect(await refusal(await freePort())).toMatch(/ECONNREFUSED/);
  });

  it('says that the password is wrong', async () => {
    expect(await refusal(server.port)).toMatch(/WRONGPASS|NOAUTH/);
  });
});

describe('ConnectionWatch', () => {
  it('is shared per client, and keeps the last error until the client is ready', () => {
    const client = new EventEmitter().on('error', () => {});
    const watch = connectionWatchOf(client);
    expect(connectionWatchOf(client)).toBe(watch);
    expect(watch.lastError).toBeUndefined();
    // As for `localhost`, which has two addresses.
    client.emit('error', new AggregateError([new Error('connect ECONNREFUSED ::1:6379')]));
    expect(watch.lastError?.message).toBe('connect ECONNREFUSED ::1:6379');
    client.emit('error', 'text');
    expect(watch.lastError?.message).toBe('text');
    client.emit('ready');
    expect(watch.lastError).toBeUndefined();
  });

  it.each([
    [['ready'], 0],
    [['ready', 'close', 'reconnecting', 'close', 'ready'], 1],
    [['reconnecting', 'ready', 'reconnecting', 'ready'], 2],
    [['+node', 'refresh', '-node', '+node', 'refresh'], 1],
  ])('counts the events %j as %i reconnects', (events, expected) => {
    const client = new EventEmitter();
    let count = 0;
    const listener = () => count++;
    connectionWatchOf(client).reconnectListeners.add(listener);
    for (const event of events) client.emit(event);
    expect(count).toBe(expected);
  });
});

it('the views of a node-redis client share one set of listeners', async () => {
  const client = createClient();
  await new Redlock([client]).close();
  const count = client.listenerCount('ready');
  await new Redlock([client.withTypeMapping({})]).close();
  expect(client.listenerCount('ready')).toBe(count);
});

describe('a reconnect is announced', () => {
  function watchEmitter() {
    const client = new EventEmitter();
    const watch = connectionWatchOf(client);
    const listener = vi.fn();
    watch.reconnectListeners.add(listener);
    return { client, watch, listener };
  }

  it.each([
    [true, 1],
    [false, 0],
  ])("for a pool's new connection only if another is down: %s", async (isDown, count) => {
    const { watch, listener } = watchEmitter();
    const first = new EventEmitter();
    watch.watchReconnects(first);
    if (isDown) first.emit('reconnecting');
    for (const _ of [1, 2]) watch.watchReconnects(new EventEmitter());
    await Promise.resolve();
    expect(listener).toHaveBeenCalledTimes(count);
  });

  it.each([
    ['MASTER_CHANGE', 1],
    ['REPLICA_ADD', 0],
  ])("for a Sentinel client's %s only if it has a new master", (type, count) => {
    const { client, listener } = watchEmitter();
    client.emit('topology-change', { type });
    expect(listener).toHaveBeenCalledTimes(count);
  });
});
