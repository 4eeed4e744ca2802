/**
 * Waiting callers: for several resources, behind callers of the same process, without working subscriptions, and when
 * the locks are closed.
 */
import { describe, expect, it } from 'vitest';
import type { Instance } from '../../../src/client/instance.ts';
import type { Lock } from '../../../src/redlock.ts';
import {
  advanceTime,
  advanceUntilSettled,
  flushPending,
  type Node,
  quorumFixture,
} from '../../support/redlock/quorum.ts';

const TTL = { ttlMs: 10_000 } as const;

/** Wraps a node's subscriptions, so that a test can drop or refuse them. */
function subscriptionsOf(node: Node) {
  const { subscribe } = node.instance;
  const losses = new Set<() => void>();
  const control = { refuses: false, tries: 0, isSilent: false, lose: () => {} };
  const mine: NonNullable<Instance['subscribe']> = async (channel, onMessage, onLost) => {
    control.tries++;
    if (control.refuses) throw new Error('no subscriptions');
    const stop = await subscribe?.(channel, (message) => {
      if (!control.isSilent) onMessage(message);
    });
    losses.add(() => {
      stop?.();
      onLost?.();
    });
    return stop ?? (() => {});
  };
  control.lose = () => {
    for (const lose of losses) lose();
    losses.clear();
  };
  (node.instance as { subscribe: Instance['subscribe'] }).subscribe = mine;
  return control;
}

describe('a waiting caller', () => {
  it("for several resources doesn't block the holder of one from acquiring another", async () => {
    const { trueClock, client } = quorumFixture(3);
    const locks = client(TTL);
    const b = await locks.acquire('b');
    const both = locks.acquire(['a', 'b']);
    const a = await advanceUntilSettled(trueClock, locks.acquire('a'));
    expect(a.tookMs).toBeLessThan(100);
    await (a.value as Lock).release();
    await b.release();
    expect((await advanceUntilSettled(trueClock, both)).tookMs).toBeLessThan(100);
  });

  it("isn't starved by another process whose callers pass the lock among themselves", async () => {
    const { trueClock, nodes, client } = quorumFixture(3);
    for (const node of nodes) node.linkBehaviour = () => ({ requestDelayMs: 1 });
    const busy = client(TTL);
    let rounds = 0;
    let isOver = false;
    const work = async () => {
      while (!isOver) {
        const lock = await busy.acquire('a');
        await new Promise<void>((resolve) => void trueClock.setTimer(resolve, 5));
        rounds++;
        await lock.release();
      }
    };
    const workers = [work(), work(), work()];
    await advanceTime(trueClock, 50);
    const before = rounds;
    const { value } = await advanceUntilSettled(trueClock, client(TTL).acquire('a'));
    const passed = rounds - before;
    isOver = true;
    await advanceUntilSettled(trueClock, Promise.all([(value as Lock).release(), ...workers]));
    expect(passed).toBeLessThanOrEqual(12);
  });

  it('is woken immediately although its first subscription failed and another was lost', async () => {
    const { trueClock, nodes, client } = quorumFixture(3);
    const controls = nodes.map(subscriptionsOf);
    const holder = client(TTL);
    const held = await holder.acquire('a');
    for (const control of controls) control.refuses = true;
    const waiting = client(TTL).acquire('a');
    await advanceTime(trueClock, 500);
    for (const control of controls) control.refuses = false;
    await advanceTime(trueClock, 3_000, 5);
    for (const control of controls) control.lose();
    await advanceTime(trueClock, 1_000, 5);
    await held.release();
    expect((await advanceUntilSettled(trueClock, waiting)).tookMs).toBeLessThan(20);
  });

  it('polls once a second if its subscriptions have failed silently', async () => {
    const { trueClock, nodes, client } = quorumFixture(3);
    const controls = nodes.map(subscriptionsOf);
    const held = await client(TTL).acquire('a');
    for (const control of controls) control.isSilent = true;
    const waiting = client(TTL).acquire('a');
    await advanceTime(trueClock, 100);
    await held.release();
    expect((await advanceUntilSettled(trueClock, waiting)).tookMs).toBeLessThan(1_100);
  });

  it('is rejected when the Redlock is closed, at whatever stage it is waiting', async () => {
    const { trueClock, nodes, client } = quorumFixture(3);
    await (await client(TTL).acquire('a')).transfer();
    const locks = client({ ...TTL, waitMs: Number.POSITIVE_INFINITY });
    const waiting = [locks.acquire('a'), locks.acquire('a'), locks.acquire('a', { fair: true })];
    const refused = Promise.allSettled(waiting);
    await advanceTime(trueClock, 100);
    const controls = nodes.map((node) => node.receivedScriptNames.length);
    await locks.close();
    const closed = { status: 'rejected', reason: new Error('the locks are closed') };
    expect(await refused).toEqual([closed, closed, closed]);
    await flushPending();
    const after = nodes.map((node) => node.receivedScriptNames.length);
    await advanceTime(trueClock, 20_000, 100);
    expect(nodes.map((node) => node.receivedScriptNames.length)).toEqual(after);
    expect(after[0]).toBeGreaterThanOrEqual(controls[0] ?? 0);
    await expect(locks.acquire('b')).rejects.toThrow('the locks are closed');
  });

  it('can share one AbortSignal with many others without a MaxListenersExceededWarning', async () => {
    const { trueClock, client } = quorumFixture(3);
    const warnings: Error[] = [];
    const recordWarning = (warning: Error) => void warnings.push(warning);
    process.on('warning', recordWarning);
    const locks = client(TTL);
    await locks.acquire('a');
    const abort = new AbortController();
    const waiting = Array.from({ length: 30 }, (_, i) =>
      locks.acquire(i % 2 === 0 ? 'a' : `b${i}`, { signal: abort.signal }),
    );
    const outcomes = Promise.allSettled(waiting);
    await advanceTime(trueClock, 20);
    abort.abort(new Error('enough'));
    expect((await outcomes).filter(({ status }) => status === 'rejected')).toHaveLength(15);
    await flushPending();
    process.off('warning', recordWarning);
    expect(warnings).toEqual([]);
  });
});

describe('extending a lock right after acquiring it', () => {
  it("succeeds while one of three instances hangs, by using the instance that the acquire didn't need", async () => {
    const { trueClock, nodes, client } = quorumFixture(3);
    const locks = client({ ...TTL, spareAfterMs: 20 });
    await (await locks.acquire('begin')).release();
    const lock = await locks.acquire('a');
    const holder = nodes.find((node) => node.holder('a') !== null);
    if (holder !== undefined) holder.linkBehaviour = () => ({ fault: 'request-lost' });
    const { value } = await advanceUntilSettled(trueClock, lock.extend(9_000));
    expect(value).toBeGreaterThan(8_000);
  });
});
