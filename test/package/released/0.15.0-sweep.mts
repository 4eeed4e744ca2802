/** Written for 0.15.0: the drop-in limits its durations, and a lost-lock test stops after its sweep. */
import type { Redis } from 'ioredis';
import { Engine } from 'tidelock';
import DropIn from 'tidelock/node-redlock';
import { explore } from 'tidelock/race';

const redlock = new DropIn([new Engine()], {
  maxTtlMs: 20_000,
  tolerate: { dataLoss: 0 },
  waitForDisk: false,
});
console.log(await redlock.using(['job'], 20_000, async () => 'done')); // done
const refusal = await redlock.acquire(['job'], 20_001).catch((error: unknown) => error);
console.log(refusal instanceof RangeError); // true

const RELEASE = "if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end";

const countVisit = (value: string) => async (redis: Redis) => {
  while ((await redis.set('mutex', value, 'PX', 10_000, 'NX')) === null)
    await new Promise((resolve) => setTimeout(resolve, 100));
  await redis.incr('visits');
  await redis.eval(RELEASE, 1, 'mutex', value);
};

const clients = [countVisit('a'), countVisit('b')];
const passed = await explore({ clients, faults: ['lost lock'], stopAfterSweep: true });
console.log(passed.isConclusive); // true
console.log(passed.summary.startsWith('survived the loss of mutex')); // true

const impossible = new DropIn([new Engine()], { tolerate: { dataLoss: 1 } });
console.log(await impossible.acquire(['job'], 1_000).catch((error: Error) => error.name)); // RangeError
process.exit();
