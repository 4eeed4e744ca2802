/**
 * The adapters for redlock 5 beta and its fork by sesamecare, which share an API. They use the library's defaults,
 * except for the retry settings.
 */
import type { World } from '../../../base/world.ts';
import type { ClientAdapter, LockLibrary } from './adapter.ts';
import { createPlainLockReader, planRetries } from './retry-interval.ts';

/** The part of redlock 5's API that the adapters use. */
interface Redlock5 {
  acquire(resources: readonly string[], ttlMs: number): Promise<Lock5>;
  using(
    resources: readonly string[],
    ttlMs: number,
    settings: { readonly automaticExtensionThreshold: number },
    callback: (signal: AbortSignal) => Promise<void>,
  ): Promise<unknown>;
  on(event: string, listener: () => void): unknown;
}
interface Lock5 {
  readonly expiration: number;
  extend(ttlMs: number): Promise<Lock5>;
  release(): Promise<unknown>;
}
type Constructor = new (clients: readonly unknown[], options: object) => Redlock5;

/**
 * By default, `using` extends a lock this long before it expires. `using` throws unless the TTL exceeds this threshold
 * by at least MIN_TTL_ABOVE_THRESHOLD_MS.
 */
const DEFAULT_EXTENSION_THRESHOLD_MS = 500;
const MIN_TTL_ABOVE_THRESHOLD_MS = 100;

const CONTENTION_ERROR_NAMES = new Set(['ExecutionError', 'ResourceLockedError']);

export function redlock5Adapter(): ClientAdapter {
  return createAdapter('redlock@5', 'redlock', (exports) => (exports as { default: Constructor }).default);
}

export function sesamecareAdapter(): ClientAdapter {
  const name = '@sesamecare-oss/redlock';
  return createAdapter(name, name, (exports) => (exports as { Redlock: Constructor }).Redlock);
}

function createAdapter(
  name: string,
  packageName: string,
  constructorOf: (exports: unknown) => Constructor,
): ClientAdapter {
  return {
    name,
    fenced: false,
    client: 'ioredis',
    readLock: createPlainLockReader(),
    startOn: ({ require, clients, terms, world }) => {
      const Redlock = constructorOf(require(packageName));
      const { delayMs, retryCount } = planRetries(terms.waitMs);
      const locks = new Redlock(clients, { retryCount, retryDelay: delayMs, retryJitter: delayMs });
      locks.on('error', () => {});
      return wrapLibrary(locks, world, terms.ttlMs);
    },
  };
}

function wrapLibrary(locks: Redlock5, world: World, ttlMs: number): LockLibrary<Lock5> {
  const thresholdMs = Math.min(DEFAULT_EXTENSION_THRESHOLD_MS, ttlMs - MIN_TTL_ABOVE_THRESHOLD_MS);
  return {
    acquire: ({ resource, ttlMs }) => locks.acquire([resource], ttlMs),
    extend: (held, ttlMs) => held.extend(ttlMs),
    release: (held) => held.release(),
    ...(thresholdMs > 0 && {
      using: ({ resource, ttlMs }, callback) =>
        locks.using([resource], ttlMs, { automaticExtensionThreshold: thresholdMs }, (signal) =>
          callback({ signal }),
        ),
    }),
    remainingMs: ({ expiration }) => expiration - world.nowMs(),
    isRefusal: (error) => CONTENTION_ERROR_NAMES.has((error as Error | undefined)?.name ?? ''),
  };
}
