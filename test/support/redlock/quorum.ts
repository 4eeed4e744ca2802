/**
 * Quorums of embedded engines on a manual clock. Each instance is behind a link that can delay or drop messages and
 * refuse connections, and has a wall clock that can jump.
 */

import { manualClock } from '../../../src/base/clock/create-clock.ts';
import type { ClockWorld, ManualClockWithFaults } from '../../../src/base/clock/manual-clock.ts';
import type { Timer, World } from '../../../src/base/world.ts';
import type { InternalInstance } from '../../../src/client/internal-instance.ts';
import { toInstance } from '../../../src/client/lock/to-instance.ts';
import type { Script } from '../../../src/client/transport/script.ts';
import type { Engine } from '../../../src/embedded/engine/engine.ts';
import type { RestartOptions } from '../../../src/embedded/engine/fault-option.ts';
import type { RedlockOptions } from '../../../src/locks/redlock/option.ts';
import type { Safeguards } from '../../../src/locks/redlock/voting/safeguards.ts';
import { QuorumLocks } from '../../../src/locks/redlock/wiring/quorum-locks.ts';
import { Redlock } from '../../../src/redlock.ts';
import { createCachingEngine } from '../compile-cache.ts';

/** A clock from `manualClock`, which is also its own World. */
export type TrueClock = ManualClockWithFaults & ClockWorld;

export function createTrueClock(seed = 1): TrueClock {
  return manualClock({ seed }) as TrueClock;
}

/**
 * A machine's clock. Unlike a plain `withRate` clock, its wall time can jump. Locks take it for a real clock, so they keep
 * the delays that they skip on a manual one.
 */
export class DriftingWorld implements World {
  readonly #clock: World;
  #stepMs = 0;

  constructor(trueClock: TrueClock, rate = 1) {
    this.#clock = trueClock.withRate(rate).world;
  }

  /** Moves the wall clock, but not the monotonic clock. */
  step(ms: number): void {
    this.#stepMs += ms;
  }

  nowMs(): number {
    return Math.floor(this.nowMicros() / 1_000);
  }

  nowMicros(): number {
    return this.#clock.nowMicros() + Math.floor(this.#stepMs * 1_000);
  }

  monotonicMs(): number {
    return this.#clock.monotonicMs();
  }

  random(): number {
    return this.#clock.random();
  }

  randomName(bytes: number): string {
    return this.#clock.randomName(bytes);
  }

  setTimer(callback: () => void, delayMs: number): Timer {
    return this.#clock.setTimer(callback, delayMs);
  }

  defer(callback: () => void): void {
    this.#clock.defer(callback);
  }
}

/** The behaviour of a link for one request: a delay in each direction in milliseconds, or a fault. */
export interface LinkBehaviour {
  readonly requestDelayMs?: number;
  readonly replyDelayMs?: number;
  /** The request never arrives, its reply never arrives, the connection is refused, or it is reset instead of the reply. */
  readonly fault?: 'request-lost' | 'answer-lost' | 'refused' | 'reset';
}

/** The name of a script without its version. Both scripts that release are called `release`. */
export function nameOf({ name }: Script): string {
  return name === 'unlock' ? 'release' : name.replace(/-v\d+$/, '');
}

/** One engine and the link to it. */
export class Node {
  readonly engine: Engine;
  readonly world: DriftingWorld;
  readonly instance: InternalInstance;
  /** The names of the scripts that have arrived, in order. */
  readonly receivedScriptNames: string[] = [];
  linkBehaviour: (script: string) => LinkBehaviour = () => ({});
  readonly #onReconnect: (() => void)[] = [];
  readonly #trueClock: TrueClock;

  constructor(trueClock: TrueClock, name: string) {
    this.#trueClock = trueClock;
    this.world = new DriftingWorld(trueClock);
    this.engine = createCachingEngine({ world: this.world });
    const direct = toInstance(this.engine, name);
    this.instance = {
      name,
      isEngine: true,
      evaluate: (script, keys, args, signal) =>
        this.#transmit(this.linkBehaviour(nameOf(script)), () => {
          this.receivedScriptNames.push(nameOf(script));
          return direct.evaluate(script, keys, args, signal);
        }),
      onReconnect: (listener) => void this.#onReconnect.push(listener),
      subscribe: async (channel, onMessage) => (await direct.subscribe?.(channel, onMessage)) ?? (() => {}),
    };
  }

  /** Tells the clients that they have reconnected, in the order in which they were created. */
  reconnect(): void {
    for (const listener of this.#onReconnect) listener();
  }

  /** Restarts the server without its data. */
  restartEmpty(): void {
    this.restartWith('lost');
  }

  /** Restarts the server at once. Its clients don't notice until you call `reconnect`. */
  restartWith(memory: NonNullable<RestartOptions['memory']>): void {
    void this.engine.restart({ memory });
  }

  /** Returns the stored value and token of a resource's holder on this server. */
  holder(resource: string): string | null {
    return this.engine.call('GET', `lock:{${resource}}`) as string | null;
  }

  #transmit({ requestDelayMs = 0, replyDelayMs = 0, fault }: LinkBehaviour, run: () => unknown): unknown {
    if (fault === 'refused') return Promise.reject(new Error('connect ECONNREFUSED'));
    if (fault === 'request-lost') return new Promise(() => {});
    if (requestDelayMs === 0 && replyDelayMs === 0 && fault === undefined) return run();
    return new Promise((resolve, reject) => {
      const answer = (settle: () => void) => {
        if (fault !== 'answer-lost') this.#after(replyDelayMs, settle);
      };
      this.#after(requestDelayMs, () => {
        try {
          const reply = run();
          answer(() => (fault === 'reset' ? reject(new Error('read ECONNRESET')) : resolve(reply)));
        } catch (error) {
          answer(() => reject(error));
        }
      });
    });
  }

  /** Uses no timer without a delay, because a timer takes at least 1 ms. */
  #after(delayMs: number, callback: () => void): void {
    if (delayMs === 0) callback();
    else this.#trueClock.setTimer(callback, delayMs);
  }
}

export interface QuorumFixture {
  readonly trueClock: TrueClock;
  readonly nodes: readonly Node[];
  /** Creates the locks of another client process. By default, it asks all instances at once. */
  client(options?: RedlockOptions, without?: Partial<Safeguards>): QuorumLocks;
}

export function quorumFixture(instances: number, seed = 1): QuorumFixture {
  const trueClock = createTrueClock(seed);
  const world = new DriftingWorld(trueClock);
  const nodes = Array.from({ length: instances }, (_, i) => new Node(trueClock, `node-${i + 1}`));
  return {
    trueClock,
    nodes,
    client: (options = {}, without = {}) =>
      new QuorumLocks(
        nodes.map(({ instance }) => instance),
        { world, spareAfterMs: 0, ...options },
        without,
      ),
  };
}

/** A quorum whose clients are Redlock objects with default options. */
export function serviceFixture(instances = 1) {
  const { trueClock, nodes } = quorumFixture(instances);
  const world = new DriftingWorld(trueClock);
  const pod = (options: RedlockOptions = {}, wrap = (instance: InternalInstance) => instance) =>
    new Redlock(
      nodes.map(({ instance }) => wrap(instance)),
      { world, ...options },
    );
  const pause = (ms: number) => new Promise<void>((resolve) => trueClock.setTimer(resolve, ms));
  return { trueClock, nodes, node: nodes[0]!, pod, pause };
}

/** Wraps an instance so that its pub/sub messages arrive late. */
export function withDelayedMessages(
  instance: InternalInstance,
  trueClock: TrueClock,
  lagMs: () => number,
): InternalInstance {
  const { subscribe } = instance;
  return {
    ...instance,
    subscribe: async (channel, onMessage) =>
      (await subscribe?.(channel, (message) => trueClock.setTimer(() => onMessage(message), lagMs()))) ??
      (() => {}),
  };
}

/** Runs everything that can happen without time passing. */
export async function flushPending(): Promise<void> {
  for (let turn = 0; turn < 3; turn++) await new Promise(setImmediate);
}

/** Advances the clock in small steps, and runs all pending work after each. */
export async function advanceTime(trueClock: TrueClock, ms: number, stepMs = 1): Promise<void> {
  await flushPending();
  for (let left = ms; left > 0; left -= stepMs) {
    trueClock.advance(Math.min(stepMs, left));
    await flushPending();
  }
}

const MAX_SETTLE_MS = 120_000;

/** Advances the clock until a promise settles, and returns its result or error and the elapsed time. */
export async function advanceUntilSettled<T>(
  trueClock: TrueClock,
  promise: Promise<T>,
  stepMs = 1,
): Promise<{ readonly value: T | Error; readonly tookMs: number }> {
  const startMs = trueClock.monotonicMs();
  let value: T | Error | undefined;
  let isSettled = false;
  promise.then(
    (result) => {
      value = result;
      isSettled = true;
    },
    (error: Error) => {
      value = error;
      isSettled = true;
    },
  );
  await flushPending();
  while (!isSettled) {
    if (trueClock.monotonicMs() - startMs > MAX_SETTLE_MS) throw new Error('did not settle');
    trueClock.advance(stepMs);
    await flushPending();
  }
  return { value: value as T | Error, tookMs: trueClock.monotonicMs() - startMs };
}
