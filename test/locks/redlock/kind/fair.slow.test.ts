/** Fair locks: callers are served in request order, and how often one is overtaken. */
import { describe, expect, it } from 'vitest';
import { Lock } from '../../../../src/locks/redlock/api/lock.ts';
import { LockUnavailable } from '../../../../src/locks/redlock/error.ts';
import type { LockOptions } from '../../../../src/locks/redlock/option.ts';
import { IS_SOAK, quickOrFull } from '../../../support/effort.ts';
import {
  advanceTime,
  advanceUntilSettled,
  flushPending,
  type QuorumFixture,
  quorumFixture,
} from '../../../support/redlock/quorum.ts';

const FAIR = { fair: true, ttlMs: 5_000, waitMs: 60_000 } as const;

describe('a fair lock', () => {
  it('is granted in request order, within one process and across several', async () => {
    const { client, trueClock } = quorumFixture(3);
    const clients = [client(), client(), client()];
    const order: number[] = [];
    const work = async (name: number) => {
      const lock = await clients[name % 3]?.acquire('a', FAIR);
      order.push(name);
      await advanceTime(trueClock, 2);
      await lock?.release();
    };
    const works = [];
    for (let name = 0; name < 9; name++) {
      works.push(work(name));
      await flushPending();
    }
    await advanceUntilSettled(trueClock, Promise.all(works));
    expect(order).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8]);
  });

  it('skips a waiter that has aborted', async () => {
    const { client, trueClock } = quorumFixture(3);
    const held = await client().acquire('a', FAIR);
    const abort = new AbortController();
    const gone = client()
      .acquire('a', { ...FAIR, signal: abort.signal })
      .catch(() => {});
    await advanceTime(trueClock, 5);
    const waiting = client().acquire('a', FAIR);
    await advanceTime(trueClock, 5);
    abort.abort();
    await gone;
    await held.release();
    const { value, tookMs } = await advanceUntilSettled(trueClock, waiting);
    expect(value).toBeInstanceOf(Lock);
    expect(tookMs).toBeLessThanOrEqual(3);
  });

  it('waits about two seconds at most for a waiter that has crashed', async () => {
    const { client, nodes, trueClock } = quorumFixture(3);
    await (await client().acquire('begin')).release();
    for (const { engine } of nodes) {
      engine.call('ZADD', 'lock:line:{a}', 1, 'dead');
      engine.call('ZADD', 'lock:alive:{a}', Number(engine.call('TIME')[0]) * 1_000 + 2_000, 'dead');
    }
    expect(await client().tryAcquire('a', FAIR)).toBeUndefined();
    const short = await advanceUntilSettled(trueClock, client().acquire('a', { ...FAIR, waitMs: 100 }));
    expect(short.value).toBeInstanceOf(LockUnavailable);
    expect((short.value as LockUnavailable).reason).toBe('behind');
    expect((short.value as Error).message).toBe(
      'the lock on a is held or awaited by other callers that came first',
    );
    const { value, tookMs } = await advanceUntilSettled(trueClock, client().acquire('a', FAIR));
    expect(value).toBeInstanceOf(Lock);
    expect(tookMs).toBeLessThanOrEqual(2_500);
  });

  it("is granted with one server down, leaves no queue keys, and can't be combined with `shared` or `permits`", async () => {
    const { client, nodes, trueClock } = quorumFixture(3);
    await (await client().acquire('begin')).release();
    const [first] = nodes;
    if (first !== undefined) first.linkBehaviour = () => ({ fault: 'request-lost' });
    const { value, tookMs } = await advanceUntilSettled(trueClock, client().acquire('a', FAIR));
    expect(value).toBeInstanceOf(Lock);
    expect(tookMs).toBeLessThanOrEqual(5);
    await flushPending();
    expect(nodes.map(({ engine }) => engine.call('EXISTS', 'lock:line:{a}', 'lock:alive:{a}'))).toEqual([
      0, 0, 0,
    ]);
    for (const options of [{ shared: true }, { permits: 2 }])
      await expect(client().acquire('a', { ...FAIR, ...options })).rejects.toThrow(
        'fair cannot be combined with',
      );
  });

  it("doesn't deadlock on overlapping sets of resources", async () => {
    const { client, trueClock } = quorumFixture(3);
    const order: string[] = [];
    const work = async (name: string, resources: readonly string[]) => {
      const lock = await client().acquire(resources, FAIR);
      order.push(name);
      await lock.release();
    };
    const held = await client().acquire(['a', 'b', 'c'], FAIR);
    const works = [work('ab', ['a', 'b']), work('bc', ['b', 'c']), work('ca', ['c', 'a'])];
    await advanceTime(trueClock, 5);
    await held.release();
    await advanceUntilSettled(trueClock, Promise.all(works));
    expect(order.sort()).toEqual(['ab', 'bc', 'ca']);
  });
});

/** One call, with the times at which it was made and granted. */
interface Call {
  readonly client: number;
  readonly calledMs: number;
  readonly servedMs: number;
}

/** Lets clients compete repeatedly over links with different latencies, and returns their calls. */
async function contend(
  { client, nodes, trueClock }: QuorumFixture,
  options: LockOptions,
): Promise<readonly Call[]> {
  await (await client().acquire('begin')).release();
  nodes.forEach((node, index) => {
    node.linkBehaviour = () => ({
      requestDelayMs: index + trueClock.random() * 2,
      replyDelayMs: index + trueClock.random() * 2,
    });
  });
  const calls: Call[] = [];
  const work = async (name: number) => {
    const locks = client();
    while (trueClock.monotonicMs() < 3_000) {
      const calledMs = trueClock.monotonicMs();
      const lock = await locks.acquire('a', options);
      calls.push({ client: name, calledMs, servedMs: trueClock.monotonicMs() });
      await new Promise<void>((resolve) => void trueClock.setTimer(resolve, 2));
      await lock.release();
    }
  };
  await advanceUntilSettled(trueClock, Promise.all(Array.from({ length: 6 }, (_, name) => work(name))));
  return calls;
}

/** Returns the most times that one other client overtook a call, by calling later and being served earlier. */
function maxOvertakes(calls: readonly Call[]): number {
  const overtakes = calls.flatMap((call) => {
    const counts = new Map<number, number>();
    for (const other of calls)
      if (other.client !== call.client && other.calledMs > call.calledMs && other.servedMs < call.servedMs)
        counts.set(other.client, (counts.get(other.client) ?? 0) + 1);
    return [...counts.values()];
  });
  return Math.max(0, ...overtakes);
}

describe('the number of times that a later request from one client gets the lock before a waiting client', () => {
  it('is at most once with fair locks', async () => {
    for (let seed = 1; seed <= quickOrFull(1, 3); seed++) {
      const calls = await contend(quorumFixture(3, seed), FAIR);
      expect(calls.length).toBeGreaterThan(60);
      expect(maxOvertakes(calls)).toBeLessThanOrEqual(1);
    }
  });

  if (IS_SOAK)
    it('is usually at most eight times with ordinary locks', async () => {
      const overtakes: number[] = [];
      for (let seed = 1; seed <= 5; seed++)
        overtakes.push(maxOvertakes(await contend(quorumFixture(3, seed), { ttlMs: 5_000, waitMs: 60_000 })));
      // Uses the median, because in about one run in ten a client is overtaken a dozen times.
      expect(overtakes.sort((a, b) => a - b)[2]).toBeLessThanOrEqual(8);
    });
});
