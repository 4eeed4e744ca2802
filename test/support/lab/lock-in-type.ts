/** One lock that can be stored in each data type, with optional bugs. Only its Lua fragments differ between the types. */
import type {
  BasicLock,
  ClientAdapter,
  ClientContext,
  LockEntryReader,
} from '../../../src/test-tools/lab/adapter/adapter.ts';

interface Storage {
  /** A condition: whether ARGV[1] holds the lock. */
  readonly isOwn: string;
  /** Stores ARGV[1] as the holder. The key's TTL is set afterwards. */
  readonly write: string;
  readonly readEntry?: LockEntryReader;
}

const resourceOf = (key: string) => key.slice('lock:'.length);
const readName: LockEntryReader = (key, { name }) => ({ resource: resourceOf(key), holder: name });
const NOW = "local time = redis.call('TIME') local now = time[1] * 1000 + math.floor(time[2] / 1000)";

export const STORAGES = {
  string: { isOwn: "redis.call('GET', KEYS[1]) == ARGV[1]", write: "redis.call('SET', KEYS[1], ARGV[1])" },
  'hash value': {
    isOwn: "redis.call('HGET', KEYS[1], 'owner') == ARGV[1]",
    write: "redis.call('HSET', KEYS[1], 'version', 1, 'owner', ARGV[1])",
    readEntry: (key, { name, value }) =>
      name === 'owner' ? { resource: resourceOf(key), holder: value } : undefined,
  },
  'hash field': {
    isOwn: "redis.call('HEXISTS', KEYS[1], ARGV[1]) == 1",
    write: "redis.call('HINCRBY', KEYS[1], ARGV[1], 1)",
    readEntry: readName,
  },
  set: {
    isOwn: "redis.call('SISMEMBER', KEYS[1], ARGV[1]) == 1",
    write: "redis.call('SADD', KEYS[1], ARGV[1])",
    readEntry: readName,
  },
  'sorted set': {
    isOwn: "redis.call('ZSCORE', KEYS[1], ARGV[1])",
    write: "redis.call('ZADD', KEYS[1], 1, ARGV[1])",
    readEntry: (key, { name }) => ({
      resource: resourceOf(key),
      holder: name,
      expiresAtMs: Number.POSITIVE_INFINITY,
    }),
  },
} satisfies Record<string, Storage>;

export type StorageName = keyof typeof STORAGES;

export interface LockDesign {
  /** The interval of the heartbeat, in TTLs. By default, there is none. */
  readonly heartbeatTtls?: number;
  /** Replaces the requested TTL. */
  readonly fixedTtlMs?: number;
  /** How long the lock rejects all calls after an error from Redis. */
  readonly circuitBreakerMs?: number;
  readonly bug?:
    | 'acquires a taken lock'
    | 'releases without a check'
    | 'renews without a check'
    | 'sets no TTL'
    | 'removes the TTL when it renews'
    | 'never reloads its script'
    | 'never reloads its script, and hides the error';
}

type Redis = Record<'eval' | 'evalsha' | 'script', (...args: readonly unknown[]) => Promise<unknown>>;

interface Scripts {
  readonly acquire: string;
  readonly renew: string;
  readonly release: string;
}

interface Held {
  readonly key: string;
  readonly id: string;
  readonly ttlMs: number;
  timer?: { cancel(): void };
}

/** Returns a mutex that needs a majority of the servers. */
export function lockIn(type: StorageName, design: LockDesign = {}): ClientAdapter<BasicLock> {
  const { isOwn, write, readEntry }: Storage = STORAGES[type];
  const { bug } = design;
  const check = `if not (${isOwn}) then return 0 end`;
  const expire = "redis.call('PEXPIRE', KEYS[1], ARGV[2])";
  const ifTaken = bug === 'acquires a taken lock' ? "redis.call('DEL', KEYS[1])" : 'return 0';
  const renewal = bug === 'removes the TTL when it renews' ? "redis.call('PERSIST', KEYS[1])" : expire;
  const scripts = {
    acquire: `if redis.call('EXISTS', KEYS[1]) == 1 then ${ifTaken} end ${write} ${bug === 'sets no TTL' ? '' : expire} return 1`,
    renew: `${bug === 'renews without a check' ? '' : check} return ${renewal}`,
    release: `${bug === 'releases without a check' ? '' : check} return redis.call('DEL', KEYS[1])`,
  };
  return {
    name: 'my-lock',
    fenced: false,
    client: 'ioredis',
    readLock: (key, holder) => ({ resource: resourceOf(key), holder }),
    ...(readEntry && { readEntry }),
    startOn: (context) => createLock(context, scripts, design),
  };
}

/** Returns a semaphore in a sorted set. `score` is a Lua expression, and members count for `lifeMs` beyond it. */
export function semaphoreInSortedSet({
  score = 'now + ARGV[2]',
  lifeMs = '0',
  limit = 2,
} = {}): ClientAdapter<BasicLock> {
  const prune = `${NOW} redis.call('ZREMRANGEBYSCORE', KEYS[1], '-inf', now - ${lifeMs})`;
  const write = `redis.call('ZADD', KEYS[1], ${score}, ARGV[1]) return 1`;
  const scripts = {
    acquire: `${prune} if redis.call('ZCARD', KEYS[1]) >= ${limit} then return 0 end ${write}`,
    renew: `${prune} if not redis.call('ZSCORE', KEYS[1], ARGV[1]) then return 0 end ${write}`,
    release: "return redis.call('ZREM', KEYS[1], ARGV[1])",
  };
  return {
    ...lockIn('string'),
    permits: 2,
    readEntry: (key, { name, value }) => ({
      resource: resourceOf(key),
      holder: name,
      expiresAtMs: Number(value),
    }),
    startOn: (context) => createLock(context, scripts, {}),
  };
}

/** Returns a read-write lock. Its readers share one key, and so its TTL. `onGrant` is Lua that runs with each grant. */
export function readWriteLockIn(
  types: { readonly writer: StorageName; readonly readers: 'set' | 'hash field' },
  { ignoresReaders = false, onGrant = '' } = {},
): ClientAdapter<BasicLock> {
  const writer: Storage = STORAGES[types.writer];
  const readers: Storage = STORAGES[types.readers];
  const onReaders = (lua: string) => lua.replaceAll('KEYS[1]', "'read:' .. string.sub(KEYS[1], 6)");
  const refuse = "if redis.call('EXISTS', KEYS[1]) == 1 then return 0 end";
  const expire = "redis.call('PEXPIRE', KEYS[1], ARGV[2])";
  const renew =
    "if redis.call('PTTL', KEYS[1]) < tonumber(ARGV[2]) then redis.call('PEXPIRE', KEYS[1], ARGV[2]) end return 1";
  const reading = {
    acquire: `${refuse} ${onGrant} ${onReaders(`${readers.write} ${renew}`)}`,
    renew: onReaders(`if not (${readers.isOwn}) then return 0 end ${renew}`),
    release: onReaders(`return redis.call('${types.readers === 'set' ? 'SREM' : 'HDEL'}', KEYS[1], ARGV[1])`),
  };
  const writing = {
    acquire: `${refuse} ${ignoresReaders ? '' : onReaders(refuse)} ${onGrant} ${writer.write} return ${expire}`,
    renew: `if not (${writer.isOwn}) then return 0 end return ${expire}`,
    release: `if not (${writer.isOwn}) then return 0 end return redis.call('DEL', KEYS[1])`,
  };
  const { readEntry: _, ...metadata } = lockIn('string');
  return {
    ...metadata,
    readReader: (key, holder) => ({ resource: resourceOf(key), holder }),
    startOn: (context): BasicLock<{ lock: BasicLock<Held>; held: Held }> => {
      const [read, write] = [createLock(context, reading, {}), createLock(context, writing, {})];
      return {
        async acquire(request) {
          const lock = request.shared ? read : write;
          const held = await lock.acquire(request);
          return held && { lock, held };
        },
        extend: async ({ lock, held }, ttlMs) => Boolean(await lock.extend?.(held, ttlMs)),
        release: ({ lock, held }) => lock.release(held),
      };
    },
  };
}

function createLock(context: ClientContext, scripts: Scripts, design: LockDesign): BasicLock<Held> {
  const { world, require } = context;
  const clients = context.clients as readonly Redis[];
  const { randomUUID } = require('node:crypto') as typeof import('node:crypto');
  const { heartbeatTtls, fixedTtlMs, circuitBreakerMs, bug } = design;
  let sha: unknown;
  let brokenUntilMs = 0;
  const send = async (redis: Redis, script: string, { key, id, ttlMs }: Held) => {
    if (script !== scripts.acquire || !bug?.startsWith('never reloads'))
      return redis.eval(script, 1, key, id, ttlMs);
    sha ??= await redis.script('LOAD', script);
    const reply = redis.evalsha(sha, 1, key, id, ttlMs);
    return bug.endsWith('hides the error') ? reply.catch(() => 0) : reply;
  };
  const vote = async (script: string, held: Held) => {
    const results = await Promise.allSettled(clients.map((redis) => send(redis, script, held)));
    const errors = results.flatMap((each) => (each.status === 'rejected' ? each.reason : []));
    if (errors.length > 0 && circuitBreakerMs) brokenUntilMs = world.monotonicMs() + circuitBreakerMs;
    if (errors.length === clients.length) throw errors[0];
    return (
      results.filter((each) => each.status === 'fulfilled' && each.value === 1).length > clients.length / 2
    );
  };
  const beat = (held: Held, intervalMs: number) => {
    held.timer = world.setTimer(() => {
      vote(scripts.renew, held).catch(() => {});
      beat(held, intervalMs);
    }, intervalMs);
  };
  return {
    async acquire({ resource, ttlMs }) {
      if (world.monotonicMs() < brokenUntilMs) throw new Error('the circuit is open');
      const held: Held = { key: `lock:${resource}`, id: randomUUID(), ttlMs: fixedTtlMs ?? ttlMs };
      if (!(await vote(scripts.acquire, held))) return null;
      if (heartbeatTtls !== undefined) beat(held, heartbeatTtls * held.ttlMs);
      return held;
    },
    extend: (held, ttlMs) => vote(scripts.renew, { ...held, ttlMs: fixedTtlMs ?? ttlMs }),
    release(held) {
      held.timer?.cancel();
      return vote(scripts.release, held);
    },
  };
}
