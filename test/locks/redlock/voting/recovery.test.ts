/** How a new quorum is initialised, and how an instance that has lost its data rejoins it. */
import { describe, expect, it, vi } from 'vitest';
import { Lock } from '../../../../src/locks/redlock/api/lock.ts';
import { quorumOf } from '../../../../src/locks/redlock/core/quorum.ts';
import { planRecovery, type RecordState } from '../../../../src/locks/redlock/core/recovery-plan.ts';
import type { LockUnavailable } from '../../../../src/locks/redlock/error.ts';
import {
  advanceTime,
  advanceUntilSettled,
  DriftingWorld,
  type Node,
  quorumFixture,
} from '../../../support/redlock/quorum.ts';
import { expectWarning } from '../../../support/warnings.ts';

const voting = (high: number, bootstrapMarkers: readonly string[] = []): RecordState => ({
  kind: 'voting',
  high,
  bootstrapMarkers,
});
const withoutRecord = (nowMs = 1_000, marker = 'm'): RecordState => ({ kind: 'amnesiac', nowMs, marker });
const graceEnded = (untilMs: number, high = 0): RecordState => ({
  kind: 'unrecovered',
  untilMs,
  high,
});
const QUARANTINED: RecordState = { kind: 'quarantined', remainingMs: 1, high: 3 };
const SILENT: RecordState = { kind: 'silent' };

/** Returns the recovery steps for these instance states, one line for each. */
function plan(
  states: readonly RecordState[],
  { knownEnded = true, earlier = states } = {},
): readonly string[] {
  const steps = planRecovery(states, {
    quorum: quorumOf(states.length),
    earlier,
    quarantineMs: 500,
    graceEndedAtMs: (instance) => {
      const state = states[instance];
      return knownEnded && state?.kind === 'unrecovered' ? state.untilMs : undefined;
    },
  });
  return steps.map((step) => Object.values(step).join(' '));
}

describe('planRecovery, which decides how restarted instances rejoin the quorum and with which fencing counter', () => {
  it.each<[string, readonly RecordState[], readonly string[]]>([
    ['does nothing if all instances are healthy', [voting(1), voting(2), voting(3)], []],
    [
      'initialises all instances with the latest of their clocks if none has a record',
      [withoutRecord(1_001), withoutRecord(1_500), withoutRecord(999)],
      ['0 bootstrap 1500 m,m,m', '1 bootstrap 1500 m,m,m', '2 bootstrap 1500 m,m,m'],
    ],
    ["initialises no instance while one doesn't reply", [withoutRecord(), withoutRecord(), SILENT], []],
    [
      'quarantines an empty instance if the others have records',
      [voting(5), withoutRecord(), voting(6)],
      ['1 quarantine 500'],
    ],
    [
      'quarantines empty instances if another is already quarantined',
      [QUARANTINED, withoutRecord(), withoutRecord()],
      ['1 quarantine 500', '2 quarantine 500'],
    ],
    [
      'after its grace period, an instance takes the highest counter of enough others',
      [voting(50), graceEnded(9), voting(60)],
      ['1 recover 60 9'],
    ],
    [
      'uses the token clock if it is higher than the other counters',
      [voting(5), graceEnded(9), voting(6)],
      ['1 recover 9 9'],
    ],
    [
      'recovers an instance with a quorum of replies although another is down',
      [voting(50), graceEnded(9), SILENT],
      ['1 recover 50 9'],
    ],
    [
      'recovers an instance although another is still quarantined',
      [voting(50), graceEnded(9), QUARANTINED],
      ['1 recover 50 9'],
    ],
    ['recovers no instance if fewer than a quorum can be read', [QUARANTINED, graceEnded(9), SILENT], []],
    [
      'instances that restarted together take the highest counter of all',
      [voting(50), graceEnded(9, 80), graceEnded(7)],
      ['1 recover 80 9', '2 recover 80 7'],
    ],
    ['a single instance keeps its own counter', [graceEnded(9, 40)], ['0 recover 40 9']],
    [
      'recovers one of five instances if three others are healthy',
      [voting(1), voting(2), voting(9), graceEnded(4), SILENT],
      ['3 recover 9 4'],
    ],
    [
      'recovers none of five instances if only one other is healthy',
      [voting(1), SILENT, SILENT, graceEnded(4), SILENT],
      [],
    ],
  ])('%s', (_, states, steps) => {
    expect(plan(states)).toEqual(steps);
  });

  it.each<[string, readonly RecordState[]]>([
    ['had a record in the previous read', [voting(1), withoutRecord(), withoutRecord()]],
    ["didn't reply to the previous read", [SILENT, withoutRecord(), withoutRecord()]],
    [
      'has lost its data between the two reads',
      [withoutRecord(1_000, 'n'), withoutRecord(), withoutRecord()],
    ],
    ["hasn't been read before", []],
  ])("doesn't initialise empty instances as a new quorum if one of them %s", (_, earlier) => {
    expect(plan([withoutRecord(), withoutRecord(), withoutRecord()], { earlier })).toEqual([]);
  });

  it("initialises an empty instance that was left out of the quorum's first setup, with the quorum's fencing counter", () => {
    const states = [voting(7, ['a', 'b', 'c']), withoutRecord(1_000, 'x'), withoutRecord(1_000, 'c')];
    expect(plan(states)).toEqual(['1 quarantine 500', '2 bootstrap 7 a,b,c']);
  });

  it("doesn't restore a fencing counter from counters that may have been read before the grace period ended", () => {
    expect(plan([voting(5), graceEnded(9), voting(6)], { knownEnded: false })).toEqual([]);
  });
});

describe('a new quorum', () => {
  it('is initialised automatically by the first lock, and only once', async () => {
    const { nodes, client } = quorumFixture(5);
    const lock = await client().acquire('a');
    expect(lock.token).toBeGreaterThan(1_700_000_000_000);
    await client().acquire('b');
    expect(nodes[0]?.receivedScriptNames.filter((name) => name === 'admit')).toHaveLength(1);
  });

  it('grants all locks when several clients initialise it at the same time', async () => {
    const { trueClock, client } = quorumFixture(3);
    const calls = Array.from({ length: 8 }, (_, i) => client().acquire(`r${i % 2}`, { ttlMs: 100 }));
    const { value } = await advanceUntilSettled(trueClock, Promise.all(calls));
    expect(value).toHaveLength(8);
  });

  it("doesn't let a delayed request initialise an instance again that has since lost its data", async () => {
    expectWarning('TIDELOCK_NEW_SERVER');
    const { nodes, trueClock, client } = quorumFixture(3);
    const [first, , third] = nodes as [Node, Node, Node];
    // Two clients initialise the quorum together. The request of one of them to the third instance is delayed for long.
    let recoveries = 0;
    third.linkBehaviour = (script) =>
      script === 'admit' && recoveries++ === 0 ? { requestDelayMs: 300 } : {};
    const both = [client(SHORT).acquire('x'), client(SHORT).acquire('y')];
    await advanceTime(trueClock, 100, 10);
    await Promise.race(both);
    first.linkBehaviour = () => ({ fault: 'refused' });
    const held = await client(SHORT).acquire('a', { ttlMs: 2_000 });
    expect(held.verdicts.slice(1).map(({ kind }) => kind)).toEqual(['granted', 'granted']);
    third.restartEmpty();
    await advanceTime(trueClock, 300, 10);
    expect(recoveries).toBeGreaterThanOrEqual(2);
    expect(third.engine.call('HGET', 'lock:record', 'begun')).toBeNull();
    first.linkBehaviour = () => ({});
    const other = await advanceUntilSettled(trueClock, client(SHORT).acquire('a', { waitMs: 500 }), 10);
    expect([other.value instanceof Lock, held.isHeld]).toEqual([false, true]);
  });

  it("is still initialised if the reply to one instance's second inspect.lua call is lost", async () => {
    const { nodes, trueClock, client } = quorumFixture(3);
    const [first, , third] = nodes as [Node, Node, Node];
    let readings = 0;
    third.linkBehaviour = (script) =>
      script === 'inspect' && ++readings === 2 ? { fault: 'answer-lost' } : {};
    const { value } = await advanceUntilSettled(trueClock, client().acquire('a'), 10);
    expect(value).toBeInstanceOf(Lock);
    expect(first.receivedScriptNames.filter((script) => script === 'inspect')).toHaveLength(3);
  });

  it("is fully initialised by another client if the first one didn't reach every instance", async () => {
    const { nodes, trueClock, client } = quorumFixture(3);
    const third = nodes[2]!;
    third.linkBehaviour = (script) => (script === 'admit' ? { fault: 'request-lost' } : {});
    await advanceUntilSettled(trueClock, client().acquire('a'), 10);
    third.linkBehaviour = () => ({});
    await advanceTime(trueClock, 10_000, 100);
    await advanceUntilSettled(trueClock, client().acquire('b'), 10);
    await advanceTime(trueClock, 1_000, 10);
    const lock = await client({ spareAfterMs: 0 }).acquire('c');
    await advanceTime(trueClock, 10);
    expect(lock.verdicts.map(({ kind }) => kind)).toEqual(['granted', 'granted', 'granted']);
  });

  it("isn't initialised while an instance is unreachable, and reports that instance as down", async () => {
    const { nodes, trueClock, client } = quorumFixture(3);
    nodes.slice(2).forEach((node) => {
      node.linkBehaviour = () => ({ fault: 'refused' });
    });
    const { value } = await advanceUntilSettled(trueClock, client().acquire('a', { waitMs: 100 }));
    expect((value as LockUnavailable).verdicts.map(({ kind }) => kind)).toEqual([
      'amnesiac',
      'amnesiac',
      'down',
    ]);
    const trusting = await advanceUntilSettled(
      trueClock,
      client({ restart: 'nothing' }).acquire('a', { waitMs: 100 }),
    );
    expect(trusting.value).toBeInstanceOf(Lock);
  });
});

/** A small `maxTtlMs`, so that a quarantine is over quickly. */
const SHORT = { maxTtlMs: 2_000, ttlMs: 1_000, waitMs: 500 } as const;

describe('an instance that has lost its data', () => {
  it('is quarantined, and then rejoins with counters above every earlier token', async () => {
    const { nodes, trueClock, client } = quorumFixture(3);
    const locks = client(SHORT);
    const held = await locks.acquire('a', { ttlMs: 2_000 });
    await advanceTime(trueClock, 100, 10);
    const [, , third] = nodes;
    third?.restartEmpty();
    const seen = new Set<string>();
    let token = held.token;
    for (let i = 0; i < 80; i++) {
      await advanceTime(trueClock, 100, 50);
      const lock = await locks.acquire('b');
      expect(lock.token).toBeGreaterThan(token);
      token = lock.token;
      await advanceTime(trueClock, 0);
      seen.add(lock.verdicts[2]?.kind ?? '');
      await lock.release();
    }
    expect([...seen]).toEqual(['quarantined', 'unrecovered', 'granted']);
    expect(Number(third?.engine.call('HGET', 'lock:record', 'high'))).toBeGreaterThanOrEqual(token);
  });

  it("doesn't count towards a quorum, so a second client can't acquire a held lock", async () => {
    const { nodes, trueClock, client } = quorumFixture(3);
    const locks = client(SHORT);
    await (await locks.acquire('begin')).release();
    const [first, , third] = nodes;
    if (third !== undefined) third.linkBehaviour = () => ({ fault: 'refused' });
    const held = await locks.acquire('a', { ttlMs: 2_000 });
    await advanceTime(trueClock, 10);
    first?.restartEmpty();
    if (third !== undefined) third.linkBehaviour = () => ({});
    const other = await advanceUntilSettled(trueClock, client(SHORT).acquire('a', { waitMs: 500 }), 10);
    expect([other.value instanceof Lock, held.isHeld]).toEqual([false, true]);
  });

  it("grants locks at once with restart: 'nothing'", async () => {
    const { nodes, client } = quorumFixture(3);
    const locks = client({ ...SHORT, restart: 'nothing' });
    await (await locks.acquire('a')).release();
    for (const node of nodes) node.restartEmpty();
    const { verdicts } = await locks.acquire('a', { waitMs: 0 });
    expect(verdicts[0]?.kind).toBe('granted');
  });

  it('is detected by its run ID when it restarts from an older snapshot', async () => {
    const { nodes, trueClock, client } = quorumFixture(3);
    const locks = client({ ...SHORT, restart: 'run-id' });
    await (await locks.acquire('begin')).release();
    const [first] = nodes;
    const disk = first?.engine.snapshot();
    const held = await locks.acquire('a', { ttlMs: 2_000 });
    await advanceTime(trueClock, 10);
    if (disk !== undefined) first?.restartWith(disk);
    expect(first?.holder('a')).toBeNull();
    const during = await locks.acquire('b');
    await advanceTime(trueClock, 0);
    expect(during.verdicts[0]?.kind).toBe('quarantined');
    await advanceTime(trueClock, 2_100, 50);
    const later = await advanceUntilSettled(trueClock, locks.acquire('c', { waitMs: 1_000 }), 10);
    await advanceTime(trueClock, 500, 50);
    const last = await locks.acquire('d');
    expect(later.value).toBeInstanceOf(Lock);
    expect(last.verdicts[0]?.kind).toBe('granted');
    expect(last.token).toBeGreaterThan(held.token);
  });

  it('grants larger tokens than before when all instances restart empty soon after initialisation', async () => {
    const { nodes, trueClock, client } = quorumFixture(3);
    const before = await client(SHORT).acquire('a');
    await advanceTime(trueClock, 10);
    for (const node of nodes) node.restartEmpty();
    const { value } = await advanceUntilSettled(trueClock, client(SHORT).acquire('a'));
    expect((value as Lock).token).toBeGreaterThan(before.token);
  });

  it("grants larger tokens after all restart empty, even if an earlier client's clock was hours ahead", async () => {
    const { nodes, trueClock, client } = quorumFixture(3);
    const world = new DriftingWorld(trueClock);
    world.step(14 * 3_600_000);
    const before = await client({ ...SHORT, world }).acquire('a');
    await advanceTime(trueClock, 10);
    for (const node of nodes) node.restartEmpty();
    const { value } = await advanceUntilSettled(trueClock, client(SHORT).acquire('a'));
    expect((value as Lock).token).toBeGreaterThan(before.token);
  });

  it('rejoins after maxTtlMs with larger tokens when all instances have restarted', async () => {
    const { nodes, trueClock, client } = quorumFixture(3);
    const locks = client({ ...SHORT, restart: 'run-id' });
    const held = await locks.acquire('a');
    await advanceTime(trueClock, 10);
    for (const node of nodes) node.restartWith('kept');
    const { value, tookMs } = await advanceUntilSettled(
      trueClock,
      locks.acquire('b', { waitMs: 10_000 }),
      10,
    );
    expect(tookMs).toBeGreaterThan(1_900);
    expect(tookMs).toBeLessThan(4_000);
    expect((value as Lock).token).toBeGreaterThan(held.token);
  });
});

it('close() leaves no timer for a record that a server has yet to return', async () => {
  const { nodes, trueClock, client } = quorumFixture(3);
  const world = new DriftingWorld(trueClock);
  const pending = new Set<object>();
  vi.spyOn(world, 'setTimer').mockImplementation((callback, delayMs) => {
    const timer = trueClock.setTimer(() => pending.delete(timer) && callback(), delayMs);
    pending.add(timer);
    return { cancel: () => void pending.delete(timer) };
  });
  const locks = client({ world });
  await (await locks.acquire('a')).release();
  const link = vi.fn<Node['linkBehaviour']>((script) =>
    script === 'inspect' ? { fault: 'answer-lost' } : {},
  );
  nodes[1]!.linkBehaviour = link;
  nodes[0]!.restartEmpty();
  nodes[0]!.reconnect();
  while (!link.mock.calls.flat().includes('inspect') && trueClock.monotonicMs() < 60_000)
    await advanceTime(trueClock, 10, 10);
  expect(link).toHaveBeenCalledWith('inspect');
  await advanceUntilSettled(trueClock, locks.close());
  expect(pending.size).toBe(0);
});
