import { Redis } from 'ioredis';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { ManualWorld } from '../../../src/base/world.ts';
import { Engine } from '../../../src/index.ts';
import { oncePerProcess } from '../../../src/test-tools/intercept/base/realm.ts';
import { StallWatcher } from '../../../src/test-tools/testing/failure-note.ts';

// Set the state directly, because `joinRun` would print a note when this process exits.
const state = oncePerProcess('failure note', () => ({ isEnabled: false, guessedCores: new WeakSet() }));
const { isEnabled } = state;
beforeAll(() => void Object.assign(state, { isEnabled: true }));
afterAll(() => void Object.assign(state, { isEnabled }));

it.each([
  { when: 'a client of a guessed address is idle', isGuessed: true, isBusy: false, stalls: 1 },
  { when: 'commands keep arriving', isGuessed: true, isBusy: true, stalls: 0 },
  { when: 'nothing was guessed', isGuessed: false, isBusy: false, stalls: 0 },
])('reports $stalls stalls in 100 s if $when', async ({ isGuessed, isBusy, stalls }) => {
  const [engine, world, onStall] = [new Engine(), new ManualWorld(), vi.fn()];
  const redis = new Redis(engine.ioredis());
  onTestFinished(() => redis.disconnect());
  await redis.ping();
  if (isGuessed) state.guessedCores.add(engine.core);
  new StallWatcher(() => false, world, onStall).watch(engine.core);
  world.advance(29_000);
  expect(onStall).not.toHaveBeenCalled();
  for (let second = 29; second < 100; second++) {
    if (isBusy) await redis.ping();
    world.advance(1_000);
  }
  expect(onStall).toHaveBeenCalledTimes(stalls);
});

it('reports a stall 30 s after a refusal, although no client is connected', () => {
  const [world, onStall] = [new ManualWorld(), vi.fn()];
  new StallWatcher(() => false, world, onStall).watchRefusedClient();
  world.advance(29_000);
  expect(onStall).not.toHaveBeenCalled();
  world.advance(71_000);
  expect(onStall).toHaveBeenCalledOnce();
});
