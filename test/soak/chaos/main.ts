/**
 * The chaos test. Processes acquire locks of all kinds on three redis-servers that are stopped, killed, and restarted
 * empty, from an AOF or from an older snapshot, while connections flap and holders are paused. Only the ledger is
 * checked. redlock 5 gets the same treatment as a control, because a test that finds nothing there proves nothing.
 * Usage: `npm run soak -- chaos --seconds 60 [--seed 1] [--without-control]`
 */
import { type ChildProcess, fork } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { ManualWorld } from '../../../src/base/world.ts';
import { oracleAvailable, RawConnection } from '../../support/redis/oracle.ts';
import { RedisProcess } from '../../support/redis/redis-process.ts';
import { TcpProxy } from '../../support/redis/tcp-proxy.ts';
import { SEED } from '../../support/seed.ts';
import { Chaos, type Target } from './fault.ts';
import { checkLedger, Ledger, readLedger } from './ledger.ts';
import type { LibraryName } from './library.ts';
import type { WorkerPlan, WorkerReport } from './worker.ts';

const PROCESSES = 3;
const WORKERS_PER_PROCESS = 3;
const TTL_MS = 1_000;
/** Each server's persistence: all save a snapshot when a fault asks for one, and one also keeps an AOF. */
const ARGS_BY_SERVER = [[], ['--appendonly', 'yes'], []];
const MAX_CONTROL_RUNS = 6;
/** Only the first few violations are printed. */
const MAX_SHOWN_FINDINGS = 5;

const { values } = parseArgs({
  options: {
    seconds: { type: 'string', default: '60' },
    seed: { type: 'string', default: SEED },
    'without-control': { type: 'boolean', default: false },
  },
});

interface Outcome {
  readonly violations: readonly string[];
  readonly recoveredWorkerCount: number;
}

async function run(library: LibraryName, seconds: number, seed: number): Promise<Outcome> {
  const dir = mkdtempSync(join(tmpdir(), 'tidelock-chaos-'));
  const file = join(dir, 'ledger');
  const guarded = await RedisProcess.start();
  const targets = await Promise.all(ARGS_BY_SERVER.map(startTarget));
  try {
    const plans = Array.from({ length: PROCESSES }, (_, i): WorkerPlan => {
      const ports = targets.map(({ proxy }) => proxy.port);
      const rest = { library, ports, guardedPort: guarded.port, ttlMs: TTL_MS, seconds, file };
      return { ...rest, name: `p${i}`, workers: WORKERS_PER_PROCESS, seed: seed + i };
    });
    const holders = await Promise.all(plans.map(startWorker));
    const chaos = new Chaos({ targets, holders, longestLockMs: TTL_MS }, new ManualWorld({ seed }));
    const [counts, ...reports] = await Promise.all([
      chaos.runUntil(performance.now() + seconds * 1_000),
      ...holders.map((holder, index) => runWorkerPlan(holder, plans[index]!)),
    ]);
    await recordAcceptedWrites(guarded, file);
    const sum = (of: (report: WorkerReport) => number) =>
      reports.reduce((all, report) => all + of(report), 0);
    const violations = checkLedger(readLedger(file));
    const faults = [...counts].map(([fault, count]) => `${count} × ${fault}`);
    console.log(`${library}: ${sum(({ holds }) => holds)} holds; ${faults.join(', ')}`);
    console.log(
      `${sum(({ rejectedWrites }) => rejectedWrites)} stale writes rejected, ${violations.length} violations`,
    );
    return { violations, recoveredWorkerCount: sum(({ recoveredWorkerCount }) => recoveredWorkerCount) };
  } finally {
    for (const { server } of targets) if (server.isStalled) server.resume();
    await Promise.all(targets.map(({ proxy }) => proxy.close()));
    await Promise.all([guarded, ...targets.map(({ server }) => server)].map((server) => server.stop()));
    rmSync(dir, { recursive: true, force: true });
  }
}

async function startTarget(args: readonly string[]): Promise<Target> {
  const server = await RedisProcess.start(args);
  return { server, proxy: await TcpProxy.startForPort(server.port) };
}

/** Resolves when the worker is ready for its plan. Until then, faults would have no effect on it. */
async function startWorker(): Promise<ChildProcess> {
  const child = fork(fileURLToPath(new URL('worker.ts', import.meta.url)), { execArgv: process.execArgv });
  await nextMessageFrom(child);
  return child;
}

function nextMessageFrom(child: ChildProcess): Promise<unknown> {
  return new Promise((resolve, reject) => {
    child.once('message', resolve);
    child.once('exit', (code) => reject(new Error(`a worker died with code ${code}`)));
  });
}

function runWorkerPlan(child: ChildProcess, plan: WorkerPlan): Promise<WorkerReport> {
  child.send(plan);
  return nextMessageFrom(child) as Promise<WorkerReport>;
}

/** Adds the writes that the guarded data accepted to the ledger, in order. */
async function recordAcceptedWrites(guarded: RedisProcess, file: string): Promise<void> {
  const ledger = new Ledger(file);
  const connection = await RawConnection.connect(guarded.port);
  for (const key of await guarded.keys('writes:*')) {
    const reply = await connection.call('LRANGE', key, '0', '-1');
    for (const [, token, hold = '', value] of reply.matchAll(/^(\d+) (\S+) (\d+)\r$/gm))
      ledger.append({ kind: 'write', resource: key, hold, token: Number(token), value: Number(value) });
  }
  connection.close();
  ledger.close();
}

async function main(seconds: number, seed: number): Promise<readonly string[]> {
  const { violations, recoveredWorkerCount } = await run('ours', seconds, seed);
  const problems = violations.slice(0, MAX_SHOWN_FINDINGS);
  const missing = PROCESSES * WORKERS_PER_PROCESS - recoveredWorkerCount;
  if (missing > 0) problems.push(`${missing} workers got no lock after the faults had stopped`);
  if (values['without-control']) return problems;
  const found = await findControlViolations(seconds, seed);
  if (found.length === 0) problems.push('no violation was found in redlock 5, so this run proves nothing');
  else console.log(`example: ${found[0]}`);
  return problems;
}

/** A slow machine acquires fewer locks in the same time, so this tries more seeds until it finds a violation. */
async function findControlViolations(seconds: number, seed: number): Promise<readonly string[]> {
  for (let round = 0; round < MAX_CONTROL_RUNS; round++) {
    const { violations } = await run('redlock 5', seconds, seed + round);
    if (violations.length > 0) return violations;
  }
  return [];
}

if (!oracleAvailable) throw new Error('This run needs redis-server. Install it first.');
else {
  const seed = Number(values.seed);
  console.log(`chaos test of the locks, ${values.seconds} s each, seed ${seed}`);
  const problems = await main(Number(values.seconds), seed);
  for (const problem of problems) console.error(problem);
  console.log(problems.length === 0 ? 'passed: no violations' : `FAILED, seed ${seed}`);
  if (problems.length > 0) process.exitCode = 1;
}
