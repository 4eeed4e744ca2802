import { expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { profileInput } from '../../../src/script-tools/playground/worker/profiler.ts';

const INPUT = { functionName: '', keys: 'jobs', args: '', data: '', server: '', nowMs: 0 };

it("estimates each line, plots the growth, and leaves the playground's data alone", () => {
  const engine = new Engine();
  engine.call('RPUSH', 'jobs', 'a', 'b');
  const script = "redis.call('LPOP', KEYS[1])\nreturn #redis.call('LRANGE', KEYS[1], 0, -1)";
  const { lines = [], growth } = profileInput(engine, { ...INPUT, script }) ?? {};
  expect(lines.map(({ line }) => line)).toEqual([1, 2]);
  expect(lines.reduce((sum, { share }) => sum + share, 0)).toBeCloseTo(1);
  expect(growth).toMatchObject({
    summary: 'Its work is linear in "jobs", mostly on line 2.',
    fix: expect.stringContaining('Read only what you need'),
  });
  expect((growth?.points.at(-1)?.ms ?? 0) / (growth?.points.at(-2)?.ms ?? 1)).toBeCloseTo(10, 1);
  expect(engine.call('LLEN', 'jobs')).toBe(2);
});

it('says that the growth of a failing call is unknown because it fails', () => {
  const script = "return redis.call('GET', KEYS[1]) + 1";
  expect(profileInput(new Engine(), { ...INPUT, script })?.growth?.summary).toBe(
    'Its growth is unknown. The call fails, so fix that error first.',
  );
});

it('profiles a function, and has no plot without a collection', () => {
  const script = "#!lua name=l\nredis.register_function('f', function()\nreturn 1 end)";
  expect(profileInput(new Engine(), { ...INPUT, script, functionName: 'f' })).toMatchObject({
    lines: [{ line: 3, share: 1 }],
    growth: undefined,
  });
});
