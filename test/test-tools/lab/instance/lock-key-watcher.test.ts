import { describe, expect, it } from 'vitest';
import { Recorder } from '../../../../src/test-tools/lab/history/recorder.ts';
import {
  LockKeyWatcher,
  type LockKeyWatcherContext,
} from '../../../../src/test-tools/lab/instance/lock-key-watcher.ts';
import { createClocks, Machine } from '../../../../src/test-tools/lab/world/machine.ts';
import { SeededRandom } from '../../../../src/test-tools/lab/world/random.ts';
import { runTimeline } from '../../../../src/test-tools/lab/world/run-timeline.ts';
import { Timeline } from '../../../../src/test-tools/lab/world/timeline.ts';

/** Returns the events for these writes, until the keys have expired. `clients` names each writer, by default c1. */
async function historyOf(
  writes: readonly (readonly string[])[],
  readers: Pick<LockKeyWatcherContext, 'parseLockKey' | 'parseReaderMember'>,
  clients: readonly string[] = [],
): Promise<readonly unknown[]> {
  const chance = new SeededRandom(3);
  const timeline = new Timeline(chance.fork('ties'));
  const recorder = new Recorder(timeline, { recordsMessages: false });
  const clocks = createClocks({ wallUs: 0, monotonicUs: 0, driftPpm: 0 });
  const machine = new Machine(timeline, 'i1', { chance, clocks });
  const watch = new LockKeyWatcher(machine, { timeline, recorder, ...readers });
  for (const [index, argv] of writes.entries())
    watch.processWrites([{ argv }] as never, { client: clients[index] ?? 'c1', op: 1 }, 'key-released');
  await runTimeline(timeline, { untilUs: 40_000 });
  return recorder.buildHistory(undefined as never).events.map(({ kind, at }) => [kind, at]);
}

/**
 * Regression test from a run of a million acquisitions: when the first attempt's entry expired, the second attempt's
 * entry was treated as gone too.
 */
it("records a read lock's holder with two entries as expired only when the last entry expires", async () => {
  const writes = [
    ['ZADD', 'r1', '10', 'first'],
    ['ZADD', 'r1', '30', 'second'],
  ];
  const parseReaderMember = (resource: string, holder: string) => ({ resource, holder });
  expect(await historyOf(writes, { parseLockKey: () => undefined, parseReaderMember })).toEqual([
    ['key-granted', 0],
    ['key-granted', 0],
    ['key-expired', 30_000],
  ]);
});

it("records an owner's key as released when another client overwrites it", async () => {
  const writes = [
    ['SET', 'r1', 'first', 'PXAT', '9'],
    ['SET', 'r1', 'second', 'PXAT', '29'],
  ];
  const parseLockKey = (resource: string, holder: string) => ({ resource, holder });
  expect(await historyOf(writes, { parseLockKey }, ['c1', 'c2'])).toEqual([
    ['key-granted', 0],
    ['key-released', 0],
    ['key-granted', 0],
    ['key-expired', 30_000],
  ]);
});

it("doesn't take PERSIST for a renewal once the key's value is no longer a lock", async () => {
  const writes = [
    ['SET', 'r1', 'holder', 'PXAT', '9'],
    ['SET', 'r1', 'free', 'KEEPTTL'],
    ['PERSIST', 'r1'],
  ];
  const parseLockKey = (resource: string, holder: string) =>
    holder === 'free' ? undefined : { resource, holder };
  expect(await historyOf(writes, { parseLockKey })).toEqual([
    ['key-granted', 0],
    ['key-expired', 10_000],
  ]);
});

describe('an owner with two permits of one semaphore', () => {
  const older = ['SET', 'lock:permit:0:{api}', 'me|1', 'PXAT', '9'];
  const newer = ['SET', 'lock:permit:1:{api}', 'me|2', 'PXAT', '29'];
  const parseLockKey = (_: string, value: string) => ({ resource: 'api', holder: value.slice(0, 2) });

  it('is recorded as expired when the last permit expires', async () => {
    expect(await historyOf([older, newer], { parseLockKey })).toEqual([
      ['key-granted', 0],
      ['key-granted', 0],
      ['key-expired', 30_000],
    ]);
  });

  it('is still recorded as an owner after one permit is released', async () => {
    expect(await historyOf([older, newer, ['DEL', 'lock:permit:0:{api}']], { parseLockKey })).toEqual([
      ['key-granted', 0],
      ['key-granted', 0],
      ['key-expired', 30_000],
    ]);
  });
});
