/** An application that is written for the `redlock` package. It runs on the drop-in, or on the real redlock 5. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { compileFunction } from 'node:vm';
import type { World } from '../../../../src/base/world.ts';
import type { Instance } from '../../../../src/client/instance.ts';
import type { Script } from '../../../../src/client/transport/script.ts';
import { ACQUIRED_STATE_KEY } from '../../../../src/locks/node-redlock/lock.ts';
import { Lock, Redlock, type Settings } from '../../../../src/node-redlock.ts';
import { Application, type Clock, DONE, type Handle } from './application.ts';
import type { Acquisition, Operation, Report } from './protocol.ts';

const RETRY_DELAY_MS = 500;
const SETTINGS: Settings = { retryCount: 2, retryDelay: RETRY_DELAY_MS, retryJitter: 0 };
/** The drop-in has no option for its clock, but uses one that is attached to its clients. */
const WORLD = Symbol.for('tidelock.world');

/** Returns a function that creates objects on the same clients, with some settings changed. */
export function dropInFactory(instances: readonly Instance[], world: World, settings: Settings) {
  const clients = instances.map((instance) => ({ ...instance, [WORLD]: world }));
  return (changes: Settings = {}) => new Redlock(clients, { ...SETTINGS, ...settings, ...changes });
}

const require = createRequire(import.meta.url);
/** The package's unchanged source, as a function of the globals through which it reads the time. */
const loadRedlock5 = compileFunction(readFileSync(require.resolve('redlock'), 'utf8'), [
  'exports',
  'require',
  'Date',
  'setTimeout',
]);

export function createRedlock5(instances: readonly Instance[], world: World): Redlock {
  const exports: { default?: new (clients: unknown, settings: Settings) => Redlock } = {};
  const crypto = { ...CRYPTO, randomBytes: (bytes: number) => Buffer.from(world.randomName(bytes), 'hex') };
  loadRedlock5(
    exports,
    (name: string) => (name === 'crypto' ? crypto : require(name)),
    { now: world.nowMs },
    (callback: () => void, delayMs: number) => world.setTimer(callback, delayMs),
  );
  const clients = instances.map((instance) => ({
    evalsha: (sha1: string, count: number, args: readonly unknown[]) => {
      const all = args.map(String);
      return instance.evaluate(scriptOf(sha1), all.slice(0, count), all.slice(count), NEVER);
    },
  }));
  const redlock = new (exports.default as NonNullable<typeof exports.default>)(clients, SETTINGS);
  const scriptOf = (sha1: string): Script => {
    const { scripts } = redlock as unknown as { scripts: Record<string, { value: string; hash: string }> };
    const [name = '', script] = Object.entries(scripts).find(([, { hash }]) => hash === sha1) ?? [];
    return { name, sha1, source: script?.value ?? '' };
  };
  return redlock;
}

const CRYPTO = { createHash: require('node:crypto').createHash };
const NEVER = new AbortController().signal;

export class RedlockApplication extends Application {
  readonly #create: (changes?: Settings) => Redlock;
  readonly #redlock: Redlock;
  readonly #world: World;
  readonly #clock: Clock;

  constructor(create: (changes?: Settings) => Redlock, world: World, clock: Clock) {
    super(clock);
    this.#create = create;
    this.#redlock = create();
    this.#world = world;
    this.#clock = clock;
  }

  protected async acquire({ name, ttlMs, waitMs }: Acquisition): Promise<Handle> {
    const lock = await this.#redlock.acquire(name.split(' '), ttlMs, retriesFor(waitMs));
    return this.#handleOf({ lock }, ttlMs);
  }

  protected using(
    { name, ttlMs, waitMs }: Acquisition,
    _: AbortSignal,
    work: (lock: Handle) => Promise<void>,
  ) {
    return this.#redlock.using(name.split(' '), ttlMs, retriesFor(waitMs), (signal, context) =>
      work(this.#handleOf(context, ttlMs, signal)),
    );
  }

  /** This API releases another process's lock by rebuilding it from its value. */
  protected async performOther(operation: Operation): Promise<Report> {
    if (operation.kind === 'use sibling') {
      this.#create(operation.settings)
        .acquire(['x'], 500, { retryCount: 0 })
        .catch(() => {});
      return DONE;
    }
    if (operation.kind !== 'forceRelease') throw new Error(`redlock has no call ${operation.kind}`);
    const { name, value, token } = operation;
    await new Lock(this.#redlock, [name], value, [], this.#world.nowMs()).release();
    return { kind: 'revoked', token };
  }

  protected failureOf({ name, message }: Error): Report {
    return { kind: name === 'ExecutionError' ? 'failed' : 'crashed', error: message };
  }

  #handleOf(context: { lock: Lock }, ttlMs: number, signal?: AbortSignal): Handle {
    return {
      view: () => {
        const { resources, value, token, expiration } = context.lock;
        const trustedMs = signal && context.lock[ACQUIRED_STATE_KEY]?.heldLock.trustedMs;
        const leftMs = Math.min(
          expiration - this.#world.nowMs(),
          Math.floor(trustedMs ?? Number.POSITIVE_INFINITY),
        );
        // The callback of `using` only looks at its signal, which aborts once the lock is no longer trusted.
        if (signal?.aborted ?? leftMs <= 0) return undefined;
        const untilMs = this.#clock.endOf(Math.max(leftMs, 1));
        const isRenewed = signal !== undefined;
        return {
          names: resources,
          value,
          token,
          slot: undefined,
          isShared: false,
          isRenewed,
          isWholeTtl: !isRenewed,
          ttlMs,
          untilMs,
          remainingMs: leftMs - 1,
        };
      },
      extend: async () => {
        context.lock = await context.lock.extend(ttlMs);
      },
      release: () => context.lock.release(),
    };
  }
}

function retriesFor(waitMs: number): Settings {
  return { retryCount: waitMs / RETRY_DELAY_MS };
}
