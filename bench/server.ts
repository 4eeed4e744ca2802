/**
 * Claim: the server keeps up with redis-server. Rates by redis-benchmark, medians of alternating runs;
 * CPU a command from the process accounting. Needs the built package (npm run build).
 * Run: npm run ts -- bench/server.ts [--runs 3] [--only GET]   (a pattern for the titles of rows)
 */
import { execFileSync } from 'node:child_process';
import { parseArgs } from 'node:util';
import { COMPARE_AND_DELETE, RETURN_ONE, TOKEN_BUCKET } from './part/script-source.ts';
import {
  isInstalled,
  readProcessUsage,
  type ServerProcess,
  startRedis,
  startTidelock,
} from './part/server-process.ts';
import { median, printTable, type Row } from './part/table.ts';

if (!isInstalled('redis-benchmark') || !isInstalled('redis-server')) {
  console.log('skipped: redis-server and redis-benchmark are not installed');
  process.exit(0);
}
const { values } = parseArgs({
  options: { runs: { type: 'string', default: '3' }, only: { type: 'string', default: '' } },
});
const RUNS = Number(values.runs);
const ROW_FILTER = new RegExp(values.only);

interface Measurement {
  readonly perSecond: number;
  readonly cpuMicros: number;
}

const REQUESTS_BY_PIPELINE_DEPTH: Readonly<Record<number, number>> = { 1: 60_000, 16: 300_000 };
const KEY_COUNT = 100_000;

function benchmark({ port }: ServerProcess, pipeline: number, argv: readonly string[]): string {
  const requests = REQUESTS_BY_PIPELINE_DEPTH[pipeline]!;
  const numbers = { '-p': port, '-c': 50, '-n': requests, '-P': pipeline, '-r': KEY_COUNT };
  const args = [...Object.entries(numbers).flat().map(String), '--csv', ...argv];
  return execFileSync('redis-benchmark', args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] });
}

function measureRequests(server: ServerProcess, pipeline: number, args: readonly string[]): Measurement {
  const before = readProcessUsage(server.pid).cpuSeconds;
  const last = benchmark(server, pipeline, args).trim().split('\n').at(-1) as string;
  const perSecond = Number(/","([\d.]+)"/.exec(last)?.[1]);
  const cpuSeconds = readProcessUsage(server.pid).cpuSeconds - before;
  return { perSecond, cpuMicros: (cpuSeconds * 1e6) / REQUESTS_BY_PIPELINE_DEPTH[pipeline]! };
}

function loadScript(server: ServerProcess, script: string): string {
  return execFileSync('redis-cli', ['-p', String(server.port), 'SCRIPT', 'LOAD', script], {
    encoding: 'utf8',
  }).trim();
}

const tidelockServer = await startTidelock();
const redisServer = await startRedis();
const scriptShas = [RETURN_ONE, COMPARE_AND_DELETE, TOKEN_BUCKET].map((script) => {
  loadScript(redisServer, script);
  return loadScript(tidelockServer, script);
}) as [string, string, string];

const rows: Row[] = [];
function compare(
  label: string,
  pipeline: number,
  args: readonly string[],
  targetRatio: number,
  cpuReach = 1,
): void {
  if (!ROW_FILTER.test(label)) return;
  const pairs = Array.from(
    { length: RUNS + 1 },
    () =>
      [
        measureRequests(tidelockServer, pipeline, args),
        measureRequests(redisServer, pipeline, args),
      ] as const,
  ).slice(1); // The first warms up.
  const of = (side: 0 | 1, field: keyof Measurement): number =>
    median(pairs.map((pair) => pair[side][field]));
  rows.push({
    label,
    ours: of(0, 'perSecond'),
    peer: of(1, 'perSecond'),
    peerName: 'redis-server',
    unit: '/s',
    better: 'higher',
    targetRatio,
  });
  rows.push({
    label: `${label}, CPU`,
    ours: of(0, 'cpuMicros'),
    peer: of(1, 'cpuMicros'),
    peerName: 'redis-server',
    unit: 'µs',
    better: 'lower',
    targetRatio: cpuReach,
  });
}

const SIMPLE_COMMANDS: readonly (readonly [string, readonly string[]])[] = [
  ['GET', ['GET', 'key:__rand_int__']],
  ['SET', ['SET', 'key:__rand_int__', 'value']],
  ['INCR', ['INCR', 'counter:__rand_int__']],
  ['LPUSH', ['LPUSH', 'list', 'value']],
  ['HSET', ['HSET', 'hash', 'field:__rand_int__', 'value']],
];
const MSET_PAIRS = Array.from({ length: 10 }, (_, i) => [`key${i}:__rand_int__`, 'value']).flat();
const DATA_TYPE_COMMANDS: readonly (readonly [string, readonly string[]])[] = [
  ['SADD', ['SADD', 'set', 'element:__rand_int__']],
  ['SPOP', ['SPOP', 'many']],
  ['LRANGE, 100 elements', ['LRANGE', 'list', '0', '99']],
  ['MSET, 10 keys', ['MSET', ...MSET_PAIRS]],
  ['ZADD', ['ZADD', 'zset', '__rand_int__', 'member:__rand_int__']],
  ['ZPOPMIN', ['ZPOPMIN', 'ranked']],
  ['SETBIT', ['SETBIT', 'bits:__rand_int__', '7', '1']],
  ['SETBIT, 38 bytes', ['SETBIT', 'flags:__rand_int__', '300', '1']],
  ['GEOADD', ['GEOADD', 'places', '13.361389', '38.115556', 'place:__rand_int__']],
  ['PFADD', ['PFADD', 'sketch', 'element:__rand_int__']],
  ['PFADD, small ones', ['PFADD', 'sketch:__rand_int__', 'element:__rand_int__']],
  ['XADD', ['XADD', 'stream', '*', 'field', 'value']],
];
/**
 * Fills the collections with more than the runs take from them. redis-benchmark can't do that reliably: it seeds its
 * numbers with the time XOR its process ID, so successive runs often add the same members again.
 */
const FILL_SCRIPT = `for i = 1, tonumber(ARGV[1]) do
  redis.call('LPUSH', 'list', 'value')
  redis.call('SADD', 'many', string.format('element:%012d', i))
  redis.call('ZADD', 'ranked', math.random(1e8), string.format('member:%012d', i))
end`;
for (const [name, argv] of SIMPLE_COMMANDS) compare(`-P 1 ${name}`, 1, argv, 0.95, 1.4);
for (const [name, argv] of SIMPLE_COMMANDS) compare(`-P 16 ${name}`, 16, argv, 1, 1);
if (DATA_TYPE_COMMANDS.some(([name]) => /POP|LRANGE/.test(name) && ROW_FILTER.test(`-P 16 ${name}`)))
  for (const server of [tidelockServer, redisServer])
    execFileSync('redis-cli', [
      '-p',
      String(server.port),
      'EVAL',
      FILL_SCRIPT,
      '0',
      String((RUNS + 2) * REQUESTS_BY_PIPELINE_DEPTH[16]!),
    ]);
for (const [name, argv] of DATA_TYPE_COMMANDS) compare(`-P 16 ${name}`, 16, argv, 1, 1.1);
compare('-P 16 EVALSHA return 1', 16, ['EVALSHA', scriptShas[0], '0'], 1);
compare(
  '-P 16 EVALSHA compare-and-delete',
  16,
  ['EVALSHA', scriptShas[1], '1', 'lock:__rand_int__', 'mine'],
  1.2,
);
compare(
  '-P 16 EVALSHA token bucket',
  16,
  ['EVALSHA', scriptShas[2], '1', 'bucket:__rand_int__', '100', '10', '1000', '1'],
  3,
);
printTable('The server, redis-benchmark -c 50', rows);
tidelockServer.stop();
redisServer.stop();
process.exit(0);
