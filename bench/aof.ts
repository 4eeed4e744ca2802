/**
 * Claim: the AOF costs little. 50 clients run SET with and without an AOF, alternating between tidelock and
 * redis-server in one run. Needs the built package, redis-server and redis-benchmark. Run: npx tsx bench/aof.ts
 */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { median, printTable } from './part/table.ts';

const RUNS = 3;
const CLI = fileURLToPath(new URL('../dist/cli.js', import.meta.url));
const dir = mkdtempSync(join(tmpdir(), 'tidelock-bench-'));

interface Subject {
  readonly socket: string;
  readonly server: ChildProcess;
}

async function startServer(name: string, program: readonly string[], appendfsync?: string): Promise<Subject> {
  const home = join(dir, name.replace(/\W+/g, '-'));
  mkdirSync(home);
  const socket = join(home, 's');
  const log =
    appendfsync === undefined ? [] : ['--dir', home, '--appendonly', 'yes', '--appendfsync', appendfsync];
  const [command = '', ...args] = program;
  const server = spawn(command, [...args, '--unixsocket', socket, '--save', '', ...log]);
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.stdout.on('data', (text: Buffer) => {
      if (/ready to accept connections/i.test(text.toString())) resolve();
    });
  });
  return { socket, server };
}

/** Returns requests per second. */
function measureRequestRate({ socket }: Subject, pipeline: number): number {
  const requests = String(pipeline === 1 ? 30_000 : 300_000);
  const args = ['-s', socket, '-t', 'set', '-n', requests, '-r', '100000', '-P', String(pipeline), '--csv'];
  const line = execFileSync('redis-benchmark', args, { encoding: 'utf8' }).trim().split('\n').at(-1);
  return Number(line?.split(',')[1]?.replaceAll('"', ''));
}

const tidelockCommand = [process.execPath, CLI, 'serve'];
const redisCommand = ['redis-server', '--port', '0'];
const subjects = [
  await startServer('tidelock, no log', tidelockCommand),
  await startServer('tidelock, everysec', tidelockCommand, 'everysec'),
  await startServer('tidelock, always', tidelockCommand, 'always'),
  await startServer('redis-server, everysec', redisCommand, 'everysec'),
  await startServer('redis-server, always', redisCommand, 'always'),
];
try {
  for (const pipeline of [16, 1]) {
    const rates = subjects.map((): number[] => []);
    for (let run = 0; run <= RUNS; run++)
      for (const [at, subject] of subjects.entries()) {
        const rate = measureRequestRate(subject, pipeline);
        if (run > 0) rates[at]?.push(rate); // The first run warms up.
      }
    const rate = (at: number): number => median(rates[at] ?? []);
    const row = { unit: 'requests/s', better: 'higher' } as const;
    printTable(`SET, 50 clients, -P ${pipeline}`, [
      {
        ...row,
        label: 'everysec',
        ours: rate(1),
        peer: rate(0),
        peerName: 'tidelock without a log',
        targetRatio: 0.85,
      },
      {
        ...row,
        label: 'everysec',
        ours: rate(1),
        peer: rate(3),
        peerName: 'redis-server, everysec',
        targetRatio: 1,
      },
      {
        ...row,
        label: 'always',
        ours: rate(2),
        peer: rate(4),
        peerName: 'redis-server, always',
        targetRatio: 0.9,
      },
    ]);
  }
} finally {
  for (const { server } of subjects) server.kill('SIGKILL');
  rmSync(dir, { recursive: true, force: true });
}
