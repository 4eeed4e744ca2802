import { describe, expect, it } from 'vitest';
import { type Election, type Lock, LockUnavailable } from '../../../../src/redlock.ts';
import {
  advanceTime,
  advanceUntilSettled,
  flushPending,
  serviceFixture,
} from '../../../support/redlock/quorum.ts';
import { captureWarnings } from '../../../support/warnings.ts';

describe.each([1, 3])('on %i servers', (count) => {
  /** Candidates whose callbacks take `stopMs` to stop. */
  async function candidates(names: readonly string[], stopMs: number) {
    const fixture = serviceFixture(count);
    const log: string[] = [];
    const errors: unknown[] = [];
    const elections: Election[] = [];
    for (const label of names) {
      const lead = async ({ signal }: Lock) => {
        log.push(`${label} leads`);
        await new Promise((resolve) => signal.addEventListener('abort', resolve));
        await new Promise((resolve) => fixture.trueClock.setTimer(() => resolve(0), stopMs));
        log.push(`${label} stops`);
      };
      elections.push(
        fixture.pod({ label }).elect('leader', lead, { onError: (error) => errors.push(error) }),
      );
      await advanceTime(fixture.trueClock, 20, 10);
    }
    return { ...fixture, log, errors, elections: elections as [Election, Election] };
  }

  it('a leader leads until it resigns, and the next starts only after its callback has stopped', async () => {
    const { trueClock, log, errors, elections } = await candidates(['a', 'b'], 3_000);
    const [a, b] = elections;
    await advanceTime(trueClock, 25_000, 500);
    expect([a.isLeader, b.isLeader, (await b.leader())?.label]).toEqual([true, false, 'a']);
    expect((await advanceUntilSettled(trueClock, a.resign(), 100)).tookMs).toBe(3_000);
    await advanceTime(trueClock, 100, 10);
    expect([log, errors, a.isLeader, b.isLeader]).toEqual([
      ['a leads', 'a stops', 'b leads'],
      [],
      false,
      true,
    ]);
  });

  it('a leader that is cut off stops, reports the outage, and leads again afterwards', async () => {
    const { trueClock, nodes, log, errors } = await candidates(['a'], 5_000);
    for (const node of nodes) node.linkBehaviour = () => ({ fault: 'refused' });
    await advanceTime(trueClock, 27_000, 500);
    expect([log, errors]).toEqual([['a leads', 'a stops'], [expect.any(LockUnavailable)]]);
    for (const node of nodes) node.linkBehaviour = () => ({});
    await advanceTime(trueClock, 2_000, 500);
    expect(log.slice(2)).toEqual(['a leads']);
  });

  it('a re-elected leader starts its new term only after its previous callback has stopped', async () => {
    const { trueClock, pod, log, elections } = await candidates(['a'], 5_000);
    await pod().forceRelease('leader', { token: (await elections[0].leader())?.token ?? 0 });
    await advanceTime(trueClock, 8_000, 500);
    expect(log).toEqual(['a leads', 'a stops', 'a leads']);
  });
});

it('a leader whose callback returns stays the leader, and one whose callback throws steps down', async () => {
  const { trueClock, pod } = serviceFixture();
  const errors: unknown[] = [];
  const failing = pod().elect('leader', () => Promise.reject('mine'), {
    onError: (error) => errors.push(error),
  });
  await flushPending();
  let terms = 0;
  const steady = pod().elect('leader', () => terms++);
  await advanceTime(trueClock, 15_000, 500);
  expect([errors, terms, failing.isLeader, steady.isLeader]).toEqual([['mine'], 1, false, true]);
});

it.each(['signal', 'close', 'callback'])(
  'a leader leaves the election for good when it is stopped through: %s',
  async (way) => {
    const { trueClock, node, pod } = serviceFixture();
    const [locks, controller] = [pod(), new AbortController()];
    let terms = 0;
    const lead = async () => {
      terms++;
      if (way === 'callback') await election.resign();
    };
    const election = locks.elect('leader', lead, { signal: controller.signal });
    await flushPending();
    if (way === 'signal') controller.abort();
    if (way === 'close') await locks.close();
    await advanceTime(trueClock, 100, 50);
    expect([terms, node.holder('leader')]).toEqual([1, null]);
  },
);

it('elect throws synchronously for invalid arguments', () => {
  const locks = serviceFixture().pod();
  expect(() => locks.elect('', () => {})).toThrow(RangeError);
  expect(() => locks.elect('leader', undefined as never)).toThrow('elect needs a callback');
  expect(() => locks.elect('leader', () => {}, { ttlMs: 0 })).toThrow('ttlMs');
});

it('an onError that throws does not end the election', async () => {
  const { trueClock, pod } = serviceFixture();
  const warnings = captureWarnings();
  const fail = () => {
    throw new Error('mine');
  };
  let terms = 0;
  const election = pod().elect('scheduler', () => ++terms === 1 && fail(), { onError: fail });
  await advanceTime(trueClock, 1_500, 100);
  expect([terms, election.isLeader, warnings.length]).toEqual([2, true, 1]);
});

it('telemetry records no refusal or error for a candidate that is only waiting to become the leader', async () => {
  const { trueClock, pod } = serviceFixture();
  const problems: unknown[] = [];
  pod().elect('scheduler', () => {});
  await advanceTime(trueClock, 10);
  const follower = pod({
    telemetry: {
      record: ({ kind }) => kind === 'refusal' && problems.push(kind),
      span: (_, run) => run().catch((error: unknown) => Promise.reject(problems.push(error) && error)),
    },
  });
  follower.elect('scheduler', () => {});
  await advanceTime(trueClock, 25_000, 500);
  expect([problems, follower.counters.rounds > 12]).toEqual([[], true]);
});

it.each([
  [1_500, 0],
  [8_000, 0],
  [12_000, 10],
])(
  'in an outage of %i ms, %i of ten followers report it, however long they have waited',
  async (outageMs, count) => {
    const { trueClock, node, pod } = serviceFixture();
    const errors: unknown[] = [];
    await pod({ maxTtlMs: 60_000 }).acquire('scheduler', 60_000);
    for (let follower = 0; follower < 10; follower++) {
      pod({ maxTtlMs: 60_000 }).elect('scheduler', () => {}, { onError: (error) => void errors.push(error) });
      await advanceTime(trueClock, 1_000, 250);
    }
    node.linkBehaviour = () => ({ fault: 'refused' });
    await advanceTime(trueClock, outageMs, 250);
    node.linkBehaviour = () => ({});
    await advanceTime(trueClock, 12_000, 500);
    expect(errors).toHaveLength(count);
  },
);

it('resign() resolves after 10 s, but keeps the lock until a callback that ignores its signal has stopped', async () => {
  const { trueClock, node, pod, pause } = serviceFixture();
  const election = pod().elect('scheduler', () => pause(30_000));
  await advanceTime(trueClock, 0);
  expect((await advanceUntilSettled(trueClock, election.resign(), 500)).tookMs).toBe(10_000);
  await advanceTime(trueClock, 19_000, 500);
  expect(node.holder('scheduler')).not.toBeNull();
  await advanceTime(trueClock, 1_500, 500);
  expect(node.holder('scheduler')).toBeNull();
});
