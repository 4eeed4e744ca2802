/** Every client adapter on the embedded engine: called directly, over the in-process connection, and over TCP. */
import { Cluster, Redis } from 'ioredis';
import { Redis as Redis5 } from 'ioredis5';
import { createClient, createCluster, createSentinel } from 'redis';
import { describe, expect, it } from 'vitest';
import { type LockClient, toInstance } from '../../../src/client/lock/to-instance.ts';
import { createScript } from '../../../src/client/transport/script.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { Redlock } from '../../../src/redlock.ts';
import { type InstanceFixture, instanceContract } from '../../locks/contract/instance.ts';

function fixture(engine: Engine, client: LockClient, end: () => unknown = () => {}): InstanceFixture {
  const instance = toInstance(client, 'one');
  return {
    instance,
    forgetScripts: async () => engine.call('SCRIPT', 'FLUSH'),
    close: async () => {
      await instance.close?.();
      await end();
      await engine.close();
    },
  };
}

/** Returns a plain object with `eval` and `evalsha`, which hides the engine as a custom client would. */
function evalObject(engine: Engine) {
  const split = (count: number, args: readonly string[]) =>
    [args.slice(0, count), args.slice(count)] as const;
  return {
    evalsha: async (sha: string, count: number, ...args: string[]) =>
      engine.evalsha(sha, ...split(count, args)),
    eval: async (source: string, count: number, ...args: string[]) =>
      engine.eval(source, ...split(count, args)),
  };
}

instanceContract('an embedded engine', async () => {
  const engine = new Engine();
  return fixture(engine, engine);
});

for (const [name, Client] of [
  ['ioredis 5', Redis5 as unknown as typeof Redis],
  ['ioredis 6', Redis],
] as const) {
  instanceContract(`${name} without a socket`, async () => {
    const engine = new Engine();
    const client = new Client(engine.ioredis());
    return fixture(engine, client, () => client.disconnect());
  });

  instanceContract(`${name} with auto-pipelining`, async () => {
    const engine = new Engine();
    const client = new Client({ ...engine.ioredis(), enableAutoPipelining: true });
    return fixture(engine, client, () => client.disconnect());
  });

  instanceContract(
    `${name} with a keyPrefix`,
    async () => {
      const engine = new Engine();
      const client = new Client({ ...engine.ioredis(), keyPrefix: 'app:' });
      return fixture(engine, client, () => client.disconnect());
    },
    { keyPrefix: 'app:' },
  );

  instanceContract(`${name} over TCP`, async () => {
    const engine = new Engine();
    const server = await engine.listen({ port: 0 });
    const client = new Client(Number(server.address.split(':')[1]));
    return fixture(engine, client, () => client.disconnect());
  });
}

instanceContract('node-redis over TCP', async () => {
  const engine = new Engine();
  const server = await engine.listen({ port: 0 });
  const client = createClient({ url: `redis://${server.address}` });
  await client.connect();
  return fixture(engine, client, () => client.destroy());
});

instanceContract(
  'an object with eval and evalsha',
  async () => {
    const engine = new Engine();
    return fixture(engine, evalObject(engine));
  },
  { subscribes: false },
);

instanceContract(
  'a plain function',
  async () => {
    const engine = new Engine();
    return fixture(engine, ({ source }, keys, args) => engine.eval(source, keys, args));
  },
  { subscribes: false },
);

describe('adapting a client to an Instance', () => {
  it.each([[{}], [null], [undefined], [1], ['redis://localhost'], [{ eval: () => {} }]])(
    'throws for the unsupported client %o',
    (client) => {
      expect(() => toInstance(client as unknown as LockClient, 'instance-1')).toThrow(
        /^instance-1 is not a supported Redis client/,
      );
    },
  );

  it('names the instance after its address, so that a server listed twice is detected', () => {
    const lazy = { lazyConnect: true };
    expect(toInstance(new Redis(6401, 'redis-a', lazy), 'x').name).toBe('redis-a:6401');
    expect(toInstance(new Redis('/tmp/redis.sock', lazy), 'x').name).toBe('/tmp/redis.sock');
    expect(toInstance(createClient({ url: 'redis://redis-b' }), 'x').name).toBe('redis-b:6379');
    expect(toInstance(createClient({ socket: { host: 'redis-c', port: 7 } }), 'x').name).toBe('redis-c:7');
    const sentinels = [{ host: 'sentinel-a', port: 26379 }];
    expect(toInstance(new Redis({ ...lazy, sentinels, name: 'main' }), 'x').name).toBe('sentinel:main');
    expect(toInstance(new Redis({ ...lazy, ...new Engine().ioredis() }), 'x').name).toBe('x');
  });

  it("distinguishes Sentinel masters with the same name by their sentinels' addresses", () => {
    const masterAt = (port: number) =>
      new Redis({ lazyConnect: true, name: 'mymaster', sentinels: [{ host: 'a', port }, { host: 'b' }] });
    const names = (...clients: readonly Redis[]) => new Redlock(clients).instances;
    expect(names(masterAt(1), masterAt(2), new Redis(6401, 'c', { lazyConnect: true }))).toEqual([
      'sentinel:mymaster (a:1, b:26379)',
      'sentinel:mymaster (a:2, b:26379)',
      'c:6401',
    ]);
    expect(names(masterAt(1))).toEqual(['sentinel:mymaster']);
    expect(() => names(masterAt(1), masterAt(1))).toThrow('is listed twice');
  });

  it("names node-redis's Sentinel clients after their master, and tells groups with the same name apart", () => {
    const masterAt = (port: number) =>
      createSentinel({ name: 'main', sentinelRootNodes: [{ host: 'a', port }] });
    expect(new Redlock([masterAt(1)]).instances).toEqual(['sentinel:main']);
    expect(new Redlock([masterAt(1), masterAt(2)]).instances).toEqual([
      'sentinel:main (a:1)',
      'sentinel:main (a:2)',
    ]);
  });

  it.each<[string, () => LockClient]>([
    ['cluster:a:7000', () => new Cluster([{ host: 'a', port: 7000 }], { lazyConnect: true })],
    ['cluster:a:7000', () => new Cluster(['a:7000'], { lazyConnect: true })],
    ['cluster:localhost:7000', () => new Cluster([7000], { lazyConnect: true })],
    ['cluster:a:6379', () => createCluster({ rootNodes: [{ url: 'redis://user:secret@a' }] })],
    ['cluster:a:7000', () => createCluster({ rootNodes: [{ socket: { host: 'a', port: 7000 } }] })],
  ])('names a cluster %s, after its first node', (name, create) => {
    expect(toInstance(create(), 'x').name).toBe(name);
  });

  it('rejects a callback-only client, and says what to pass instead', () => {
    const legacy = createClient().legacy();
    expect(() => new Redlock([legacy as unknown as LockClient])).toThrow(
      "instance-1 is the callback API from node-redis's legacy(): pass the client itself",
    );
    const three = { internal_send_command: () => {}, evalsha: () => {}, eval: () => {} };
    expect(() => new Redlock([three as unknown as LockClient])).toThrow(
      'instance-1 is a node-redis 3 client: locks require node-redis 4 or later, or ioredis 5',
    );
  });

  it("rejects with a clear error if a client's evalsha doesn't return a promise", async () => {
    const client = { evalsha: () => undefined, eval: () => undefined } as unknown as LockClient;
    const locks = new Redlock([client], { waitMs: 0 });
    await expect(locks.acquire('a')).rejects.toThrow('evalsha() returned undefined');
  });

  it('returns an object that is already an Instance unchanged', () => {
    const instance = { name: 'mine', evaluate: () => [] };
    expect(toInstance(instance, 'x')).toBe(instance);
  });
});

it("applies ioredis's keyPrefix to a script's keys, but not to its arguments", async () => {
  const engine = new Engine();
  const client = new Redis({ ...engine.ioredis(), keyPrefix: 'app:' });
  const script = createScript('inspect', 'return {KEYS[1], KEYS[2], ARGV[1]}');
  const { signal } = new AbortController();
  expect(await toInstance(client, 'one').evaluate(script, ['a', 'b'], ['c'], signal)).toEqual([
    'app:a',
    'app:b',
    'c',
  ]);
  client.disconnect();
  await engine.close();
});
