/** Written for 0.14.0: the lab finds two holders of a lock that is stored in a hash. */
import type { Redis } from 'ioredis';
import {
  type BasicLock,
  type ClientAdapter,
  EnginePool,
  judge,
  type LockEntryReader,
  planOf,
  type RunRequest,
  run,
} from 'tidelock/lab';

/** The bug: it doesn't look for another holder. */
const ACQUIRE = "redis.call('HSET', KEYS[1], ARGV[1], 1) redis.call('PEXPIRE', KEYS[1], ARGV[2])";
const RELEASE = "redis.call('HDEL', KEYS[1], ARGV[1])";

const holders = new Set<string>();
const readEntry: LockEntryReader = (key, { name }) => {
  holders.add(name);
  return { resource: key.replace('lock:', ''), holder: name };
};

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
const pool = new EnginePool();

async function isViolated(guarantee: string, request: Partial<RunRequest>): Promise<boolean> {
  const { violations } = judge(await run({ seed: 1, plan, adapter, pool, ...request }));
  return violations.some(({ promise }) => promise === guarantee);
}

console.log(await isViolated('exclusion', {})); // true
console.log(await isViolated('linearizable', {})); // true
console.log(await isViolated('progress', {})); // false
console.log(await isViolated('exclusion', { plan: planOf({ instances: 1, clients: 1 }) })); // false
console.log([...holders].every((holder) => Number(holder) < 1) && holders.size > 2); // true
process.exit();
