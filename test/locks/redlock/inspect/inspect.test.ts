import { hostname } from 'node:os';
import { describe, expect, it } from 'vitest';
import { type Lock, LockLost } from '../../../../src/redlock.ts';
import {
  advanceTime,
  advanceUntilSettled,
  type Node,
  serviceFixture,
} from '../../../support/redlock/quorum.ts';

describe.each([1, 3])('on %i servers', (count) => {
  it('inspect reports the host and pid, the token and the time left', async () => {
    const { trueClock, pod } = serviceFixture(count);
    expect(await pod().inspect('job')).toBeUndefined();
    const lock = await pod().acquire('job');
    await advanceTime(trueClock, 1_000, 10);
    const label = `${hostname()}:${process.pid}`;
    expect(await pod().inspect('job')).toEqual({ label, token: lock.token, remainingMs: 9_000, readers: 0 });
    await lock.release();
    expect(await pod().inspect('job')).toBeUndefined();
  });

  it.each(['', 'a b\n|1@%20', 'nächtlich 🌙'])('inspect returns the label %j unchanged', async (label) => {
    const { pod } = serviceFixture(count);
    const lock = await pod().acquire('job', { label });
    expect((await pod().inspect('job'))?.label).toBe(label);
    expect((await lock.release()).wasHeld).toBe(true);
  });

  it('inspect reports read locks and semaphore permits', async () => {
    const { pod } = serviceFixture(count);
    await pod().acquire('book', { shared: true });
    const { token } = await pod().acquire('book', { shared: true, label: 'last', ttlMs: 20_000 });
    expect(await pod().inspect('book')).toMatchObject({ label: 'last', readers: 2, token });
    await expect(pod().forceRelease('book', { token })).rejects.toThrow('held by readers');
    const permit = await pod().acquire('api', { permits: 3 });
    expect(await pod().inspect('api', { slot: permit.slot ?? -1 })).toMatchObject({ token: permit.token });
  });

  it('forceRelease removes only the holder with that token, which gets LockLost, and the next token is larger', async () => {
    const { trueClock, pod } = serviceFixture(count);
    const lock = await pod().acquire('job', 3_600_000);
    const waiting = pod().acquire('job');
    await advanceTime(trueClock, 50, 10);
    const operator = pod();
    expect([await operator.forceRelease('job', { token: lock.token - 1 }), lock.isHeld]).toEqual([
      false,
      true,
    ]);
    expect(await operator.forceRelease('job', { token: lock.token })).toBe(true);
    const next = (await advanceUntilSettled(trueClock, waiting)).value as Lock;
    expect(next.token).toBeGreaterThan(lock.token);
    expect(await operator.forceRelease('job', { token: lock.token })).toBe(false);
    await advanceTime(trueClock, 2_000, 100);
    expect([lock.error, next.isHeld]).toEqual([expect.any(LockLost), true]);
  });
});

it("forceRelease removes the holder even if a failed attempt has the same token, and a server doesn't reply", async () => {
  const { trueClock, nodes, pod } = serviceFixture(3);
  await (await pod().acquire('job')).release();
  const [first, second, third] = nodes as [Node, Node, Node];
  const cut = (...lost: readonly Node[]) => {
    for (const node of nodes)
      node.linkBehaviour = () => (lost.includes(node) ? { fault: 'request-lost' } : {});
  };
  cut(second, third);
  void pod()
    .tryAcquire('job')
    .catch(() => {});
  await advanceTime(trueClock, 10);
  cut();
  const { token } = (await advanceUntilSettled(trueClock, pod().acquire('job'))).value as Lock;
  expect(first.holder('job')).not.toBe(second.holder('job'));
  cut(third);
  const { value } = await advanceUntilSettled(trueClock, pod().forceRelease('job', { token }));
  expect([value, second.holder('job')]).toEqual([true, null]);
});

it('forceRelease rejects without a token', async () => {
  await expect(
    serviceFixture()
      .pod()
      .forceRelease('job', undefined as never),
  ).rejects.toThrow('needs { token }');
});

it('forceRelease removes the permit that inspect has reported, without its slot', async () => {
  const { pod } = serviceFixture();
  const [locks, permits] = [pod(), { permits: 2 }];
  const held = [await pod().acquire('api', permits), await pod().acquire('api', permits)];
  for (const _ of held) {
    const holder = await locks.inspect('api');
    expect(await locks.forceRelease('api', { token: holder?.token ?? 0 })).toBe(true);
  }
  expect([await locks.inspect('api'), await locks.forceRelease('api', { token: held[0]!.token })]).toEqual([
    undefined,
    false,
  ]);
});
