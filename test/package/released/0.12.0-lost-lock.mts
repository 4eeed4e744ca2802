/** Written for 0.12.0: `explore` takes a lock away, which only a fenced update survives. */
import { Redis } from 'ioredis';
import { explore, RaceFound } from 'tidelock/race';
import { type Lock, Redlock, redisFence } from 'tidelock/redlock';

// Nothing listens here, because `explore` redirects the client.
const redis = new Redis('redis://127.0.0.1:3', { lazyConnect: true });
const locks = new Redlock([redis]);
const fence = redisFence(redis);
const readBalance = async () => Number(await redis.get('balance'));

async function deposit(_lock: Lock, amount: number): Promise<void> {
  await redis.set('balance', (await readBalance()) + amount);
}

async function depositFenced(lock: Lock, amount: number): Promise<void> {
  await fence.enter(lock);
  const balance = await readBalance();
  await fence.eval(lock, "redis.call('SET', KEYS[1], ARGV[1])", ['balance'], [balance + amount]);
}

const callersOf = (section: typeof deposit) =>
  [1, 10].map((amount) => () => locks.using('account', (lock) => section(lock, amount)));

const unfenced = { clients: callersOf(deposit), faults: ['lost lock'] } as const;
const found = await explore(unfenced).catch((error: unknown) => error);
console.log(found instanceof RaceFound); // true
console.log(String(found).includes('lost its lock on account')); // true
const replayed = await explore({ ...unfenced, schedule: 'aaa/bbbbaa' }).catch((error: unknown) => error);
console.log(replayed instanceof RaceFound); // true
console.log(String(replayed).includes('lost its lock on account')); // true

const fenced = await explore({ clients: callersOf(depositFenced), faults: ['lost lock'] });
console.log(fenced.isComplete); // true
redis.disconnect();
