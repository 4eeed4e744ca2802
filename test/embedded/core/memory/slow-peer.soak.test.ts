/** Tests that a replica, subscriber or monitor that stops reading loses its connection, and the server no data. */
import { connect, type Socket } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ManualWorld } from '../../../../src/base/world.ts';
import { oracleAvailable, RawConnection } from '../../../support/redis/oracle.ts';
import { fieldsOf } from '../../../support/replication/engines.ts';
import { startEngine, startRedis } from '../../../support/replication/servers.ts';
import { until } from '../../../support/until.ts';

const MIB = 2 ** 20;
const LIMIT_BYTES = 8 * MIB;
const VALUE = 'v'.repeat(100_000);
const KEY_COUNT = 10;
/** Enough to fill the kernel's buffers and the output limit many times over. */
const MAX_ROUNDS = 1000;
const POLICIES_OF_7_0 = [
  ...['noeviction', 'volatile-ttl'],
  ...['lru', 'lfu', 'random'].flatMap((order) => [`allkeys-${order}`, `volatile-${order}`]),
];
const PEERS = {
  replica: { request: 'PSYNC ? -1', flag: 'S' },
  subscriber: { request: 'SUBSCRIBE news', flag: 'P' },
  monitor: { request: 'MONITOR', flag: 'O' },
};
type PeerKind = keyof typeof PEERS;

async function openClient(port: number): Promise<RawConnection> {
  const client = await RawConnection.connect(port);
  onTestFinished(() => client.close());
  return client;
}

function openPeer(port: number, request: string): Socket {
  const socket = connect(port, '127.0.0.1').on('error', () => {});
  onTestFinished(() => void socket.destroy());
  socket.write(`${request}\r\n`);
  return socket;
}

async function attachStalledPeer(client: RawConnection, port: number, kind: PeerKind): Promise<Socket> {
  const socket = openPeer(port, PEERS[kind].request).resume();
  await until(`the ${kind}`, async () =>
    kind === 'replica'
      ? (await client.call('INFO', 'replication')).includes('state=online')
      : (await client.call('CLIENT', 'LIST')).includes(`flags=${PEERS[kind].flag}`),
  );
  return socket.pause();
}

async function listOutputBytes(client: RawConnection): Promise<number[]> {
  const list = await client.call('CLIENT', 'LIST');
  return [...list.matchAll(/flags=[SPO].* omem=(\d+)/g)].map(([, bytes]) => Number(bytes));
}

/** Overwrites one key and publishes messages, until the stalled peers have been disconnected. */
async function stallPeers(port: number, policy: string, kinds: readonly PeerKind[], tick = () => {}) {
  const client = await openClient(port);
  const limits = ['normal', 'replica', 'pubsub'].map((name) => `${name} ${LIMIT_BYTES} 0 0`).join(' ');
  const settings = ['maxmemory', '5mb', 'maxmemory-policy', policy, 'client-output-buffer-limit', limits];
  expect(await client.call('CONFIG', 'SET', ...settings)).toBe('+OK\r\n');
  for (const kind of kinds) await attachStalledPeer(client, port, kind);
  for (let i = 0; i < KEY_COUNT; i++) await client.call('SET', `page:${i}`, VALUE, 'EX', '9999');
  let refused = 0;
  let peakBytes = 0;
  let held = await listOutputBytes(client);
  for (let round = 0; round < MAX_ROUNDS && held.length > 0; round++) {
    if ((await client.call('SET', 'page:0', VALUE, 'KEEPTTL')) !== '+OK\r\n') refused++;
    if (kinds.includes('subscriber')) await client.call('PUBLISH', 'news', VALUE);
    tick();
    held = await listOutputBytes(client);
    peakBytes = Math.max(peakBytes, ...held);
  }
  const evicted = Number(fieldsOf(await client.call('INFO', 'stats')).evicted_keys);
  expect(peakBytes).toBeLessThanOrEqual(LIMIT_BYTES);
  const keys = await client.call('DBSIZE');
  return { connected: held.length, heldMoreThanMaxmemory: peakBytes > 5 * MIB, evicted, refused, keys };
}

const UNHARMED = {
  connected: 0,
  heldMoreThanMaxmemory: true,
  evicted: 0,
  refused: 0,
  keys: `:${KEY_COUNT}\r\n`,
};

describe('a peer that stops reading', () => {
  it.each([...POLICIES_OF_7_0, 'allkeys-lrm', 'volatile-lrm'])(
    'costs no key or write under %s',
    async (policy) => {
      const world = new ManualWorld();
      const { port } = await startEngine({ world, compat: {} });
      const kinds = ['replica', 'subscriber', 'monitor'] as const;
      expect(await stallPeers(port, policy, kinds, () => world.advance(100))).toEqual(UNHARMED);
    },
  );

  it.runIf(oracleAvailable).each(POLICIES_OF_7_0)(
    'costs redis-server none under %s either, if it is a replica',
    async (policy) => {
      const { port } = await startRedis();
      expect(await stallPeers(port, policy, ['replica'])).toEqual(UNHARMED);
    },
  );

  it.runIf(oracleAvailable).each(['subscriber', 'monitor'] as const)(
    'makes redis-server evict keys if it is a %s, which is a documented difference',
    async (kind) => {
      const { port } = await startRedis();
      expect((await stallPeers(port, 'allkeys-lru', [kind])).evicted).toBeGreaterThan(0);
    },
  );

  it.each([
    ['subscriber', 'UNSUBSCRIBE'],
    ['monitor', 'RESET'],
  ] as const)('costs no key if it is a %s that then sends %s', async (kind, request) => {
    const world = new ManualWorld();
    const { engine, port } = await startEngine({ world });
    const client = await openClient(port);
    engine.call('CONFIG', 'SET', 'maxmemory', '2mb', 'maxmemory-policy', 'allkeys-lru');
    engine.call('SET', 'page', VALUE);
    const socket = await attachStalledPeer(client, port, kind);
    while (((await listOutputBytes(client))[0] ?? 0) < 4 * MIB) engine.call('PUBLISH', 'news', VALUE);
    socket.write(`${request}\r\n`);
    await until(request, async () => (await listOutputBytes(client)).length === 0);
    world.advance(1000);
    expect(engine.call('DBSIZE')).toBe(1);

    // Replies to its own requests count, as they do for other clients.
    socket.write('GET page\r\n'.repeat(40));
    await until('an eviction', () => {
      world.advance(100);
      return engine.call('DBSIZE') === 0;
    });
  });

  it('is disconnected if it is a monitor, although normal clients have no output limit', async () => {
    const { engine, port } = await startEngine();
    const client = await openClient(port);
    await attachStalledPeer(client, port, 'monitor');
    const value = 'v'.repeat(8 * MIB);
    for (let i = 0; i < 40 && (await listOutputBytes(client)).length > 0; i++) engine.call('SET', 'k', value);
    expect(await listOutputBytes(client)).toEqual([]);
  });

  it('shows in INFO as memory that does not count towards maxmemory', async () => {
    const { engine, port } = await startEngine();
    const client = await openClient(port);
    await attachStalledPeer(client, port, 'replica');
    for (let i = 0; i < 200; i++) engine.call('SET', 'k', VALUE);
    const info = fieldsOf(String(engine.call('INFO', 'memory')));
    expect(Number(info.mem_not_counted_for_evict)).toBeGreaterThan(5 * MIB);
    expect(Number(info.mem_clients_slaves)).toBeGreaterThan(5 * MIB);
    expect(Number(info.mem_clients_normal)).toBeLessThan(MIB);
  });

  it('stays connected while it catches up from below its limit', async () => {
    const { engine, port } = await startEngine({
      config: { 'client-output-buffer-limit': 'pubsub 32mb 0 0' },
    });
    const client = await openClient(port);
    const socket = await attachStalledPeer(client, port, 'subscriber');
    const publish = async () => {
      expect(engine.call('PUBLISH', 'news', VALUE)).toBe(1);
      await setImmediate();
    };
    while (((await listOutputBytes(client))[0] ?? 0) < 24 * MIB) await publish();
    for (let round = 0; round < 300; round++) {
      for (let unread = VALUE.length + 1000; unread > 0; await setImmediate())
        unread -= (socket.read(Math.min(unread, socket.readableLength)) as Buffer | null)?.length ?? 0;
      await publish();
    }
  });

  it('gets all its messages in order when it reads again', async () => {
    const { engine, port } = await startEngine();
    const client = await openClient(port);
    const socket = await attachStalledPeer(client, port, 'subscriber');
    const sent: string[] = [];
    const publish = async (message: string) => {
      sent.push(`${message.length}\r\n${message}\r\n`);
      engine.call('PUBLISH', 'news', message);
      await setImmediate();
    };
    while (((await listOutputBytes(client))[0] ?? 0) < MIB) await publish(VALUE);
    for (let i = 0; i < 3000; i++) await publish(i % 1000 === 500 ? VALUE : `message ${i}`);
    let received = '';
    socket.on('data', (chunk: Buffer) => (received += chunk.toString('latin1'))).resume();
    await until('the last message', () => received.endsWith('message 2999\r\n'));
    expect(received.split('*3\r\n$7\r\nmessage\r\n$4\r\nnews\r\n$').slice(1)).toEqual(sent);
  });
});

it.each(['disconnects', 'reads its replies'])(
  'writes succeed as soon as the client that has filled the memory %s',
  async (action) => {
    const world = new ManualWorld();
    const { engine, port } = await startEngine({ world, config: { maxmemory: '5mb' } });
    engine.call('SET', 'page', VALUE);
    const socket = openPeer(port, Array(300).fill('GET page').join('\r\n')).pause();
    const list = () => String(engine.call('CLIENT', 'LIST'));
    await until('the replies to pile up', () => / omem=\d{8}/.test(list()));
    world.advance(100);
    expect(() => engine.call('SET', 'k', 'v')).toThrow('OOM');
    if (action === 'disconnects') socket.destroy();
    else socket.resume();
    await until('the replies to be gone', () => !/ omem=[1-9]/.test(list()));
    expect(engine.call('SET', 'k', 'v')).toBe('OK');
  },
);

it.each(['redis-7.0', 'redis-8.8'] as const)(
  'a full cache reports no more than maxmemory as %s',
  async (compat) => {
    const world = new ManualWorld();
    const { engine, port } = await startEngine({
      world,
      compat,
      config: { maxmemory: 200_000, 'maxmemory-policy': 'allkeys-lru' },
    });
    const client = await openClient(port);
    await client.call('PING');
    world.advance(100);
    for (let i = 0; i < 5000; i++) engine.call('SET', `key:${i}`, 'x');
    expect(Number(fieldsOf(await client.call('INFO', 'memory')).used_memory)).toBeLessThan(201_000);
  },
);

describe('a replica that stops reading its snapshot', () => {
  async function stallDuringFullSync(config: Record<string, string> = {}) {
    const world = new ManualWorld();
    const { engine, port } = await startEngine({ world, config: { rdbcompression: 'no', ...config } });
    for (let i = 0; i < 300; i++) engine.call('SET', `page:${i}`, VALUE);
    openPeer(port, 'REPLCONF capa eof\r\nPSYNC ? -1').pause();
    await until('the socket to fill', () =>
      / flags=S.* omem=[1-9]/.test(String(engine.call('CLIENT', 'LIST'))),
    );
    const info = () => fieldsOf(String(engine.call('INFO')));
    return { world, engine, info };
  }

  it('is disconnected after repl-timeout, so that the master can save again', async () => {
    const { world, info } = await stallDuringFullSync();
    world.advance(59_000);
    expect(info()).toMatchObject({ connected_slaves: '1', rdb_bgsave_in_progress: '1' });
    await until('the transfer to end', () => {
      world.advance(10_000);
      return info().rdb_bgsave_in_progress === '0';
    });
    expect(info().connected_slaves).toBe('0');
  });

  it.each(['2mb 0 0', '0 2mb 1'])('is disconnected when the writes exceed the limit %s', async (limit) => {
    const { world, engine, info } = await stallDuringFullSync({
      'client-output-buffer-limit': `replica ${limit}`,
    });
    for (let i = 0; i < 40; i++) {
      engine.call('SET', 'page:0', VALUE);
      world.advance(100);
    }
    expect(info().connected_slaves).toBe('0');
    expect(engine.call('DBSIZE')).toBe(300);
  });
});
