/** The common, correct lock for a single Redis server: SET NX PX with a unique value, then compare and delete. */
import type { ClientAdapter, LockLibrary } from '../../../src/test-tools/lab/adapter/adapter.ts';

interface Redis {
  set(key: string, value: string, ...options: readonly (string | number)[]): Promise<string | null>;
  eval(script: string, keys: number, ...args: readonly string[]): Promise<unknown>;
}
interface HeldLock {
  readonly key: string;
  readonly value: string;
  readonly untilMs: number;
}

const RELEASE =
  "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";

/**
 * @param isSound if false, the key is set even when the lock is taken
 * @param value a value that all holders write, instead of a unique one
 */
export function plainLock({
  isSound = true,
  value,
}: {
  isSound?: boolean;
  value?: string;
} = {}): ClientAdapter {
  return {
    name: 'plain-lock',
    fenced: false,
    client: 'ioredis',
    readLock: (key, value) => ({ resource: key.slice('lock:'.length), holder: value }),
    startOn: ({ clients, world }): LockLibrary<HeldLock> => {
      const [redis] = clients as readonly [Redis];
      const release = ({ key, value }: HeldLock) => redis.eval(RELEASE, 1, key, value);
      return {
        acquire: async ({ resource, ttlMs }) => {
          const untilMs = world.monotonicMs() + ttlMs * 0.98 - 2;
          const held = { key: `lock:${resource}`, value: value ?? world.randomName(8), untilMs };
          const isOurs =
            (await redis.set(held.key, held.value, 'PX', ttlMs, ...(isSound ? ['NX'] : []))) !== null;
          if (isOurs && world.monotonicMs() < untilMs) return held;
          if (isOurs) await release(held);
          throw new Error('taken');
        },
        release,
        remainingMs: ({ untilMs }) => untilMs - world.monotonicMs(),
        isRefusal: (error) => (error as Error).message === 'taken',
      };
    },
  };
}
