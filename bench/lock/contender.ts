/**
 * The lock libraries under comparison. Each is wrapped in one function that acquires a lock and returns a function to
 * release it.
 */
import { Redlock as Sesamecare } from '@sesamecare-oss/redlock';
import type { Redis, RedisOptions } from 'ioredis';
import { Mutex, RedlockMutex, RedlockSemaphore, Semaphore } from 'redis-semaphore';
import Redlock5 from 'redlock';
import { createRedlock, IoredisAdapter } from 'redlock-universal';
import Redlock4 from 'redlock4';
import type { LockOptions, RedlockOptions } from 'tidelock/redlock';

/**
 * Uses the build, because the benchmark runner would wrap every closure to name it, an overhead that the other
 * libraries don't have.
 */
const builtRedlockUrl = new URL('../../dist/redlock.js', import.meta.url).href;
export const { Redlock } = (await import(builtRedlockUrl)) as typeof import('tidelock/redlock');
const builtDropInUrl = new URL('../../dist/node-redlock.js', import.meta.url).href;
const { Redlock: DropIn } = (await import(builtDropInUrl)) as typeof import('tidelock/node-redlock');

export type Release = () => Promise<unknown>;
export type Acquire = (resource: string) => Promise<Release>;

export interface Contender {
  readonly name: string;
  /** Client options that make this library faster. Defaults to none. */
  readonly clientOptions?: Omit<RedisOptions, 'replyMapping'>;
  /**
   * @param retriesForever whether to poll for a lock every few milliseconds, indefinitely, instead of using the default
   * options. It makes no difference to tidelock, whose waiters are notified.
   */
  createAcquire(clients: readonly Redis[], retriesForever: boolean): Acquire;
  /** Replaces acquiring and releasing in the benchmarks without contention, for a library that takes a callback. */
  createUsing?(clients: readonly Redis[]): (resource: string, callback: () => void) => Promise<unknown>;
}

export const TTL_MS = 10_000;
const UNLIMITED_RETRY_COUNT = 1_000_000;
/** The mean. redlock's jitter spreads it from 0 to 10 ms. */
const POLL_MS = 5;

function createTidelockContender(name: string, options: RedlockOptions, kind?: LockOptions): Contender {
  const terms = { ttlMs: TTL_MS, waitMs: Number.POSITIVE_INFINITY, ...kind };
  return {
    name,
    createAcquire: (clients) => {
      const locks = new Redlock(clients, options);
      return async (resource) => {
        const lock = await locks.acquire(resource, terms);
        return () => lock.release();
      };
    },
  };
}

const RETRY_FOREVER = { retryCount: UNLIMITED_RETRY_COUNT, retryDelay: POLL_MS, retryJitter: POLL_MS };

const redlock4: Contender = {
  name: 'redlock 4.2.0',
  createAcquire: (clients, retriesForever) => {
    const locks = new Redlock4(clients, retriesForever ? RETRY_FOREVER : {});
    return async (resource) => {
      const lock = await locks.lock(resource, TTL_MS);
      return () => lock.unlock();
    };
  },
};

/** A library with the API of redlock 5. */
function createRedlock5Contender(
  name: string,
  Class: new (clients: Redis[], settings: object) => Pick<Redlock5, 'acquire'>,
): Contender {
  return {
    name,
    createAcquire: (clients, retriesForever) => {
      const locks = new Class([...clients], retriesForever ? RETRY_FOREVER : {});
      return async (resource) => {
        const lock = await locks.acquire([resource], TTL_MS);
        return () => lock.release();
      };
    },
  };
}

const redlock5 = createRedlock5Contender('redlock 5.0.0-beta.2', Redlock5);
const sesamecare = createRedlock5Contender('@sesamecare-oss/redlock', Sesamecare);

const universal: Contender = {
  name: 'redlock-universal',
  createAcquire: (clients, retriesForever) => {
    const adapters = clients.map((client) => new IoredisAdapter(client));
    const options = retriesForever ? { retryAttempts: UNLIMITED_RETRY_COUNT, retryDelay: POLL_MS } : {};
    return async (resource) => {
      const lock = createRedlock({ adapters, key: resource, ttl: TTL_MS, ...options });
      const handle = await lock.acquire();
      return () => lock.release(handle);
    };
  },
};

const semaphore: Contender = {
  name: 'redis-semaphore',
  createAcquire: (clients, retriesForever) => {
    const options = retriesForever
      ? { acquireTimeout: Number.POSITIVE_INFINITY, retryInterval: POLL_MS }
      : {};
    return async (resource) => {
      const terms = { lockTimeout: TTL_MS, ...options };
      // On one server, its plain mutex is faster.
      const mutex =
        clients.length === 1
          ? new Mutex(clients[0]!, resource, terms)
          : new RedlockMutex([...clients], resource, terms);
      await mutex.acquire();
      return () => mutex.release();
    };
  },
};

/** The same library with clients that send the commands of one turn of the event loop together. */
function withAutoPipelining(contender: Contender): Contender {
  const clientOptions = { enableAutoPipelining: true };
  return { ...contender, name: `${contender.name}, auto-pipelining`, clientOptions };
}

const TIDELOCK_CONTENDER = createTidelockContender('tidelock', {});
const CHEAP_LOCK = createTidelockContender("tidelock, `restart: 'nothing'`", { restart: 'nothing' });
const DROP_IN = createRedlock5Contender('tidelock/node-redlock', DropIn);
const PEERS: readonly Contender[] = [
  redlock4,
  withAutoPipelining(redlock4),
  redlock5,
  withAutoPipelining(redlock5),
  sesamecare,
  universal,
  semaphore,
  withAutoPipelining(semaphore),
];
export const ALL_CONTENDERS: readonly Contender[] = [TIDELOCK_CONTENDER, CHEAP_LOCK, DROP_IN, ...PEERS];

/** The call that the README teaches. It also sets up renewal, and a scope for nested calls. */
export const USING_CONTENDER: Contender = {
  ...TIDELOCK_CONTENDER,
  name: 'tidelock, `using`',
  createUsing: (clients) => {
    const locks = new Redlock(clients);
    return (resource, callback) => locks.using(resource, callback);
  },
};

export const PERMITS = 4;

export const SEMAPHORE_CONTENDERS: readonly Contender[] = [
  createTidelockContender('tidelock, permits', {}, { permits: PERMITS }),
  {
    name: 'redis-semaphore, permits',
    createAcquire: (clients) => async (resource) => {
      const terms = { lockTimeout: TTL_MS, acquireTimeout: Number.POSITIVE_INFINITY, retryInterval: POLL_MS };
      const permit =
        clients.length === 1
          ? new Semaphore(clients[0]!, resource, PERMITS, terms)
          : new RedlockSemaphore([...clients], resource, PERMITS, terms);
      await permit.acquire();
      return () => permit.release();
    },
  },
];
