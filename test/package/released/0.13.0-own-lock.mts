/** Written for 0.13.0: `explore` takes a hand-written lock away, and can ignore a key. */
import { randomUUID } from 'node:crypto';
import { Redis } from 'ioredis';
import { explore, RaceFound } from 'tidelock/race';

// Nothing listens here, because `explore` redirects the client.
const redis = new Redis('redis://127.0.0.1:3', { lazyConnect: true });
const RELEASE = "if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end";

async function countVisit(): Promise<void> {
  const value = randomUUID();
  while ((await redis.set('mutex', value, 'PX', 10_000, 'NX')) === null)
    await new Promise((resolve) => setTimeout(resolve, 100));
  await redis.set('visits', Number(await redis.get('visits')) + 1);
  await redis.eval(RELEASE, 1, 'mutex', value);
}

const options = { clients: [countVisit, countVisit], faults: ['lost lock'] } as const;
const found = await explore(options).catch((error: unknown) => error);
console.log(found instanceof RaceFound); // true
console.log(String(found).includes('visits is 1')); // true
console.log(String(found).includes('lost its lock on mutex')); // true

const passed = await explore({ ...options, ignore: ['visits'] });
console.log(passed.isConclusive); // true
console.log(passed.summary.includes('ignored the key visits')); // true
redis.disconnect();
