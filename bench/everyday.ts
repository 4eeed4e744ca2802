/**
 * Claim: typical scripts are fast from their first run. tidelock and redis-server both run as servers, in a new process for each
 * round, and get the same requests. Needs the built package. Run: npm run ts -- bench/everyday.ts [--only bucket] [--rounds 5]
 */
import { parseArgs } from 'node:util';
import { Redis } from 'ioredis';
import { EVERYDAY_SCRIPTS, type EverydayScript } from './part/everyday-script.ts';
import {
  isInstalled,
  readProcessUsage,
  type ServerProcess,
  startRedis,
  startTidelock,
} from './part/server-process.ts';
import { median, printTable, type Row } from './part/table.ts';

/** In microseconds. */
interface ScriptTimings {
  /** The latency of the script's first EVAL. */
  readonly first: number;
  /** The server's CPU time for one pipelined EVALSHA, on all of its threads. */
  readonly warm: number;
}

/** Both are CPU time of the server. V8 needs about 30,000 calls to optimise a long script. */
const WARM_UP_SECONDS = 2;
const MEASURED_SECONDS = 1;
const PIPELINE_DEPTH = 500;

async function measure(
  server: ServerProcess,
  { source, keys = [], args = [] }: EverydayScript,
): Promise<ScriptTimings> {
  const client = new Redis(server.port);
  const tail = [keys.length, ...keys, ...args.map((arg) => Buffer.from(arg, 'latin1'))] as const;
  await client.eval('return 1', 0);
  const startMs = performance.now();
  await client.eval(source, ...tail);
  const first = (performance.now() - startMs) * 1_000;

  const sha = String(await client.script('LOAD', source));
  const runPipeline = async () => {
    const pipeline = client.pipeline();
    for (let i = 0; i < PIPELINE_DEPTH; i++) pipeline.evalsha(sha, ...tail);
    for (const [error] of (await pipeline.exec()) ?? []) if (error) throw error;
  };
  await measureCpuMicros(server, WARM_UP_SECONDS, runPipeline);
  const warm = (await measureCpuMicros(server, MEASURED_SECONDS, runPipeline)) / PIPELINE_DEPTH;
  client.disconnect();
  server.stop();
  return { first, warm };
}

/** Repeats `work` until the server has used this much CPU time, and resolves to the time per repetition. */
async function measureCpuMicros(
  { pid }: ServerProcess,
  seconds: number,
  work: () => Promise<void>,
): Promise<number> {
  const before = readProcessUsage(pid).cpuSeconds;
  const usedSeconds = () => readProcessUsage(pid).cpuSeconds - before;
  let count = 0;
  for (; usedSeconds() < seconds; count++) await work();
  return (usedSeconds() * 1e6) / count;
}

// `tidelock serve` would otherwise reuse the code that earlier rounds have compiled.
process.env.NODE_DISABLE_COMPILE_CACHE = '1';
const { values } = parseArgs({
  options: { only: { type: 'string', default: '' }, rounds: { type: 'string', default: '5' } },
});
const scriptFilter = new RegExp(values.only);

if (isInstalled('redis-server')) {
  const first: Row[] = [];
  const warm: Row[] = [];
  const row = { unit: 'µs', peerName: 'redis-server', better: 'lower' } as const;
  for (const [what, script] of Object.entries(EVERYDAY_SCRIPTS)) {
    if (!scriptFilter.test(what)) continue;
    const rounds: { readonly ours: ScriptTimings; readonly peer: ScriptTimings }[] = [];
    for (let i = 0; i < Number(values.rounds); i++)
      rounds.push({
        ours: await measure(await startTidelock(), script),
        peer: await measure(await startRedis(), script),
      });
    const of = (side: 'ours' | 'peer', run: keyof ScriptTimings): number =>
      median(rounds.map((round) => round[side][run]));
    first.push({
      label: what,
      ours: of('ours', 'first'),
      peer: of('peer', 'first'),
      ...row,
      targetRatio: 16,
    });
    warm.push({ label: what, ours: of('ours', 'warm'), peer: of('peer', 'warm'), ...row, targetRatio: 0.8 });
  }
  printTable('The first run in a process that has run another script, without caches', first);
  printTable('The same scripts, warm', warm);
} else console.log('skipped: redis-server is not installed');
