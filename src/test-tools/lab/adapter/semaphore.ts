/**
 * The adapter for redis-semaphore. It uses the library's defaults, except for the retry settings. The library renews
 * locks automatically and reports a loss through a callback, so its locks have no deadline.
 */
import type { ClientAdapter, LockLibrary } from './adapter.ts';
import { createPlainLockReader, planRetries } from './retry-interval.ts';

/** The part of redis-semaphore's API that the adapter uses. */
interface SemaphoreModule {
  readonly TimeoutError: new () => Error;
  readonly Mutex: new (client: unknown, key: string, options: object) => Mutex;
  readonly Semaphore: new (client: unknown, key: string, limit: number, options: object) => Mutex;
  readonly RedlockMutex: new (clients: readonly unknown[], key: string, options: object) => Mutex;
  readonly RedlockSemaphore: new (
    clients: readonly unknown[],
    key: string,
    limit: number,
    options: object,
  ) => Mutex;
}
interface Mutex {
  readonly isAcquired: boolean;
  acquire(signal?: AbortSignal): Promise<void>;
  release(): Promise<void>;
}
interface HeldMutex {
  readonly mutex: Mutex;
  readonly lockLostController: AbortController;
}

/** The library's lock classes. The `Redlock…` classes use all instances, and the other two use only the first. */
export type SemaphoreKind = 'RedlockMutex' | 'RedlockSemaphore' | 'Mutex' | 'Semaphore';

/** @param permits the number of permits, if `kind` is a semaphore */
export function semaphoreAdapter(kind: SemaphoreKind = 'RedlockMutex', permits = 1): ClientAdapter {
  return {
    name: kind === 'RedlockMutex' ? 'redis-semaphore' : `redis-semaphore ${kind}`,
    fenced: false,
    permits,
    client: 'ioredis',
    readLock: createPlainLockReader('mutex:'),
    startOn: ({ require, clients, terms }) => {
      const exports = require('redis-semaphore') as SemaphoreModule;
      const { delayMs } = planRetries(terms.waitMs);
      const lockOf = (resource: string, options: object) =>
        createMutex(exports, kind, {
          clients,
          resource,
          permits,
          options: { retryInterval: delayMs, ...options },
        });
      return wrapLibrary(lockOf, (error) => error instanceof exports.TimeoutError);
    },
  };
}

interface MutexArguments {
  readonly clients: readonly unknown[];
  readonly resource: string;
  readonly permits: number;
  readonly options: object;
}

function createMutex(
  exports: SemaphoreModule,
  kind: SemaphoreKind,
  { clients, resource, permits, options }: MutexArguments,
): Mutex {
  const { Mutex, Semaphore, RedlockMutex, RedlockSemaphore } = exports;
  switch (kind) {
    case 'Mutex':
      return new Mutex(clients[0], resource, options);
    case 'Semaphore':
      return new Semaphore(clients[0], resource, permits, options);
    case 'RedlockMutex':
      return new RedlockMutex(clients, resource, options);
    case 'RedlockSemaphore':
      return new RedlockSemaphore(clients, resource, permits, options);
  }
}

function wrapLibrary(
  mutexOf: (resource: string, options: object) => Mutex,
  isRefusal: (error: unknown) => boolean,
): LockLibrary<HeldMutex> {
  return {
    acquire: async ({ resource, ttlMs, waitMs, signal }) => {
      const lockLostController = new AbortController();
      const mutex = mutexOf(resource, {
        lockTimeout: ttlMs,
        acquireTimeout: waitMs,
        onLockLost: (error: Error) => lockLostController.abort(error),
      });
      await mutex.acquire(signal);
      return { mutex, lockLostController };
    },
    release: ({ mutex }) => mutex.release(),
    remainingMs: ({ mutex }) => (mutex.isAcquired ? Number.POSITIVE_INFINITY : 0),
    signal: ({ lockLostController }) => lockLostController.signal,
    isRefusal,
  };
}
