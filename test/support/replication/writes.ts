/** Seeded random writes from all command families, for a master to run while its replicas follow. */
import { ManualWorld } from '../../../src/base/world.ts';
import { CommandError, type Engine } from '../../../src/index.ts';
import { SEED } from '../seed.ts';

type RandomSource = () => number;
type Write = (key: string, value: string, random: RandomSource) => readonly (string | number)[];

const WRITES: readonly Write[] = [
  (key, value) => ['SET', `s${key}`, value],
  (key, value) => ['SET', `s${key}`, value, 'PX', 100_000],
  (key) => ['INCR', `n${key}`],
  (key) => ['INCRBYFLOAT', `f${key}`, '0.1'],
  (key, value) => ['APPEND', `s${key}`, value],
  (key, value) => ['RPUSH', `l${key}`, value, value],
  (key) => ['LPOP', `l${key}`],
  (key, value) => ['SADD', `t${key}`, value, `${value}x`],
  (key) => ['SPOP', `t${key}`],
  (key, value) => ['HSET', `h${key}`, value, value],
  (key, value) => ['HDEL', `h${key}`, value],
  (key, value, random) => ['ZADD', `z${key}`, random(), value],
  (key) => ['ZPOPMIN', `z${key}`],
  (key, value) => ['XADD', `x${key}`, 'MAXLEN', '~', 100, '*', 'f', value],
  (key, value) => ['PFADD', `p${key}`, value],
  (key) => ['SETBIT', `b${key}`, Number(key) * 7, 1],
  (key) => ['DEL', `s${key}`, `l${key}`, `t${key}`],
  (key) => ['EXPIRE', `h${key}`, 1000],
  (key) => ['RENAMENX', `s${key}`, `r${key}`],
  (key, value) => [
    'EVAL',
    "redis.call('SET', KEYS[1], ARGV[1]) redis.call('INCR', KEYS[2])",
    2,
    `e${key}`,
    `n${key}`,
    value,
  ],
];

/** Returns a random number generator that is seeded with SEED. */
export function createSeededRandom(): RandomSource {
  const world = new ManualWorld({ seed: Number(SEED) });
  return () => world.random();
}

/** Generates the next request. */
export function generateWrite(random: RandomSource): readonly (string | number)[] {
  const pick = (count: number): number => Math.floor(random() * count);
  const write = WRITES[pick(WRITES.length)]!;
  return write(String(pick(20)), String(pick(50)), random);
}

/** Runs `count` random writes. A write to a key of another type fails, as it would for a client. */
export function runRandomWrites(engine: Engine, count: number, random: RandomSource): void {
  for (let i = 0; i < count; i++) {
    if (random() < 0.05) engine.call('SELECT', Math.floor(random() * 3));
    const [name, ...args] = generateWrite(random) as [string, ...string[]];
    try {
      engine.call(name, ...args);
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
    }
  }
}
