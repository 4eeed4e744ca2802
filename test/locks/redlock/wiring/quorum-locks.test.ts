/** The behaviour that callers of the locks see, on embedded engines with a manual clock. */
import { describe, expect, it } from 'vitest';
import { Lock } from '../../../../src/locks/redlock/api/lock.ts';
import { LockUnavailable } from '../../../../src/locks/redlock/error.ts';
import { QuorumLocks } from '../../../../src/locks/redlock/wiring/quorum-locks.ts';
import {
  advanceTime,
  advanceUntilSettled,
  flushPending,
  type LinkBehaviour,
  quorumFixture,
  withDelayedMessages,
} from '../../../support/redlock/quorum.ts';

const TTL = { ttlMs: 1_000 } as const;
/** A process's first token hint is one day behind the clock. */
const MORE_THAN_A_DAY_MS = 90_000_000;
const SILENT: LinkBehaviour = { fault: 'request-lost' };
const REFUSED: LinkBehaviour = { fault: 'refused' };

function kinds(error: unknown): readonly string[] {
  return error instanceof LockUnavailable ? error.verdicts.map(({ kind }) => kind) : [String(error)];
}

describe('acquire', () => {
  it('stores the lock on every instance without waiting, and release removes it from all', async () => {
    const { nodes, trueClock, client } = quorumFixture(5);
    const lock = await client().acquire('a', TTL);
    await flushPending();
    expect(nodes.map((node) => node.holder('a'))).toEqual(Array(5).fill(`${lock.value}|${lock.token}`));
    expect([trueClock.monotonicMs(), lock.remainingMs]).toEqual([0, 1_000 - 10 - 2]);
    expect(await lock.release()).toMatchObject({ wasHeld: true });
    await flushPending();
    expect(nodes.map((node) => node.holder('a'))).toEqual(Array(5).fill(null));
  });

  it.each([
    ['unresponsive', SILENT],
    ['refusing connections', REFUSED],
  ])('does not wait for a minority that is %s', async (_, passage) => {
    const { nodes, trueClock, client } = quorumFixture(5);
    await (await client().acquire('begin')).release();
    for (const node of nodes.slice(0, 2)) node.linkBehaviour = () => passage;
    const { tookMs } = await advanceUntilSettled(trueClock, client().acquire('a', TTL));
    expect(tookMs).toBe(0);
  });

  it("needs one round trip for a process's first lock, although the instances' counters differ", async () => {
    const { nodes, trueClock, client } = quorumFixture(3);
    await (await client().acquire('begin')).release();
    const [first] = nodes;
    if (first === undefined) throw new Error('no node');
    first.linkBehaviour = () => REFUSED;
    for (let i = 0; i < 5; i++) await (await client().acquire(`r${i}`)).release();
    first.linkBehaviour = () => ({});
    trueClock.advance(MORE_THAN_A_DAY_MS);
    await flushPending();
    for (const { receivedScriptNames } of nodes) receivedScriptNames.length = 0;
    await client().acquire('a');
    // A new client's list and check are sent together with its first request. Nothing waits for its second list.
    for (const { receivedScriptNames: arrived } of nodes)
      expect(arrived).toEqual(['identify', 'check', 'acquire', 'identify']);
  });

  it("reports each instance's failure when there is no quorum, and leaves no lock behind", async () => {
    const { nodes, trueClock, client } = quorumFixture(5);
    await (await client().acquire('begin')).release();
    const faults = [REFUSED, SILENT, SILENT];
    nodes.slice(0, 3).forEach((node, index) => {
      node.linkBehaviour = () => faults[index]!;
    });
    const { value, tookMs } = await advanceUntilSettled(
      trueClock,
      client().acquire('a', { ...TTL, waitMs: 500 }),
    );
    expect(kinds(value)).toEqual(['down', 'timed-out', 'timed-out', 'granted', 'granted']);
    expect((value as Error).message).toMatch(
      /^could not acquire the lock on a, which needs 3 of 5 instances \(node-1: down: connect ECONNREFUSED; node-2: no answer within 987 ms; .*granted with token \d+\)$/,
    );
    expect(value).toMatchObject({ isContention: false, cause: { message: 'connect ECONNREFUSED' } });
    expect(tookMs).toBe(987);
    expect(nodes.map((node) => node.holder('a'))).toEqual(Array(5).fill(null));
  });

  it("reports the holder's remaining TTL when the lock is taken", async () => {
    const { client } = quorumFixture(3);
    await client().acquire('a', TTL);
    const refusal = await client()
      .acquire('a', { waitMs: 0 })
      .catch((error: unknown) => error);
    expect(refusal).toMatchObject({ reason: 'refused', quorum: 2, attempts: 1, resources: ['a'] });
    expect((refusal as LockUnavailable).verdicts).toContainEqual({
      instance: 'node-1',
      kind: 'held',
      pttlMs: 1_000,
      token: expect.any(Number),
    });
  });

  it("is woken immediately by the holder's release", async () => {
    const { trueClock, client } = quorumFixture(5);
    const held = await client().acquire('a', { ttlMs: 60_000 });
    const waiting = client().acquire('a', { ...TTL, waitMs: 30_000 });
    await advanceTime(trueClock, 70);
    const startMs = trueClock.monotonicMs();
    await held.release();
    const { value, tookMs } = await advanceUntilSettled(trueClock, waiting);
    expect(value).toBeInstanceOf(Lock);
    expect([tookMs, trueClock.monotonicMs() - startMs]).toEqual([0, 0]);
  });

  it.each([0, 1, 2])(
    'is woken even if the release request to instance %i, or its reply, is lost',
    async (index) => {
      for (const fault of ['request-lost', 'answer-lost'] as const) {
        const { nodes, trueClock, client } = quorumFixture(3);
        const held = await client().acquire('a', { ttlMs: 60_000 });
        const waiting = client().acquire('a', { ...TTL, waitMs: 30_000 });
        await advanceTime(trueClock, 70);
        Object.assign(nodes[index] ?? {}, {
          linkBehaviour: (script: string) => (script === 'release' ? { fault } : {}),
        });
        void held.release();
        const { value, tookMs } = await advanceUntilSettled(trueClock, waiting);
        expect(value).toBeInstanceOf(Lock);
        expect(tookMs).toBeLessThanOrEqual(11);
      }
    },
  );

  it("grants the lock to another process's waiter before a process that releases it and at once asks again", async () => {
    const { nodes, trueClock, client } = quorumFixture(3);
    const far = nodes.map(({ instance }) => withDelayedMessages(instance, trueClock, () => 1));
    const [greedy, patient] = [client(), new QuorumLocks(far, { world: trueClock, spareAfterMs: 0 })];
    const held = await greedy.acquire('a', { ttlMs: 60_000 });
    const order: string[] = [];
    const take = async (name: string, locks: QuorumLocks) => {
      const lock = await locks.acquire('a', { ttlMs: 60_000, waitMs: 30_000 });
      order.push(name);
      await lock.release();
    };
    const waiting = take('patient', patient);
    await advanceTime(trueClock, 70);
    await held.release();
    await advanceUntilSettled(trueClock, Promise.all([take('greedy', greedy), waiting]));
    expect(order).toEqual(['patient', 'greedy']);
  });

  it.each([true, false])(
    "succeeds once a crashed holder's lock has expired (with pub/sub: %s)",
    async (publishes) => {
      const { nodes, trueClock, client } = quorumFixture(3);
      if (!publishes)
        for (const { instance } of nodes) delete (instance as { subscribe?: unknown }).subscribe;
      await client().acquire('a', { ttlMs: 2_000 });
      const { value, tookMs } = await advanceUntilSettled(trueClock, client().acquire('a', TTL));
      expect(value).toBeInstanceOf(Lock);
      expect(tookMs).toBeGreaterThanOrEqual(1_990);
      expect(tookMs).toBeLessThan(publishes ? 2_020 : 3_100);
    },
  );

  it('polls about once a second while it waits for a release', async () => {
    const { nodes, trueClock, client } = quorumFixture(3);
    await client().acquire('a', { ttlMs: 4_000 });
    for (const { receivedScriptNames } of nodes) receivedScriptNames.length = 0;
    const waiting = client().acquire('a', TTL);
    await advanceTime(trueClock, 3_900, 50);
    expect(nodes[0]?.receivedScriptNames.filter((name) => name === 'acquire').length).toBeLessThanOrEqual(6);
    expect((await advanceUntilSettled(trueClock, waiting)).value).toBeInstanceOf(Lock);
  });

  it.each([0, 1, 3])(
    "rejects with the signal's reason when it aborts after %i ms, and leaves no lock behind",
    async (ms) => {
      const { nodes, trueClock, client } = quorumFixture(3);
      await (await client().acquire('begin')).release();
      for (const node of nodes) node.linkBehaviour = () => ({ requestDelayMs: 2, replyDelayMs: 2 });
      const abort = new AbortController();
      const waiting = client().acquire('a', { ...TTL, signal: abort.signal });
      waiting.catch(() => {});
      await advanceTime(trueClock, ms);
      abort.abort(new Error('changed my mind'));
      const { value, tookMs } = await advanceUntilSettled(trueClock, waiting);
      expect([value, tookMs]).toEqual([new Error('changed my mind'), 0]);
      await advanceTime(trueClock, 10);
      expect(nodes.map((node) => node.holder('a'))).toEqual([null, null, null]);
    },
  );

  it('rejects immediately if the signal has already aborted', async () => {
    const { client } = quorumFixture(1);
    const signal = AbortSignal.abort(new Error('too early'));
    await expect(client().acquire('a', { signal })).rejects.toThrow('too early');
  });

  it('rejects when the signal aborts while it waits for a release', async () => {
    const { trueClock, client } = quorumFixture(3);
    await client().acquire('a', { ttlMs: 60_000 });
    const abort = new AbortController();
    const waiting = client().acquire('a', { signal: abort.signal });
    await advanceTime(trueClock, 100);
    abort.abort(new Error('enough'));
    expect(await advanceUntilSettled(trueClock, waiting)).toEqual({ value: new Error('enough'), tookMs: 0 });
  });

  it('releases a grant whose reply arrives after the call has failed', async () => {
    const { nodes, trueClock, client } = quorumFixture(3);
    await (await client().acquire('begin')).release();
    for (const node of nodes)
      node.linkBehaviour = (script) =>
        script === 'acquire' ? { replyDelayMs: 1_200 } : { fault: 'request-lost' };
    const { value } = await advanceUntilSettled(
      trueClock,
      client().acquire('a', { ttlMs: 10_000, waitMs: 500 }),
      10,
    );
    expect(kinds(value)).toEqual(['timed-out', 'timed-out', 'timed-out']);
    expect(nodes[0]?.holder('a')).not.toBeNull();
    for (const node of nodes) node.linkBehaviour = () => ({});
    await advanceTime(trueClock, 250);
    expect(nodes.map((node) => node.holder('a'))).toEqual([null, null, null]);
  });

  it('leaves no lock behind if it times out and its delayed request reaches the server after its cleanup release', async () => {
    const { nodes, trueClock, client } = quorumFixture(3);
    await (await client().acquire('begin')).release();
    for (const node of nodes)
      node.linkBehaviour = (script) => (script === 'acquire' ? { requestDelayMs: 1_200 } : {});
    await advanceUntilSettled(trueClock, client().acquire('a', { ttlMs: 10_000, waitMs: 500 }), 10);
    await advanceTime(trueClock, 1_400, 10);
    expect(nodes[0]?.receivedScriptNames).toContain('acquire');
    expect(nodes.map((node) => node.holder('a'))).toEqual([null, null, null]);
  });

  it('rejects a grant that arrives with less than minValidityMs left', async () => {
    const { nodes, trueClock, client } = quorumFixture(3);
    await (await client().acquire('begin')).release();
    for (const node of nodes)
      node.linkBehaviour = (script) => (script === 'acquire' ? { replyDelayMs: 48 } : {});
    const locks = client({ instanceTimeoutMs: 50 });
    const late = await advanceUntilSettled(trueClock, locks.acquire('a', { ttlMs: 50, waitMs: 0 }));
    expect(late.value).toMatchObject({ reason: 'too-late' });
    expect(nodes.map((node) => node.holder('a'))).toEqual([null, null, null]);
    const min = { ttlMs: 200, minValidityMs: 151, waitMs: 0 };
    expect((await advanceUntilSettled(trueClock, locks.acquire('a', min))).value).toMatchObject({
      reason: 'too-late',
    });
    expect(
      (await advanceUntilSettled(trueClock, locks.acquire('a', { ...min, minValidityMs: 140 }))).value,
    ).toBeInstanceOf(Lock);
  });

  /** Found by the lab: a client that was suspended with its request in flight had half a millisecond left. */
  it('never returns a lock with less than a millisecond of validity', async () => {
    const { nodes, trueClock, client } = quorumFixture(3);
    await (await client().acquire('begin')).release();
    const locks = client({ instanceTimeoutMs: 50 });
    const answeredAfter = async (replyDelayMs: number) => {
      for (const node of nodes)
        node.linkBehaviour = (script) => (script === 'acquire' ? { replyDelayMs } : {});
      return (await advanceUntilSettled(trueClock, locks.acquire('a', { ttlMs: 50, waitMs: 0 }))).value;
    };
    expect(await answeredAfter(47)).toMatchObject({ reason: 'too-late' });
    expect(await answeredAfter(46)).toMatchObject({ isHeld: true });
  });

  it('locks several resources together or not at all', async () => {
    const { nodes, client } = quorumFixture(3);
    const locks = client();
    const pair = await locks.acquire(['b', 'a', 'b'], TTL);
    expect(pair.resources).toEqual(['a', 'b']);
    expect(await client().tryAcquire(['b', 'c'])).toBeUndefined();
    expect(nodes[0]?.holder('c')).toBeNull();
    await pair.release();
    const next = await client().acquire(['b', 'c']);
    expect(next.token).toBeGreaterThan(pair.token);
  });

  it('batches the requests of one tick into one call per instance', async () => {
    const { nodes, client } = quorumFixture(5);
    const locks = client();
    await (await locks.acquire('begin')).release();
    const before = nodes.map(({ receivedScriptNames }) => receivedScriptNames.length);
    const held = await Promise.all(Array.from({ length: 64 }, (_, i) => locks.acquire(`r${i}`)));
    expect(nodes.map(({ receivedScriptNames }, i) => receivedScriptNames.length - before[i]!)).toEqual([
      1, 1, 1, 1, 1,
    ]);
    await Promise.all(held.map((lock) => lock.release()));
    expect(nodes.map(({ receivedScriptNames }, i) => receivedScriptNames.length - before[i]!)).toEqual([
      2, 2, 2, 2, 2,
    ]);
  });

  it('serves the callers of one process in call order', async () => {
    const { trueClock, client } = quorumFixture(3);
    const locks = client();
    const order: number[] = [];
    const work = async (name: number) => {
      const lock = await locks.acquire('a', TTL);
      order.push(name);
      await lock.release();
    };
    await advanceUntilSettled(trueClock, Promise.all([0, 1, 2, 3, 4, 5, 6, 7].map(work)));
    expect([order, trueClock.monotonicMs()]).toEqual([[0, 1, 2, 3, 4, 5, 6, 7], 0]);
  });

  it('rejects after waitMs while it is queued behind another caller in the same process', async () => {
    const { trueClock, client } = quorumFixture(3);
    const locks = client();
    await locks.acquire('a', { ttlMs: 60_000 });
    const { value, tookMs } = await advanceUntilSettled(trueClock, locks.acquire('a', { waitMs: 200 }));
    expect([(value as LockUnavailable).reason, tookMs]).toEqual(['queued', 200]);
    expect(await locks.tryAcquire('a')).toBeUndefined();
  });
});

describe('the fencing token', () => {
  it('increases with every holder, without a second round trip', async () => {
    const { nodes, client } = quorumFixture(5);
    const locks = [client(), client()];
    let last = 0;
    for (let i = 0; i < 20; i++) {
      const lock = await locks[i % 2]?.acquire('a', TTL);
      expect(lock?.token).toBeGreaterThan(last);
      last = lock?.token ?? 0;
      await lock?.release();
    }
    expect(nodes.flatMap(({ receivedScriptNames }) => receivedScriptNames)).not.toContain('raise');
  });

  it("needs a second round trip if the instances' counters have drifted apart", async () => {
    const { nodes, client } = quorumFixture(3);
    await (await client().acquire('begin')).release();
    nodes.forEach((node, index) => {
      node.engine.call('SET', 'lock:token:{a}', 2_000_000_000_000 + index);
    });
    const lock = await client().acquire('a', TTL);
    expect(lock.token).toBe(2_000_000_000_002);
    await flushPending();
    const counters = nodes.map((node) => Number(node.engine.call('GET', 'lock:token:{a}')));
    expect(counters).toEqual([2_000_000_000_002, 2_000_000_000_002, 2_000_000_000_003]);
  });

  it('stays the same when the lock is extended', async () => {
    const { client } = quorumFixture(3);
    const lock = await client().acquire('a', TTL);
    const { token } = lock;
    await lock.extend();
    expect(lock.token).toBe(token);
  });
});

describe('an instance that missed the acquisition', () => {
  it('gets a copy of the lock if it is held for a while', async () => {
    const { nodes, trueClock, client } = quorumFixture(3);
    await (await client().acquire('begin')).release();
    const [, , third] = nodes;
    if (third !== undefined) third.linkBehaviour = () => REFUSED;
    const lock = await client().acquire('a', { ttlMs: 5_000 });
    expect(third?.holder('a')).toBeNull();
    if (third !== undefined) third.linkBehaviour = () => ({});
    await advanceTime(trueClock, 60);
    expect(third?.holder('a')).toBe(`${lock.value}|${lock.token}`);
    await lock.release();
    await flushPending();
    expect(nodes.map((node) => node.holder('a'))).toEqual([null, null, null]);
  });
});
