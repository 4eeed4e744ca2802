/**
 * Claim: a cached script costs a fraction of what it costs in redis-server, and a new one compiles in a few
 * milliseconds at most. redis-server's figures are its own usec_per_call (INFO commandstats), which excludes socket
 * time. Needs the built package. Run: npx tsx bench/script.ts
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { RETURN_ONE, TOKEN_BUCKET } from './part/script-source.ts';
import { isInstalled, type ServerProcess, startRedis } from './part/server-process.ts';
import { median, printTable, type Row } from './part/table.ts';

const { Engine } = (await import('../dist/index.js' as string)) as typeof import('tidelock');

interface Call {
  readonly script: string;
  readonly keys: readonly string[];
  readonly args: readonly string[];
  readonly reach: number;
}

const CALLS: Readonly<Record<string, Call>> = {
  'return 1': { script: RETURN_ONE, keys: [], args: [], reach: 0.2 },
  GET: { script: "return redis.call('GET', KEYS[1])", keys: ['key'], args: [], reach: 0.3 },
  'token bucket': { script: TOKEN_BUCKET, keys: ['bucket'], args: ['100', '10', '1000', '1'], reach: 0.2 },
  '100 GETs': {
    script: "for i = 1, 100 do redis.call('GET', KEYS[1]) end",
    keys: ['key'],
    args: [],
    reach: 0.2,
  },
};

/** Warms up an engine, and returns a function that measures one round on it. */
function createTidelockTimer({ script, keys, args }: Call): () => number {
  const engine = new Engine();
  engine.call('SET', 'key', 'value');
  const sha = String(engine.call('SCRIPT', 'LOAD', script));
  const calls = script.includes('100') ? 10_000 : 50_000;
  const run = (): number => {
    const start = performance.now();
    for (let i = 0; i < calls; i++) engine.evalsha(sha, keys, args);
    return ((performance.now() - start) * 1000) / calls;
  };
  run();
  return run;
}

/** The loads for redis-benchmark. The server's time per call is lower when many calls are queued. */
const LOADS = {
  'one call at a time': ['-c', '1', '-P', '1'],
  '50 clients, pipelines of 16': ['-c', '50', '-P', '16'],
} as const;

/** Returns a function that measures one round on redis-server. */
function createRedisTimer(
  server: ServerProcess,
  { script, keys, args }: Call,
  load: readonly string[],
): () => number {
  const port = String(server.port);
  const cli = (...args: string[]): string =>
    execFileSync('redis-cli', ['-p', port, ...args], { encoding: 'utf8' }).trim();
  cli('SET', 'key', 'value');
  const argv = ['EVALSHA', cli('SCRIPT', 'LOAD', script), String(keys.length), ...keys, ...args];
  return () => {
    cli('CONFIG', 'RESETSTAT');
    execFileSync('redis-benchmark', ['-p', port, ...load, '-n', '10000', '-q', ...argv], {
      stdio: 'ignore',
    });
    return Number(/cmdstat_evalsha:.*usec_per_call=([\d.]+)/.exec(cli('INFO', 'commandstats'))?.[1]);
  };
}

/** Each round takes about 100 ms. */
const ROUNDS = 25;

/** Interleaves rounds of both sides and takes the best of each, because other load on the machine can only add time. */
function measureInterleaved(
  ours: () => number,
  theirs: () => number,
): { readonly ours: number; readonly peer: number } {
  const rounds = Array.from({ length: ROUNDS }, () => ({ ours: ours(), peer: theirs() }));
  const best = (side: 'ours' | 'peer'): number => Math.min(...rounds.map((round) => round[side]));
  return { ours: best('ours'), peer: best('peer') };
}

if (isInstalled('redis-server') && isInstalled('redis-benchmark')) {
  const server = await startRedis();
  for (const [asked, load] of Object.entries(LOADS)) {
    const rows = Object.entries(CALLS).map(
      ([label, call]): Row => ({
        label,
        ...measureInterleaved(createTidelockTimer(call), createRedisTimer(server, call, load)),
        unit: 'µs',
        peerName: 'redis-server, its usec_per_call',
        better: 'lower',
        targetRatio: call.reach,
      }),
    );
    printTable(`A cached script, called in the process; the server is asked ${asked}`, rows);
  }
  server.stop();
} else console.log('skipped: redis-server and redis-benchmark are not installed');

/** Appends a unique comment, so that the script misses every cache but does the same work. */
const makeUnique = (source: string, i: number): string => `${source}\n-- ${i}`;
const engine = new Engine();
const readPackageFile = (path: string): string =>
  readFileSync(new URL(`../node_modules/${path}`, import.meta.url), 'utf8');

/** Number of scripts to compile before measuring, so that V8 has optimised the compiler. */
const WARM_UPS = 800;
/** The result is the lowest of the rounds' medians, because other load on the machine can only add time. */
const COMPILE_ROUNDS = 10;
const SCRIPTS_PER_ROUND = 60;

function measureCompileMs(source: string): number {
  const times = Array.from({ length: WARM_UPS + COMPILE_ROUNDS * SCRIPTS_PER_ROUND }, (_, i) => {
    const start = performance.now();
    engine.call('SCRIPT', 'LOAD', makeUnique(source, i));
    return performance.now() - start;
  });
  return Math.min(
    ...Array.from({ length: COMPILE_ROUNDS }, (_, round) => {
      const from = WARM_UPS + round * SCRIPTS_PER_ROUND;
      return median(times.slice(from, from + SCRIPTS_PER_ROUND));
    }),
  );
}

/** The Lua source from one of BullMQ's modules, which is the text between its backticks. */
const queueScript =
  /content = `([\s\S]*?)`/.exec(readPackageFile('bullmq/dist/cjs/scripts/moveToDelayed-11.js'))?.[1] ?? '';
const formatLineCount = (source: string): string => `${source.trim().split('\n').length} lines`;

function measureFirstScriptMs(): number {
  const text = `import('./dist/index.js').then(({ Engine }) => {
    const engine = new Engine(); const start = performance.now(); engine.eval('return 1');
    console.log(performance.now() - start); })`;
  return Math.min(
    ...Array.from({ length: 9 }, () =>
      Number(spawnSync(process.execPath, ['-e', text], { encoding: 'utf8' }).stdout),
    ),
  );
}

const limitRowDefaults = { unit: 'ms', peerName: 'limit', better: 'lower', targetRatio: 1 } as const;
printTable('Compiling', [
  {
    label: `token bucket, ${formatLineCount(TOKEN_BUCKET)}, warm`,
    ours: measureCompileMs(TOKEN_BUCKET),
    peer: 1,
    ...limitRowDefaults,
  },
  {
    label: `BullMQ's moveToDelayed, ${formatLineCount(queueScript)}, warm`,
    ours: measureCompileMs(queueScript),
    peer: 10,
    ...limitRowDefaults,
  },
  { label: 'first script of a process', ours: measureFirstScriptMs(), peer: 50, ...limitRowDefaults },
]);

/** The duration of the n-th call of a new script, in microseconds. This is the cost that a test suite sees. */
function measureNthCallMicros(n: number): number {
  const { keys, args } = CALLS['token bucket']!;
  return median(
    Array.from({ length: 40 }, (_, i) => {
      const script = makeUnique(TOKEN_BUCKET, 1e6 * n + i);
      for (let call = 1; call < n; call++) engine.eval(script, keys, args);
      const start = performance.now();
      engine.eval(script, keys, args);
      return (performance.now() - start) * 1000;
    }),
  );
}
console.log('\nThe first calls of a fresh token bucket, µs (the first compiles it)');
for (const n of [1, 2, 10, 100]) console.log(`  call ${n}: ${measureNthCallMicros(n).toFixed(0)}`);

const DISTINCT_SCRIPT_COUNT = 10_000;
const manyScriptsEngine = new Engine();
const rssMiB = (): number => process.memoryUsage().rss / 2 ** 20;
const beforeMiB = rssMiB();
const evalTimesMs: number[] = [];
for (let i = 0; i < DISTINCT_SCRIPT_COUNT; i++) {
  const start = performance.now();
  manyScriptsEngine.eval(`return ${i} + redis.call('INCR', KEYS[1])`, ['n']);
  evalTimesMs.push(performance.now() - start);
}
printTable('10,000 distinct EVALs', [
  {
    label: 'the last 1,000 over the first',
    ours: median(evalTimesMs.slice(-1000)) * 1000,
    peer: median(evalTimesMs.slice(0, 1000)) * 1000,
    unit: 'µs',
    peerName: 'the first 1,000',
    better: 'lower',
    targetRatio: 1.25,
  },
]);
console.log(`  memory grew by ${(rssMiB() - beforeMiB).toFixed(0)} MiB`);
process.exit(0);
