/**
 * Claim: seeded keys that the callers never touch add little to a passing `explore`, for the same schedules.
 * `setup` runs before every schedule, so its client still sends those keys each time, which costs more with a command per key.
 * Run: npm run ts -- bench/explore.ts [SCHEDULES]
 */
import type { Redis } from 'ioredis';
import { explore } from '../src/race.ts';

const KEY_COUNT = 2_000;
const ROUNDS = 5;
/** A command per key is too slow to measure on as many schedules. */
const PIPELINE_SCHEDULES = 200;
const scheduleCount = Number(process.argv[2] ?? 1_500);

type Setup = (redis: Redis) => Promise<unknown>;

const used = ['price', '5', 'stock', '10'];
const untouched = Array.from({ length: KEY_COUNT }, (_, id) => [`product:${id}`, `{"price":${id}}`]);
const all = [...used, ...untouched.flat()];
const pipeline = [['mset', ...used], ...untouched.map((pair) => ['set', ...pair])];

const order = (user: string) => async (redis: Redis) => {
  const price = await redis.get('price');
  await redis.decr('stock');
  await redis.hincrby('spent', user, Number(price));
  await redis.sadd('buyers', user);
  await redis.incr('orders');
};

async function measure(setup: Setup, schedules: number) {
  const before = process.cpuUsage();
  const { tried } = await explore({ setup, clients: ['ada', 'bob', 'cy'].map(order), schedules });
  const { user, system } = process.cpuUsage(before);
  return { tried, cpuMs: Math.round((user + system) / 1000) };
}

/** Prints the median round. An extra one comes first, to warm up V8. */
async function compare(label: string, seed: Setup, schedules: number): Promise<void> {
  const rounds = [];
  for (let round = 0; round <= ROUNDS; round++) {
    const bare = await measure((redis) => redis.mset(used), schedules);
    const seeded = await measure(seed, schedules);
    if (round > 0) rounds.push({ bare, seeded, ratio: seeded.cpuMs / bare.cpuMs });
  }
  const sorted = rounds.toSorted((a, b) => a.ratio - b.ratio);
  const { bare, seeded, ratio } = sorted[ROUNDS >> 1]!;
  console.log(
    `${label}: ${seeded.cpuMs} ms of CPU for ${seeded.tried} schedules, against ${bare.cpuMs} ms for ${bare.tried} without them: ` +
      `${ratio.toFixed(2)} times (rounds: ${sorted.map((each) => each.ratio.toFixed(2)).join(', ')})`,
  );
}

console.warn = () => {};
await compare(`${KEY_COUNT} untouched keys in one MSET`, (redis) => redis.mset(all), scheduleCount);
await compare(
  'The same in a pipeline of SETs',
  (redis) => redis.pipeline(pipeline).exec(),
  PIPELINE_SCHEDULES,
);
