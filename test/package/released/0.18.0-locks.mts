/** Written for 0.18.0: `await using` reports a lost lock, and a wait that a signal has ended tells what was in its way. */
import { Engine } from 'tidelock';
import { LockLost, LockUnavailable, Redlock } from 'tidelock/redlock';

const engine = new Engine();
const [first, second] = [new Redlock([engine]), new Redlock([engine])];

{
  await using lock = await first.acquire('report', { renew: true, label: undefined });
  console.log(lock.isHeld); // true

  const stop = new AbortController();
  const waiting = second.acquire('report', { signal: stop.signal }).catch((error: unknown) => error);
  while (engine.call('EXISTS', 'lock:wait:{report}') === 0) await new Promise(setImmediate);
  stop.abort(new Error('shutting down'));
  const error = await waiting;
  console.log(error === stop.signal.reason); // true
  console.log(LockUnavailable.from(error)?.isContention); // true
}
console.log(await second.inspect('report')); // undefined

async function loseLock(): Promise<void> {
  await using lock = await first.acquire('export', { ttlMs: 500, skipGracePeriod: true });
  while (lock.isHeld) await new Promise((resolve) => setTimeout(resolve, 50));
}
console.log((await loseLock().catch((error: unknown) => error)) instanceof LockLost); // true

console.log((await first.checkHealth()).isReady); // true
console.log(first.counters.waiting, first.counters.pausedMs); // 0 0
await Promise.all([first.close(), second.close()]);
