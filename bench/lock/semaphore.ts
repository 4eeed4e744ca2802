/** The semaphores that the benchmarks compare, with their default retries. */
import type { Redis } from 'ioredis';
import { Semaphore } from 'redis-semaphore';
import { Redlock, type Release, TTL_MS } from './contender.ts';

export type Take = (name: string) => Promise<Release>;

export type CreateTake = (client: Redis, permits: number, waitMs: number) => Take;

export const SEMAPHORES: Readonly<Record<string, CreateTake>> = {
  tidelock: (client, permits, waitMs) => {
    const locks = new Redlock([client]);
    return async (name) => {
      const lock = await locks.acquire(name, { permits, ttlMs: TTL_MS, waitMs });
      return () => lock.release();
    };
  },
  'redis-semaphore': (client, permits, waitMs) => async (name) => {
    const permit = new Semaphore(client, name, permits, { lockTimeout: TTL_MS, acquireTimeout: waitMs });
    await permit.acquire();
    return () => permit.release();
  },
};
