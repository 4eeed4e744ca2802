/** A reply from before the restart check doesn't count, and its request is repeated. The server may have stored the lock anyway. */
import { describe, expect, it } from 'vitest';
import type { Lock, Redlock } from '../../../../src/redlock.ts';
import { advanceTime, serviceFixture } from '../../../support/redlock/quorum.ts';

interface DelayedRequest {
  readonly script: string;
  readonly spareAfterMs: number;
  readonly delayMs: number;
  /** Polls and extensions use the same script. */
  readonly isPoll?: boolean;
}

/** Returns whether the third server stores the lock after it has granted the delayed request, and after the repeat has failed. */
async function delayAcrossRestart(
  { script: late, spareAfterMs, delayMs, isPoll }: DelayedRequest,
  finish: (lock: Lock) => Promise<unknown>,
): Promise<boolean[]> {
  const { trueClock, nodes, pod } = serviceFixture(3);
  const node = nodes[2]!;
  const options = { ttlMs: 2_000, maxTtlMs: 2_000, spareAfterMs: 0 };
  const [locks, others] = [pod({ ...options, spareAfterMs }), pod(options)];
  const use = (client: Redlock) => client.using('other', () => advanceTime(trueClock, 250, 50));
  await use(locks);
  await use(others);

  // A release overtakes the request, and the restart loses its tombstone.
  const arrivalMs = trueClock.monotonicMs() + delayMs;
  node.linkBehaviour = (script) =>
    script === late ? { requestDelayMs: arrivalMs - trueClock.monotonicMs() } : {};
  const lock = await locks.acquire('job');
  await advanceTime(trueClock, 250, 50);
  await (isPoll ? advanceTime(trueClock, 400, 50) : lock.extend());
  await finish(lock);
  await advanceTime(trueClock, 0);
  node.linkBehaviour = () => ({});
  node.restartEmpty();
  while (trueClock.monotonicMs() < arrivalMs - 250) await use(others);

  // The request arrives while the client is still checking the server.
  node.linkBehaviour = (script) =>
    script === 'check' ? { requestDelayMs: 400 } : script === late ? { fault: 'refused' } : {};
  node.reconnect();
  await advanceTime(trueClock, 300, 50);
  const wasStored = node.holder('job') !== null;
  await advanceTime(trueClock, 1_000, 50);
  return [wasStored, node.holder('job') !== null];
}

describe.each([
  { name: 'an acquisition', script: 'acquire', spareAfterMs: 0, delayMs: 5_000 },
  { name: 'a copy', script: 'join', spareAfterMs: 20, delayMs: 5_000 },
  // An extension only reclaims a lock during the grace period.
  { name: 'an extension', script: 'extend', spareAfterMs: 0, delayMs: 1_000 },
  { name: 'a poll', script: 'extend', spareAfterMs: 0, delayMs: 1_400, isPoll: true },
])('a discarded grant of $name whose repeat fails', (request) => {
  it('is released if the lock has been released', async () => {
    expect(await delayAcrossRestart(request, (lock) => lock.release())).toEqual([true, false]);
  });

  it('is kept if the lock has been transferred', async () => {
    expect(await delayAcrossRestart(request, (lock) => lock.transfer())).toEqual([true, true]);
  });
});

it("a discarded grant of a reader's reservation whose repeat fails is released", async () => {
  const { trueClock, node, pod } = serviceFixture();
  const writer = await pod().acquire('job', 60_000);

  // The reader gives up before its requests for a reservation arrive.
  const arrivalMs = trueClock.monotonicMs() + 20_000;
  node.linkBehaviour = (script) =>
    script === 'wait' ? { requestDelayMs: arrivalMs - trueClock.monotonicMs() } : {};
  const reading = pod()
    .acquire('job', { shared: true, waitMs: 3_000 })
    .catch((error: unknown) => error);
  await advanceTime(trueClock, 19_900, 100);
  expect(await reading).toMatchObject({ isContention: true });
  await writer.release();

  node.linkBehaviour = (script) =>
    script === 'check' ? { requestDelayMs: 400 } : script === 'wait' ? { fault: 'refused' } : {};
  node.reconnect();
  await advanceTime(trueClock, 200, 50);
  expect(node.holder('job')).not.toBeNull();
  await advanceTime(trueClock, 400, 50);
  expect(node.holder('job')).toBeNull();
});

it.each([
  { name: 'an acquisition', late: 'acquire', spareAfterMs: 0 },
  { name: 'a copy', late: 'join', spareAfterMs: 20 },
])(
  '$name that is repeated after the release is undone if its reply is lost',
  async ({ late, spareAfterMs }) => {
    const { trueClock, nodes, pod } = serviceFixture(3);
    const node = nodes[2]!;
    const locks = pod({ spareAfterMs });
    await locks.using('other', () => advanceTime(trueClock, 250, 50));

    // The first reply is a refusal, which arrives after the release's tombstone has expired.
    node.engine.call('SET', 'lock:{job}', 'rival|1', 'PX', 1_000);
    node.linkBehaviour = (script) => (script === late ? { replyDelayMs: 20_000 } : {});
    const lock = await locks.acquire('job', 60_000);
    await advanceTime(trueClock, 250, 50);
    await lock.release();
    await advanceTime(trueClock, 19_650, 50);

    node.linkBehaviour = (script) =>
      script === 'check'
        ? { requestDelayMs: 400 }
        : script === late
          ? { fault: 'reset', replyDelayMs: 1_000 }
          : {};
    node.reconnect();
    await advanceTime(trueClock, 1_000, 50);
    expect(node.holder('job')).not.toBeNull();
    await advanceTime(trueClock, 1_000, 50);
    expect(node.holder('job')).toBeNull();
  },
);
