/**
 * The maxmemory soak test: redis-benchmark and the fuzzer send requests to a server that is always full, under each
 * eviction policy in turn. The data must stay within the limit, and the process must stay within its heap and keep
 * running. Usage: `npm run soak -- memory --seconds 1800 [--seed 1]`
 */
import { execFile } from 'node:child_process';
import { parseArgs, promisify } from 'node:util';
import { ManualWorld } from '../../src/base/world.ts';
import { fuzzRequest } from '../embedded/fuzz/grammar.ts';
import { buildCommandLine, type RunningProcess } from '../support/cli/command-line.ts';
import { sampleOf } from '../support/property.ts';
import { SEED } from '../support/seed.ts';
import { RawConnection } from '../support/wire/raw-connection.ts';

const { values } = parseArgs({
  options: { seconds: { type: 'string', default: '1800' }, seed: { type: 'string', default: SEED } },
});

const MIB = 2 ** 20;
const MAXMEMORY = 64 * MIB;
/** One request may exceed the limit, because only the next one evicts. */
const MAX_TOLERATED_BYTES = MAXMEMORY * 1.02;
/** The server's heap limit in MiB, so that a memory leak crashes it. */
const HEAP_MIB = 320;
/** V8's heap, buffers outside of it, and Node itself. */
const MAX_RESIDENT = (HEAP_MIB + 200) * MIB;

const POLICIES = [
  'allkeys-lru',
  'allkeys-lfu',
  'allkeys-random',
  'volatile-lru',
  'volatile-lfu',
  'volatile-ttl',
];
const SIZES = [3, 100, 3000, 30_000];
const TESTS = 'set get incr lpush rpush lpop rpop sadd hset spop zadd zpopmin mset'.split(' ');

const world = new ManualWorld({ seed: Number(values.seed) });
const pick = <T>(from: readonly T[]): T => from[Math.floor(world.random() * from.length)] as T;

/**
 * Runs one round of redis-benchmark, and stops it at the timeout. Under a volatile policy, it only writes keys with a
 * TTL.
 */
async function benchmark(port: string, policy: string, size: number, timeout: number): Promise<void> {
  // Writes three times as much data as fits.
  const requests = String(Math.round(Math.min(600_000, (3 * MAXMEMORY) / (size + 100))));
  const common = ['-p', port, '-c', '20', '-P', '16', '-n', requests, '-r', '1000000', '-q'];
  const load = policy.startsWith('volatile')
    ? ['SET', 'key:__rand_int__', 'x'.repeat(size), 'EX', '1000']
    : ['-d', String(size), '-t', ['set', pick(TESTS), pick(TESTS)].join(',')];
  const options = { maxBuffer: 64 * MIB, timeout: Math.ceil(Math.max(timeout, 1)) };
  await promisify(execFile)('redis-benchmark', [...common, ...load], options).catch((error) => {
    if (error.killed !== true) throw error;
  });
}

/** Whether a command would empty the server, list all of its keys, or close this program's connections. */
const isExcludedFromFuzzing = ([name = '', subcommand = '']: readonly string[]): boolean =>
  /^(FLUSH|KEYS)/.test(name) || (name === 'CLIENT' && subcommand === 'KILL');

/** Sends the fuzzer's requests, except the excluded ones, until `isOver` returns true. */
async function fuzz(port: string, isOver: () => boolean): Promise<number> {
  const client = await RawConnection.connect(Number(port));
  let sent = 0;
  while (!isOver()) {
    const requests = sampleOf(fuzzRequest, { seed: Math.floor(world.random() * 2 ** 31), numRuns: 300 });
    const kept = requests.map(({ argv }) => argv).filter((argv) => !isExcludedFromFuzzing(argv));
    await client.pipeline(kept);
    sent += kept.length;
  }
  client.close();
  return sent;
}

/** Returns the sizes from INFO once the server has caught up with eviction. @throws Error if that takes more than 10 s */
async function readSizesAfterEviction(
  control: RawConnection,
): Promise<{ readonly used: number; readonly resident: number }> {
  for (let attempt = 0; ; attempt++) {
    const info = await control.call('INFO', 'memory');
    const field = (name: string): number => Number(new RegExp(`${name}:(\\d+)`).exec(info)?.[1]);
    const found = { used: field('used_memory'), resident: field('used_memory_rss') };
    if (found.used <= MAX_TOLERATED_BYTES) return found;
    if (attempt === 100) throw new Error(`the data uses ${found.used} bytes, but the limit is ${MAXMEMORY}`);
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
}

async function soak(server: RunningProcess): Promise<void> {
  const [, port = ''] = await server.waitForOutput(/Ready to accept connections on \S+:(\d+)\n/);
  const control = await RawConnection.connect(Number(port));
  const untilMs = performance.now() + Number(values.seconds) * 1000;
  let maxResident = 0;
  for (let round = 1; performance.now() < untilMs; round++) {
    const [policy, size] = [pick(POLICIES), pick(SIZES)];
    await control.call('CONFIG', 'SET', 'maxmemory-policy', policy);
    if (policy.startsWith('volatile')) await control.call('FLUSHALL');
    let isOver = false;
    const fuzzed = fuzz(port, () => isOver);
    await benchmark(port, policy, size, untilMs - performance.now()).finally(() => {
      isOver = true;
    });
    const requests = await fuzzed;
    const { used, resident } = await readSizesAfterEviction(control);
    maxResident = Math.max(maxResident, resident);
    const inMib = (bytes: number): string => (bytes / MIB).toFixed(0);
    console.log(
      `${round}: ${policy}, values of ${size} bytes; ${requests} fuzzed; ${inMib(used)} MiB used, ${inMib(resident)} resident`,
    );
    if (resident > MAX_RESIDENT) throw new Error(`the process has grown to ${inMib(resident)} MiB`);
  }
  console.log(`the data stayed within ${MAXMEMORY / MIB} MiB, the process within ${maxResident / MIB} MiB`);
  control.send('SHUTDOWN NOSAVE\r\n');
}

console.log(`seed ${values.seed}, ${values.seconds} s`);
const tidelock = await buildCommandLine();
const server = tidelock.start(
  ['serve', '--port', '0', '--maxmemory', String(MAXMEMORY), '--maxmemory-policy', 'allkeys-lru'],
  '',
  { NODE_OPTIONS: `--max-old-space-size=${HEAP_MIB}` },
);
try {
  await soak(server);
  const { code, stderr } = await server.waitForExit();
  if (code !== 0) throw new Error(`the server exited with code ${code}: ${stderr}`);
} finally {
  server.process.kill('SIGKILL');
}
