/**
 * A holder learns from its release that it has lost its lock, however short its work. The random walk keeps its own record of who
 * was inside when, and compares that with what each caller was told.
 */
import assert from 'node:assert';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { Command, Redis } from 'ioredis';
import { describe, expect, it, onTestFinished } from 'vitest';
import { engineInstance } from '../../../../src/client/engine/adapter.ts';
import type { Engine } from '../../../../src/index.ts';
import { loadScripts } from '../../../../src/locks/redlock/script/scripts.ts';
import {
  LOCK_CHANNELS,
  type Lock,
  type LockClient,
  LockLost,
  type LockOptions,
  LockUnavailable,
  type LossEvent,
  Redlock,
  type RedlockOptions,
} from '../../../../src/redlock.ts';
import { createCachingEngine } from '../../../support/compile-cache.ts';
import { sampleCases } from '../../../support/effort.ts';
import { quickSample, splitCases } from '../../../support/quick-sample.ts';
import { createTrueClock } from '../../../support/redlock/quorum.ts';
import { SEED } from '../../../support/seed.ts';
import { captureWarnings, expectWarning } from '../../../support/warnings.ts';

const TAKEOVER = /another client acquired it before it was released. Your work had finished/;

function createService(serverCount = 1, options: RedlockOptions = {}) {
  const clock = createTrueClock(Number(SEED));
  const engines = Array.from({ length: serverCount }, () => createCachingEngine({ clock, replica: true }));
  const pod = (adapt: (engine: Engine, index: number) => LockClient = (engine) => engine.connect()) =>
    new Redlock(engines.map(adapt), { clock, ...options });
  const everywhere = (...command: [string, ...string[]]) => engines.map((engine) => engine.call(...command));
  return { clock, engines, pod, everywhere };
}

type Service = ReturnType<typeof createService>;

function evictWith(policy: string) {
  return ({ everywhere }: Service) => {
    everywhere('CONFIG', 'SET', 'maxmemory-policy', policy, 'maxmemory', '1');
    everywhere('CONFIG', 'SET', 'maxmemory-policy', 'noeviction', 'maxmemory', '0');
  };
}

interface Fault {
  readonly cause: (service: Service, locks: readonly Lock[]) => unknown;
  /** With the default options, a grace period prevents any overlap. */
  readonly options?: RedlockOptions;
}

const FAULTS: Readonly<Record<string, Fault>> = {
  DEL: {
    cause: ({ engines }) => {
      for (const engine of engines)
        for (const key of engine.call('KEYS', 'lock:[p{]*') as string[]) engine.call('DEL', key);
    },
  },
  'allkeys-lru': { cause: evictWith('allkeys-lru') },
  FLUSHALL: { cause: ({ everywhere }) => everywhere('FLUSHALL') },
  forceRelease: {
    cause: ({ pod }, [lock]) =>
      lock &&
      pod().forceRelease(lock.resources[0]!, { token: lock.token, ...(lock.slot && { slot: lock.slot }) }),
  },
  'an empty restart': {
    cause: ({ engines }) => Promise.all(engines.map((engine) => engine.restart({ memory: 'lost' }))),
    options: { restart: 'nothing' },
  },
  'a failover to a lagging replica': {
    cause: ({ engines }) => Promise.all(engines.map((engine) => engine.failover({ loseLastMs: 100 }))),
    options: { restart: 'nothing' },
  },
};

/** Returns the arguments of one caller's calls. */
type Kind = (caller: number) => readonly [resources: string[], options: LockOptions];

const KINDS: Readonly<Record<string, Kind>> = {
  mutex: () => [['a'], {}],
  'fair lock': () => [['a'], { fair: true }],
  'read and write lock': (caller) => [['a'], { shared: caller > 1 }],
  semaphore: () => [['a'], { permits: 2 }],
  'lock on two names': (caller) => [caller === 0 ? ['a'] : ['a', 'b'], {}],
  'reentrant lock': () => [['a'], { reentrant: true }],
};

/** One run of a callback. The times are positions in the sequence of all entries, exits and faults. */
interface Section {
  readonly lock: Lock;
  readonly isReader: boolean;
  readonly enteredAt: number;
  leftAt: number;
  error?: unknown;
}

const CALLERS = 4;
/** A walk ends once it has this many overlaps. */
const WANTED_OVERLAPS = 4;
const MAX_FAULTS = 200;
/** The length of a walk that should have no overlap. Without backups, nearly every eviction would lose a lock. */
const HARMLESS_FAULTS = 25;
/** A failover can bring a released lock back, which must expire before the next fault. */
const TTL_MS = 500;

async function walk(service: Service, kind: Kind, fault: Fault, maxFaults = MAX_FAULTS) {
  const { clock } = service;
  const [sections, faultsAt, counted] = [[] as Section[], [] as number[], new Set<string>()];
  const onLoss = (event: unknown) => counted.add((event as LossEvent).value);
  subscribe(LOCK_CHANNELS.loss, onLoss);
  onTestFinished(() => void unsubscribe(LOCK_CHANNELS.loss, onLoss));
  let [time, isOver] = [0, false];
  const pause = (minMs: number, maxMs: number) => clock.sleep(minMs + (maxMs - minMs) * clock.random());
  const call = async (locks: Redlock, [resources, options]: ReturnType<Kind>) => {
    let section: Section | undefined;
    const work = async (lock: Lock) => {
      section = {
        lock,
        isReader: options.shared === true,
        enteredAt: ++time,
        leftAt: Number.POSITIVE_INFINITY,
      };
      sections.push(section);
      await pause(20, 200);
      section.leftAt = ++time;
    };
    await locks.using(resources, { ...options, ttlMs: TTL_MS, waitMs: 0 }, work).catch((error: unknown) => {
      if (section !== undefined) section.error = error;
      else assert(error instanceof LockUnavailable, String(error));
    });
  };
  const callers = Array.from({ length: CALLERS }, async (_, caller) => {
    for (const locks = service.pod(); !isOver; await pause(5, 80)) await call(locks, kind(caller));
  });
  const causeFaults = async () => {
    while (faultsAt.length < maxFaults && countOverlaps(sections) < WANTED_OVERLAPS) {
      await pause(TTL_MS, 2 * TTL_MS);
      faultsAt.push(++time);
      const inside = sections.filter(({ leftAt, isReader }) => leftAt > time && !isReader);
      await fault.cause(
        service,
        inside.map(({ lock }) => lock),
      );
    }
    isOver = true;
  };
  await clock.advanceUntil(Promise.all([causeFaults(), ...callers]));
  return { sections, faultsAt, counted };
}

function listIntruders(section: Section, all: readonly Section[]): readonly Section[] {
  const excludes = (other: Section) =>
    other.lock.slot === section.lock.slot && !(other.isReader && section.isReader);
  return all.filter(
    (other) => other.enteredAt > section.enteredAt && other.enteredAt < section.leftAt && excludes(other),
  );
}

function countOverlaps(all: readonly Section[]): number {
  return all.filter((section) => listIntruders(section, all).length > 0).length;
}

describe('in a random walk of short sections', () => {
  const cases = Object.keys(FAULTS).flatMap((fault) =>
    Object.keys(KINDS).flatMap((kind) => [1, 3].map((servers) => ({ fault, kind, servers }))),
  );

  it.each(splitCases([], sampleCases(cases, 4)))(
    'the holders of a $kind on $servers servers are told if, and only if, they lose it to $fault',
    async ({ fault, kind, servers }) => {
      captureWarnings('TIDELOCK_EVICTION');
      const service = createService(servers, FAULTS[fault]!.options);
      const { sections, faultsAt, counted } = await walk(service, KINDS[kind]!, FAULTS[fault]!);
      for (const section of sections) {
        const { lock, enteredAt, leftAt, error } = section;
        const intruders = listIntruders(section, sections);
        const isCounted = counted.has(lock.value);
        if (!faultsAt.some((at) => at > enteredAt && at < leftAt))
          assert(!isCounted && error === undefined, `a healthy holder was told: ${error}`);
        if (intruders.length === 0)
          assert(!TAKEOVER.test(String(error)), 'a holder was told of a rival that never came');
        else assert(isCounted, 'an overlap was not counted');
        if (intruders.some((other) => other.leftAt > leftAt))
          assert(error instanceof LockLost, 'a call resolved beside a second holder');
      }
      expect(countOverlaps(sections)).toBeGreaterThan(0);
    },
  );

  it.each(
    quickSample(
      sampleCases(
        cases.filter(({ fault }) => fault === 'DEL'),
        3,
      ),
      1,
    ),
  )(
    'no holder of a $kind on $servers servers loses it while volatile-lru is turned on and off',
    async ({ kind, servers }) => {
      const cause = evictWith('volatile-lru');
      const { sections, counted } = await walk(
        createService(servers),
        KINDS[kind]!,
        { cause },
        HARMLESS_FAULTS,
      );
      const errors = sections.flatMap(({ error }) => error ?? []);
      expect([countOverlaps(sections), counted.size, errors]).toEqual([0, 0, []]);
    },
  );
});

describe('if another client acquires the lock during the callback', () => {
  function createTakeover() {
    const service = createService();
    const locks = service.pod();
    const takeOver = async () => {
      service.everywhere('DEL', 'lock:{a}');
      await service.pod().acquire('a');
      return 'done';
    };
    return { ...service, locks, takeOver };
  }

  it.each<[string, (locks: Redlock, work: () => Promise<string>) => Promise<unknown>]>([
    ['using', (locks, work) => locks.using('a', work)],
    ['tryUsing', (locks, work) => locks.tryUsing('a', work)],
    ['runOnce', (locks, work) => locks.runOnce('a', { periodMs: 60_000 }, work)],
    ['adopt', async (locks, work) => locks.adopt(await (await locks.acquire('a')).transfer(), work)],
  ])('%s rejects, counts one loss, and prints no warning', async (_, call) => {
    const warnings = captureWarnings('TIDELOCK_LOCK_LOST');
    const { locks, takeOver } = createTakeover();
    const error = await call(locks, takeOver).catch((thrown: unknown) => thrown);
    expect(error).toBeInstanceOf(LockLost);
    expect(error).toMatchObject({
      reason: 'lost',
      resources: ['a'],
      message: expect.stringMatching(TAKEOVER),
    });
    expect([locks.counters.losses, warnings]).toEqual([1, []]);
  });

  it('a job still counts as run', async () => {
    const { locks, takeOver, everywhere } = createTakeover();
    await expect(locks.runOnce('a', { periodMs: 60_000 }, takeOver)).rejects.toThrow(TAKEOVER);
    everywhere('DEL', 'lock:{a}');
    expect(await locks.runOnce('a', { periodMs: 60_000 }, () => {})).toEqual({ ran: false });
  });

  it("the callback's own error wins", async () => {
    const { locks, takeOver } = createTakeover();
    const own = new Error('out of stock');
    await expect(locks.using('a', () => takeOver().then(() => Promise.reject(own)))).rejects.toBe(own);
    expect([String(own.cause), locks.counters.losses]).toEqual([expect.stringMatching(TAKEOVER), 1]);
  });

  it('`await using` rejects, and prints no warning', async () => {
    const { locks, takeOver } = createTakeover();
    const block = async () => {
      await using _ = await locks.acquire('a');
      await takeOver();
    };
    await expect(block()).rejects.toThrow(TAKEOVER);
  });

  it('release() resolves, and warns once', async () => {
    const warnings = captureWarnings('TIDELOCK_LOCK_LOST');
    const { locks, takeOver, everywhere } = createTakeover();
    for (let round = 0; round < 2; round++) {
      await using lock = await locks.acquire('a');
      await takeOver();
      await lock.release();
      expect((await lock.release()).wasHeld).toBe(false);
      everywhere('DEL', 'lock:{a}');
    }
    expect([locks.counters.losses, warnings]).toEqual([2, [expect.stringContaining('check the wasHeld')]]);
  });

  it('using rejects if a server of the quorum had a grace period before the last renewal', async () => {
    const { pod, engines, clock } = createService(3, { spareAfterMs: 0 });
    const call = pod().using('a', async (lock) => {
      await engines[2]!.restart({ memory: 'kept' });
      await clock.sleep(12_000);
      await pod().using('b', () => clock.sleep(20));
      await lock.extend();
      for (const engine of engines.slice(1))
        engine.call('SET', 'lock:{a}', `rival@|${lock.token + 1}`, 'PX', 10_000);
    });
    await expect(clock.advanceUntil(call)).rejects.toThrow(TAKEOVER);
  });

  it("using waits for the slowest server of a quorum, if only that one's answer can prove it", async () => {
    const { pod, everywhere, engines, clock } = createService(3, { spareAfterMs: 0 });
    const locks = pod((engine, index) => engine.connect({ latencyMs: 1 + 2 * index }));
    const call = locks.using('a', async ({ token }) => {
      await clock.sleep(20);
      everywhere('DEL', 'lock:{a}');
      for (const engine of engines.slice(1))
        engine.call('SET', 'lock:{a}', `rival@|${token + 1}`, 'PX', 10_000);
    });
    await expect(clock.advanceUntil(call)).rejects.toThrow(TAKEOVER);
  });
});

it.each([['DEL', 'lock:{a}'], ['FLUSHALL']] as [string, ...string[]][])(
  'after %s without a rival, the call succeeds, and the loss is counted',
  async (...command) => {
    const { pod, everywhere } = createService();
    const locks = pod();
    expect(await locks.using('a', () => everywhere(...command) && 'done')).toBe('done');
    expect(locks.counters.losses).toBe(1);
  },
);

describe('a healthy holder is not told', () => {
  /** Runs a callback while another client waits, so that a release hands the lock over. */
  async function holdBesideWaiter({ clock, pod }: Service, locks: Redlock, work: (lock: Lock) => unknown) {
    const call = locks.using('a', async (lock) => {
      void pod().acquire('a', { waitMs: 60_000 });
      await clock.sleep(50);
      await work(lock);
      return 'done';
    });
    const result = await clock.advanceUntil(call);
    await clock.advanceAsync(1_000);
    return [result, locks.counters.losses];
  }

  it('if its client resends the release after a reconnect', async () => {
    const service = createService();
    const [engine] = service.engines as [Engine];
    const redis = new Redis({ ...engine.ioredis(), retryStrategy: () => 0 }).on('error', () => {});
    onTestFinished(() => redis.disconnect());
    const locks = service.pod(() => redis);
    const result = await locks.using('a', async () => {
      void service.pod().acquire('a');
      await service.clock.advanceAsync(50);
      engine.loseReply({ command: 'EVALSHA' });
      return 'done';
    });
    expect([result, locks.counters.losses, locks.counters.releases]).toEqual(['done', 0, 1]);
    expect(engine.call('GET', 'lock:{a}')).not.toBeNull();
  });

  type Send = (...args: unknown[]) => Promise<unknown>;
  const twice =
    (send: Send): Send =>
    (...args) =>
      send(...args).then(() => send(...args));
  const resendCommand = (client: Redis, { name, args }: Command) =>
    twice(
      () =>
        Redis.prototype.sendCommand.call(
          client,
          new Command(name, args, { replyEncoding: 'utf8' }),
        ) as Promise<unknown>,
    )();

  it.each<[string, (redis: Redis) => LockClient]>([
    [
      'its own evalsha',
      (redis) => Object.assign(Object.create(redis), { evalsha: twice(redis.evalsha.bind(redis) as Send) }),
    ],
    [
      'a Proxy with bound functions',
      (redis) =>
        new Proxy(redis, {
          get: (target, key) =>
            key === 'evalsha'
              ? twice(target.evalsha.bind(target) as Send).bind(target)
              : Reflect.get(target, key),
        }),
    ],
    [
      'its own sendCommand',
      (redis) =>
        Object.assign(redis, {
          sendCommand: (command: Command) => {
            if (command.name !== 'evalsha') return Redis.prototype.sendCommand.call(redis, command);
            return resendCommand(redis, command);
          },
        }),
    ],
  ])('if a wrapper sends its release twice, with %s', async (_, wrap) => {
    const service = createService();
    const [engine] = service.engines as [Engine];
    for (const { source } of Object.values(loadScripts())) engine.call('SCRIPT', 'LOAD', source);
    const redis = new Redis(engine.ioredis());
    onTestFinished(() => redis.disconnect());
    await redis.ping();
    const locks = service.pod(() => wrap(redis));
    await locks.using('a', async () => {
      void service.pod().acquire('a');
      await service.clock.advanceAsync(50);
    });
    expect([locks.counters.losses, engine.call('KEYS', 'lock:gone:*')]).toEqual([0, [expect.any(String)]]);
  });

  it('if the release arrives after the lock has expired', async () => {
    const service = createService();
    const [{ clock }, engine] = [service, service.engines[0]!];
    const locks = service.pod();
    const lock = await locks.acquire('a', { ttlMs: 1_000 });
    const rival = service.pod();
    await clock.advanceAsync(900);
    engine.stall();
    void rival.acquire('a');
    const release = lock.release();
    await clock.advanceAsync(200);
    engine.resume();
    await clock.advanceUntil(release);
    await clock.advanceAsync(1_000);
    expect([locks.counters.losses, rival.counters.grants]).toEqual([0, 1]);
  });

  it.each([1, 3])('if %i servers restart empty, and grant nothing in their grace period', async (count) => {
    expectWarning('TIDELOCK_NEW_SERVER');
    const service = createService(count);
    const restart = () => Promise.all(service.engines.map((engine) => engine.restart({ memory: 'lost' })));
    expect(await holdBesideWaiter(service, service.pod(), restart)).toEqual(['done', 0]);
  });

  it('if it has yet to reclaim its lock in a grace period', async () => {
    const { pod, everywhere, clock } = createService();
    const locks = pod();
    await locks.using('a', () => {
      everywhere('DEL', 'lock:{a}');
      everywhere('HSET', 'lock:record', 'until', String(clock.nowMs() + 10_000));
    });
    expect(locks.counters.losses).toBe(0);
  });

  it.each([
    ['is still in its grace period', 1_000],
    ['has ended its grace period since', 11_000],
  ])(
    'if the next holder has reclaimed the lock ahead of the release, on a server that %s',
    async (_, workMs) => {
      const { pod, engines, clock } = createService(3, { spareAfterMs: 0 });
      const [lacking, , restarted] = engines as [Engine, Engine, Engine];
      const locks = pod();
      const call = locks.using('a', async ({ token }) => {
        await restarted.restart({ memory: 'kept' });
        await clock.sleep(workMs);
        // The rival has won with a server that lacked the lock, and with the one that the release reached first.
        for (const engine of [lacking, restarted])
          engine.call('SET', 'lock:{a}', `rival@|${token + 1}`, 'PX', 10_000);
        return restarted.call('HEXISTS', 'lock:record', 'until');
      });
      expect([await clock.advanceUntil(call), locks.counters.losses]).toEqual([Number(workMs < 10_000), 0]);
    },
  );

  it.each<[string, (lock: Lock, clock: Service['clock']) => Promise<unknown>]>([
    ['a confirmation', (_, clock) => clock.sleep(2_500)],
    ['a renewal', (lock, clock) => lock.extend().then(() => clock.sleep(20))],
  ])(
    'if only %s has reported the grace period in which the next holder reclaimed the lock',
    async (_, work) => {
      const { pod, engines, clock } = createService(3, { spareAfterMs: 0 });
      const [lacking, , paused] = engines as [Engine, Engine, Engine];
      const locks = pod();
      const call = locks.using('a', async (lock) => {
        // Behind a proxy, another client can be the only one to check a server that has restarted.
        paused.call('HSET', 'lock:record', 'until', String(clock.nowMs() + 3_000));
        await work(lock, clock);
        for (const engine of [lacking, paused])
          engine.call('SET', 'lock:{a}', `rival@|${lock.token + 1}`, 'PX', 10_000);
        paused.call('HDEL', 'lock:record', 'until');
        return 'done';
      });
      expect([await clock.advanceUntil(call), locks.counters.losses]).toEqual(['done', 0]);
    },
  );

  it('if its release is overtaken by the one that follows a late renewal', async () => {
    const { pod, engines, clock } = createService();
    const direct = engineInstance(engines[0]!, 'redis');
    const releases: string[] = [];
    const evaluate: typeof direct.evaluate = async (script, ...rest) => {
      const isRelease = ['release', 'unlock'].some((name) => script.name.startsWith(name));
      // This is the extra round trip after NOSCRIPT.
      if (isRelease && releases.push(script.name) === 1) await clock.sleep(400);
      const reply = await direct.evaluate(script, ...rest);
      if (script.name.startsWith('extend')) await clock.sleep(50);
      return reply;
    };
    const locks = pod(() => ({ ...direct, isEngine: true, evaluate }));
    const call = locks.using('a', async (lock) => {
      lock.extend().catch(() => {});
      await clock.sleep(10);
    });
    await clock.advanceUntil(call);
    await clock.advanceAsync(1_000);
    expect([releases.length > 1, locks.counters.losses]).toEqual([true, 0]);
  });

  it('if too few servers have lost the lock for another client to get it', async () => {
    const service = createService(5, { tolerate: { dataLoss: 1 } });
    const remove = () => service.engines.slice(0, 2).map((engine) => engine.call('DEL', 'lock:{a}'));
    expect(await holdBesideWaiter(service, service.pod(), remove)).toEqual(['done', 0]);
  });

  it('if one server of a quorum is flushed, and another was never asked', async () => {
    const { pod, engines } = createService(3);
    const locks = pod();
    await locks.using('a', () => {});
    await locks.using('a', () =>
      engines.find((engine) => engine.call('EXISTS', 'lock:{a}'))?.call('FLUSHALL'),
    );
    expect(locks.counters.losses).toBe(0);
  });
});
