/**
 * Claim: no command is much slower than in redis-server, whatever the size of its data. This measures an in-process
 * call, including the conversion of its arguments and reply. redis-server's figures are its own usec_per_call (INFO
 * commandstats). The worst ratios are listed first. Needs the built package. Run: npx tsx bench/commands.ts [--size
 * 100000] [--only '^Z'] [--worst 30]
 */
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { Redis } from 'ioredis';
import { commandRows, createSeedRequests, UNBENCHMARKED_COMMANDS } from './part/command-row.ts';
import { isInstalled, startRedis } from './part/server-process.ts';
import { printWorst, type Row } from './part/table.ts';

type Request = readonly [string, ...(string | Buffer)[]];

const { values } = parseArgs({
  options: {
    size: { type: 'string', default: '1000' },
    only: { type: 'string', default: '' },
    worst: { type: 'string', default: '30' },
  },
});
if (!isInstalled('redis-server')) {
  console.log('skipped: redis-server is not installed');
  process.exit(0);
}
const size = Number(values.size);
const rowFilter = new RegExp(values.only, 'i');

/** The CPU time after which V8 has optimised the code that a row uses. */
const WARM_UP_MS = 40;
/**
 * The number of short, alternating rounds per row. The best round of each side counts, because other load on the
 * machine can only add time.
 */
const ROUNDS = 10;
const ROUND_MS = 3;
/** No new round starts after this time, so slow commands get fewer rounds. */
const MAX_ROW_MS = 1000;
/** redis-server gets as many requests per round as tidelock, up to this limit. */
const MAX_RUNS = 400;
/** Requests in one packet. */
const BATCH_SIZE = 100;
/** Our call also parses the request and looks up the command, which redis-server does before it starts its clock. */
const DISPATCH_OVERHEAD_MICROS = 0.4;

const { Engine } = (await import(resolve('dist/index.js'))) as typeof import('tidelock');
const engine = new Engine({ compat: 'redis-7.0' });
const server = await startRedis('--enable-debug-command', 'yes');
const client = new Redis(server.port);

async function send(requests: readonly Request[]): Promise<void> {
  const pipeline = client.pipeline();
  for (const [name, ...args] of requests) pipeline.call(name, ...args);
  await pipeline.exec();
}

/** Times one in-process run of a row, in µs. An error reply is thrown, and capturing its stack takes most of its time. */
function measureTidelockMicros(requests: readonly Request[], runs: number): number {
  const start = performance.now();
  for (let i = 0; i < runs; i++)
    for (const request of requests)
      try {
        if (request.includes('DUMP')) engine.callBuffer(...request);
        else engine.call(...request);
      } catch {}
  return ((performance.now() - start) * 1000) / runs;
}

/** One run of a row in redis-server, in µs. */
async function measureRedisMicros(requests: readonly Request[], runs: number): Promise<number> {
  await client.config('RESETSTAT');
  for (let done = 0; done < runs; done += BATCH_SIZE)
    await send(Array.from({ length: Math.min(BATCH_SIZE, runs - done) }, () => requests).flat());
  const names = new Set(requests.map(([name]) => name.toLowerCase()));
  let micros = 0;
  for (const [, command, usec] of (await client.info('commandstats')).matchAll(
    /cmdstat_([^:]+):.*?usec=(\d+)/g,
  ))
    if (names.has(String(command).split('|')[0]!) && command !== 'config|resetstat') micros += Number(usec);
  return micros / runs;
}

async function measure(label: string): Promise<Row> {
  const requests = await Promise.all(label.split(' ; ').map(toRequest));
  const start = process.cpuUsage();
  let micros = Number.POSITIVE_INFINITY;
  do micros = Math.min(micros, measureTidelockMicros(requests, 1 + Math.floor((ROUND_MS * 1000) / micros)));
  while (process.cpuUsage(start).user < WARM_UP_MS * 1000);
  const runs = Math.ceil((ROUND_MS * 1000) / micros);
  const asked = Math.min(runs, MAX_RUNS);
  let [ours, peer] = [Infinity, Infinity];
  const endAtMs = performance.now() + MAX_ROW_MS;
  for (let i = 0; i < ROUNDS && performance.now() < endAtMs; i++) {
    ours = Math.min(ours, measureTidelockMicros(requests, runs));
    peer = Math.min(peer, await measureRedisMicros(requests, asked));
  }
  peer += DISPATCH_OVERHEAD_MICROS * requests.length;
  return { label, ours, peer, unit: 'µs', peerName: 'redis-server', better: 'lower', targetRatio: 1.2 };
}

async function toRequest(text: string): Promise<Request> {
  const args = text
    .split(' ')
    .map(async (arg) =>
      arg.startsWith('dump:') ? ((await client.dumpBuffer(arg.slice(5))) as Buffer) : arg,
    );
  return (await Promise.all(args)) as unknown as Request;
}

const seedRequests = createSeedRequests(size) as unknown as Request[];
for (let i = 0; i < seedRequests.length; i += BATCH_SIZE) await send(seedRequests.slice(i, i + BATCH_SIZE));
for (const request of seedRequests) engine.call(...request);

const rows: Row[] = [];
for (const what of commandRows(size)) if (rowFilter.test(what)) rows.push(await measure(what));
printWorst(`Values of ${size.toLocaleString('en')} elements or bytes: the worst`, rows, Number(values.worst));

const measuredCommands = new Set(
  commandRows(size).flatMap((row) => row.split(' ; ').map((text) => text.split(' ')[0])),
);
const unmeasuredCommands = ((await client.command('LIST')) as string[]).filter(
  (name) =>
    !name.includes('|') && !UNBENCHMARKED_COMMANDS.has(name) && !measuredCommands.has(name.toUpperCase()),
);
if (unmeasuredCommands.length > 0) console.log(`not measured: ${unmeasuredCommands.join(' ')}`);
client.disconnect();
server.stop();
process.exit(0);
