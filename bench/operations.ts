/**
 * Claim: no Lua operation is much slower than in redis-server. Each runs many times in one warm script. redis-server's
 * figures are its own time for that EVAL (INFO commandstats). The worst ratios are listed first. Needs the built package.
 * Run: npm run ts -- bench/operations.ts [--only '^cjson'] [--worst 25]
 */
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { Redis } from 'ioredis';
import { OPERATIONS, type Operation } from './part/operation-row.ts';
import { isInstalled, startRedis } from './part/server-process.ts';
import { printWorst, type Row } from './part/table.ts';

const { values } = parseArgs({
  options: {
    only: { type: 'string', default: '' },
    worst: { type: 'string', default: '25' },
  },
});
if (!isInstalled('redis-server')) {
  console.log('skipped: redis-server is not installed');
  process.exit(0);
}

/** Each script repeats its operation about as often as redis-server manages in this time. */
const SCRIPT_MICROS = 5000;
/** Number of interleaved runs of both sides. The best counts, because other load on the machine can only add time. */
const ROUNDS = 25;
/** Unmeasured runs before that. V8 optimises in the background, and needs longer than the rounds take for some rows. */
const WARM_UPS = 100;

const { Engine } = (await import(resolve('dist/index.js'))) as typeof import('tidelock');
const engine = new Engine({ compat: 'redis-7.0' });
const server = await startRedis();
const client = new Redis(server.port);

async function measureRedisMicros(script: string): Promise<number> {
  await client.config('RESETSTAT');
  await client.eval(script, 0);
  return Number(/cmdstat_eval:calls=1,usec=(\d+)/.exec(await client.info('commandstats'))?.[1]);
}

function measureTidelockMicros(script: string): number {
  const start = performance.now();
  engine.eval(script);
  return (performance.now() - start) * 1000;
}

async function measure({ name, script }: Operation): Promise<Row> {
  const times = Math.ceil((SCRIPT_MICROS * 100) / (await measureRedisMicros(script(100))));
  const source = script(times);
  let [ours, peer] = [Infinity, Infinity];
  for (let i = 0; i < WARM_UPS; i++) engine.eval(source);
  for (let i = 0; i < ROUNDS; i++) {
    ours = Math.min(ours, measureTidelockMicros(source));
    peer = Math.min(peer, await measureRedisMicros(source));
  }
  return {
    label: name,
    ours: ours / times,
    peer: peer / times,
    unit: 'µs',
    peerName: 'redis-server',
    better: 'lower',
    targetRatio: 1,
  };
}

const rows: Row[] = [];
for (const operation of OPERATIONS)
  if (new RegExp(values.only, 'i').test(operation.name)) rows.push(await measure(operation));
printWorst('Operations of Lua in a warm script: the worst', rows, Number(values.worst));
client.disconnect();
server.stop();
process.exit(0);
