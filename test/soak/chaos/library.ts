/** The libraries that the chaos test runs: tidelock with every kind of lock, and redlock 5 as the control. */
import type { Redis } from 'ioredis';
import Redlock5 from 'redlock';
import { type Lock, Redlock, redisFence, StaleToken } from 'tidelock/redlock';
import type { World } from '../../../src/base/world.ts';
import type { Workload } from './scenario.ts';

/** A lock while it is held. */
export interface Hold {
  /** The resources, or one permit of a resource. */
  readonly resources: readonly string[];
  readonly isShared: boolean;
  readonly token: number;
  /** Whether the library says that the lock is still held. */
  isHeld(): boolean;
  /** Increments the guarded value. Returns false if the fence rejected the write. */
  write(name: string): Promise<boolean>;
}

/** A call for a lock. redlock 5 always waits for a mutex on the first resource. */
export interface Call {
  readonly method: 'using' | 'acquire' | 'tryAcquire';
  readonly resources: readonly [string, ...string[]];
  readonly options: {
    readonly shared?: boolean;
    readonly permits?: number;
    readonly fair?: boolean;
    readonly reentrant?: boolean;
    readonly waitMs?: number;
    readonly signal?: AbortSignal;
  };
}

interface LibraryContext {
  readonly options: Workload['options'];
  readonly guarded: Redis;
  readonly world: World;
}

export interface Library {
  /** Runs a callback under a lock. Resolves to whether the lock was acquired. */
  runWithLock(call: Call, callback: (hold: Hold) => Promise<void>): Promise<boolean>;
  close(): Promise<void>;
}

export type LibraryName = 'ours' | 'redlock 5';

const valueKeyOf = (resource: string) => `value:{${resource}}`;
const writeLogKeyOf = (resource: string) => `writes:{${resource}}`;
/** KEYS: the value, the list of accepted writes. ARGV: token, hold, the new value. */
const WRITE_SCRIPT = `
redis.call('SET', KEYS[1], ARGV[3])
return redis.call('RPUSH', KEYS[2], ARGV[1] .. ' ' .. ARGV[2] .. ' ' .. ARGV[3])`;

export function openLibrary(name: LibraryName, clients: readonly Redis[], context: LibraryContext): Library {
  return name === 'ours' ? openTidelock(clients, context) : openRedlock5(clients, context);
}

function openTidelock(clients: readonly Redis[], { options, guarded, world }: LibraryContext): Library {
  const locks = new Redlock(clients, { ...options, world });
  const fence = redisFence(guarded);
  const holdOf = (lock: Lock, isShared: boolean): Hold => {
    const [resource = ''] = lock.resources;
    return {
      resources: lock.slot === undefined ? lock.resources : [`${resource}#${lock.slot}`],
      isShared,
      token: lock.token,
      isHeld: () => lock.isHeld,
      write: async (hold) => {
        // Readers don't write, and each permit guards its own data.
        if (isShared || lock.slot !== undefined) return true;
        try {
          await fence.enter(lock);
          const value = Number(await guarded.get(valueKeyOf(resource))) + 1;
          await fence.eval(
            lock,
            WRITE_SCRIPT,
            [valueKeyOf(resource), writeLogKeyOf(resource)],
            [lock.token, hold, value],
          );
          return true;
        } catch (error) {
          if (error instanceof StaleToken) return false;
          throw error;
        }
      },
    };
  };
  return {
    runWithLock: async ({ method, resources, options: kind }, callback) => {
      // A semaphore and a mutex with the same name are unrelated.
      const names = 'permits' in kind ? `${resources[0]}-permits` : resources;
      const work = (lock: Lock) => callback(holdOf(lock, 'shared' in kind)).then(() => true);
      if (method === 'using') return locks.using(names, kind, work);
      await using lock = await locks[method](names, kind);
      return lock !== undefined && (await work(lock));
    },
    close: () => locks.close(),
  };
}

function openRedlock5(
  clients: readonly Redis[],
  { options: { ttlMs, waitMs }, guarded }: LibraryContext,
): Library {
  const delayMs = 30;
  const locks = new Redlock5(clients, { retryCount: waitMs / delayMs, retryDelay: delayMs, retryJitter: 0 });
  return {
    runWithLock: async ({ resources: [resource] }, callback) => {
      // redlock waits forever if one instance is silent and the others disagree, so callers have to set a timeout.
      const lock = await Promise.race([locks.acquire([resource], ttlMs), rejectAfter(waitMs)]);
      const endsAtMs = (lock as unknown as { readonly expiration: number }).expiration;
      await callback({
        resources: [resource],
        isShared: false,
        token: 0,
        isHeld: () => endsAtMs > Date.now(),
        write: async (hold) => {
          const value = Number(await guarded.get(valueKeyOf(resource))) + 1;
          await guarded.eval(WRITE_SCRIPT, 2, valueKeyOf(resource), writeLogKeyOf(resource), 0, hold, value);
          return true;
        },
      });
      // redlock throws when it releases an expired lock.
      await lock.release().catch(() => {});
      return true;
    },
    close: async () => {},
  };
}

function rejectAfter(afterMs: number): Promise<never> {
  return new Promise((_, reject) => setTimeout(() => reject(new Error('too late')), afterMs).unref());
}
