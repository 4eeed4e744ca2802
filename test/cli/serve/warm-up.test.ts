import { afterEach, expect, it, vi } from 'vitest';
import { warmUp } from '../../../src/cli/serve/warm-up.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

it('warmUp runs a few sample Lua scripts in the background, one per timer tick, instead of blocking its caller', () => {
  vi.useFakeTimers();
  const run = vi.spyOn(Engine.prototype, 'eval');
  warmUp();
  expect(run).not.toHaveBeenCalled();
  vi.advanceTimersToNextTimer();
  expect(run).toHaveBeenCalledTimes(1);
  vi.runAllTimers();
  expect(run.mock.results.map(({ value }) => value)).toEqual([null, [99, 1, 2], expect.any(Array)]);
});

it("warmUp doesn't throw if a script fails, as it does when the heap is full", () => {
  vi.useFakeTimers();
  const run = vi.spyOn(Engine.prototype, 'eval').mockImplementation(() => {
    throw new Error('OOM');
  });
  warmUp();
  vi.runAllTimers();
  expect(run).toHaveBeenCalledTimes(3);
});
