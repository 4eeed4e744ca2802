/** Simulated Redis instances: which data survives a crash, and which key events are recorded in the history. */
import { describe, expect, it } from 'vitest';
import { Recorder } from '../../../../src/test-tools/lab/history/recorder.ts';
import type { DataLoss } from '../../../../src/test-tools/lab/instance/deployment.ts';
import { EnginePool } from '../../../../src/test-tools/lab/instance/engine-pool.ts';
import { Server } from '../../../../src/test-tools/lab/instance/server.ts';
import { createClocks, Machine } from '../../../../src/test-tools/lab/world/machine.ts';
import { SeededRandom } from '../../../../src/test-tools/lab/world/random.ts';
import { runTimeline } from '../../../../src/test-tools/lab/world/run-timeline.ts';
import { Timeline } from '../../../../src/test-tools/lab/world/timeline.ts';

const READER = { client: 'c2', op: 1 };

function setUp() {
  const chance = new SeededRandom(3);
  const timeline = new Timeline(chance.fork('ties'));
  const recorder = new Recorder(timeline, { recordsMessages: false });
  const clocks = createClocks({ wallUs: 1_000_000, monotonicUs: 0, driftPpm: 0 });
  const machine = new Machine(timeline, 'i1', { chance, clocks });
  const parseLockKey = (key: string, holder: string) => ({ resource: key, holder });
  const server = new Server(machine, {
    usesSocketClients: false,
    timeline,
    recorder,
    parseLockKey,
    plannedRecoveryCount: Number.POSITIVE_INFINITY,
    pool: new EnginePool(),
  });
  const set = (key: string, ...options: (string | number)[]) =>
    server.runOnMaster({ client: 'c1', op: 4 }, (engine) =>
      engine.call('SET', key, `value of ${key}`, ...options),
    );
  const wait = (ms: number) => runTimeline(timeline, { untilUs: timeline.nowUs + ms * 1000 });
  const history = () =>
    recorder.buildHistory(undefined as never).events.map(({ at, ...event }) => ({ at, ...event }));
  return { server, machine, set, wait, history };
}

describe('a simulated Redis instance', () => {
  it.each<[string, DataLoss, readonly string[]]>([
    ['all', 'nothing', ['old', 'young']],
    ['all keys except the most recently written', { lossWindowUs: 500_000 }, ['old']],
    ['nothing', 'all', []],
  ])('restarts after a crash with these keys remaining: %s', async (_, loss, keys) => {
    const { server, set, wait } = setUp();
    set('old');
    await wait(1_000);
    set('young');
    await wait(10);
    server.crash();
    expect(() => set('while down')).toThrow('ECONNREFUSED');
    server.restart(loss);
    expect(server.runOnMaster(READER, (engine) => (engine.call('KEYS', '*') as string[]).sort())).toEqual(
      keys,
    );
  });

  it('restores a key with its extended TTL after a crash', async () => {
    const { server, set, wait } = setUp();
    set('a', 'PX', 100);
    await wait(50);
    server.runOnMaster(READER, (engine) => engine.call('PEXPIRE', 'a', 1_000));
    await wait(200);
    server.crash();
    server.restart('nothing');
    expect(server.engine?.call('PTTL', 'a')).toBe(800);
  });

  it('gets a new run id after a crash', () => {
    const { server } = setUp();
    const before = server.engine?.core.identity.runId;
    server.crash();
    server.restart('nothing');
    expect(server.engine?.core.identity.runId).not.toBe(before);
  });

  it('records in the history when a key is set, with its owner and expiry time, and when it expires', async () => {
    const { set, wait, history } = setUp();
    set('a', 'PX', 100);
    await wait(500);
    expect(history()).toEqual([
      { at: 0, kind: 'key-granted', instance: 'i1', key: 'a', owner: 'c1/4', untilUs: 101_000 },
      { at: 101_000, kind: 'key-expired', instance: 'i1', key: 'a', owner: 'c1/4' },
    ]);
  });

  it('records the unchanged expiry time when a key is overwritten with KEEPTTL', async () => {
    const { server, set, history } = setUp();
    set('a', 'PX', 100);
    set('a', 'KEEPTTL');
    expect(server.engine?.call('PTTL', 'a')).toBe(100);
    expect(history()).toMatchObject([
      { kind: 'key-granted', untilUs: 101_000 },
      { kind: 'key-extended', untilUs: 101_000 },
    ]);
  });

  it('expires keys early when its wall clock jumps forward', async () => {
    const { machine, set, wait, history } = setUp();
    set('a', 'PX', 1_000);
    machine.stepWallClock(2_000_000);
    await wait(10);
    expect(history().map(({ at, kind }) => [at, kind])).toEqual([
      [0, 'key-granted'],
      [0, 'key-expired'],
    ]);
  });

  it('records evicted, released and lost keys as different events', async () => {
    const { server, set, history } = setUp();
    set('a');
    server.evictOldestLockKey();
    set('b');
    server.runOnMaster({ client: 'c1', op: 5 }, (engine) => engine.call('DEL', 'b'));
    set('c');
    server.flush();
    expect(history().filter(({ kind }) => kind !== 'key-granted')).toMatchObject([
      { kind: 'key-evicted', key: 'a' },
      { kind: 'key-released', key: 'b' },
      { kind: 'flush', memory: 'empty', lost: ['c'] },
    ]);
  });
});
