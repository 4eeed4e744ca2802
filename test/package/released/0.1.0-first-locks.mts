/** Written for the first release: locks and fences. */
import { subscribe } from 'node:diagnostics_channel';
import { Engine } from 'tidelock';
import {
  type ExtendOptions,
  type Fenced,
  type Instance,
  LOCK_CHANNELS,
  type Lock,
  type LockClient,
  type LockCounters,
  type LockEvents,
  LockLost,
  type LockOptions,
  LockUnavailable,
  MemoryFence,
  type Quorum,
  quorumOf,
  Redlock,
  type RedlockOptions,
  type Release,
  type RunSql,
  redisFence,
  SqlFence,
  StaleToken,
} from 'tidelock/redlock';

const engines = [new Engine(), new Engine(), new Engine()];
const clients: readonly LockClient[] = [
  ...engines.slice(1),
  ({ source }, keys, args) => Promise.resolve(engines[0]?.eval(source, keys, args)),
];
const options: RedlockOptions = { ttlMs: 60_000, waitMs: 0, clockRateBound: 0.005, restart: 'record' };
const locks = new Redlock(clients, options);
const others = new Redlock(clients, { ...options, retry: { baseMs: 1, capMs: 10 } });
const quorum: Quorum = locks.quorum;
console.log(quorum.votes, quorumOf(5, { amnesia: 1 }).votes, locks.instances.length); // 2 4 3

const releases: LockEvents['release'][] = [];
subscribe(LOCK_CHANNELS.release, (event) => releases.push(event as LockEvents['release']));
const request: LockOptions = { ttlMs: 60_000 };
const lock: Lock = await locks.acquire(['account:1', 'account:2'], request);
try {
  await others.acquire('account:2', { waitMs: 0 });
} catch (error) {
  if (!(error instanceof LockUnavailable)) throw error;
  console.log(error.name, error.resources, error.verdicts.length > 0); // LockUnavailable [ 'account:2' ] true
}
console.log(await others.tryAcquire('account:1')); // undefined
const more: ExtendOptions = { ttlMs: 90_000 };
console.log((await lock.extend(more)) > 60_000, lock.isHeld, lock.signal.aborted); // true true false
const release: Release = await lock.release();
console.log(release.wasHeld, releases.length); // true 1

const fence = new MemoryFence();
const first = await locks.acquire('orders');
await first.release();
const second: Fenced = await others.acquire('orders');
fence.enter(second);
try {
  fence.enter(first);
} catch (error) {
  console.log(error instanceof StaleToken, error instanceof LockLost); // true false
}
const data = new Engine();
const guarded = redisFence(data);
await guarded.enter(second);
await guarded.eval(second, "return redis.call('SET', KEYS[1], ARGV[1])", ['stock'], [4]);
console.log(data.call('GET', 'stock')); // 4
const statements: string[] = [];
const run: RunSql = (sql) => Promise.resolve(statements.push(sql));
await new SqlFence(run, { placeholder: 'dollar' }).enter(second, { table: 'orders', key: { id: 42 } });
console.log(statements.length); // 1

const both = await Promise.all([
  locks.using('report', { shared: true }, () => 'one'),
  others.using('report', { shared: true, ttlMs: 60_000 }, (held) => typeof held.token),
  locks.using('api', { permits: 5 }, (held) => held.slot !== undefined),
  locks.using('a', { reentrant: true }, () => locks.using('a', { reentrant: true }, () => 'inner')),
]);
console.log(both); // [ 'one', 'number', true, 'inner' ]
const counters: LockCounters = locks.counters;
console.log(counters.grants >= 4, (null as Instance | null)?.name); // true undefined
await locks.close();
await others.close();
process.exit();
