/** Tests what the observer records when it isn't configured to time every command. */
import { expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { EngineConnection } from '../../../support/commands/differential.ts';

const LONG_SCRIPT = 'local n = 0 for i = 1, 20000000 do n = n + i % 7 end return n';

it('adds a slow script to the slow log, however it is called', async () => {
  const engine = new Engine();
  engine.eval(LONG_SCRIPT);
  await engine.evalAsync(LONG_SCRIPT);
  const connection = new EngineConnection(engine);
  await connection.callAndAwaitReply(['EVAL', LONG_SCRIPT, '0']);
  const entries = engine.call('SLOWLOG', 'GET') as readonly (readonly unknown[])[];
  expect(entries.map((entry) => entry[3])).toEqual([1, 2, 3].map(() => ['EVAL', LONG_SCRIPT, '0']));
  for (const [, , micros] of entries) expect(micros).toBeGreaterThanOrEqual(10_000);
});

it('does not log a fast script, and logs nothing when the slow log is disabled', () => {
  const engine = new Engine();
  // A slow machine can make any script slow, so repeat it until it has been measured as fast.
  for (let elapsedMs = Number.POSITIVE_INFINITY; elapsedMs >= 9;) {
    const startMs = performance.now();
    engine.call('SLOWLOG', 'RESET');
    engine.eval('return 1');
    elapsedMs = performance.now() - startMs;
  }
  expect(engine.call('SLOWLOG', 'LEN')).toBe(0);
  engine.call('CONFIG', 'SET', 'slowlog-log-slower-than', -1);
  engine.eval(LONG_SCRIPT);
  expect(engine.call('SLOWLOG', 'LEN')).toBe(0);
});

it('counts every call in LATENCY HISTOGRAM, although it times only a sample', () => {
  const engine = new Engine();
  for (let i = 0; i < 1000; i++) engine.call('GET', 'key');
  const { get } = engine.call('LATENCY', 'HISTOGRAM', 'get') as {
    get: { calls: number; histogram_usec: object };
  };
  expect(get.calls).toBe(1000);
  expect(Math.max(...Object.values(get.histogram_usec))).toBe(1000);
  expect(engine.call('INFO', 'commandstats')).toContain('cmdstat_get:calls=1000,');
});

it('LATENCY HISTOGRAM is empty after CONFIG RESETSTAT and with latency-tracking off', () => {
  const engine = new Engine();
  engine.call('GET', 'key');
  engine.call('CONFIG', 'RESETSTAT');
  expect(engine.call('LATENCY', 'HISTOGRAM', 'get')).toEqual({});
  engine.call('CONFIG', 'SET', 'latency-tracking', 'no');
  engine.call('GET', 'key');
  expect(engine.call('LATENCY', 'HISTOGRAM', 'get')).toEqual({});
});

it('records the latency of a blocking command once it is unblocked', () => {
  const engine = new Engine();
  const [waiting, other] = [new EngineConnection(engine), new EngineConnection(engine)];
  waiting.call(['BLPOP', 'jobs', '0']);
  expect(other.call(['INFO', 'latencystats'])).not.toContain('usec_blpop');
  other.call(['RPUSH', 'jobs', 'x']);
  expect(other.call(['INFO', 'latencystats'])).toContain('latency_percentiles_usec_blpop:p50=');
});
