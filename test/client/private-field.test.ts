/** The adapters use some private fields of their clients. If a version lacks one or has changed it, locks still work. */
import { Redis } from 'ioredis';
import ioredis50 from 'ioredis-5.0';
import { createClient } from 'redis';
import { expect, it, onTestFinished } from 'vitest';
import { Engine } from '../../src/embedded/engine/engine.ts';
import { type LockClient, Redlock } from '../../src/redlock.ts';

const ODD_VALUES = [undefined, null, 1, 'text', {}, [], () => {}];

async function listen(engine = new Engine()): Promise<number> {
  onTestFinished(() => engine.close());
  return (await engine.listen()).port as number;
}

/** Returns a view of the client in which a field has another value. The client's own methods still see the real one. */
function withField(client: object, name: string, read: (actual: never) => unknown): LockClient {
  return new Proxy(client, {
    get: (target, key) => {
      const value: unknown = Reflect.get(target, key);
      if (key === name) return read(value as never);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  }) as LockClient;
}

async function expectLocksToWork(client: LockClient): Promise<void> {
  const locks = new Redlock([client]);
  expect(await locks.using('job', () => 'ran')).toBe('ran');
  await locks.close();
}

it.each<[string, (queue: { length: number }) => unknown]>([
  ['an array', ({ length }) => new Array(length).fill({})],
  ['a queue of other items', ({ length }) => ({ length, peekBack: () => 'x', shift: () => 'x', push() {} })],
  ['null', () => null],
])('locks work while ioredis is connecting, if its offline queue is %s', async (_, read) => {
  const client = new Redis(await listen(), { lazyConnect: true, showFriendlyErrorStack: true });
  onTestFinished(() => client.disconnect());
  await expectLocksToWork(withField(client, 'offlineQueue', read));
});

it.each(['_self', '_commandOptions', '_options'])(
  "locks work whatever node-redis's %s contains",
  async (name) => {
    const port = await listen();
    for (const value of ODD_VALUES) {
      const client = await createClient({ socket: { port } }).connect();
      onTestFinished(() => client.destroy());
      await expectLocksToWork(withField(client, name, () => value));
    }
  },
);

it('waitForDisk sends its own commands intact through the auto-pipelining of ioredis 5.0.0', async () => {
  const engine = new Engine();
  const client = new ioredis50(await listen(engine), { enableAutoPipelining: true });
  onTestFinished(() => client.disconnect());
  // This server has no AOF, so its reply to WAITAOF shows that the command has arrived.
  await expect(new Redlock([client], { waitForDisk: true }).tryAcquire('job')).rejects.toThrow(
    'WAITAOF cannot be used when numlocal is set but appendonly is disabled',
  );
});
