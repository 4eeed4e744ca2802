/** Locks with default options on imitations of managed services, and on engines that are passed directly. */

import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { afterEach, describe, expect, it } from 'vitest';
import { toInstance } from '../../../src/client/lock/to-instance.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { TARGET_NAMES } from '../../../src/embedded/portable/target/target.ts';
import type { TargetName } from '../../../src/embedded/portable/target/target-types.ts';
import { type Instance, LockUnavailable, Redlock } from '../../../src/redlock.ts';
import { createCachingEngine } from '../../support/compile-cache.ts';
import { flushPending } from '../../support/redlock/quorum.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of cleanups.splice(0).reverse()) await end();
});

function newDirectory(): string {
  const dir = createTemporaryDirectory();
  return dir;
}

/** Collects the codes of all process warnings from now on. */
function warnings(): readonly string[] {
  const codes: string[] = [];
  const listener = (warning: Error & { code?: string }) => codes.push(warning.code ?? '');
  process.on('warning', listener);
  cleanups.push(() => process.off('warning', listener));
  return codes;
}

/** A server address whose engine can be replaced. Its client can only send INFO outside scripts if `hasInfo` is set. */
function replaceableServer(first: Engine, name: string, hasInfo = true) {
  let engine = first;
  const listeners: (() => void)[] = [];
  const current = () => toInstance(engine, name);
  const instance: Instance = {
    name,
    evaluate: (...call) => current().evaluate(...call),
    onReconnect: (listener) => void listeners.push(listener),
    ...(hasInfo && { info: async () => (await current().info?.()) ?? '' }),
  };
  const replace = (next: Engine) => {
    engine = next;
    for (const listener of listeners) listener();
  };
  const open = () => {
    const locks = new Redlock([instance]);
    cleanups.push(() => locks.close());
    return locks;
  };
  return { open, replace };
}

describe.each(TARGET_NAMES as TargetName[])('on a server like %s', (like) => {
  it('every kind of lock works at once, without a warning, also after SCRIPT FLUSH and FLUSHALL', async () => {
    const engine = createCachingEngine({ like });
    const [codes, { open }] = [warnings(), replaceableServer(engine, like)];
    const [locks, rival] = [open(), open()];
    for (const command of [['PING'], ['SCRIPT', 'FLUSH'], ['FLUSHALL']] as const) {
      engine.call(...(command as readonly string[] as [string]));
      const kinds = [{}, { shared: true }, { permits: 2 }, { fair: true }];
      const held = await Promise.all(kinds.map((kind, i) => locks.tryAcquire(`job-${i}`, kind)));
      expect(await rival.tryAcquire('job-0')).toBeUndefined();
      for (const lock of held)
        expect([await lock?.extend(), (await lock?.release())?.wasHeld]).toEqual([expect.any(Number), true]);
    }
    await flushPending();
    expect(codes).toEqual([]);
  });

  it('a restart from an older snapshot starts a grace period, even for a client that has never used the server', async () => {
    const [before, file] = [createCachingEngine({ like }), join(newDirectory(), 'dump.rdb')];
    const locks = replaceableServer(before, like).open();
    await locks.using('job', () => {});
    await before.save(file);
    await locks.acquire('job');
    const newcomer = replaceableServer(await Engine.load(file, { like }), like).open();
    await expect(newcomer.tryAcquire('job')).rejects.toThrow('grace period');
  });

  it('an empty restart is detected by a client that has used the server before', async () => {
    const { open, replace } = replaceableServer(createCachingEngine({ like }), like, false);
    const [holder, rival] = [open(), open()];
    await rival.using('job', () => {});
    await holder.acquire('job');
    replace(createCachingEngine({ like }));
    await expect(rival.tryAcquire('job')).rejects.toThrow('is new or was emptied');
  });
});

it('INFO in a script has master_replid but no run_id on a server like Dragonfly', () => {
  const info = createCachingEngine({ like: 'dragonfly' }).eval("return redis.call('INFO')");
  expect([/run_id/.test(String(info)), /master_replid/.test(String(info))]).toEqual([false, true]);
});

it('if an ACL denies INFO and OBJECT, locks work with one warning, and a reconnect is treated as a restart', async () => {
  const engine = createCachingEngine();
  engine.call('ACL', 'SETUSER', 'default', '-info', '-object');
  const redis = new Redis({ ...engine.ioredis(), enableReadyCheck: false });
  cleanups.push(() => redis.disconnect());
  const codes = warnings();
  const [locks, other] = [new Redlock([redis]), new Redlock([redis])];
  for (const each of [locks, other]) await each.using('job', () => {});
  redis.disconnect(true);
  await new Promise((resolve) => redis.once('ready', resolve));
  await expect(locks.tryAcquire('job')).rejects.toThrow('grace period');
  expect(codes).toEqual(['TIDELOCK_UNKNOWN_SERVER']);
  await expect(new Redlock([redis], { restart: 'run-id' }).tryAcquire('job')).rejects.toThrow(
    'may not call INFO',
  );
});

it.each([
  ['volatile-lru', '100mb', undefined, ['TIDELOCK_EVICTION']],
  ['allkeys-lfu', '100mb', 'redis-cloud' as const, ['TIDELOCK_EVICTION']],
  ['allkeys-lru', '0', undefined, []],
  ['noeviction', '100mb', undefined, []],
])(
  'locking with maxmemory-policy %s and maxmemory %s (imitated server: %s) emits the warnings %j',
  async (policy, maxmemory, like, expected) => {
    const engine = createCachingEngine({
      config: { maxmemory, 'maxmemory-policy': policy },
      ...(like && { like }),
    });
    const [codes, { open }] = [warnings(), replaceableServer(engine, policy)];
    for (const locks of [open(), open()]) await locks.using('job', () => {});
    await flushPending();
    expect(codes).toEqual(expected);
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
