/** Holders that don't look at their locks for a while, which the model checker's applications always do. */
import { describe, expect, it } from 'vitest';
import { Engine, manualClock } from '../../src/index.ts';
import { DEFAULT_LIMITS } from '../../src/locks/redlock/instance/limit.ts';
import { QuorumLocks } from '../../src/locks/redlock/wiring/quorum-locks.ts';
import { type Lock, Redlock } from '../../src/redlock.ts';
import { advanceTime, DriftingWorld, type Node, quorumFixture } from '../support/redlock/quorum.ts';

const HOUR_MS = 3_600_000;

it.each(['is still there', 'has come and gone'])(
  "a long lock doesn't come back in a grace period, once it has gone unconfirmed and a later holder %s",
  async (rival) => {
    const clock = manualClock();
    const engines = [0, 1, 2].map(() => new Engine({ clock }));
    const connections = engines.map((engine) => engine.connect());
    const lock = await new Redlock(connections, { clock }).acquire('job', { ttlMs: 60_000 });
    for (const engine of engines) engine.silenceConnections();
    for (const engine of engines) engine.call('DEL', 'lock:{job}');
    await clock.advanceAsync(11_000);
    const later = await new Redlock(engines, { clock }).acquire('job');
    if (rival === 'has come and gone') await later.release();
    await Promise.all(engines.map((engine) => engine.restart({ memory: 'kept' })));
    for (const connection of connections) connection.reconnect();
    await clock.advanceAsync(2_500);
    expect([lock.isHeld, later.isHeld]).toEqual([false, rival === 'is still there']);
  },
);

/** A holder with one polling lock, whose other locks rest. Only its own links fail, and it is never told of a reconnect. */
async function restingFixture(servers: number) {
  const { trueClock, nodes, client } = quorumFixture(servers);
  const links = nodes.map(() => ({
    state: 'up' as 'up' | 'down' | 'hung',
    confirmations: 0,
    blockedKey: '',
    stalled: [] as (() => void)[],
  }));
  const instances = nodes.map(({ instance: { onReconnect: _, ...instance } }, index) => ({
    ...instance,
    evaluate: (...call: Parameters<typeof instance.evaluate>) => {
      const link = links[index]!;
      link.confirmations += call[2].filter((arg) => arg === 'assert' || arg === 'extend').length;
      if (link.state === 'up' && !call[1].includes(link.blockedKey)) return instance.evaluate(...call);
      if (link.state !== 'hung') return Promise.reject(new Error('connect ECONNREFUSED'));
      return new Promise((resolve) => link.stalled.push(() => resolve(instance.evaluate(...call))));
    },
  }));
  const world = new DriftingWorld(trueClock);
  const timers = { count: 0 };
  world.setTimer = (callback, delayMs) => {
    timers.count++;
    return trueClock.setTimer(callback, delayMs);
  };
  const limits = { ...DEFAULT_LIMITS, idlePollers: 1, confirmations: 8 };
  const [holder, rival] = [new QuorumLocks(instances, { world }, { limits }), client()];
  const pass = (ms: number) => {
    for (const { state, stalled } of links) if (state === 'up') for (const run of stalled.splice(0)) run();
    return advanceTime(trueClock, ms, 500);
  };
  const hold = async (count: number, ttlMs = HOUR_MS) => {
    const locks = Promise.all(Array.from({ length: count }, (_, i) => holder.acquire(`job${i}`, { ttlMs })));
    await pass(3_000);
    return locks;
  };
  /** Returns how many confirmations each server gets in the next 20 s. */
  const countConfirmations = async () => {
    for (const link of links) link.confirmations = 0;
    await pass(20_000);
    return links.map(({ confirmations }) => confirmations);
  };
  let taken: Lock | undefined;
  /** Lets time pass, and fails as soon as the holder would trust a lock that the rival has got. Returns whether it has. */
  const expectOneHolder = async (lock: Lock, ms: number) => {
    for (let leftMs = ms; leftMs > 0; leftMs -= 1_000) {
      void rival.acquire('job0', { waitMs: 0, renew: true }).then(
        (won) => (taken = won),
        () => {},
      );
      await pass(1_000);
      expect(taken !== undefined && isTrusted(lock)).toBe(false);
    }
    return taken !== undefined;
  };
  await rival.using('warm-up', {}, () => {});
  await holder.acquire('poller', { ttlMs: 2 * HOUR_MS });
  await pass(2_500);
  return { nodes, links, world, timers, pass, hold, countConfirmations, expectOneHolder };
}

/** Unlike `isHeld`, this doesn't give the lock up, which would hide a trust that comes back. */
const isTrusted = ({ held }: Lock) => held.checkHeld() && held.doubt === undefined && held.trustedMs >= 1;

/** Returns a function that restarts a server with the data that it has now. */
function prepareRollback(node: Node): () => void {
  const snapshot = node.engine.snapshot();
  return () => node.restartWith(snapshot);
}

describe('resting locks', () => {
  it.each([1, 3])('set no timers and send no requests on %i healthy servers', async (servers) => {
    const countTimers = async (lockCount: number) => {
      const { hold, timers, pass, countConfirmations } = await restingFixture(servers);
      const locks = await hold(lockCount);
      timers.count = 0;
      expect(await countConfirmations()).toEqual(Array(servers).fill(10));
      await pass(45_000);
      expect(locks.every(isTrusted)).toBe(true);
      return timers.count;
    };
    expect(await countTimers(100)).toBe(await countTimers(1));
  });

  it('are all reclaimed if that outlasts the grace period, as long as no rival asks', async () => {
    const { nodes, hold, links, pass } = await restingFixture(1);
    await hold(300);
    nodes[0]!.restartWith(new Engine().snapshot());
    links[0]!.state = 'hung';
    for (let step = 0; step < 120; step++) {
      for (const run of links[0]!.stalled.splice(0)) run();
      await pass(500);
    }
    expect(nodes[0]!.engine.call('KEYS', 'lock:{job*')).toHaveLength(300);
  });

  it('end on time after the wall clock has jumped', async () => {
    const { hold, world, pass } = await restingFixture(1);
    const locks = await hold(5, 100_000);
    world.step(80_000);
    await pass(18_000);
    expect(locks.map(({ held }) => held.state)).toEqual(Array(5).fill('lost'));
  });

  it.each(['down', 'hung'] as const)('cost nothing while one server of three is %s', async (state) => {
    const { hold, links, countConfirmations } = await restingFixture(3);
    const locks = await hold(100);
    links[0]!.state = state;
    expect(Math.max(...(await countConfirmations()))).toBe(10);
    expect(locks.every(isTrusted)).toBe(true);
  });

  it('cost nothing while their only server is down, and are confirmed once when it returns', async () => {
    const { hold, links, countConfirmations } = await restingFixture(1);
    const locks = await hold(100);
    links[0]!.state = 'down';
    expect(await countConfirmations()).toEqual([10]);
    expect(locks.some(isTrusted)).toBe(false);
    links[0]!.state = 'up';
    expect(await countConfirmations()).toEqual([10 + locks.length]);
    expect(locks.every(isTrusted)).toBe(true);
  });

  it.each([1, 3])(
    'cost nothing after the grace period of one of %i servers, without a new lock',
    async (servers) => {
      const { hold, nodes, pass, countConfirmations } = await restingFixture(servers);
      const locks = await hold(50);
      nodes[0]!.restartEmpty();
      for (let second = 0; second < 20; second++) {
        await pass(1_000);
        expect(locks.every(isTrusted)).toBe(true);
      }
      expect(await countConfirmations()).toEqual(Array(servers).fill(10));
    },
  );

  it.each(['down', 'hung'] as const)('stay trusted while each server in turn is %s', async (state) => {
    const { hold, links, pass } = await restingFixture(3);
    links[0]!.state = state;
    const locks = await hold(50);
    for (const index of [1, 2, 0, 1]) {
      // The next server fails at the moment at which the last one returns.
      for (const [each, link] of links.entries()) link.state = each === index ? state : 'up';
      for (let second = 0; second < 20; second++) {
        await pass(1_000);
        expect(locks.filter(isTrusted).length).toBe(locks.length);
      }
    }
  });

  it('are copied to a server that answers too slowly to count as responsive', async () => {
    const { hold, nodes, links, pass } = await restingFixture(3);
    links[0]!.state = 'down';
    await hold(3);
    nodes[0]!.linkBehaviour = () => ({ replyDelayMs: 700 });
    links[0]!.state = 'up';
    await pass(10_000);
    expect(['job0', 'job1', 'job2'].map((name) => nodes[0]!.holder(name))).not.toContain(null);
  });

  it("are vouched for by a server that doesn't have the polling lock", async () => {
    const { hold, nodes, links, pass } = await restingFixture(3);
    const locks = await hold(5);
    nodes[0]!.engine.call('SET', 'lock:{poller}', 'contender@|1', 'PX', HOUR_MS);
    links[1]!.state = 'down';
    await pass(30_000);
    expect(locks.every(isTrusted)).toBe(true);
  });
});

describe("a poll doesn't vouch for a resting lock", () => {
  it('on a server that has never stored it', async () => {
    const { hold, nodes, links, expectOneHolder } = await restingFixture(3);
    const rollBack = prepareRollback(nodes[1]!);
    nodes[0]!.engine.call('SET', 'lock:{job0}', 'contender@|1', 'PX', 5_000);
    const [lock] = await hold(1);
    nodes[0]!.linkBehaviour = (script) => (script === 'join' ? { fault: 'refused' } : {});
    links[1]!.state = 'hung';
    rollBack();
    expect(await expectOneHolder(lock!, 20_000)).toBe(true);
  });

  it('on fewer servers than a quorum', async () => {
    const { hold, nodes, links, expectOneHolder } = await restingFixture(3);
    const rollBacks = nodes.slice(1).map(prepareRollback);
    const [lock] = await hold(1);
    for (const link of links.slice(1)) link.state = 'hung';
    for (const rollBack of rollBacks) rollBack();
    expect(await expectOneHolder(lock!, 20_000)).toBe(true);
  });

  it('after a gap in which a grace period has come and gone', async () => {
    const { hold, nodes, links, expectOneHolder } = await restingFixture(1);
    const rollBack = prepareRollback(nodes[0]!);
    const [lock] = await hold(1);
    links[0]!.state = 'down';
    rollBack();
    await expectOneHolder(lock!, 14_000);
    // Only the polling lock gets through, so the resting one can't find out for itself.
    links[0]!.blockedKey = 'lock:{job0}';
    links[0]!.state = 'up';
    expect(await expectOneHolder(lock!, 8_000)).toBe(true);
  });

  it('in a grace period in which it has not been reclaimed', async () => {
    const { hold, nodes, links, expectOneHolder } = await restingFixture(1);
    const rollBack = prepareRollback(nodes[0]!);
    const [lock] = await hold(1);
    links[0]!.blockedKey = 'lock:{job0}';
    rollBack();
    expect(await expectOneHolder(lock!, 20_000)).toBe(true);
  });

  it.each([
    ['briefly', 500],
    ['for longer than a grace period', 12_000],
  ])('beyond the TTL on a server that was down %s, and has missed its extension', async (_, downMs) => {
    const { hold, nodes, links, pass, expectOneHolder } = await restingFixture(3);
    const rollBack = prepareRollback(nodes[1]!);
    const [lock] = await hold(1, 30_000);
    links[0]!.state = 'down';
    await lock!.extend({ ttlMs: HOUR_MS });
    await pass(downMs);
    links[0]!.state = 'up';
    await pass(4_000);
    links[1]!.state = 'hung';
    rollBack();
    expect([await expectOneHolder(lock!, 35_000), isTrusted(lock!)]).toEqual([false, true]);
  });

  it('beyond the TTL that a server has restored from an older snapshot', async () => {
    const { hold, nodes, links, expectOneHolder } = await restingFixture(1);
    const [lock] = await hold(1, 30_000);
    const rollBack = prepareRollback(nodes[0]!);
    await lock!.extend({ ttlMs: HOUR_MS });
    links[0]!.state = 'down';
    rollBack();
    await expectOneHolder(lock!, 14_000);
    links[0]!.state = 'up';
    expect([await expectOneHolder(lock!, 20_000), isTrusted(lock!)]).toEqual([false, true]);
  });
});

it("a resting lock that another process has released isn't copied to a server that returns", async () => {
  const { hold, nodes, links, pass } = await restingFixture(3);
  const [lock] = await hold(1);
  links[0]!.state = 'down';
  for (const { engine } of nodes) engine.call('DEL', 'lock:{job0}');
  await pass(14_000);
  links[0]!.state = 'up';
  await pass(4_000);
  expect([lock!.isHeld, ...nodes.map((node) => node.holder('job0'))]).toEqual([false, null, null, null]);
});
