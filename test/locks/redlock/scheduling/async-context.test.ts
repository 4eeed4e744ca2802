/** A lock's listeners and background work see the AsyncLocalStorage of the call that acquired it, and never another's. */

import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks';
import { once } from 'node:events';
import { expect, it, onTestFinished } from 'vitest';
import { toInstance } from '../../../../src/client/lock/to-instance.ts';
import { Engine } from '../../../../src/index.ts';
import { EndOfTickQueue } from '../../../../src/locks/redlock/scheduling/end-of-tick-queue.ts';
import { resolveHost } from '../../../../src/locks/redlock/wiring/host.ts';
import DropIn from '../../../../src/node-redlock.ts';
import { type LockEvent, Redlock } from '../../../../src/redlock.ts';
import { advanceTime, createTrueClock } from '../../../support/redlock/quorum.ts';

const NAMES = ['a', 'b', 'c', 'd'];

function setUp() {
  const [storage, world] = [new AsyncLocalStorage<string>(), createTrueClock()];
  // Real timers inherit the context in which they are set.
  const setTimer = world.setTimer.bind(world);
  world.setTimer = (callback, ...rest) => setTimer(AsyncResource.bind(callback), ...rest);
  const engine = new Engine({ clock: world });
  const instance = toInstance(engine, 'one');
  const events: (readonly [LockEvent, string | undefined])[] = [];
  const requests: (readonly [keys: string, store: string | undefined])[] = [];
  const evaluate: typeof instance.evaluate = (script, keys, ...rest) => {
    requests.push([keys.join(), storage.getStore()]);
    return instance.evaluate(script, keys, ...rest);
  };
  const telemetry = {
    span: <T>(_: unknown, run: () => Promise<T>) => run(),
    record: (event: LockEvent) => void events.push([event, storage.getStore()]),
  };
  const createLocks = (options = {}) => {
    const instance = { name: 'one', evaluate, isEngine: true };
    const locks = new Redlock([instance], {
      world,
      ttlMs: 1_000,
      ...options,
    });
    onTestFinished(() => locks.close());
    return locks;
  };
  onTestFinished(() => storage.disable());
  return {
    ...{ storage, engine, events, requests, telemetry, createLocks },
    /** Runs a handler once for each name, at the same time, each in its own context. */
    forEachRequest: <T>(handle: (name: string) => Promise<T>) =>
      Promise.all(NAMES.map((name) => storage.run(name, handle, name))),
    advance: (ms: number) => storage.run('stranger', () => advanceTime(world, ms, 50)),
  };
}

it.each(['expires', 'is deleted', 'is released by another request'])(
  'abort listeners see their own request when a lock %s',
  async (how) => {
    const { storage, engine, createLocks, forEachRequest, advance } = setUp();
    const locks = createLocks({ ttlMs: how === 'expires' ? 1_000 : 60_000 });
    const seen: unknown[] = [];
    const held = await forEachRequest(async (name) => {
      const lock = await locks.acquire(name);
      lock.signal.addEventListener('abort', () => seen.push([name, storage.getStore()]));
      return lock;
    });
    if (how === 'is deleted') for (const name of NAMES) engine.call('SET', `lock:{${name}}`, 'other');
    if (how === 'is released by another request')
      await storage.run('stranger', () => Promise.all(held.map((lock) => lock.release())));
    await advance(3_000);
    expect(seen.toSorted()).toEqual(NAMES.map((name) => [name, name]));
  },
);

it("the drop-in's abort listeners see their own request", async () => {
  const { storage, engine, forEachRequest, advance } = setUp();
  const redlock = new DropIn([engine]);
  const [signals, seen]: [AbortSignal[], unknown[]] = [[], []];
  const done = forEachRequest(async (name) => {
    const waitForAbort = (signal: AbortSignal) => {
      signals.push(signal);
      signal.addEventListener('abort', () => seen.push([name, storage.getStore()]));
      return once(signal, 'abort');
    };
    await Promise.allSettled([redlock.using([name], 60_000, waitForAbort)]);
  });
  await expect.poll(() => signals.length, { interval: 1 }).toBe(NAMES.length);
  for (const name of NAMES) engine.call('SET', name, 'other');
  await advance(3_000);
  await done;
  expect(seen.toSorted()).toEqual(NAMES.map((name) => [name, name]));
});

it("renewals and losses are reported in their own request's context, and each batch is sent in one of its callers'", async () => {
  const { events, requests, telemetry, createLocks, forEachRequest, advance, engine } = setUp();
  const locks = createLocks({ telemetry });
  await forEachRequest((name) => locks.acquire(name, { renew: true }));
  await advance(600);
  for (const name of NAMES) engine.call('SET', `lock:{${name}}`, 'other');
  await advance(600);
  expect(events.map(([{ kind }]) => kind)).toEqual(expect.arrayContaining(['extension', 'loss']));
  expect(events.filter(([{ resources }, store]) => resources[0] !== store)).toEqual([]);
  const isForeign = ([keys, store]: (typeof requests)[number]) =>
    NAMES.some((name) => keys.includes(`{${name}}`)) && !keys.includes(`{${store}}`);
  expect(requests.filter(isForeign)).toEqual([]);
});

it('a client that is looked up in the async context receives batches, renewals and releases', async () => {
  const { requests, createLocks, forEachRequest, advance } = setUp();
  const locks = createLocks();
  const held = await forEachRequest((name) => locks.acquire(name, { renew: true }));
  await advance(600);
  await forEachRequest((name) => held[NAMES.indexOf(name)]!.release());
  expect(requests.filter(([keys]) => keys.includes('{a}') && keys.includes('{b}'))).not.toEqual([]);
  expect(requests.filter(([, store]) => store === undefined)).toEqual([]);
});

it('each callback at the end of a tick runs in the context in which it was added', async () => {
  const { storage, forEachRequest } = setUp();
  const queue = new EndOfTickQueue(resolveHost());
  expect(
    await forEachRequest(() => new Promise((resolve) => queue.add(() => resolve(storage.getStore())))),
  ).toEqual(NAMES);
});
