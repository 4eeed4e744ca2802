/**
 * Claim: typical scripts are fast from their first run. Each run of each script gets a new process, and is compared
 * with the time that redis-server reports for the same calls. Needs the built package. Set NODE_COMPILE_CACHE=DIR to
 * measure first runs with a warm code cache. Run: npm run ts -- bench/everyday.ts [--only bucket]
 */
import { execFileSync } from 'node:child_process';
import { parseArgs } from 'node:util';
import { Redis } from 'ioredis';
import { EVERYDAY_SCRIPTS, type EverydayScript } from './part/everyday-script.ts';
import { isInstalled, startRedis } from './part/server-process.ts';
import { median, printTable, type Row } from './part/table.ts';

/** The duration of the first run and of a warm run, in microseconds. */
interface ScriptTimings {
  readonly first: number;
  readonly warm: number;
}

/**
 * The child process: runs another script first, then this one once, then repeatedly until it is warm. Measures CPU
 * time.
 */
const CHILD_SOURCE = `
const { source, keys = [], args = [] } = JSON.parse(process.argv[1]);
const used = () => { const { user, system } = process.cpuUsage(); return user + system; };
import('./dist/index.js').then(async ({ Engine }) => {
  const engine = new Engine();
  const words = args.map((arg) => Buffer.from(arg, 'latin1'));
  const run = (calls) => {
    const start = used();
    for (let i = 0; i < calls; i++) engine.eval(source, keys, words);
    return (used() - start) / calls;
  };
  engine.eval('return 1');
  const first = run(1);
  // Most programs wait for something by now, and the package then keeps compiled code if it shall.
  await new Promise((resolve) => setTimeout(resolve, 150));
  let calls = 0;
  for (const end = used() + 800_000; used() < end; calls++) run(1);
  console.log(JSON.stringify({ first, warm: run(Math.ceil(calls / 3)) }));
})`;

function measureTidelock(script: EverydayScript): ScriptTimings {
  return JSON.parse(
    execFileSync(process.execPath, ['-e', CHILD_SOURCE, JSON.stringify(script)], { encoding: 'utf8' }),
  );
}

/** Number of calls averaged for redis-server's warm time. */
const CALLS = 50;

async function measureRedis(
  client: Redis,
  { source, keys = [], args = [] }: EverydayScript,
): Promise<ScriptTimings> {
  const tail = [keys.length, ...keys, ...args.map((arg) => Buffer.from(arg, 'latin1'))] as const;
  const microsOf = async (calls: number): Promise<number> => {
    await client.config('RESETSTAT');
    for (let i = 0; i < calls; i++) await client.eval(source, ...tail);
    return Number(/cmdstat_eval:.*usec_per_call=([\d.]+)/.exec(await client.info('commandstats'))?.[1]);
  };
  await client.script('FLUSH');
  return { first: await microsOf(1), warm: await microsOf(CALLS) };
}

const ROUNDS = 5;
const { values } = parseArgs({ options: { only: { type: 'string', default: '' } } });
const scriptFilter = new RegExp(values.only);

if (isInstalled('redis-server')) {
  const server = await startRedis();
  const client = new Redis(server.port);
  const first: Row[] = [];
  const warm: Row[] = [];
  const row = { unit: 'µs', peerName: 'redis-server', better: 'lower' } as const;
  for (const [what, script] of Object.entries(EVERYDAY_SCRIPTS)) {
    if (!scriptFilter.test(what)) continue;
    const rounds: { readonly ours: ScriptTimings; readonly peer: ScriptTimings }[] = [];
    for (let i = 0; i < ROUNDS; i++)
      rounds.push({ ours: measureTidelock(script), peer: await measureRedis(client, script) });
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
  printTable('The first run in a process that has run another script', first);
  printTable('The same scripts, warm', warm);
  client.disconnect();
  server.stop();
} else console.log('skipped: redis-server is not installed');
