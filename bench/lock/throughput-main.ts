/**
 * Runs one library in its own process, so that V8's optimisations for the others don't affect it. The parent passes its
 * name and the servers' ports, and requests one measurement at a time.
 */
import { ALL_CONTENDERS } from './contender.ts';
import { type ConnectedLibrary, connectLibrary, connectRawBaseline } from './setup.ts';

const RESOURCE_COUNT = 64;
const CYCLES_PER_RESOURCE = 40;
const SERIAL_CYCLES = 1_500;

/** Acquire-release cycles per second, and the cost of each: the client's CPU time and the commands per instance. */
export interface Measurement {
  readonly rate: number;
  readonly cpuMicros: number;
  readonly commands: number;
  /** The 99th percentile of the time to acquire. */
  readonly p99Ms: number;
}

/** One lock at a time, or one for each of 64 resources at once. */
export type Workload = 'alone' | 'together';

const [name = '', ...ports] = process.argv.slice(2);
const servers = ports.map((port) => ({ port: Number(port) }));
const contender = ALL_CONTENDERS.find((each) => each.name === name);
const library: ConnectedLibrary =
  contender === undefined ? await connectRawBaseline(servers) : await connectLibrary(contender, servers);

const acquireTimesMs: number[] = [];
let orders = 0;

/** Every lock has a new name. */
async function runCycles(count: number): Promise<number> {
  for (let i = 0; i < count; i++) {
    const startMs = performance.now();
    const letGo = await library.acquire(`order:${process.pid}:${orders++}`);
    acquireTimesMs.push(performance.now() - startMs);
    await letGo();
  }
  return count;
}

async function runWorkload(work: Workload): Promise<number> {
  if (work === 'alone') return runCycles(SERIAL_CYCLES);
  const all = Array.from({ length: RESOURCE_COUNT }, () => runCycles(CYCLES_PER_RESOURCE));
  return (await Promise.all(all)).reduce((sum, count) => sum + count);
}

process.on('message', async (work: Workload) => {
  const sentBefore = library.commands();
  const [startMs, used] = [performance.now(), process.cpuUsage()];
  const count = await runWorkload(work);
  const rate = (count * 1_000) / (performance.now() - startMs);
  const { user, system } = process.cpuUsage(used);
  const commands = (library.commands() - sentBefore) / (count * servers.length);
  const p99Ms = acquireTimesMs.splice(0).sort((a, b) => a - b)[Math.floor(count * 0.99)] ?? 0;
  process.send?.({ rate, cpuMicros: (user + system) / count, commands, p99Ms } satisfies Measurement);
});
process.send?.('ready');
