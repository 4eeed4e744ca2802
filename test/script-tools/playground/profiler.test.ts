import { expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { createTimedRunner, LineProfiler } from '../../../src/script-tools/playground/worker/profiler.ts';

it('attributes to each line the time from its start to the start of the next line', () => {
  let nowMs = 0;
  // The clock advances 1 ms per read, so a line's time equals the number of times it runs.
  const clock = new LineProfiler(() => ++nowMs);
  const engine = new Engine();
  engine.core.scripts.factory = () => createTimedRunner(engine.core, clock);
  engine.eval("local n = 0\nfor i = 1, 7 do\n  n = n + redis.call('INCR', 'a')\nend\nreturn n");
  const shares = new Map(clock.timeShareByLine.map(({ line, share }) => [line, share]));
  const total = [...shares.values()].reduce((sum, share) => sum + share, 0);
  expect(total).toBeCloseTo(1);
  expect((shares.get(3) ?? 0) / (shares.get(1) ?? 1)).toBeCloseTo(7);
});
