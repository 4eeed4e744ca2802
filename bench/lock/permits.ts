/**
 * One process uses a semaphore on a server that is 10 ms away. It makes 200 calls a second, each of which holds one of 100
 * permits for 50 ms, so permits are never short. Then 40 callers arrive at once. On loopback, a library that spends a round
 * trip on each caller would look as fast as one that doesn't.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { median, printGrid } from '../part/table.ts';
import { SEMAPHORES, type Take } from './semaphore.ts';
import { startDelayProxy, startServers } from './setup.ts';

const ROUND_TRIP_MS = 10;
const PERMITS = 100;
const CALLS = 1_200;
const CALL_INTERVAL_MS = 5;
const HELD_MS = 50;
const WAIT_MS = 2_000;
const BURST = 40;

/** Returns how long the call waited, or undefined if it timed out. */
async function timeCall(take: Take, name: string, delayMs: number): Promise<number | undefined> {
  await sleep(delayMs);
  const startMs = performance.now();
  const release = await take(name).catch(() => undefined);
  if (release === undefined) return undefined;
  const waitedMs = performance.now() - startMs;
  await sleep(HELD_MS);
  await release();
  return waitedMs;
}

async function timeCalls(take: Take, count: number, intervalMs: number): Promise<number[]> {
  const calls = Array.from({ length: count }, (_, index) => timeCall(take, 'api', index * intervalMs));
  return (await Promise.all(calls)).filter((waitedMs) => waitedMs !== undefined).sort((a, b) => a - b);
}

const [server] = await startServers(1);
const port = await startDelayProxy(server!.port, ROUND_TRIP_MS);
const rows = [];
for (const [name, create] of Object.entries(SEMAPHORES)) {
  const client = new Redis(port);
  const take = create(client, PERMITS, WAIT_MS);
  await timeCalls(take, BURST, 0);
  const steady = await timeCalls(take, CALLS, CALL_INTERVAL_MS);
  const burst = await timeCalls(take, BURST, 0);
  const waitsMs = [median(steady), steady[Math.floor(steady.length * 0.99)], burst.at(-1)];
  rows.push([name, String(CALLS - steady.length), ...waitsMs.map((ms) => ms?.toFixed(1) ?? '-')]);
  client.disconnect();
}
printGrid(`${CALLS} calls for ${PERMITS} permits, with a round trip of ${ROUND_TRIP_MS} ms`, [
  ['', 'Timeouts', 'Median wait, ms', '99th percentile, ms', `${BURST} calls at once, ms`],
  ...rows,
]);
server!.stop();
process.exit();
