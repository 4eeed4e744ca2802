/** A held lock: its deadline, extension and release. */
import { describe, expect, it } from 'vitest';
import type { Lock } from '../../../../src/locks/redlock/api/lock.ts';
import { LockLost, LockUnavailable } from '../../../../src/locks/redlock/error.ts';
import {
  advanceTime,
  advanceUntilSettled,
  createTrueClock,
  DriftingWorld,
  flushPending,
  quorumFixture,
  type TrueClock,
} from '../../../support/redlock/quorum.ts';

const TTL = { ttlMs: 1_000 } as const;
/** The TTL minus the drift allowance: 1000 - 2 · 0.005 · 1000 - 2. */
const VALIDITY_MS = 988;

function lossOf(lock: Lock): LockLost | undefined {
  return lock.signal.reason instanceof LockLost ? lock.signal.reason : undefined;
}

describe('a held lock', () => {
  it('aborts its signal exactly at the deadline', async () => {
    const { trueClock, client } = quorumFixture(3);
    const lock = await client().acquire('a', TTL);
    const { signal } = lock;
    trueClock.advance(VALIDITY_MS - 1);
    expect([signal.aborted, lock.isHeld, lock.remainingMs]).toEqual([false, true, 1]);
    trueClock.advance(1);
    expect([signal.aborted, lock.isHeld, lock.remainingMs]).toEqual([true, false, 0]);
    expect(lossOf(lock)).toMatchObject({ reason: 'expired', resources: ['a'], atMs: trueClock.nowMs() });
    expect(() => lock.ensureValid()).toThrow('the lock on a has expired (its TTL was 1000 ms)');
  });

  it('expires for its holder before the keys expire in Redis', async () => {
    const { nodes, trueClock, client } = quorumFixture(3);
    const lock = await client().acquire('a', TTL);
    await advanceTime(trueClock, VALIDITY_MS, 50);
    expect([lock.isHeld, nodes[0]?.holder('a')]).toEqual([false, `${lock.value}|${lock.token}`]);
  });

  it('throws from ensureValid right after the wall clock jumps past the deadline, before any timer fires', async () => {
    const world = new DriftingWorld(createTrueClock());
    const lock = await quorumFixture(3).client({ world }).acquire('a', TTL);
    world.step(VALIDITY_MS);
    expect(() => lock.ensureValid()).toThrow(LockLost);
    expect(lossOf(lock)?.reason).toBe('expired');
  });

  it('expires on time although the wall clock is set back', async () => {
    const trueClock = createTrueClock();
    const world = new DriftingWorld(trueClock);
    const lock = await quorumFixture(3).client({ world }).acquire('a', TTL);
    world.step(-60_000);
    trueClock.advance(VALIDITY_MS);
    expect(lock.isHeld).toBe(false);
  });

  it.each([0.95, 1.05, 1.0001])(
    "aborts its signal on time if the client's clock runs at rate %d and less than a millisecond is left on the timer",
    async (rate) => {
      const trueClock = createTrueClock();
      const world = new DriftingWorld(trueClock, rate);
      const lock = await quorumFixture(3).client({ world }).acquire('a', TTL);
      const { signal } = lock;
      // A remainder below the timer's resolution once made the timer fire for ever.
      trueClock.advance(1.3);
      world.step(0.7);
      trueClock.advance(VALIDITY_MS / rate);
      expect(signal.aborted).toBe(true);
    },
  );

  it('aborts its signal within a second after the wall clock jumps past the deadline', async () => {
    const trueClock = createTrueClock();
    const world = new DriftingWorld(trueClock);
    const lock = await quorumFixture(3).client({ world }).acquire('a', { ttlMs: 60_000 });
    const { signal } = lock;
    world.step(60_000);
    trueClock.advance(1_000);
    expect(signal.aborted).toBe(true);
  });
});

describe('extend', () => {
  it('resets the TTL on every instance', async () => {
    const { nodes, trueClock, client } = quorumFixture(3);
    const lock = await client().acquire('a', TTL);
    await advanceTime(trueClock, 500, 50);
    expect(await lock.extend()).toBe(VALIDITY_MS);
    expect(await lock.extend({ ttlMs: 5_000 })).toBe(5_000 - 52);
    await flushPending();
    for (const { engine } of nodes) expect(engine.call('PTTL', 'lock:{a}')).toBe(5_000);
    await advanceTime(trueClock, 4_900, 100);
    expect(lock.isHeld).toBe(true);
  });

  it.each([{}, { shared: true }, { permits: 1 }, { fair: true }])(
    'does not shorten a lock with the options %j, for its holder or in Redis',
    async (kind) => {
      const { client, trueClock } = quorumFixture(3);
      const lock = await client().acquire('a', { ...kind, ttlMs: 5_000 });
      expect(await lock.extend({ ttlMs: 100 })).toBeGreaterThan(4_000);
      await advanceTime(trueClock, 4_000, 4_000);
      expect(await client().tryAcquire('a', { ...kind, shared: false })).toBeUndefined();
    },
  );

  it('rejects just before the deadline if too few instances reply, and names those that timed out', async () => {
    const { nodes, trueClock, client } = quorumFixture(3);
    const lock = await client().acquire('a', TTL);
    await flushPending();
    for (const node of nodes.slice(1)) node.linkBehaviour = () => ({ fault: 'request-lost' });
    const { value, tookMs } = await advanceUntilSettled(trueClock, lock.extend());
    expect(value).toBeInstanceOf(LockUnavailable);
    expect((value as LockUnavailable).verdicts.map(({ kind }) => kind)).toEqual([
      'granted',
      'timed-out',
      'timed-out',
    ]);
    // A reply would have counted for as long as the lease was valid.
    expect([tookMs, lock.remainingMs]).toEqual([VALIDITY_MS - 1, 1]);
  });

  it('ends the lock at once if a quorum no longer has it', async () => {
    const { nodes, client } = quorumFixture(3);
    const lock = await client().acquire('a', TTL);
    await flushPending();
    for (const { engine } of nodes.slice(1)) engine.call('DEL', 'lock:{a}');
    await expect(lock.extend()).rejects.toThrow('the lock on a is no longer held in Redis');
    expect(lossOf(lock)?.verdicts.map(({ kind }) => kind)).toEqual(['granted', 'lost', 'lost']);
  });

  it('restores the lock on an instance that has lost it', async () => {
    const { nodes, client } = quorumFixture(3);
    const lock = await client().acquire('a', TTL);
    await flushPending();
    nodes[2]?.engine.call('DEL', 'lock:{a}');
    await lock.extend();
    expect(lock.verdicts.filter(({ kind }) => kind === 'granted')).toHaveLength(2);
    await lock.extend();
    await flushPending();
    expect(nodes[2]?.holder('a')).toBe(`${lock.value}|${lock.token}`);
  });

  it('rejects as too late if less than minValidityMs is left when the replies arrive', async () => {
    const { nodes, trueClock, client } = quorumFixture(3);
    const lock = await client({ instanceTimeoutMs: 90 }).acquire('a', { ttlMs: 100 });
    await flushPending();
    for (const node of nodes) node.linkBehaviour = () => ({ replyDelayMs: 89 });
    const { value } = await advanceUntilSettled(trueClock, lock.extend({ minValidityMs: 20 }));
    expect(value).toMatchObject({ reason: 'too-late' });
  });

  it("doesn't revive a lock that has expired in the meantime", async () => {
    const { nodes, trueClock, client } = quorumFixture(3);
    const lock = await client({ instanceTimeoutMs: 90 }).acquire('a', { ttlMs: 100 });
    await flushPending();
    for (const node of nodes) node.linkBehaviour = () => ({ replyDelayMs: 60 });
    await advanceTime(trueClock, 50);
    const { value } = await advanceUntilSettled(trueClock, lock.extend({ ttlMs: 1_000 }));
    expect(value).toMatchObject({ name: 'LockLost', reason: 'expired' });
    await expect(lock.extend()).rejects.toThrow(LockLost);
  });

  it('can be aborted with a signal, which leaves the lock unchanged', async () => {
    const { nodes, trueClock, client } = quorumFixture(3);
    const lock = await client().acquire('a', TTL);
    await flushPending();
    for (const node of nodes) node.linkBehaviour = () => ({ fault: 'request-lost' });
    const abort = new AbortController();
    const extending = lock.extend({ signal: abort.signal });
    abort.abort(new Error('never mind'));
    expect(await advanceUntilSettled(trueClock, extending)).toEqual({
      value: new Error('never mind'),
      tookMs: 0,
    });
    expect(lock.remainingMs).toBe(VALIDITY_MS);
  });

  it.each([0, -1, 1.5, 400 * 86_400_000])('rejects a TTL of %d ms', async (ttlMs) => {
    const lock = await quorumFixture(1).client().acquire('a', TTL);
    await expect(lock.extend({ ttlMs })).rejects.toThrow(RangeError);
  });

  it("rejects an invalid signal, or a minValidityMs that the TTL can't provide", async () => {
    const lock = await quorumFixture(1).client().acquire('a');
    const signal = null as unknown as AbortSignal;
    await expect(lock.extend({ signal })).rejects.toThrow('signal must be an AbortSignal');
    await expect(lock.extend({ ttlMs: 100, minValidityMs: 100 })).rejects.toThrow('must be less than 97');
    expect(lock.remainingMs).toBeGreaterThan(0);
  });
});

describe('release', () => {
  it('resolves with wasHeld: false for an expired lock', async () => {
    const { trueClock, client } = quorumFixture(3);
    const lock = await client().acquire('a', TTL);
    await advanceTime(trueClock, 1_100, 100);
    const { wasHeld, verdicts } = await lock.release();
    expect(wasHeld).toBe(false);
    expect(verdicts.map(({ kind }) => kind).sort()).toEqual(['gone', 'gone', 'unanswered']);
  });

  it('returns the same result when called twice, and sends only one request', async () => {
    const { nodes, client } = quorumFixture(3);
    const locks = client();
    await (await locks.acquire('begin')).release();
    await flushPending();
    nodes[0]?.receivedScriptNames.splice(0);
    const lock = await locks.acquire('a', TTL);
    expect(await lock.release()).toBe(await lock.release());
    await flushPending();
    expect(nodes[0]?.receivedScriptNames).toEqual(['acquire', 'release']);
  });

  it('is sent to every instance, but only waits for a quorum', async () => {
    const { nodes, trueClock, client } = quorumFixture(5);
    const lock = await client().acquire('a', TTL);
    await flushPending();
    for (const node of nodes.slice(0, 2)) node.linkBehaviour = () => ({ requestDelayMs: 300 });
    const { value, tookMs } = await advanceUntilSettled(trueClock, lock.release());
    expect([tookMs, (value as { wasHeld: boolean }).wasHeld]).toEqual([0, true]);
    await advanceTime(trueClock, 300, 10);
    expect(nodes.map((node) => node.holder('a'))).toEqual(Array(5).fill(null));
  });

  it('resolves after a second if no instance replies', async () => {
    const { nodes, trueClock, client } = quorumFixture(3);
    const lock = await client().acquire('a', TTL);
    await flushPending();
    for (const node of nodes) node.linkBehaviour = () => ({ fault: 'request-lost' });
    const { value, tookMs } = await advanceUntilSettled(trueClock, lock.release());
    expect([tookMs, value]).toEqual([1_000, { wasHeld: false, verdicts: expect.any(Array) }]);
  });

  it('aborts the signal at once, with the reason "released"', async () => {
    const lock = await quorumFixture(3).client().acquire('a', TTL);
    const { signal } = lock;
    const releasing = lock.release();
    expect([signal.aborted, lossOf(lock)?.reason, lock.remainingMs]).toEqual([true, 'released', 0]);
    await releasing;
  });
});

describe('lock.signal after a pause beyond the deadline, before any timer has run', () => {
  it.each<[string, (signal: AbortSignal) => unknown]>([
    ['aborted is true', ({ aborted }) => expect(aborted).toBe(true)],
    ['reason is a LockLost', ({ reason }) => expect(reason).toBeInstanceOf(LockLost)],
    ['throwIfAborted throws', (signal) => expect(() => signal.throwIfAborted()).toThrow(LockLost)],
  ])('%s', async (_, check) => {
    const { trueClock, client } = quorumFixture(1);
    const world = new DriftingWorld(trueClock);
    const { signal } = await client({ world }).acquire('a', { ttlMs: 1_000 });
    expect([signal.aborted, signal instanceof AbortSignal]).toEqual([false, true]);
    world.step(1_000);
    check(signal);
  });

  it('a signal that is then derived from lock.signal is aborted', async () => {
    const { trueClock, client } = quorumFixture(1);
    const world = new DriftingWorld(trueClock);
    const lock = await client({ world }).acquire('a', { ttlMs: 1_000 });
    expect(lock.signal.aborted).toBe(false);
    world.step(1_000);
    expect(AbortSignal.any([lock.signal]).reason).toBeInstanceOf(LockLost);
  });

  it.each<[string, (lock: Lock, trueClock: TrueClock) => unknown]>([
    ['the lock is checked', (lock) => lock.isHeld],
    ['its timer runs', (_, trueClock) => trueClock.advance(1_000)],
  ])('a signal that was derived earlier aborts once %s', async (_, notice) => {
    const { trueClock, client } = quorumFixture(1);
    const world = new DriftingWorld(trueClock);
    const lock = await client({ world }).acquire('a', { ttlMs: 60_000 });
    const derived = AbortSignal.any([lock.signal]);
    world.step(60_000);
    notice(lock, trueClock);
    expect(derived.reason).toBeInstanceOf(LockLost);
  });
});
