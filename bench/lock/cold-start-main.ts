/**
 * Measures a library in a new process: its first lock, locks at a slow pace, and cycles 200 to 800. Prints the figures.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { median } from '../part/table.ts';
import { ALL_CONTENDERS } from './contender.ts';
import { connectLibrary } from './setup.ts';

const PACED_CYCLES = 250;
const PACE_MS = 3;
const FIRST_TIMED_CYCLE = 200;
const LAST_TIMED_CYCLE = 800;

/** A library's figures in a new process. */
export interface ColdStartResult {
  /** The median time to acquire and release, with one lock every few milliseconds, in ms. */
  readonly calmMs: number;
  /** Cycles per second, and the client's CPU time for each, in ms. */
  readonly rate: number;
  readonly cpuMs: number;
}

const [name = '', ...ports] = process.argv.slice(2);
const contender = ALL_CONTENDERS.find((each) => each.name === name);
if (contender === undefined) throw new Error(`no library ${name}`);
const servers = ports.map((port) => ({ port: Number(port) }));
// Each measurement gets its own quorum, because an instance that joins a quorum with existing locks is quarantined at
// first.
const [three, five] = [
  await connectLibrary(contender, servers.slice(5)),
  await connectLibrary(contender, servers.slice(0, 5)),
];

const pacedTimesMs: number[] = [];
for (let i = 0; i < PACED_CYCLES; i++) {
  const startMs = performance.now();
  await (await three.acquire(`calm-${i}`))();
  pacedTimesMs.push(performance.now() - startMs);
  await pause(PACE_MS);
}

let [startMs, used] = [0, process.cpuUsage()];
for (let i = 0; i < LAST_TIMED_CYCLE; i++) {
  if (i === FIRST_TIMED_CYCLE) [startMs, used] = [performance.now(), process.cpuUsage()];
  await (await five.acquire(`young-${i}`))();
}
const tookMs = performance.now() - startMs;
const { user, system } = process.cpuUsage(used);
const cycles = LAST_TIMED_CYCLE - FIRST_TIMED_CYCLE;
const result: ColdStartResult = {
  calmMs: median(pacedTimesMs),
  rate: (cycles * 1_000) / tookMs,
  cpuMs: (user + system) / 1_000 / cycles,
};
console.log(JSON.stringify(result));
process.exit(0);
