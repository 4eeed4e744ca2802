/** The option `count`: several permits of a semaphore in one call. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished } from 'vitest';
import { slotOf } from '../../../../src/client/transport/key-slot.ts';
import { gateKeysOf, permitKeysOf } from '../../../../src/locks/redlock/message/key.ts';
import {
  type Instance,
  type Lock,
  LockLost,
  type LockOptions,
  LockUnavailable,
  Redlock,
} from '../../../../src/redlock.ts';
import { quickOrFull } from '../../../support/effort.ts';
import { advanceTime, advanceUntilSettled, serviceFixture } from '../../../support/redlock/quorum.ts';
import { type LinkState, Network } from '../../../support/redlock/virtual-network.ts';
import { SEED } from '../../../support/seed.ts';
import { allowWarning } from '../../../support/warnings.ts';

const FOUR = { permits: 10, count: 4 } as const;

/** Each client repeatedly takes its count of ten permits. Returns the share of the permits that was in use, and each client's grants. */
async function runWorkers(
  network: Network,
  counts: readonly number[],
  { runMs = 2_000, workMs = 100, waitMs = 10_000 } = {},
) {
  const holders = new Set<Lock>();
  const [grants, failures] = [counts.map(() => 0), [] as unknown[]];
  let usedMs = 0;
  const work = async (lock: Lock, client: number) => {
    holders.add(lock);
    const slots = [...holders].flatMap((each) => (each.isHeld ? each.slots : []));
    expect([new Set(slots).size, lock.slots.length]).toEqual([slots.length, counts[client]]);
    const ms = workMs * (0.5 + network.random());
    usedMs += lock.slots.length * Math.max(0, Math.min(ms, runMs - network.nowMs));
    grants[client]!++;
    await network.sleep(ms);
    holders.delete(lock);
  };
  const serve = async (count: number, client: number) => {
    const locks = new Redlock(network.connect(), { world: network.world, ttlMs: 1_000, waitMs });
    while (network.nowMs < runMs)
      await locks
        .using('api', { permits: 10, count }, (lock) => work(lock, client))
        .catch((error) => failures.push(error));
  };
  await network.run(Promise.all(counts.map(serve)));
  return { grants, failures, usedShare: usedMs / (10 * runMs) };
}

describe('several permits under load', () => {
  it('keep nine tenths of the permits in use, and starve nobody, while some callers want four', async () => {
    const counts = [4, 4, ...Array<number>(14).fill(1)];
    const { grants, failures, usedShare } = await runWorkers(new Network(1, [0.3, 0.3], 1), counts);
    expect(failures).toEqual([]);
    expect(usedShare).toBeGreaterThan(0.9);
    expect(Math.min(...grants)).toBeGreaterThan(Math.max(...grants) / 3);
  });

  it('never share a permit or deadlock, also on a quorum that loses a connection', async () => {
    allowWarning('TIDELOCK_LOCK_LOST');
    const fault = fc.record({
      state: fc.constantFrom<LinkState>('up', 'refused', 'silent', 'slow', 'errors'),
      atMs: fc.integer({ min: 10, max: 300 }),
    });
    const counts = fc.array(fc.integer({ min: 1, max: 10 }), { minLength: 2, maxLength: 4 });
    const property = fc.asyncProperty(
      fc.constantFrom(1, 3),
      counts,
      fault,
      fc.nat(),
      async (servers, wanted, { state, atMs }, seed) => {
        const network = new Network(servers, [0.3, 2], seed);
        if (servers > 1) network.after(atMs, () => network.links[0]?.[0]?.setState(state));
        const { grants, failures } = await runWorkers(network, wanted, { runMs: 400 });
        expect([failures, grants.includes(0)]).toEqual([[], false]);
      },
    );
    await fc.assert(property, { seed: Number(SEED), numRuns: quickOrFull(6, 300) });
  });
});

describe.each([1, 3])('several permits on %i servers', (servers) => {
  function setUp() {
    const fixture = serviceFixture(servers);
    const listKeys = () => fixture.node.engine.call('KEYS', 'lock:*') as string[];
    const countStored = () => listKeys().filter((key) => /^lock:(permit:\d|gate):\{/.test(key)).length;
    const settle = <T>(promise: Promise<T>) =>
      advanceUntilSettled(fixture.trueClock, promise, 20).then(() => promise);
    const pod = () => fixture.pod({ spareAfterMs: 0 });
    const remove = async (slot: number | undefined) => {
      const token = (await pod().inspect('api', { slot }))?.token ?? 0;
      expect(await pod().forceRelease('api', { slot, token })).toBe(true);
    };
    return { ...fixture, pod, countStored, settle, remove };
  }

  it('are extended and released together', async () => {
    const { pod, countStored, settle, trueClock } = setUp();
    const lock = await settle(pod().acquire('api', { ...FOUR, ttlMs: 1_000 }));
    await settle(lock.extend(5_000));
    await advanceTime(trueClock, 2_000, 500);
    expect([new Set(lock.slots).size, lock.slot, countStored(), lock.isHeld]).toEqual([
      4,
      lock.slots[0],
      4,
      true,
    ]);
    expect([(await settle(lock.release())).wasHeld, countStored(), lock.signal.aborted]).toEqual([
      true,
      0,
      true,
    ]);
  });

  it('tryAcquire gets all or nothing, also beside other such calls', async () => {
    const { pod, countStored, settle } = setUp();
    const both = await settle(Promise.all([pod().tryAcquire('api', FOUR), pod().tryAcquire('api', FOUR)]));
    expect([both.map((lock) => lock?.isHeld), await settle(pod().tryAcquire('api', FOUR))]).toEqual([
      [true, true],
      undefined,
    ]);
    expect(countStored()).toBe(8);
  });

  it.each(['its deadline', 'an abort', 'close()'])(
    'a caller gives everything back at %s, as one refusal',
    async (end) => {
      const { pod, countStored, settle, trueClock } = setUp();
      await settle(pod().acquire('api', { permits: 10, count: 8 }));
      const [locks, controller] = [pod(), new AbortController()];
      const outcome = locks
        .acquire('api', { ...FOUR, waitMs: 1_000, signal: controller.signal })
        .catch((error) => error);
      await advanceTime(trueClock, 500, 50);
      expect(countStored()).toBe(11);
      if (end === 'an abort') controller.abort(new Error('enough'));
      else if (end === 'close()') await settle(locks.close());
      const error = await settle(outcome);
      await advanceTime(trueClock, 50, 10);
      if (end === 'an abort') expect(error).toBe(controller.signal.reason);
      else if (end === 'close()') expect(error.message).toBe('the locks are closed');
      else expect(error).toMatchObject({ resources: ['api'], isContention: true, reason: 'refused' });
      expect([countStored(), locks.counters.refusals]).toEqual([8, 1]);
    },
  );

  it('a long wait neither expires the first permits, nor uses up their TTL or maxHoldMs', async () => {
    const { pod, settle, trueClock } = setUp();
    const other = await settle(pod().acquire('api', { permits: 10, count: 8, renew: true }));
    const waiting = pod().acquire('api', { ...FOUR, ttlMs: 1_000, maxHoldMs: 2_000, renew: true });
    await advanceTime(trueClock, 3_300, 50);
    await settle(other.release());
    const lock = await settle(waiting);
    expect(lock.remainingMs).toBeGreaterThan(890);
    await advanceTime(trueClock, 1_800, 50);
    expect(lock.isHeld).toBe(true);
    await advanceTime(trueClock, 300, 50);
    expect(lock.isHeld).toBe(false);
  });

  it('a caller that loses a permit while it waits starts again', async () => {
    const { pod, settle, trueClock, remove } = setUp();
    const other = await settle(pod().acquire('api', { permits: 10, count: 8 }));
    const waiting = pod().acquire('api', { ...FOUR, ttlMs: 1_000 });
    await advanceTime(trueClock, 100, 10);
    await remove([...Array(10).keys()].find((slot) => !other.slots.includes(slot)));
    await advanceTime(trueClock, 1_000, 50);
    await settle(other.release());
    const lock = await settle(waiting);
    expect([new Set(lock.slots).size, (await settle(lock.release())).wasHeld]).toEqual([4, true]);
  });

  it.each(['stops', 'hangs'])(
    'losing the last permit aborts the signal, and fails a callback that %s',
    async (reaction) => {
      const { pod, settle, countStored, remove } = setUp();
      const work = async (lock: Lock) => {
        await remove(lock.slots.at(-1));
        await new Promise((resolve) => lock.signal.addEventListener('abort', resolve));
        expect([lock.isHeld, lock.signal.reason]).toEqual([false, expect.any(LockLost)]);
        if (reaction === 'hangs') await new Promise(() => {});
      };
      await expect(settle(pod().using('api', { ...FOUR, ttlMs: 1_000 }, work))).rejects.toThrow(LockLost);
      expect(countStored()).toBe(0);
    },
  );

  it("close() inside the callback doesn't wait for itself, and a mutex of the same name is another lock", async () => {
    const { pod, settle } = setUp();
    const locks = pod();
    const closing = locks.using('api', () => locks.using('api', FOUR, () => void locks.close()));
    await settle(closing);
    await expect(locks.acquire('api', FOUR)).rejects.toThrow('the locks are closed');
  });
});

describe.each([1, 3])('a call that is gathering permits on %i servers', (servers) => {
  /** Another client holds eight of the ten permits. */
  async function setUp() {
    const network = new Network(servers, [0.3, 0.3], 1);
    const other = new Redlock(network.connect(), { world: network.world });
    return { network, other, held: await network.run(other.acquire('api', { permits: 10, count: 8 })) };
  }

  it('has sent all its releases when it fails, so its caller can quit the clients', async () => {
    const { network, other, held } = await setUp();
    let hasQuit = false;
    const clients = network.connect().map(
      (instance): Instance => ({
        ...instance,
        evaluate: (...call) => (hasQuit ? Promise.reject(new Error('quit')) : instance.evaluate(...call)),
      }),
    );
    const locks = new Redlock(clients, { world: network.world, quarantineNewServers: false });
    await network.run(locks.acquire('api', { ...FOUR, waitMs: 200 }).catch(() => (hasQuit = true)));
    await network.run(held.release());
    const all = await network.run(other.acquire('api', { permits: 10, count: 10, waitMs: 2_000 }));
    expect([hasQuit, all.isHeld]).toEqual([true, true]);
  });

  it('rejects at once when its signal aborts, even if Redis is silent', async () => {
    const { network } = await setUp();
    const [locks, controller] = [
      new Redlock(network.connect(), { world: network.world }),
      new AbortController(),
    ];
    const outcome = locks.acquire('api', { ...FOUR, signal: controller.signal }).catch((error) => error);
    await network.run(network.sleep(200));
    for (const link of network.links[1]!) link.setState('silent');
    const abortedAtMs = network.nowMs;
    controller.abort();
    expect(await network.run(outcome)).toBe(controller.signal.reason);
    expect(network.nowMs - abortedAtMs).toBeLessThan(50);
  });

  it('explains an abort whose reason is a string', async () => {
    const { network, other } = await setUp();
    const controller = new AbortController();
    network.after(200, () => controller.abort('enough'));
    const call = other.acquire('api', { ...FOUR, signal: controller.signal });
    expect(await network.run(call.catch((error) => error))).toBe('enough');
    expect(LockUnavailable.from(controller.signal)?.isContention).toBe(true);
  });

  it('may finish during a drain, like any call that came before it', async () => {
    const { network, held } = await setUp();
    const locks = new Redlock(network.connect(), { world: network.world });
    const calls = [1, 2].map(() => locks.using('api', FOUR, ({ slots }) => slots.length));
    network.after(200, () => void held.release());
    expect(await network.run(Promise.all([...calls, locks.close({ drainMs: 5_000 })]))).toEqual([
      4,
      4,
      undefined,
    ]);
  });
});

it.each<[LockOptions, string]>([
  [{ permits: 3, count: 4 }, 'at least that many permits'],
  [{ count: 1 }, 'at least that many permits'],
  [{ permits: 3, count: 0 }, 'count'],
  [{ ...FOUR, reentrant: true }, 'reentrant'],
])('%o is refused', async (options, message) => {
  await expect(serviceFixture().pod().acquire('api', options)).rejects.toThrow(message);
});

it("a signal that outlives many calls doesn't keep their own signals in memory", async () => {
  const [locks, { signal }] = [serviceFixture().pod(), new AbortController()];
  const listenedTo: WeakRef<AbortSignal>[] = [];
  // A spy would keep the signals itself.
  AbortSignal.prototype.addEventListener = function (
    this: AbortSignal,
    ...args: Parameters<EventTarget['addEventListener']>
  ) {
    listenedTo.push(new WeakRef(this));
    EventTarget.prototype.addEventListener.apply(this, args);
  };
  onTestFinished(() => void Reflect.deleteProperty(AbortSignal.prototype, 'addEventListener'));
  for (let i = 0; i < 30; i++) await locks.using('api', { ...FOUR, signal }, () => {});
  await new Promise(setImmediate);
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
  expect(listenedTo.length).toBeGreaterThanOrEqual(30);
  expect(listenedTo.filter((each) => each.deref() !== undefined).length).toBeLessThan(10);
  expect(signal.aborted).toBe(false);
});

it("several permits can't be transferred", async () => {
  const lock = await serviceFixture().pod().acquire('api', FOUR);
  await expect(lock.transfer()).rejects.toThrow(RangeError);
});

it.each(['api', '{tenant}:api', '}api'])("the gate of %s is in its permits' hash slot", (name) => {
  expect(slotOf(gateKeysOf('lock:', name).lock)).toBe(slotOf(permitKeysOf('lock:', name, 3).lock));
});
