/** One Redis with default options: what happens to locks when it loses data. */
import { beforeEach, describe, expect, it } from 'vitest';
import type { InternalInstance } from '../../../src/client/internal-instance.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { tokenFromClock } from '../../../src/locks/redlock/core/token-clock.ts';
import { type Lock, LockLost, LockUnavailable, Redlock } from '../../../src/redlock.ts';
import {
  advanceTime,
  advanceUntilSettled,
  flushPending,
  type Node,
  serviceFixture,
} from '../../support/redlock/quorum.ts';
import { allowWarning, expectWarning } from '../../support/warnings.ts';

const NO_WAIT = { waitMs: 0 };
const HOUR_MS = 3_600_000;
/** The default TTL and the allowance for drift. */
const GRACE_MS = 10_102;

async function warmedUp(locks: Redlock): Promise<Redlock> {
  await locks.using('warm-up', () => {});
  return locks;
}

/** Kinds of data loss. Each captures the node's current state, and returns a function that loses all later writes. */
const DATA_LOSSES: readonly (readonly [string, (node: Node) => () => void])[] = [
  ['an empty restart', (node) => () => node.restartEmpty()],
  [
    'a restart from an older snapshot',
    (node) => {
      const snapshot = node.engine.snapshot();
      return () => node.restartWith(snapshot);
    },
  ],
];

/** An instance whose client reports no reconnects. */
const withoutReconnectEvents = ({ onReconnect: _, ...instance }: InternalInstance): InternalInstance =>
  instance;

describe.each(DATA_LOSSES)('after %s', (_, prepare) => {
  // Only an empty server causes this, and only if a caller meets its grace period.
  beforeEach(() => allowWarning('TIDELOCK_NEW_SERVER'));

  async function restarted(ttlMs: number, wrap?: typeof withoutReconnectEvents) {
    const fixture = serviceFixture();
    const [rival, holder] = [await warmedUp(fixture.pod()), await warmedUp(fixture.pod({}, wrap))];
    const lose = prepare(fixture.node);
    const lock = await holder.acquire('job', ttlMs);
    await advanceTime(fixture.trueClock, 100, 50);
    lose();
    fixture.node.reconnect();
    await flushPending();
    return { ...fixture, rival, holder, lock };
  }

  it('a call with waitMs 0 rejects with an error about the grace period, and acquire waits for it to end', async () => {
    const { trueClock, rival, lock } = await restarted(10_000);
    await expect(rival.acquire('other', NO_WAIT)).rejects.toThrow(
      /is in its grace period.*again in 11 s\. .*restart: 'nothing' turns the grace period off$/,
    );
    await expect(rival.inspect('other')).rejects.toThrow(LockUnavailable);
    const outcomes = Promise.all([0, 1].map(() => rival.using('other', ({ token }) => token)));
    const { value, tookMs } = await advanceUntilSettled(trueClock, outcomes, 100);
    expect(Math.min(...(value as number[]))).toBeGreaterThan(lock.token);
    expect(tookMs).toBeGreaterThanOrEqual(GRACE_MS);
    expect(tookMs).toBeLessThan(GRACE_MS + 300);
  });

  it("a lock of any kind with restart: 'nothing' doesn't wait for another client's grace period", async () => {
    const { pod, rival } = await restarted(10_000);
    for (const [index, kind] of [{}, { shared: true }, { permits: 2 }, { fair: true }].entries())
      expect((await pod({ restart: 'nothing' }).tryAcquire(`cheap:${index}`, kind))?.isHeld).toBe(true);
    await expect(rival.acquire('other', NO_WAIT)).rejects.toThrow('grace period');
  });

  it("an explicit waitMs isn't extended to cover the grace period", async () => {
    const { trueClock, rival } = await restarted(10_000);
    const { value, tookMs } = await advanceUntilSettled(
      trueClock,
      rival.acquire('other', { waitMs: 2_000 }),
      100,
    );
    expect([value, tookMs]).toEqual([expect.any(LockUnavailable), 2_000]);
  });

  it('the grace period starts at the reconnect, not at the next lock', async () => {
    const { trueClock, rival } = await restarted(100);
    await advanceTime(trueClock, GRACE_MS + 1, 1_000);
    expect((await rival.tryAcquire('other'))?.isHeld).toBe(true);
  });

  it.each([
    ['at the reconnect', undefined],
    ['in the background', withoutReconnectEvents],
  ])(
    'a holder writes its one-hour lock back to the server %s, without extending its TTL',
    async (_, wrap) => {
      const { trueClock, rival, lock, node } = await restarted(HOUR_MS, wrap);
      await advanceTime(trueClock, 30_000, 500);
      expect(await rival.tryAcquire('job')).toBeUndefined();
      expect(node.holder('job')).toBe(`${lock.value}|${lock.token}`);
      expect(node.engine.call('PTTL', 'lock:{job}')).toBeLessThanOrEqual(HOUR_MS - 29_500);
      expect((await lock.release()).wasHeld).toBe(true);
    },
  );

  it('a holder that is unreachable during the whole grace period loses its lock to a caller with a larger token', async () => {
    let isCutOff = false;
    const cutOff = (instance: InternalInstance): InternalInstance => ({
      name: instance.name,
      isEngine: true,
      evaluate: (...call) => (isCutOff ? Promise.reject(new Error('ETIMEDOUT')) : instance.evaluate(...call)),
    });
    const { trueClock, rival, lock } = await restarted(HOUR_MS, cutOff);
    isCutOff = true;
    const next = (await advanceUntilSettled(trueClock, rival.acquire('job', HOUR_MS), 500)).value as Lock;
    expect(next.token).toBeGreaterThan(lock.token);
    isCutOff = false;
    await advanceTime(trueClock, 2_500, 500);
    expect([lock.error, next.isHeld]).toEqual([expect.any(LockLost), true]);
  });

  it('running callbacks keep their locks and finish, and read locks still block writers', async () => {
    const { trueClock, node, pod } = serviceFixture();
    const [holder, rival] = [await warmedUp(pod({}, withoutReconnectEvents)), await warmedUp(pod())];
    const lose = prepare(node);
    const work = (ms: number) => () =>
      new Promise((resolve) => trueClock.setTimer(() => resolve('done'), ms));
    const running = Promise.all([
      holder.using('job', work(30_000)),
      holder.using('book', { shared: true }, work(30_000)),
    ]);
    await advanceTime(trueClock, 1_000, 500);
    lose();
    await advanceTime(trueClock, 25_000, 500);
    expect([await rival.tryAcquire('job'), await rival.tryAcquire('book')]).toEqual([undefined, undefined]);
    expect((await advanceUntilSettled(trueClock, running, 500)).value).toEqual(['done', 'done']);
  });
});

it.each([
  [{}, withoutReconnectEvents],
  [{ restart: 'disk' }, undefined],
  [{ restart: 'disk' }, withoutReconnectEvents],
] as const)('a holder with %j reclaims a lock that it has held for a minute (%#)', async (options, wrap) => {
  const { trueClock, node, pod } = serviceFixture();
  const lock = await pod(options, wrap).acquire('job', HOUR_MS);
  await advanceTime(trueClock, 60_000, 1_000);
  node.restartEmpty();
  node.reconnect();
  await advanceTime(trueClock, 5_000, 1_000);
  expect(node.holder('job')).toBe(`${lock.value}|${lock.token}`);
});

it('a long lock still keeps others out after the server was unreachable for longer than a grace period, but is no longer trusted', async () => {
  const { trueClock, node, pod } = serviceFixture();
  const [rival, holder] = [await warmedUp(pod()), await warmedUp(pod())];
  const snapshot = node.engine.snapshot();
  const lock = await holder.acquire('job', HOUR_MS);
  node.linkBehaviour = () => ({ fault: 'refused' });
  node.restartWith(snapshot);
  await advanceTime(trueClock, 30_000, 2_000);
  node.linkBehaviour = () => ({});
  node.reconnect();
  await expect(rival.tryAcquire('job')).rejects.toThrow('grace period');
  await advanceTime(trueClock, 6_000, 1_000);
  expect([await rival.tryAcquire('job'), lock.isHeld]).toEqual([undefined, false]);
});

it('fencing tokens grow by less than two per acquired lock on average', async () => {
  const locks = serviceFixture().pod();
  const tokens = [];
  for (let i = 0; i < 400; i++) tokens.push(await locks.using(`order:${i >> 1}`, ({ token }) => token));
  expect(Math.max(...tokens) - Math.min(...tokens)).toBeLessThan(2 * 400);
});

it('a holder keeps its lock after an empty restart, even if a new client reaches the server before it does', async () => {
  const { trueClock, node, pod } = serviceFixture();
  const lock = await pod().acquire('job', HOUR_MS);
  await advanceTime(trueClock, 100, 50);
  node.restartEmpty();
  await warmedUp(pod());
  node.reconnect();
  await advanceTime(trueClock, 20_000, 500);
  expect([await pod().tryAcquire('job'), lock.isHeld]).toEqual([undefined, true]);
});

it("a previous holder can't reclaim a lock from a later holder", async () => {
  const { trueClock, node, pod } = serviceFixture();
  const outdated = await pod().acquire('job', HOUR_MS);
  node.engine.call('DEL', 'lock:{job}');
  const current = await pod().acquire('job', HOUR_MS);
  node.restartEmpty();
  node.reconnect();
  await advanceTime(trueClock, 2_500, 500);
  expect(node.holder('job')).toBe(`${current.value}|${current.token}`);
  expect([outdated.isHeld, current.isHeld]).toEqual([false, true]);
});

it('a holder whose event loop is blocked for 30 s keeps a lock with a TTL of 60 s', async () => {
  const { trueClock, pod } = serviceFixture();
  const result = await pod().using('job', 60_000, async () => {
    await flushPending();
    trueClock.advance(30_000);
    return 'done';
  });
  expect(result).toBe('done');
});

describe('clients with different values of maxTtlMs', () => {
  it('all wait for the largest value after a restart, and a lowered value applies from the second restart on', async () => {
    expectWarning('TIDELOCK_OTHER_SETUP');
    const { trueClock, node, pod } = serviceFixture();
    const short = await warmedUp(pod({ maxTtlMs: 1_000 }, withoutReconnectEvents));
    await warmedUp(pod({ maxTtlMs: 20_000 }, withoutReconnectEvents));
    const waits = [];
    for (let restart = 0; restart < 2; restart++) {
      node.restartWith('kept');
      waits.push(
        (
          await advanceUntilSettled(
            trueClock,
            short.using('job', { waitMs: 60_000 }, () => {}),
            100,
          )
        ).tookMs,
      );
    }
    expect(waits.map((ms) => Math.floor(ms / 1_000))).toEqual([20, 1]);
  });

  it('extend the grace period to the largest value when they reconnect to a server that restarted empty', async () => {
    expectWarning('TIDELOCK_OTHER_SETUP');
    expectWarning('TIDELOCK_NEW_SERVER');
    const { node, pod } = serviceFixture();
    const short = await warmedUp(pod({ maxTtlMs: 1_000 }));
    await warmedUp(pod({ maxTtlMs: 60_000 }));
    node.restartEmpty();
    node.reconnect();
    await flushPending();
    await expect(short.tryAcquire('job')).rejects.toThrow(
      'again in 61 s. The grace period is this long because',
    );
  });

  it('learn of a loss that a client with a smaller value has noticed too late for its own grace period', async () => {
    expectWarning('TIDELOCK_NEW_SERVER');
    const { trueClock, node, pod } = serviceFixture();
    const witness = await warmedUp(pod());
    await advanceTime(trueClock, 10);
    node.restartEmpty();
    await warmedUp(pod());
    await advanceTime(trueClock, 12_000, 1_000);
    node.reconnect();
    await warmedUp(witness);
    await expect(pod({ maxTtlMs: 60_000 }).acquire('job', NO_WAIT)).rejects.toThrow('is new or was emptied');
  });

  it.each([
    [1, 'nothing'],
    [3, 'disk'],
  ] as const)("don't wait on %i healthy servers that restart: '%s' also uses", async (count, restart) => {
    const { trueClock, pod } = serviceFixture(count);
    await warmedUp(pod());
    await advanceTime(trueClock, 12_000, 12_000);
    await warmedUp(pod({ restart }));
    expect((await pod({ maxTtlMs: 60_000 }).tryAcquire('job'))?.isHeld).toBe(true);
  });

  it.each<[string, { restart?: 'disk'; exits?: true; isCheckedFirst?: true }]>([
    ['has let it rejoin', {}],
    ["and restart: 'disk' has let it rejoin", { restart: 'disk' }],
    ['has exited during its grace period', { exits: true }],
    ['has started its grace period after their check', { isCheckedFirst: true }],
  ])('wait for an emptied server of three, although a client with a lower value %s', async (_, story) => {
    if (story.isCheckedFirst) expectWarning('TIDELOCK_OTHER_SETUP');
    const { trueClock, nodes, node, pod } = serviceFixture(3);
    const long = { maxTtlMs: 60_000, spareAfterMs: 0 };
    const refused = new Set<string>();
    const overOwnLink = (instance: InternalInstance): InternalInstance => ({
      ...withoutReconnectEvents(instance),
      evaluate: (...call) =>
        refused.has(instance.name) ? Promise.reject(new Error('ECONNREFUSED')) : instance.evaluate(...call),
    });
    const holder = await warmedUp(pod(long, overOwnLink));
    refused.add('node-3');
    const lock = await holder.acquire('job', 60_000);
    for (const { instance } of nodes) refused.add(instance.name);
    node.restartEmpty();
    const rival = pod(long);
    if (story.isCheckedFirst) {
      node.linkBehaviour = (script) => (script === 'admit' ? { fault: 'refused' } : {});
      await advanceUntilSettled(trueClock, rival.tryAcquire('job'), 50);
      node.linkBehaviour = () => ({});
    }
    const neighbour = await warmedUp(pod({ spareAfterMs: 0, restart: story.restart ?? 'record' }));
    await flushPending();
    if (story.exits) await neighbour.close();
    await advanceTime(trueClock, 12_000, 1_000);
    const { value: second } = await advanceUntilSettled(
      trueClock,
      rival.acquire('job', { waitMs: 90_000 }).then(() => ({ overlaps: lock.isHeld })),
      1_000,
    );
    expect(second).toEqual({ overlaps: false });
  });
});

it.each([['FLUSHALL'], ['FLUSHDB'], ['SCRIPT', 'FLUSH']])(
  "the command %s isn't mistaken for a restart, so locks are granted without a grace period",
  async (...command) => {
    const { node, pod } = serviceFixture();
    const locks = await warmedUp(pod());
    node.reconnect();
    await flushPending();
    node.engine.call(...(command as [string]));
    expect((await locks.tryAcquire('job'))?.isHeld).toBe(true);
  },
);

it('a restarted server rejoins the quorum when its grace period ends, even if nobody asks for a lock', async () => {
  const { trueClock, node, pod } = serviceFixture(3);
  const locks = await warmedUp(pod());
  node.restartWith('kept');
  node.reconnect();
  await advanceTime(trueClock, GRACE_MS - 500, 500);
  expect(node.engine.call('HEXISTS', 'lock:record', 'until')).toBe(1);
  await advanceTime(trueClock, 1_500, 500);
  expect(node.engine.call('HEXISTS', 'lock:record', 'until')).toBe(0);
  await locks.close();
});

it.each([0, 1, 2])(
  'restarting three servers without data, one after another, causes no pause (starting with server %i)',
  async (first) => {
    const { trueClock, nodes, pod } = serviceFixture(3);
    await (await warmedUp(pod())).close();
    // This client only ever needs two of the servers, so it can't remember the third.
    const locks = pod();
    await locks.using('job', () => {});
    for (const node of [...nodes.slice(first), ...nodes.slice(0, first)]) {
      await advanceTime(trueClock, GRACE_MS + 1_500, 500);
      node.restartEmpty();
      node.reconnect();
      await flushPending();
      expect((await locks.tryUsing('job', () => {})).ran).toBe(true);
    }
    await locks.close();
  },
);

it.each([
  ['has kept its data', true],
  ['is new, and the client has taken no lock yet', false],
])("a reconnect to a server that %s doesn't involve the other servers", async (_, isUsed) => {
  const { trueClock, nodes, node, pod } = serviceFixture(3);
  const locks = isUsed ? await warmedUp(pod()) : pod();
  await flushPending();
  const calls = nodes.slice(1).map(
    ({ engine }) =>
      () =>
        String(engine.call('INFO', 'commandstats')).match(/^cmdstat_eval.*/gm),
  );
  const before = calls.map((read) => read());
  node.reconnect();
  await advanceTime(trueClock, 1_000, 100);
  expect(calls.map((read) => read())).toEqual(before);
  await locks.close();
});

describe('with quarantineNewServers', () => {
  const options = { quarantineNewServers: true };

  it.each([
    ['has just started', 0, options],
    ['has been unreachable for 13 s since its start', 13_000, options],
    ["is used with restart: 'nothing'", 0, { ...options, restart: 'nothing' } as const],
  ])(
    'an empty server that %s grants its first lock only after a full grace period',
    async (_, uptimeMs, given) => {
      expectWarning('TIDELOCK_NEW_SERVER');
      const { trueClock, pod } = serviceFixture();
      trueClock.advance(uptimeMs);
      const { value, tookMs } = await advanceUntilSettled(trueClock, pod(given).acquire('job'), 100);
      expect([(value as Lock).isHeld, tookMs >= GRACE_MS]).toEqual([true, true]);
      expect((await pod(given).tryUsing('other', () => 1)).ran).toBe(true);
    },
  );

  it('an empty server has its grace period even if a client without the option came first', async () => {
    expectWarning('TIDELOCK_NEW_SERVER');
    const { pod } = serviceFixture();
    await pod().using('first', () => {});
    await expect(pod(options).acquire('job', NO_WAIT)).rejects.toThrow('grace period');
  });

  it('an empty server that has been running for 15 minutes grants a lock at once', async () => {
    const { trueClock, pod } = serviceFixture();
    trueClock.advance(902_000);
    expect((await pod(options).tryUsing('job', () => 1)).ran).toBe(true);
  });
});

it("fencing tokens, which are based on the clock, lose no digits in Lua's tostring and cjson until the year 2054", async () => {
  const engine = new Engine({ clock: 'manual', startMs: Date.UTC(2054, 0) });
  const { token } = await new Redlock([engine]).acquire('job');
  const script = 'return { tostring(tonumber(ARGV[1])), cjson.encode(tonumber(ARGV[1])) }';
  expect(engine.eval(script, [], [token])).toEqual([String(token), String(token)]);
  expect(token).toBe(tokenFromClock(Date.UTC(2054, 0)) + 1);
});

it.each([
  [1, 'use a majority of three independent servers'],
  [3, 'before you restart the next'],
])(
  "with %i servers, the error says how to avoid the pause, and that quarantineNewServers overrides restart: 'nothing'",
  async (servers, advice) => {
    expectWarning('TIDELOCK_NEW_SERVER');
    const { pod, trueClock } = serviceFixture(servers);
    const locks = pod({ restart: 'nothing', quarantineNewServers: true });
    const { value } = await advanceUntilSettled(trueClock, locks.acquire('job', NO_WAIT));
    expect(String(value)).toMatch(new RegExp(`${advice}.*SQL fence.*only without quarantineNewServers$`));
  },
);
