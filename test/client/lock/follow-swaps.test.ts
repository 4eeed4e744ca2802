/** Locks on a wrapper that doesn't always use the same client. */
import { Redis } from 'ioredis';
import { expect, it, onTestFinished, vi } from 'vitest';
import { ManualWorld } from '../../../src/base/world.ts';
import { followSwaps } from '../../../src/client/lock/follow-swaps.ts';
import { Engine } from '../../../src/index.ts';
import { Redlock } from '../../../src/redlock.ts';
import { lazily, traceCalls } from '../wrapper.ts';

const MAX_REQUESTS = 100;

it('locks work on a wrapper that sends each script through the next of its clients', async () => {
  const engine = new Engine();
  onTestFinished(() => engine.close());
  const port = (await engine.listen()).port as number;
  const clients = [new Redis(port), new Redis(port)];
  onTestFinished(() => void clients.map((client) => client.disconnect()));
  await Promise.all(clients.map((client) => client.ping()));
  let requests = 0;
  const wrapper = traceCalls(
    // The limit ends a loop of checks, which would block the event loop.
    lazily(() => clients[Math.min(requests, MAX_REQUESTS) % clients.length]!),
    (name) => name.startsWith('eval') && requests++,
  );
  const locks = new Redlock([wrapper], { world: new ManualWorld() });
  onTestFinished(() => locks.close());
  for (let i = 0; i < 10; i++) expect(await locks.using('job', () => i)).toBe(i);
  expect(requests).toBeLessThan(MAX_REQUESTS / 2);
});

it('a new client always counts as a reconnect, and an earlier one once in five seconds', async () => {
  const [a, b, c] = [{}, {}, {}];
  let [client, nowMs] = [a, 0];
  const [onReconnect, adapt] = [vi.fn(), vi.fn(() => ({ name: 'one', evaluate: () => 1 }))];
  const instance = followSwaps(() => client, adapt);
  instance.onReconnect?.(onReconnect);
  instance.lastDisconnectAtMs?.({ monotonicMs: () => nowMs } as never);
  const counts = [];
  for ([client, nowMs] of [
    [b, 0],
    [a, 0],
    [b, 0],
    [c, 0],
    [a, 4_999],
    [b, 5_000],
  ] as const) {
    await instance.evaluate({ name: 'a', source: '', sha1: '' }, [], [], new AbortController().signal);
    counts.push(onReconnect.mock.calls.length);
  }
  expect([counts, adapt.mock.calls.length]).toEqual([[1, 2, 2, 3, 3, 4], 3]);
});
