/** Written for 0.19.0: one call takes several permits, and `LockLost.from` finds a loss that another error has wrapped. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Engine } from 'tidelock';
import { LockLost, Redlock } from 'tidelock/redlock';

const engine = new Engine();
const [first, second] = [new Redlock([engine], { failoverClient: () => engine }), new Redlock([engine])];

{
  await using lock = await first.acquire('memory', { permits: 5, count: 4, renew: true });
  console.log(lock.slots.length, lock.slot === lock.slots[0]); // 4 true
  console.log(await second.tryAcquire('memory', { permits: 5, count: 2 })); // undefined
  console.log((await second.tryUsing('memory', { permits: 5 }, () => {})).ran); // true
}
console.log(await second.using('memory', { permits: 5, count: 5 }, ({ slots }) => slots.length)); // 5

const error = await first
  .using('export', async ({ token, signal }) => {
    await Promise.all([sleep(60_000, undefined, { signal }), second.forceRelease('export', { token })]);
  })
  .catch((thrown: unknown) => thrown);
console.log(error instanceof LockLost, LockLost.from(error)?.resources.join()); // false export

await Promise.all([first.close(), second.close()]);
