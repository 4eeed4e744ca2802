/**
 * Claim: keys in the `data` option that the callers never touch add little to a passing `explore`, for the same schedules.
 * `setup` runs before every schedule, so its client sends its keys each time, which costs much more with a command per key.
 * Run: npm run ts -- bench/explore.ts [SCHEDULES]
 */
import type { Redis } from 'ioredis';
import { type ExploreOptions, explore } from '../src/race.ts';

const KEY_COUNT = 2_000;
const ROUNDS = 5;
/** A command per key in `setup` is too slow to measure on as many schedules. */
const PIPELINE_SCHEDULES = 200;
const scheduleCount = Number(process.argv[2] ?? 1_500);

type Seeding = Pick<ExploreOptions<Redis>, 'data' | 'setup'>;

const used = ['price', '5', 'stock', '10'];
const untouched = Array.from({ length: KEY_COUNT }, (_, id) => [`product:${id}`, `{"price":${id}}`] as const);
const all = [...used, ...untouched.flat()];
const pipeline = [['mset', ...used], ...untouched.map((pair) => ['set', ...pair])];

const order = (user: string) => async (redis: Redis) => {
  const price = await redis.get('price');
  await redis.decr('stock');
  await redis.hincrby('spent', user, Number(price));
  await redis.sadd('buyers', user);
  await redis.incr('orders');
};

async function measure(seeding: Seeding, schedules: number) {
  const before = process.cpuUsage();
  const { tried } = await explore({
    setup: (redis) => redis.mset(used),
    ...seeding,
    clients: ['ada', 'bob', 'cy'].map(order),
    schedules,
  });
  const { user, system } = process.cpuUsage(before);
  return { tried, cpuMs: Math.round((user + system) / 1000) };
}

/** Prints the median round. An extra one comes first, to warm up V8. */
async function compare(label: string, seeding: Seeding, schedules = scheduleCount): Promise<void> {
  const rounds = [];
  for (let round = 0; round <= ROUNDS; round++) {
    const bare = await measure({}, schedules);
    const seeded = await measure(seeding, schedules);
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
await compare(`${KEY_COUNT} untouched keys in \`data\`, from a loop of SETs`, {
  async data(redis) {
    for (const [key, value] of untouched) await redis.set(key, value);
  },
});
await compare('The same with hashes, sorted sets and TTLs', {
  async data(redis) {
    for (const [id, [key, json]] of untouched.entries()) {
      await (id % 2 === 0 ? redis.hset(key, { id, json }) : redis.zadd(key, 1, 'ada', 2, 'bob'));
      await redis.expire(key, 3_600);
    }
  },
});
await compare('In `setup`, with one MSET', { setup: (redis) => redis.mset(all) });
await compare(
  'In `setup`, with a pipeline of SETs',
  { setup: (redis) => redis.pipeline(pipeline).exec() },
  PIPELINE_SCHEDULES,
);
