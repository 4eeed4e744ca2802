/** The fences that compare tokens say when starting over can't help. */
import { describe, expect, it } from 'vitest';
import { type Lock, MemoryFence, redisFence } from '../../../../src/redlock.ts';
import { serviceFixture } from '../../../support/redlock/quorum.ts';

describe('redisFence', () => {
  it("recognises the token of an application with another prefix, and doesn't replace it", async () => {
    const { pod, node, trueClock } = serviceFixture();
    const fence = redisFence(node.engine);
    const lock = await pod({ prefix: 'shop:' }).acquire('a');
    trueClock.advance(1_000);
    const other = await pod({ prefix: 'blog:' }).acquire('a');
    await fence.enter(other);
    const error = {
      reason: 'foreign-token',
      highest: other.token,
      message: expect.stringContaining('delete the key fence:{a}'),
    };
    await expect(fence.enter(lock)).rejects.toMatchObject(error);
    await expect(fence.eval(lock, 'return 1', [])).rejects.toMatchObject(error);
    node.engine.call('DEL', 'fence:{a}');
    await fence.enter(lock);
  });

  it("doesn't take a later reader's token for a foreign one", async () => {
    const { pod, node } = serviceFixture();
    const fence = redisFence(node.engine);
    const reader = await pod().acquire('a', { shared: true, ttlMs: 60_000 });
    await fence.enter(await pod().acquire('a', { shared: true }));
    await expect(fence.enter(reader)).rejects.toMatchObject({ reason: 'stale' });
  });
});

it.each<[string, (setup: ReturnType<typeof serviceFixture>, lock: Lock) => unknown]>([
  ['MemoryFence', (_, lock) => new MemoryFence().enter(lock)],
  ['redisFence', ({ node }, lock) => redisFence(node.engine).enter(lock)],
])('%s refuses a permit, but not a mutex', async (_, enter) => {
  const setup = serviceFixture();
  await enter(setup, await setup.pod().acquire('a'));
  const permit = await setup.pod().acquire('b', { permits: 2 });
  await expect(async () => enter(setup, permit)).rejects.toThrow('Two permits can have the same token');
});
