/**
 * Locks as applications write them by hand: correct styles, and the classic mistakes. Each is the source of a CommonJS
 * module that exports `acquire`, `release` and perhaps `extend`, and is run by the same short adapter.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BasicLock, ClientAdapter, Level } from '../../../src/test-tools/lab/adapter/adapter.ts';
import type { GuaranteeName } from '../../../src/test-tools/lab/check/guarantee/violation.ts';

/** The parts in which a lock differs from the commonest one. Each function is given as its body. */
export interface HandWrittenLock {
  readonly name: string;
  /** The top of the module, which defines `redis`. */
  readonly head?: string;
  readonly value?: string;
  readonly acquire?: string;
  readonly extend?: string;
  readonly release?: string;
  /** Whether a lock object has `expiresAt`, which the adapter exposes as `remainingMs`. */
  readonly hasDeadline?: boolean;
  /** A phrase from the suite's warning about the limits of this design. By default, the one for a plain TTL. */
  readonly limitation?: string;
  /** Set if the mistake needs runs that a search only adds after its first few seeds. */
  readonly seedsPerSearch?: number;
  readonly level?: Level;
  readonly adapter?: Partial<Pick<ClientAdapter, 'client' | 'createsClients' | 'env'>>;
}

const USUAL = {
  head: `const { redis } = require('./redis.cjs');`,
  value: 'randomUUID()',
  acquire: `return (await redis.set(key, value, 'PX', ttlMs, 'NX')) && lock;`,
  extend: 'return (await redis.eval(EXTEND, 1, key, value, ttlMs)) === 1 && lock;',
  release: 'await redis.eval(RELEASE, 1, key, value);',
};

const NODE_REDIS = {
  adapter: { client: 'redis' },
  acquire: 'return (await redis.set(key, value, { NX: true, PX: ttlMs })) && lock;',
  extend:
    'return (await redis.eval(EXTEND, { keys: [key], arguments: [value, String(ttlMs)] })) === 1 && lock;',
  release: 'await redis.eval(RELEASE, { keys: [key], arguments: [value] });',
} as const;

const FIXED_TTL = {
  acquire: `return (await redis.set(key, value, 'EX', 30, 'NX')) && lock;`,
  extend: 'return (await redis.eval(EXTEND, 1, key, value, 30_000)) === 1 && lock;',
};

const START_UP_ID = { head: `${USUAL.head} const id = randomUUID();`, value: 'id' };

/** Returns the parts of a lock that evaluates `renew` on a timer. */
export const watchdog = (renew: string, everyMs = 'ttlMs / 3') => ({
  acquire: `if (!(await redis.set(key, value, 'PX', ttlMs, 'NX'))) return null;
    lock.timer = setInterval(() => ${renew}.catch(() => {}), ${everyMs});
    return lock;`,
  extend: '',
  release: `clearInterval(lock.timer); ${USUAL.release}`,
});

export const RENEW = 'redis.eval(EXTEND, 1, key, value, ttlMs)';
const CANNOT_REPORT = "renews itself but can't report a loss";
const NO_DEADLINE = 'has a signal but no deadline';

/** Exports `using`, which passes its callback the signal of `lock.lost`. */
const USING = `${USUAL.head} exports.using = async (request, callback) => {
  const lock = await exports.acquire(request);
  if (lock) await callback({ signal: lock.lost.signal }).finally(() => exports.release(lock).catch(() => {}));
};`;
const SIGNAL = `${USUAL.head} exports.signal = (lock) => lock.lost.signal;`;

/** Returns the parts of a lock with a heartbeat that aborts `lock.lost` when a renewal is refused or fails. */
const abortsOnFailure = (everyMs?: string) => {
  const parts = watchdog(`${RENEW}.catch(() => 0).then((isOurs) => isOurs || lock.lost.abort())`, everyMs);
  return { ...parts, acquire: `lock.lost = new AbortController(); ${parts.acquire}` };
};

/** Returns the parts of a lock that aborts `lock.lost` shortly before its key can expire. */
const abortsBeforeExpiry = (renews: boolean) => ({
  limitation: NO_DEADLINE,
  acquire: `lock.lost = new AbortController();
    const confirm = async (command) => {
      const endMs = performance.now() + ttlMs * 0.98 - 2;
      if (!(await command) || performance.now() >= endMs || lock.isReleased) return false;
      clearTimeout(lock.expiry);
      return (lock.expiry = setTimeout(() => lock.lost.abort(), endMs - performance.now()));
    };
    if (!(await confirm(redis.set(key, value, 'PX', ttlMs, 'NX')))) return null;
    if (${renews}) lock.timer = setInterval(() => confirm(${RENEW}).catch(() => {}), ttlMs / 3);
    return lock;`,
  extend: '',
  release: `lock.isReleased = true; clearInterval(lock.timer); clearTimeout(lock.expiry); ${USUAL.release}`,
});

const OWN_CLIENT = {
  head: `const redis = new (require('ioredis').Redis)().on('error', () => {});`,
  adapter: { createsClients: true },
};

const withDeadline = (renew: string) => ({
  hasDeadline: true,
  acquire: `lock.expiresAt = Date.now() + ttlMs * 0.98 - 2;
    return (await redis.set(key, value, 'PX', ttlMs, 'NX')) && Date.now() < lock.expiresAt && lock;`,
  extend: `const expiresAt = Date.now() + ttlMs * 0.98 - 2;
    return (${renew}) && Date.now() < expiresAt && Object.assign(lock, { expiresAt });`,
});

/** Returns the body of an `acquire` that goes ahead after waiting for longer than the TTL, if `condition` holds. */
const goAheadAfterWaiting = (
  condition: string,
) => `if (await redis.set(key, value, 'PX', ttlMs, 'NX')) return lock;
  await sleep(ttlMs * 1.2);
  return (${condition}) && lock;`;

const GET_THEN_PEXPIRE = '(await redis.get(key)) === value && (await redis.pexpire(key, ttlMs)) === 1';
const GET_THEN_DEL = 'if ((await redis.get(key)) === value) await redis.del(key);';

export const CORRECT_LOCKS: readonly HandWrittenLock[] = [
  { name: 'a random value and only a TTL' },
  { name: 'a value made at start-up', ...START_UP_ID },
  { name: 'a value made on first use', head: `${USUAL.head} let id;`, value: '(id ??= randomUUID())' },
  {
    name: 'the host name and process ID as the value',
    value: `require('node:os').hostname() + ':' + process.pid`,
  },
  { name: 'the time and Math.random() as the value', value: `Date.now() + '-' + Math.random()` },
  {
    name: 'undefined as its refusal',
    acquire: `if (await redis.set(key, value, 'PX', ttlMs, 'NX')) return lock;`,
  },
  {
    name: "the script's 0 or 1 as the result of extend",
    extend: 'return redis.eval(EXTEND, 1, key, value, ttlMs);',
  },
  { name: 'a fixed TTL of 30 seconds', ...FIXED_TTL },
  {
    name: 'a TTL that is rounded up to seconds',
    acquire: `return (await redis.set(key, value, 'EX', Math.ceil(ttlMs / 1000), 'NX')) && lock;`,
  },
  {
    name: 'SETNX and PEXPIRE in one script',
    acquire: `const script = "if redis.call('SETNX', KEYS[1], ARGV[1]) == 1 then return redis.call('PEXPIRE', KEYS[1], ARGV[2]) end";
      return (await redis.eval(script, 1, key, value, ttlMs)) && lock;`,
  },
  {
    name: 'retries until a timeout',
    acquire: `for (const stopAt = Date.now() + waitMs; Date.now() < stopAt; await sleep(ttlMs / 4))
        if (await redis.set(key, value, 'PX', ttlMs, 'NX')) return lock;
      return null;`,
  },
  {
    name: 'one script that acquires the lock or renews its own',
    ...START_UP_ID,
    acquire: `const script = "if redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2], 'NX') then return 1 end " + EXTEND;
      return (await redis.eval(script, 1, key, value, ttlMs)) === 1 && lock;`,
  },
  { name: 'a timer that renews the lock', ...watchdog(RENEW), limitation: CANNOT_REPORT },
  {
    name: 'a loop that renews the lock, and waiters that never give up',
    limitation: CANNOT_REPORT,
    acquire: `while (!(await redis.set(key, value, 'PX', ttlMs, 'NX'))) await sleep(ttlMs / 10);
      (async () => { for (await sleep(ttlMs / 2); !lock.isReleased; await sleep(ttlMs / 2)) await ${RENEW}.catch(() => {}); })();
      return lock;`,
    release: `lock.isReleased = true; ${USUAL.release}`,
  },
  {
    name: 'a timer that renews the lock and its deadline',
    hasDeadline: true,
    ...watchdog(RENEW),
    acquire: `const confirm = async (command, expiresAt = Date.now() + ttlMs * 0.98 - 2) =>
        (await command) && Date.now() < expiresAt && Object.assign(lock, { expiresAt });
      if (!(await confirm(redis.set(key, value, 'PX', ttlMs, 'NX')))) return null;
      lock.timer = setInterval(() => confirm(${RENEW}).catch(() => {}), ttlMs / 3);
      return lock;`,
  },
  { name: 'a deadline', ...withDeadline('(await redis.eval(EXTEND, 1, key, value, ttlMs)) === 1') },
  {
    name: 'a deadline and a value made at start-up',
    ...START_UP_ID,
    ...withDeadline('(await redis.eval(EXTEND, 1, key, value, ttlMs)) === 1'),
  },
  {
    name: 'a heartbeat and a signal that aborts before the key expires',
    head: SIGNAL,
    ...abortsBeforeExpiry(true),
  },
  {
    name: 'a heartbeat and a callback whose signal aborts before the key expires',
    head: USING,
    ...abortsBeforeExpiry(true),
  },
  {
    name: 'no heartbeat and a signal that aborts before the key expires',
    head: SIGNAL,
    ...abortsBeforeExpiry(false),
  },
  { name: 'a default ioredis client of its own', ...OWN_CLIENT },
  {
    name: 'a callback that runs under the lock',
    head: `${USUAL.head} exports.using = async (request, callback) => {
      const lock = await exports.acquire(request);
      if (lock) await callback({ signal: new AbortController().signal }).finally(() => exports.release(lock));
    };`,
  },
  {
    name: 'a second attempt after more than the TTL',
    acquire: goAheadAfterWaiting(`await redis.set(key, value, 'PX', ttlMs, 'NX')`),
  },
  { name: 'node-redis', ...NODE_REDIS },
  {
    name: 'WATCH and MULTI instead of scripts',
    // A command that is sent again after a reconnect would no longer be guarded by WATCH.
    head: `const redis = new (require('ioredis').Redis)(process.env.REDIS_URL, { maxRetriesPerRequest: 0, autoResendUnfulfilledCommands: false, enableOfflineQueue: false }).on('error', () => {});`,
    adapter: { createsClients: true, env: { REDIS_URL: 'redis://cache.internal:6380' } },
    extend: '',
    release: `await redis.watch(key);
      if ((await redis.get(key)) === value) await redis.multi().del(key).exec();
      else await redis.unwatch();`,
  },
];

/** Each mistake comes with a guarantee that it violates. */
export const MISTAKEN_LOCKS: readonly (HandWrittenLock & { readonly violates: GuaranteeName })[] = [
  {
    name: 'acquires without NX',
    violates: 'exclusion',
    acquire: `return (await redis.set(key, value, 'PX', ttlMs)) && lock;`,
  },
  {
    name: 'acquires with GET and then SET',
    violates: 'exclusion',
    acquire: `return !(await redis.get(key)) && (await redis.set(key, value, 'PX', ttlMs)) && lock;`,
  },
  {
    name: 'acquires with SETNX and then PEXPIRE',
    violates: 'orphans',
    acquire:
      'return (await redis.setnx(key, value)) === 1 && (await redis.pexpire(key, ttlMs)) === 1 && lock;',
  },
  {
    name: 'sets the TTL even if SETNX has failed',
    violates: 'orphans',
    acquire: `const script = "local isSet = redis.call('SETNX', KEYS[1], ARGV[1]) redis.call('PEXPIRE', KEYS[1], ARGV[2]) return isSet";
      return (await redis.eval(script, 1, key, value, ttlMs)) === 1 && lock;`,
  },
  {
    name: 'acquires without a TTL',
    violates: 'orphans',
    acquire: `return (await redis.set(key, value, 'NX')) && lock;`,
    extend: '',
  },
  {
    name: 'passes milliseconds to EX',
    violates: 'orphans',
    acquire: `return (await redis.set(key, value, 'EX', ttlMs, 'NX')) && lock;`,
  },
  {
    name: "doesn't check whether SET succeeded",
    violates: 'exclusion',
    acquire: `await redis.set(key, value, 'PX', ttlMs, 'NX'); return lock;`,
  },
  {
    name: 'goes ahead without the lock if Redis fails',
    violates: 'deadline',
    acquire: `return (await redis.set(key, value, 'PX', ttlMs, 'NX').catch(() => 'OK')) && lock;`,
  },
  {
    name: 'goes ahead without the lock when a default ioredis client gives up',
    violates: 'deadline',
    ...OWN_CLIENT,
    acquire: `return (await redis.set(key, value, 'PX', ttlMs, 'NX').catch(() => 'OK')) && lock;`,
  },
  { name: 'has a heartbeat every three TTLs', violates: 'exclusion', ...watchdog(RENEW, 'ttlMs * 3') },
  {
    name: 'has a heartbeat that takes the TTL for seconds',
    violates: 'exclusion',
    ...watchdog(RENEW, '(ttlMs * 1000) / 3'),
  },
  {
    name: 'has a fixed TTL of 300 ms, and a heartbeat every three TTLs',
    violates: 'exclusion',
    ...watchdog(RENEW),
    acquire: `ttlMs = 300; ${watchdog(RENEW, '900').acquire}`,
  },
  { name: 'has a heartbeat once per TTL', violates: 'exclusion', ...watchdog(RENEW, 'ttlMs') },
  {
    name: 'has a heartbeat that stops after one renewal',
    violates: 'exclusion',
    ...watchdog(`(clearInterval(lock.timer), ${RENEW})`),
  },
  {
    name: 'has a callback, and a heartbeat every three TTLs',
    violates: 'exclusion',
    head: USING,
    ...abortsOnFailure('ttlMs * 3'),
  },
  {
    name: 'only aborts its signal once a renewal has failed',
    seedsPerSearch: 4,
    violates: 'exclusion',
    head: SIGNAL,
    ...abortsOnFailure(),
  },
  {
    name: "has a heartbeat, but never aborts its callback's signal",
    seedsPerSearch: 4,
    violates: 'exclusion',
    head: USING,
    ...watchdog(RENEW),
    acquire: `lock.lost = new AbortController(); ${watchdog(RENEW).acquire}`,
  },
  {
    name: 'has no heartbeat, and aborts its signal after the key has expired',
    violates: 'exclusion',
    head: USING,
    acquire: `lock.lost = { signal: AbortSignal.timeout(ttlMs * 1.5) }; ${USUAL.acquire}`,
  },
  {
    name: 'gives up waiting and runs anyway',
    violates: 'exclusion',
    acquire: goAheadAfterWaiting(`await redis.set(key, value, 'PX', ttlMs, 'NX'), true`),
  },
  {
    name: "takes PTTL's -2 for success",
    violates: 'exclusion',
    acquire: goAheadAfterWaiting('(await redis.pttl(key)) < 0'),
  },
  {
    name: 'waits with BLPOP and then overwrites the key',
    violates: 'exclusion',
    level: 'socket',
    acquire: `if (await redis.set(key, value, 'PX', ttlMs, 'NX')) return lock;
      await redis.blpop('wake:' + key, ttlMs / 4000);
      return (await redis.set(key, value, 'PX', ttlMs)) && lock;`,
  },
  {
    name: 'renews with PEXPIRE and then checks the value',
    violates: 'orphans',
    extend: 'return (await redis.pexpire(key, ttlMs)) === 1 && (await redis.get(key)) === value;',
  },
  {
    name: 'counts the TTL from the reply',
    violates: 'deadline',
    hasDeadline: true,
    acquire: `return (await redis.set(key, value, 'PX', ttlMs, 'NX')) && { ...lock, expiresAt: Date.now() + ttlMs };`,
    extend: '',
  },
  { name: 'uses the same value for every holder', violates: 'exclusion', value: `'locked'` },
  {
    name: 'renews with a bare PEXPIRE',
    violates: 'exclusion',
    extend: 'return (await redis.pexpire(key, ttlMs)) === 1 && lock;',
  },
  {
    name: 'renews with GET and then PEXPIRE',
    violates: 'exclusion',
    extend: `return ${GET_THEN_PEXPIRE} && lock;`,
  },
  {
    name: 'renews with SET XX',
    violates: 'deadline',
    extend: `return (await redis.set(key, value, 'PX', ttlMs, 'XX')) && lock;`,
  },
  {
    name: "doesn't check whether the renewal succeeded",
    violates: 'deadline',
    extend: 'await redis.eval(EXTEND, 1, key, value, ttlMs); return lock;',
  },
  {
    name: 'renews with a bare PEXPIRE in a timer',
    violates: 'exclusion',
    ...watchdog('redis.pexpire(key, ttlMs)'),
  },
  {
    name: 'never stops the timer that renews the lock',
    violates: 'clean',
    ...watchdog('redis.eval(EXTEND, 1, key, value, ttlMs)'),
    release: USUAL.release,
  },
  {
    name: 'has a deadline, and renews with a bare PEXPIRE',
    violates: 'deadline',
    ...withDeadline('(await redis.pexpire(key, ttlMs)) === 1'),
  },
  {
    name: 'has a deadline, and renews with GET and then PEXPIRE',
    violates: 'deadline',
    ...withDeadline(GET_THEN_PEXPIRE),
  },
  { name: 'releases with a bare DEL', violates: 'exclusion', release: 'await redis.del(key);' },
  { name: 'releases with GET and then DEL', violates: 'exclusion', release: GET_THEN_DEL },
  {
    name: 'has a fixed TTL, and releases with GET and then DEL',
    violates: 'exclusion',
    ...FIXED_TTL,
    release: GET_THEN_DEL,
  },
  {
    name: 'uses node-redis, and releases with GET and then DEL',
    violates: 'exclusion',
    ...NODE_REDIS,
    release: GET_THEN_DEL,
  },
];

function writeSource(lock: HandWrittenLock): string {
  const { head, value, acquire, extend, release } = { ...USUAL, ...lock };
  return `const { randomUUID } = require('node:crypto');
const { setTimeout: sleep } = require('node:timers/promises');
const IF_OURS = "if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end return redis.call";
const RELEASE = IF_OURS + "('DEL', KEYS[1])";
const EXTEND = IF_OURS + "('PEXPIRE', KEYS[1], ARGV[2])";
${head}
exports.acquire = async ({ resource, ttlMs, waitMs }) => {
  const [key, value] = ['lock:' + resource, ${value}];
  const lock = { key, value };
  ${acquire}
};
${extend && `exports.extend = async (lock, ttlMs) => { const { key, value } = lock; ${extend} };`}
exports.release = async (lock) => { const { key, value } = lock; ${release} };`;
}

/** Writes a lock into a directory from which the project's packages resolve. Dispose of the result to remove it. */
export function installLock(lock: HandWrittenLock) {
  const directory = mkdtempSync(join(import.meta.dirname, '../../../node_modules/.cache-lock-'));
  writeFileSync(join(directory, 'lock.cjs'), writeSource(lock));
  const adapter: ClientAdapter<BasicLock<{ readonly expiresAt: number }>> = {
    name: 'my-lock',
    fenced: false,
    client: 'ioredis',
    readLock: (key, value) => ({ resource: key.replace('lock:', ''), holder: value }),
    ...lock.adapter,
    startOn: ({ require, clients, world }) => ({
      ...(require('./lock.cjs', { './redis.cjs': { redis: clients[0] } }) as BasicLock<{
        expiresAt: number;
      }>),
      ...(lock.hasDeadline && { remainingMs: ({ expiresAt }) => expiresAt - world.nowMs() }),
    }),
  };
  return { adapter, directory, [Symbol.dispose]: () => rmSync(directory, { recursive: true }) };
}
