/**
 * Claim: a million small keys take at most 1.6 times as much memory as in redis-server. They are written over a socket
 * with redis-cli --pipe. Then two million random overwrites create work for the garbage collector. Needs the built
 * package. Run: npm run ts -- bench/memory.ts
 */
import { execFileSync } from 'node:child_process';
import {
  isInstalled,
  readProcessUsage,
  type ServerProcess,
  startRedis,
  startTidelock,
} from './part/server-process.ts';
import { printTable } from './part/table.ts';

if (!isInstalled('redis-benchmark') || !isInstalled('redis-server')) {
  console.log('skipped: redis-server and redis-benchmark are not installed');
  process.exit(0);
}

const KEY_COUNT = 1_000_000;
/** Keys in redis-benchmark's format, and values of the same length. */
const FILL_REQUESTS = Buffer.from(
  Array.from({ length: KEY_COUNT }, (_, i) => {
    const number = String(i).padStart(12, '0');
    return `*3\r\n$3\r\nSET\r\n$16\r\nkey:${number}\r\n$16\r\nval:${number}\r\n`;
  }).join(''),
);

function fill(server: ServerProcess): number {
  execFileSync('redis-cli', ['-p', String(server.port), '--pipe'], {
    input: FILL_REQUESTS,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  return readProcessUsage(server.pid).residentMiB;
}

function overwrite(server: ServerProcess): number {
  const load = `-p ${server.port} -c 50 -n ${2 * KEY_COUNT} -P 16 -r ${KEY_COUNT} -q SET key:__rand_int__ val:__rand_int__`;
  execFileSync('redis-benchmark', load.split(' '), { stdio: 'ignore' });
  return readProcessUsage(server.pid).residentMiB;
}

const tidelockServer = await startTidelock();
const redisServer = await startRedis();
const rowDefaults = { peerName: 'redis-server', unit: 'MiB', better: 'lower', targetRatio: 1.6 } as const;
printTable('Resident memory, a million small keys', [
  { label: 'each set once', ours: fill(tidelockServer), peer: fill(redisServer), ...rowDefaults },
  {
    label: 'then overwritten at random',
    ours: overwrite(tidelockServer),
    peer: overwrite(redisServer),
    ...rowDefaults,
  },
]);
for (const server of [tidelockServer, redisServer]) server.stop();
process.exit(0);
