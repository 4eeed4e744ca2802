/** Written for 0.8.0: faults and a manual clock, and a typed script behind a fence. */
import { Engine, manualClock } from 'tidelock';
import { Redlock, redisFence } from 'tidelock/redlock';
import { defineScript } from 'tidelock/scripts';

const time = manualClock();
const engines = [1, 1, 1.005].map((rate) => new Engine({ clock: time.withRate(rate), replica: true }));
const [first, second, third] = engines as [Engine, Engine, Engine];
const locks = new Redlock(engines, { clock: time.withRate(0.995) });
const lock = await locks.acquire('order', { renew: true });

await first.kill();
await second.restart({ memory: 'lost' });
await time.advanceAsync(30_000);
console.log(first.isRunning); // false
console.log(lock.isHeld); // true
console.log(lock.signal.aborted); // false

third.call('SET', 'recent', 1);
await third.failover({ loseLastMs: 1 });
console.log(third.call('GET', 'recent')); // null

const add = defineScript<[key: string, amount: number], number>({
  name: 'add',
  source: "#!lua\nreturn redis.call('INCRBY', KEYS[1], ARGV[1])",
  keys: 1,
});
const fence = redisFence(new Engine());
await fence.enter(lock);
console.log(await fence.eval(lock, add, 'total', 5)); // 5

await time.advanceUntil(locks.close());
