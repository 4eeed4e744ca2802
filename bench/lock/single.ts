/**
 * Uncontended locks: one at a time in a warm process, with a round trip of about 0.5 ms and over loopback; one at a
 * time and 64 at once in a process that has just started; 64 at once in a warm one; and 512 at once, each held for 20 ms.
 * Every lock has a new name, as it
 * does in a service that locks each order. In each round, every library gets a new process. The warm ones then take turns in
 * slices of about 50 ms, so that changes in the machine's speed affect all alike. Each figure is the median of all slices.
 * Options: the number of rounds, a pattern for the names of the libraries to run, the number of redis-servers, and a
 * pattern for the workloads.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Redis } from 'ioredis';
import { median, printGrid } from '../part/table.ts';
import { ALL_CONTENDERS, USING_CONTENDER } from './contender.ts';
import { connectLibrary, readServerMicros, startDelayProxies, startServers } from './setup.ts';

const CONTENDERS = ALL_CONTENDERS.toSpliced(1, 0, USING_CONTENDER);
const WORKLOADS = {
  distant: { title: 'a warm process, through a delay', names: 1, warmUps: 2_000, locks: 50, slices: 15 },
  warm: { title: 'a warm process, one lock at a time', names: 1, warmUps: 8_000, locks: 300, slices: 25 },
  alone: { title: 'a new process, one lock at a time', names: 1, warmUps: 0, locks: 4_000, slices: 1 },
  together: { title: 'a new process, 64 names at once', names: 64, warmUps: 0, locks: 4_000, slices: 1 },
  busy: { title: 'a warm process, 64 names at once', names: 64, warmUps: 16_000, locks: 1_920, slices: 10 },
  working: { title: '512 names at once, 20 ms of work', names: 512, warmUps: 8_192, locks: 4_096, slices: 5 },
} as const;
type Workload = keyof typeof WORKLOADS;
/** The proxy's own hops and the imprecision of its sleep add the rest of the 0.5 ms. */
const DELAY_MS = 0.35;
/** Long enough for tidelock to copy a lock to the servers that it hasn't asked. */
const WORK_MS = 20;

interface Measurement {
  readonly rate: number;
  readonly p99Ms: number;
  /** CPU time for each lock. */
  readonly clientMicros: number;
  readonly serverMicros: number;
}

/** Warms a library up, and returns a function that measures one slice. */
async function prepare(
  name: string,
  work: Workload,
  ports: readonly number[],
): Promise<() => Promise<Measurement>> {
  const contender = CONTENDERS.find((each) => each.name === name)!;
  const player = await connectLibrary(
    contender,
    ports.map((port) => ({ port })),
  );
  const using = contender.createUsing?.(player.clients);
  await using?.('warm', () => {});
  const admin = new Redis(ports[0]!);
  const tookMs: number[] = [];
  const { names, warmUps, locks } = WORKLOADS[work];
  const hold = (startMs: number) => {
    tookMs.push(performance.now() - startMs);
    return work === 'working' ? sleep(WORK_MS) : undefined;
  };
  let orders = 0;
  const cycles = async (count: number) => {
    for (let i = 0; i < count; i++) {
      const startMs = performance.now();
      const resource = `order:${process.pid}:${orders++}`;
      if (using !== undefined) {
        await using(resource, () => hold(startMs));
        continue;
      }
      const release = await player.acquire(resource);
      const working = hold(startMs);
      if (working !== undefined) await working;
      await release();
    }
  };
  const run = (count: number) => Promise.all(Array.from({ length: names }, () => cycles(count / names)));
  await run(warmUps);
  return async () => {
    tookMs.length = 0;
    const [serverBefore, startMs, used] = [
      await readServerMicros(admin),
      performance.now(),
      process.cpuUsage(),
    ];
    await run(locks);
    const [elapsedMs, { user, system }, count] = [
      performance.now() - startMs,
      process.cpuUsage(used),
      tookMs.length,
    ];
    return {
      rate: (count * 1_000) / elapsedMs,
      p99Ms: tookMs.sort((a, b) => a - b)[Math.floor(count * 0.99)] ?? 0,
      clientMicros: (user + system) / count,
      serverMicros: ((await readServerMicros(admin)) - serverBefore) / count,
    };
  };
}

/** Starts the delaying proxy, prints the round trip of a PING through it, and resolves to its ports. */
async function startTimedProxy(ports: readonly number[]): Promise<number[]> {
  const delayed = await startDelayProxies(ports, DELAY_MS);
  const client = new Redis(delayed[0]!);
  const tookMs: number[] = [];
  while (tookMs.length < 1_000) {
    const startMs = performance.now();
    await client.ping();
    tookMs.push(performance.now() - startMs);
  }
  client.disconnect();
  console.log(`\nThe round trip through the delay is ${median(tookMs).toFixed(2)} ms.`);
  return delayed;
}

async function runRound(
  found: Map<string, Measurement[]>,
  work: Workload,
  ports: readonly string[],
): Promise<void> {
  const children = new Map<string, ChildProcess>();
  for (const name of found.keys()) {
    const child = fork(fileURLToPath(import.meta.url), ['--measure', name, work, ...ports]);
    children.set(name, child);
    await once(child, 'message');
  }
  for (let slice = 0; slice < WORKLOADS[work].slices; slice++)
    for (const [name, child] of children) {
      child.send('measure');
      found.get(name)?.push((await once(child, 'message'))[0]);
    }
  for (const child of children.values()) child.kill();
}

async function compare(
  rounds: number,
  [libraries = '', count = '1', workloads = '']: readonly string[],
): Promise<void> {
  const servers = await startServers(Number(count));
  const direct = servers.map(({ port }) => port);
  const names = CONTENDERS.map(({ name }) => name).filter((name) => name.match(libraries));
  for (const work of Object.keys(WORKLOADS).filter((name) => name.match(workloads)) as Workload[]) {
    const ports = (work === 'distant' ? await startTimedProxy(direct) : direct).map(String);
    const found = new Map<string, Measurement[]>(names.map((name) => [name, []]));
    for (let round = 0; round < rounds; round++) await runRound(found, work, ports);
    const rows = [...found].map(([name, all]) => {
      const cell = (field: keyof Measurement, maximumFractionDigits = 0) =>
        median(all.map((each) => each[field])).toLocaleString('en', { maximumFractionDigits });
      return [name, cell('rate'), cell('p99Ms', 2), cell('clientMicros'), cell('serverMicros')];
    });
    const head = ['library', 'locks/s', 'p99 ms', 'client µs', 'server µs'];
    printGrid(`${count} server(s), ${WORKLOADS[work].title}`, [head, ...rows]);
  }
  for (const server of servers) server.stop();
}

const [first = '5', ...rest] = process.argv.slice(2);
if (first === '--measure') {
  const measure = await prepare(rest[0] ?? '', rest[1] as Workload, rest.slice(2).map(Number));
  process.on('message', async () => process.send?.(await measure())).on('disconnect', () => process.exit());
  process.send?.('ready');
} else {
  await compare(Number(first), rest);
  process.exit(0);
}
