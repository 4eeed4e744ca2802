/**
 * Locks on one redis-server, from a process that has just started: 4,000 one at a time, and 4,000 on 64 names at once.
 * Every measurement gets a new process, the libraries take turns, and each figure is the median of the rounds.
 * Options: the number of rounds, and then parts of the names of the libraries to run.
 */
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { Redis } from 'ioredis';
import { median } from '../part/table.ts';
import { ALL } from './contender.ts';
import { FLOOR, RAW, seat, seatFloor, seatRaw, startServers } from './stage.ts';

const LOCKS = 4_000;
const NAMES = { alone: 1, together: 64 } as const;
type Work = keyof typeof NAMES;

interface Measured {
  readonly rate: number;
  readonly p99Ms: number;
  /** CPU time for each lock. */
  readonly clientMicros: number;
  readonly serverMicros: number;
}

async function measure(name: string, work: Work, port: number): Promise<Measured> {
  const contender = ALL.find((each) => each.name === name);
  const servers = [{ port }];
  const player = await (contender
    ? seat(contender, servers)
    : name === RAW
      ? seatRaw(servers)
      : seatFloor(port));
  const admin = new Redis(port);
  const serverMicros = async () => {
    const [, system, user] = /used_cpu_sys:(\S+)\s+used_cpu_user:(\S+)/.exec(await admin.info('cpu')) ?? [];
    return (Number(system) + Number(user)) * 1e6;
  };
  const tookMs: number[] = [];
  const cycles = async (resource: string) => {
    for (let i = 0; i < LOCKS / NAMES[work]; i++) {
      const startMs = performance.now();
      const release = await player.take(resource);
      tookMs.push(performance.now() - startMs);
      await release();
    }
  };
  const [serverBefore, startMs, used] = [await serverMicros(), performance.now(), process.cpuUsage()];
  await Promise.all(Array.from({ length: NAMES[work] }, (_, i) => cycles(`order:${i}`)));
  const [elapsedMs, { user, system }, count] = [
    performance.now() - startMs,
    process.cpuUsage(used),
    tookMs.length,
  ];
  return {
    rate: (count * 1_000) / elapsedMs,
    p99Ms: tookMs.sort((a, b) => a - b)[Math.floor(count * 0.99)] ?? 0,
    clientMicros: (user + system) / count,
    serverMicros: ((await serverMicros()) - serverBefore) / count,
  };
}

async function compare(rounds: number, filters: readonly string[]): Promise<void> {
  const [server] = await startServers(1);
  const port = String(server?.port);
  const names = [...ALL.map(({ name }) => name), FLOOR, RAW].filter(
    (name) => filters.length === 0 || filters.some((part) => name.includes(part)),
  );
  for (const work of ['alone', 'together'] as const) {
    const found = new Map<string, Measured[]>(names.map((name) => [name, []]));
    for (let round = 0; round < rounds; round++)
      for (const [name, all] of found) {
        const args = [...process.execArgv, fileURLToPath(import.meta.url), '--measure', name, work, port];
        all.push(JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' })));
      }
    console.log(
      `\nOne server, a new process, ${work === 'alone' ? 'one lock at a time' : '64 names at once'}`,
    );
    console.log(`${'library'.padEnd(42)}locks/s   p99 ms    client µs server µs`);
    for (const [name, all] of found) {
      const cell = (field: keyof Measured, digits = 0) =>
        median(all.map((each) => each[field]))
          .toFixed(digits)
          .padEnd(10);
      console.log(
        name.padEnd(42) + cell('rate') + cell('p99Ms', 2) + cell('clientMicros') + cell('serverMicros'),
      );
    }
  }
  server?.stop();
}

const [first = '5', ...rest] = process.argv.slice(2);
if (first === '--measure')
  console.log(JSON.stringify(await measure(rest[0] ?? '', rest[1] as Work, Number(rest[2]))));
else await compare(Number(first), rest);
process.exit(0);
