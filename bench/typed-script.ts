/** Compares a typed script with ioredis's `defineCommand`, on the same client and redis-server. */
import { Redis } from 'ioredis';
import { startRedis } from './part/server-process.ts';
import { median, printTable, type Row } from './part/table.ts';

const { defineScript }: typeof import('../src/scripts.ts') = await import(
  new URL('../dist/scripts.js', import.meta.url).href
);

const SOURCE = "return redis.call('INCRBY', KEYS[1], ARGV[1])";
const ROUNDS = 21;
const WORKLOADS = [
  { label: 'one call at a time', callers: 1, calls: 3_000, enableAutoPipelining: false },
  { label: '100 concurrent callers', callers: 100, calls: 20_000, enableAutoPipelining: false },
  {
    label: '100 concurrent callers, auto-pipelining',
    callers: 100,
    calls: 20_000,
    enableAutoPipelining: true,
  },
];

const add = defineScript<[key: string, by: number], number>({ name: 'add.lua', source: SOURCE, keys: 1 });

async function compare(
  port: number,
  { label, callers, calls, enableAutoPipelining }: (typeof WORKLOADS)[number],
): Promise<Row> {
  const redis = new Redis(port, { enableAutoPipelining }) as Redis & {
    add(key: string, by: number): Promise<number>;
  };
  redis.defineCommand('add', { lua: SOURCE, numberOfKeys: 1 });
  const measure = async (call: () => Promise<number>): Promise<number> => {
    const startMs = performance.now();
    await Promise.all(
      Array.from({ length: callers }, async () => {
        for (let i = 0; i < calls / callers; i++) await call();
      }),
    );
    return (1_000 * calls) / (performance.now() - startMs);
  };
  const [ours, peer]: [number[], number[]] = [[], []];
  // The two take turns, so that a change in the machine's load affects both.
  for (let round = 0; round < ROUNDS; round++) {
    ours.push(await measure(() => add(redis, 'counter', 1)));
    peer.push(await measure(() => redis.add('counter', 1)));
  }
  redis.disconnect();
  return {
    label,
    ours: median(ours),
    peer: median(peer),
    peerName: 'defineCommand',
    unit: 'calls/s',
    better: 'higher',
    targetRatio: 0.95,
  };
}

const server = await startRedis();
try {
  const rows: Row[] = [];
  for (const workload of WORKLOADS) rows.push(await compare(server.port, workload));
  printTable('A typed script on ioredis', rows);
} finally {
  server.stop();
}
