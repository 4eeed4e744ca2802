/**
 * Replaces the process's clocks, timers and random numbers with deterministic ones, both in the globals and in Node's
 * built-in modules.
 */
import { AsyncResource } from 'node:async_hooks';
import crypto from 'node:crypto';
import timers from 'node:timers';
import timersPromises from 'node:timers/promises';
import { NS_PER_MS } from '../../../base/clock/time-units.ts';
import {
  nextTick,
  realClearTimeout,
  realMonotonicMs,
  realQueueMicrotask,
  realSetImmediate,
  realSetInterval,
  realSetTimeout,
} from '../../../base/event-loop.ts';
import { RealWorld, randomHex, type Timer, type World } from '../../../base/world.ts';
import type { Method, Patches } from '../../intercept/base/patches.ts';
import { createVirtualDate, createVirtualNow } from '../../simulation/virtual-date.ts';
import { createCryptoOverrides } from '../../simulation/virtual-random.ts';
import { createVirtualAbortSignal, createVirtualTimers } from '../../simulation/virtual-timer.ts';
import type { RaceRuntime } from './race-runtime.ts';

const NS_PER_S = 1_000_000_000n;
/** A buffer of this size that is filled in place is a pool, from which `nanoid` and `uuid` take the bytes of many IDs. */
const MIN_RANDOM_POOL_BYTES = 128;

/** Creates a World with the schedule's virtual clock and the random numbers of whichever actor is running. */
export function createWorld(runtime: RaceRuntime): World {
  const world: World = {
    nowMs: () => runtime.clock.nowMsFor(runtime.context.actor),
    nowMicros: () => world.nowMs() * 1000,
    monotonicMs: () => runtime.clock.elapsedMs + runtime.context.actor.skippedMs,
    random: () => runtime.drawRandom(),
    randomName: (bytes) => randomHex(world.random, bytes),
    defer: (callback) => void realSetImmediate(callback),
    setTimer: (callback, delayMs) => {
      const { actor, isInsideCall } = runtime.context;
      // Code inside a `steps` call, such as a database driver, gets real timers, because its timeouts measure real I/O.
      if (isInsideCall === true) return createRealTimer(callback, delayMs);
      runtime.recordActivity();
      const scope = new AsyncResource('VirtualTimer');
      const fire = () => scope.runInAsyncScope(callback);
      const timer = runtime.clock.setTimer(actor, fire, actor.resolveTimerDelay(delayMs));
      timer.isUnrelated = actor !== runtime.originActor;
      return timer;
    },
  };
  return world;
}

/** Returns the World for tidelock's locks, whose timers are marked so that they aren't taken for unfinished work. */
export function createLockWorld(world: World): World {
  return {
    ...world,
    setTimer: (callback, delayMs, options) =>
      Object.assign(world.setTimer(callback, delayMs), {
        isLockTimer: true,
        isHousekeeping: options?.keepsAlive !== true,
      }),
  };
}

function createRealTimer(callback: () => void, delayMs: number): Timer & { ref(): void; unref(): void } {
  const timeout = realSetTimeout(callback, delayMs);
  return { cancel: () => realClearTimeout(timeout), ref: () => timeout.ref(), unref: () => timeout.unref() };
}

export function patchTime(runtime: RaceRuntime, world: World, patches: Patches): void {
  const { globals, promises } = createVirtualTimers(world);
  const Signal = createVirtualAbortSignal({
    setTimer: (callback, delayMs) =>
      Object.assign(world.setTimer(callback, delayMs), { isAbortTimeout: true }),
  });
  // Clear real timers too, because a timer may have been set before the exploration began.
  const clear = (name: 'clearTimeout' | 'clearInterval') => {
    const [clearReal, clearVirtual] = [globalThis[name], globals[name] as (timer: unknown) => void];
    return (timer: unknown): void => {
      clearVirtual(timer);
      if (typeof timer === 'object' && timer !== null) clearReal(timer as NodeJS.Timeout);
    };
  };
  // A driver's timer, such as a pool's idle timeout, can outlive the exploration. Only Node's own can be cleared then.
  const start = (virtual: unknown, real: typeof realSetTimeout | typeof realSetInterval) =>
    new Proxy(virtual as Method, {
      apply: (target, self, args) => Reflect.apply(runtime.context.isInsideCall ? real : target, self, args),
    });
  const own = {
    setTimeout: start(globals.setTimeout, realSetTimeout),
    setInterval: start(globals.setInterval, realSetInterval),
    clearTimeout: clear('clearTimeout'),
    clearInterval: clear('clearInterval'),
    // Use the real `setImmediate`. The test may have installed fake timers, which would stall the Redis clients.
    setImmediate: realSetImmediate,
    clearImmediate: (immediate?: NodeJS.Immediate) => immediate?.[Symbol.dispose](),
  };
  const monotonicMs = (): number => {
    const { actor, isInsideCall } = runtime.context;
    runtime.hasReadMonotonicClock ||= isInsideCall !== true;
    return runtime.clock.monotonicMsFor(actor);
  };
  const bigint = (): bigint => BigInt(Math.round(monotonicMs() * NS_PER_MS));
  const hrtime = ([seconds, nanos]: readonly [number, number] = [0, 0]): [number, number] => {
    const elapsed = bigint() - BigInt(seconds) * NS_PER_S - BigInt(nanos);
    return [Number(elapsed / NS_PER_S), Number(elapsed % NS_PER_S)];
  };
  const nowMs = () => {
    runtime.hasReadDate ||= runtime.context.isInsideCall !== true;
    return world.nowMs();
  };
  patches.assign(globalThis, {
    ...own,
    Date: createVirtualDate({ ...world, nowMs }),
    queueMicrotask: realQueueMicrotask,
  });
  // Node can be built without Temporal.
  if (typeof Temporal !== 'undefined') patches.assign(Temporal.Now, createVirtualNow({ ...world, nowMs }));
  patches.assign(timers, own);
  patches.assign(timersPromises, { setTimeout: promises.setTimeout, setInterval: promises.setInterval });
  patches.assign(performance, { now: monotonicMs });
  const startUptimeMs = process.uptime() * 1000;
  const uptime = () => (startUptimeMs + monotonicMs()) / 1000;
  patches.assign(process, { hrtime: Object.assign(hrtime, { bigint }), uptime, nextTick });
  patches.assign(AbortSignal, { timeout: Signal.timeout });
}

/**
 * Patches RealWorld, through which tidelock's locks bypass the global timers, so that locks created before the
 * exploration also use virtual time.
 * @param prototype that of another copy of the package, such as tidelock-redlock
 */
export function patchRealWorld(
  runtime: RaceRuntime,
  world: World,
  patches: Patches,
  prototype: object = RealWorld.prototype,
): void {
  const startMs = realMonotonicMs();
  const virtual: World = { ...createLockWorld(world), monotonicMs: () => startMs + world.monotonicMs() };
  // Code that no caller or hook has started gets real time, as other embedded servers in this process need.
  const isScheduleCode = () => runtime.originActor?.hasStarted === true;
  // A World that has shown the virtual clock keeps to it, whoever asks. Otherwise the scheduler, an `always` assertion or a
  // socket's listener would compare a lock's virtual deadline with the real time.
  const virtualWorlds = new WeakSet<object>();
  for (const name of ['nowMs', 'nowMicros', 'monotonicMs'] as const)
    patches.intercept(prototype, name, (real, self: object) => {
      if (isScheduleCode()) virtualWorlds.add(self);
      return virtualWorlds.has(self) ? virtual[name]() : real.call(self);
    });
  for (const name of ['random', 'randomName', 'setTimer'] as const)
    patches.intercept(prototype, name, (real, self, args) =>
      isScheduleCode() ? Reflect.apply(virtual[name], virtual, args) : real.apply(self, args),
    );
}

export function patchRandom(world: World, patches: Patches): void {
  const own = createCryptoOverrides(world);
  const { randomBytes, pseudoRandomBytes, randomFill, randomInt, randomUUID } = own;
  // A pool outlives the schedule. With seeded bytes it would repeat its IDs, and shift the caller's other numbers.
  const exceptPools = (real: Method, self: unknown, args: unknown[]) => {
    const view = args[0] as NodeJS.ArrayBufferView;
    return view.byteLength < MIN_RANDOM_POOL_BYTES ? own.randomFillSync(view) : real.apply(self, args);
  };
  patches.assign(Math, { random: world.random });
  patches.assign(crypto, { randomBytes, pseudoRandomBytes, randomFill, randomInt, randomUUID });
  patches.intercept(crypto, 'randomFillSync', exceptPools);
  // `getRandomValues` in node:crypto delegates to `webcrypto`. The global is the same object, except that Jest 27 has
  // none and jsdom has its own.
  for (const web of new Set([crypto.webcrypto, globalThis.crypto ?? crypto.webcrypto])) {
    patches.intercept(web, 'getRandomValues', exceptPools);
    patches.assign(web, { randomUUID });
  }
}
