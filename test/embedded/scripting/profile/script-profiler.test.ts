import { describe, expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { createProfilingRunner } from '../../../../src/embedded/engine/script/profiling-runner.ts';
import { ScriptProfiler } from '../../../../src/embedded/scripting/profile/script-profiler.ts';

const SAMPLES_PER_BATCH = 200;
const MAX_RUNS_PER_BATCH = 2_000;
const BATCH_COUNT = 9;

function profiled(): { engine: Engine; profiler: ScriptProfiler } {
  const engine = new Engine();
  const profiler = new ScriptProfiler();
  engine.core.scripts.factory = () => createProfilingRunner(engine.core, profiler);
  return { engine, profiler };
}

/**
 * Returns the share of a script's time that these places take, each written as `line command`. It is the median of
 * several batches, because one pause of the process can add a batch's worth of samples to any line.
 */
function measureShare(profiler: ScriptProfiler, names: readonly string[], run: () => void): number {
  const countSamples = () => {
    const counts = { chosen: 0, all: 0 };
    for (const { line, command = '', samples } of profiler.profile.scripts.flatMap(({ places }) => places)) {
      counts.all += samples;
      if (names.includes(`${line} ${command}`.trim())) counts.chosen += samples;
    }
    return counts;
  };
  const shares = Array.from({ length: BATCH_COUNT }, () => {
    const before = countSamples();
    let after = before;
    for (let runs = 0; after.all - before.all < SAMPLES_PER_BATCH && runs < MAX_RUNS_PER_BATCH; runs++) {
      run();
      after = countSamples();
    }
    return (after.chosen - before.chosen) / (after.all - before.all);
  });
  return shares.sort((a, b) => a - b)[BATCH_COUNT >> 1]!;
}

describe('the script profiler', () => {
  it.each([
    ['a loop', 'local n = 0\nfor i = 1, 2e5 do n = n + i % 7 end\nreturn n'],
    [
      'a loop after a function call',
      'local function short() return 1 end local n = 0\nshort() for i = 1, 2e5 do n = n + i % 7 end\nreturn n',
    ],
    ['a loop inside a function', 'local function f(n)\nfor i = 1, 2e5 do n = n + i % 7 end end\nreturn f(0)'],
  ])('attributes the time to the hot line: %s', (_title, source) => {
    const { engine, profiler } = profiled();
    expect(measureShare(profiler, ['2'], () => engine.eval(source))).toBeGreaterThan(0.8);
  });

  it('attributes time to commands separately from their lines, even if they fail', () => {
    const { engine, profiler } = profiled();
    engine.call('RPUSH', 'list', ...Array.from({ length: 20_000 }, (_, i) => `item ${i}`));
    // A long reply would add time to the line itself, especially if it triggers garbage collection.
    const source = `for i = 1, 20 do redis.pcall('LPOS', KEYS[1], 'none') end
redis.pcall('INCR', KEYS[1])
local t = redis.pcall('sort', KEYS[1], 'ALPHA', 'LIMIT', 0, 100)
return #t`;
    const share = measureShare(profiler, ['1 LPOS', '3 SORT'], () => engine.eval(source, ['list']));
    expect(share).toBeGreaterThan(0.5);
  });

  it('profiles functions and time-sliced scripts, and excludes idle time', async () => {
    const { engine, profiler } = profiled();
    engine.call('FUNCTION', 'LOAD', "#!lua name=l\nredis.register_function('f', function()\nreturn 1 end)");
    engine.call('FCALL', 'f', 0);
    await engine.evalAsync('local n = 0 for i = 1, 5e6 do n = n + i % 7 end return n');
    const { runs, ms } = profiler.profile;
    expect(runs).toBe(2);
    await new Promise((resolve) => setTimeout(resolve, 50));
    expect(profiler.profile.ms).toBe(ms);
  });
});
