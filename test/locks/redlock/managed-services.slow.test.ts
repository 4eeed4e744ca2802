/** Locks with default options on imitations of managed services, and on engines that are passed directly. */

import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { afterEach, describe, expect, it } from 'vitest';
import { toInstance } from '../../../src/client/lock/to-instance.ts';
import { slotOf } from '../../../src/client/transport/key-slot.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import type { EngineOptions } from '../../../src/embedded/engine/option/engine-option.ts';
import { TARGET_NAMES } from '../../../src/embedded/portable/target/target.ts';
import type { TargetName } from '../../../src/embedded/portable/target/target-types.ts';
import { QuorumLocks } from '../../../src/locks/redlock/wiring/quorum-locks.ts';
import { type Instance, type Lock, LockUnavailable, Redlock } from '../../../src/redlock.ts';
import { createCachingEngine } from '../../support/compile-cache.ts';
import {
  advanceUntilSettled,
  createTrueClock,
  DriftingWorld,
  flushPending,
} from '../../support/redlock/quorum.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';
import { captureWarnings } from '../../support/warnings.ts';

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of cleanups.splice(0).reverse()) await end();
});

function newDirectory(): string {
  const dir = createTemporaryDirectory();
  return dir;
}

/** On a sharded service, a grace period is started in these hash slots instead of all 16,384, which would take seconds. */
const SLOTS = ['first', 'job', 'job-0', 'job-1', 'job-2', 'job-3'].map((key) => slotOf(key));

/**
 * A remote service whose engine can be replaced. `settle` advances its clock, so grace periods take no real time.
 */
function imitate(like: TargetName, config: EngineOptions['config'] = {}) {
  const clock = createTrueClock();
  const create = () => createCachingEngine({ like, clock, config });
  let engine = create();
  const open = () => {
    const listeners: (() => void)[] = [];
    const current = () => toInstance(engine, like);
    const instance: Instance = {
      name: like,
      evaluate: (...call) => current().evaluate(...call),
      onReconnect: (listener) => void listeners.push(listener),
      info: async () => (await current().info?.()) ?? '',
    };
    const locks = new QuorumLocks([instance], { world: new DriftingWorld(clock) }, { slots: SLOTS });
    return Object.assign(locks, { reconnect: () => listeners.map((listener) => listener()) });
  };
  return {
    open,
    call: (...command: [string, ...string[]]) => engine.call(...command),
    save: (file: string) => engine.save(file),
    restart: async (file?: string) =>
      (engine = file === undefined ? create() : await Engine.load(file, { like, clock, config })),
    settle: <T>(call: Promise<T>) => advanceUntilSettled(clock, call, 250),
  };
}

/** Scripts may not call TIME there. */
const UNSUPPORTED = 'elasticache-serverless';

describe.each((TARGET_NAMES as TargetName[]).filter((name) => name !== UNSUPPORTED))(
  'on a server like %s',
  (like) => {
    it('the first lock waits with one warning, and then every kind works at once, also after SCRIPT FLUSH', async () => {
      const [warnings, { open, call, settle }] = [captureWarnings(), imitate(like)];
      const [locks, rival] = [open(), open()];
      const { value, tookMs } = await settle(locks.using('first', {}, () => 1));
      expect([value, tookMs > 10_000, tookMs < 12_000]).toEqual([1, true, true]);
      // If scripts may not call INFO, the other hash slots of a sharded service wait as long as after a failover.
      expect((await settle(locks.using('job-0', {}, () => {}))).tookMs).toBeLessThan(16_000);
      for (const command of [['PING'], ['SCRIPT', 'FLUSH']] as [string, ...string[]][]) {
        call(...command);
        const kinds = [{}, { shared: true }, { permits: 2 }, { fair: true }];
        const held = await Promise.all(kinds.map((kind, i) => locks.tryAcquire(`job-${i}`, kind)));
        expect(await rival.tryAcquire('job-0')).toBeUndefined();
        for (const lock of held)
          expect([await lock?.extend(), (await lock?.release())?.wasHeld]).toEqual([
            expect.any(Number),
            true,
          ]);
      }
      expect(warnings).toEqual([expect.stringContaining('has no lock data')]);
    });

    it.each(['from an older snapshot', 'without data'])(
      'a restart %s keeps a new process out while the lock is held',
      async (how) => {
        const [{ open, save, restart, settle }, file] = [imitate(like), join(newDirectory(), 'dump.rdb')];
        const [holder, bystander] = [open(), open()];
        for (const locks of [holder, bystander]) await settle(locks.using('job', {}, () => {}));
        await save(file);
        const lock = await holder.acquire('job');
        await restart(how === 'without data' ? undefined : file);
        // Upstash has no identity, so only a lost connection can reveal that its data is out of date.
        if (like === 'upstash' && how !== 'without data') bystander.reconnect();
        await flushPending();
        expect((await settle(open().using('job', { waitMs: 60_000 }, () => lock.isHeld))).value).toBe(false);
      },
    );

    // Upstash reports noeviction.
    if (like !== 'upstash')
      it('a lock survives its eviction under volatile-lru', async () => {
        const { open, call, settle } = imitate(like, { 'maxmemory-policy': 'volatile-lru' });
        const lock = (await settle(open().acquire('job'))).value as Lock;
        for (const limit of ['1', '0']) call('CONFIG', 'SET', 'maxmemory', limit);
        expect(call('EXISTS', 'lock:{job}')).toBe(0);
        expect([await open().tryAcquire('job'), (await lock.release()).wasHeld]).toEqual([undefined, true]);
      });
  },
);

it('on a server like ElastiCache Serverless, a lock is refused at once, naming TIME', async () => {
  const { open, call, settle } = imitate(UNSUPPORTED);
  const { value, tookMs } = await settle(open().acquire('job'));
  expect([String(value), tookMs]).toEqual([expect.stringContaining('TIME'), 0]);
  expect(call('INFO', 'server')).toContain('run_id:0\r\n');
  expect(() => call('EVAL', 'return 1', '1', 'key', ...new Array(3_996).fill('x'))).toThrow(
    'at most 3999 arguments',
  );
});

it('on a server like Upstash, a reconnect only pauses that client and new ones', async () => {
  const [warnings, { open, settle }] = [captureWarnings('TIDELOCK_RECONNECT'), imitate('upstash')];
  const [idle, busy] = [open(), open()];
  for (const locks of [idle, busy]) await settle(locks.using('job', {}, () => {}));
  idle.reconnect();
  await flushPending();
  expect((await settle(busy.tryUsing('job', {}, () => {}))).tookMs).toBe(0);
  const paused = await Promise.all(
    [idle, open()].map((locks, index) => locks.acquire(`job-${index}`, { waitMs: 0 }).catch(String)),
  );
  expect(paused).toEqual(paused.map(() => expect.stringContaining("can't be identified")));
  const { value, tookMs } = await settle(idle.tryUsing('job', {}, () => {}));
  expect([value, tookMs < 11_000, warnings.length]).toEqual([{ ran: true, value: undefined }, true, 1]);
});

it('calls that are made at once stay below the 3,999 arguments of ElastiCache Serverless', async () => {
  const direct = toInstance(createCachingEngine(), 'one');
  const lengths: number[] = [];
  const evaluate: Instance['evaluate'] = (script, keys, args, signal) => {
    lengths.push(3 + keys.length + args.length);
    return direct.evaluate(script, keys, args, signal);
  };
  const locks = new Redlock([{ ...direct, evaluate }]);
  const cart = (buyer: number) => Array.from({ length: 20 }, (_, item) => `${buyer}:${item}`);
  await Promise.all(Array.from({ length: 100 }, (_, buyer) => locks.using(cart(buyer), () => {})));
  expect([Math.max(...lengths) > 3_500, Math.max(...lengths) <= 3_999]).toEqual([true, true]);
});

it('INFO in a script has master_replid but no run_id on a server like Dragonfly', () => {
  const info = createCachingEngine({ like: 'dragonfly' }).eval("return redis.call('INFO')");
  expect([/run_id/.test(String(info)), /master_replid/.test(String(info))]).toEqual([false, true]);
});

it("if an ACL denies INFO and OBJECT, locks only work with restart: 'disk'", async () => {
  const engine = createCachingEngine();
  engine.call('ACL', 'SETUSER', 'default', '-info', '-object');
  const redis = new Redis({ ...engine.ioredis(), enableReadyCheck: false });
  cleanups.push(() => redis.disconnect());
  await expect(new Redlock([redis]).tryAcquire('job')).rejects.toThrow('+info');
  expect((await new Redlock([redis], { restart: 'disk' }).tryAcquire('job'))?.isHeld).toBe(true);
});

it.each([
  ['volatile-lru', true, 0],
  ['allkeys-lru', false, 0],
  ['allkeys-lfu', true, 1],
  ['noeviction', false, 0],
])(
  'with maxmemory-policy %s, and earlier evictions: %s, the next lock waits and warns %i times',
  async (policy, hasEvicted, count) => {
    const { open, call, settle } = imitate('elasticache', { 'maxmemory-policy': policy });
    await settle(open().using('job', {}, () => {}));
    const warnings = captureWarnings();
    call('SET', 'cached', 'x', 'EX', '60');
    if (hasEvicted) for (const limit of ['1', '0']) call('CONFIG', 'SET', 'maxmemory', limit);
    const { tookMs } = await settle(open().tryUsing('job', {}, () => {}));
    expect([Math.round(tookMs / 10_000), warnings]).toEqual([
      count,
      new Array(count).fill(expect.stringContaining('may have evicted')),
    ]);
  },
);

describe('an Engine that is passed directly', () => {
  it('with a manual clock grants no lock during a grace period after it is opened from an older snapshot', async () => {
    const [dir, copy] = [newDirectory(), newDirectory()];
    const engine = await Engine.open({ dir, clock: 'manual' });
    const locks = new Redlock([engine]);
    await locks.using('job', () => {});
    await engine.save();
    cpSync(join(dir, 'dump.rdb'), join(copy, 'dump.rdb'));
    const held = await locks.acquire('job');
    const reopened = await Engine.open({ dir: copy, clock: 'manual' });
    cleanups.push(() => Promise.all([engine.close(), reopened.close()]));
    const next = new Redlock([reopened]);
    await expect(next.tryAcquire('job')).rejects.toThrow(LockUnavailable);
    reopened.clock.advance(10_200);
    expect((await next.tryAcquire('job'))?.token).toBeGreaterThan(held.token);
  });

  it.each([
    ['appendfsync always', { appendfsync: 'always' }, {}],
    ['waitForDisk', { appendfsync: 'always' }, { waitForDisk: true }],
  ])('keeps its locks across a restart without a grace period, with %s', async (_, config, options) => {
    const dir = newDirectory();
    const seen = [];
    for (const name of ['before', 'after']) {
      const engine = await Engine.open({ dir, appendonly: true, config });
      const locks = new Redlock([engine], options);
      seen.push((await locks.tryAcquire('kept')) !== undefined, (await locks.tryAcquire(name)) !== undefined);
      await engine.close();
    }
    expect(seen).toEqual([true, true, false, true]);
  });

  it('rejects waitForDisk with an explanation if appendonly is off', async () => {
    await expect(
      new Redlock([createCachingEngine()], { waitForDisk: true }).tryAcquire('job'),
    ).rejects.toThrow('appendonly is disabled');
  });

  it('has no grace period after fork or restore', async () => {
    const engine = createCachingEngine();
    await new Redlock([engine]).using('job', () => {});
    const other = createCachingEngine();
    other.restore(engine.snapshot());
    for (const copy of [engine.fork(), other])
      expect((await new Redlock([copy]).tryAcquire('job'))?.isHeld).toBe(true);
  });
});

it.each([
  { answer: 'succeeds', isDenied: false, outcome: 'granted' },
  { answer: 'is denied', isDenied: true, outcome: expect.stringContaining('grace period') },
])(
  'after a restart with appendfsync always, the grace period is only skipped if the server confirms that setting (CONFIG GET $answer)',
  async ({ isDenied, outcome }) => {
    const dir = newDirectory();
    const acquireAfterStart = async (): Promise<string> => {
      await using engine = await Engine.open({ dir, appendonly: true, config: { appendfsync: 'always' } });
      const runId = /run_id:(\w+)/.exec(String(engine.call('INFO', 'server')))?.[1];
      const syncedRun = async () => (isDenied ? Promise.reject(new Error('NOPERM')) : runId);
      await using locks = new Redlock([{ ...toInstance(engine, 'server'), syncedRun }]);
      return await locks.tryUsing('job', () => {}).then(() => 'granted', String);
    };
    expect(await acquireAfterStart()).toBe('granted');
    expect(await acquireAfterStart()).toEqual(outcome);
  },
);
