/** Written for 0.14.0: the lab finds two holders of a lock that is stored in a hash. */
import type { Redis } from 'ioredis';
import {
  type BasicLock,
  type ClientAdapter,
  EnginePool,
  judge,
  type LockEntryReader,
  planOf,
  run,
} from 'tidelock/lab';

/** The bug: it doesn't look for another holder. */
const ACQUIRE = "redis.call('HSET', KEYS[1], ARGV[1], 1) redis.call('PEXPIRE', KEYS[1], ARGV[2])";
const RELEASE = "redis.call('HDEL', KEYS[1], ARGV[1])";

const readEntry: LockEntryReader = (key, { name }) => ({ resource: key.replace('lock:', ''), holder: name });

const adapter: ClientAdapter<BasicLock> = {
  name: 'careless hash',
  fenced: false,
  client: 'ioredis',
  readLock: () => undefined,
  readEntry,
  startOn: ({ clients, world }): BasicLock<{ key: string; holder: string }> => {
    const redis = clients[0] as Redis;
    return {
      acquire: async ({ resource, ttlMs }) => {
        const lock = { key: `lock:${resource}`, holder: String(world.random()) };
        await redis.eval(ACQUIRE, 1, lock.key, lock.holder, ttlMs);
        return lock;
      },
      release: ({ key, holder }) => redis.eval(RELEASE, 1, key, holder),
    };
  },
};

const plan = planOf({ instances: 1, clients: 3 });
const { violations } = judge(await run({ seed: 1, plan, adapter, pool: new EnginePool() }));
console.log(violations.some(({ promise }) => promise === 'exclusion')); // true
process.exit();
