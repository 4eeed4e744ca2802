/**
 * Counts the lock calls that fail or overlap in a failover, for each client, deployment and fault, beside the last release and redis-semaphore.
 * Each cell has its own servers and two application processes. This process keeps the record of who was inside each lock.
 *
 *   npm run ts -- bench/lock/failover.ts [--cells PATTERN] [--services PATTERN] [--parallel 3] [--errors]
 *
 * The thirteen cells take about twelve minutes. GLIDE needs `source .ci/environment`.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import pg from 'pg';
import { COMMON_SQL } from '../../src/locks/redlock/fence/transaction/dialect.ts';
import { startPostgres } from '../../test/support/race/postgres.ts';
import { printGrid } from '../part/table.ts';
import { HASH_TAG, type Plan, type Report, type Topology } from './failover/protocol.ts';
import { DEPLOYERS, FAULTS, type Fault } from './failover/topology.ts';

const PROCESSES = 2;
const WARM_UP_MS = 3_000;
/** Longer than an outage and its grace period. */
const AFTERMATH_MS = 40_000;
/** A call that is still waiting this long after the last request counts as failed. */
const DRAIN_MS = 45_000;
const HEAD = ['', 'Calls', 'Failed', 'Overlaps', 'Damaged writes', 'Longest success'];

const { values } = parseArgs({
  options: {
    cells: { type: 'string', default: '' },
    services: { type: 'string', default: '' },
    parallel: { type: 'string', default: '3' },
    errors: { type: 'boolean', default: false },
  },
});

const postgres = await startPostgres();
const pool = new pg.Pool({ host: postgres.host, user: 'postgres', max: 1 });

function waitForMessage(child: ChildProcess, expected: string): Promise<void> {
  return new Promise((resolve, reject) => {
    child.on('message', (message) => message === expected && resolve());
    child.on('exit', (code) => reject(new Error(`an application process exited with code ${code}`)));
  });
}

async function runCell(cell: string, topology: Topology, fault: Fault): Promise<readonly Report[]> {
  const { ports, faults, stop } = await DEPLOYERS[topology]();
  const plan: Plan = { cell, topology, ports, postgresHost: postgres.host, pattern: values.services };
  const children = Array.from({ length: PROCESSES }, () =>
    fork(new URL('failover/application.ts', import.meta.url), [JSON.stringify(plan)], {
      env: { ...process.env, NODE_NO_WARNINGS: '1' },
    }),
  );
  const reports: Report[] = [];
  for (const child of children)
    child.on('message', (message) => typeof message === 'object' && reports.push(message as Report));
  try {
    await Promise.all(children.map((child) => waitForMessage(child, 'ready')));
    for (const child of children) child.send('start');
    const done = Promise.all(children.map((child) => waitForMessage(child, 'done')));
    const play = async () => {
      await sleep(WARM_UP_MS);
      await faults[fault]?.();
      await sleep(AFTERMATH_MS);
      for (const child of children) child.send('stop', () => {});
      await sleep(DRAIN_MS);
    };
    await Promise.race([done, play()]);
    return reports;
  } finally {
    for (const child of children) child.kill('SIGKILL');
    await stop();
  }
}

function countOverlaps(reports: readonly Report[]): number {
  const stays = reports.filter((report) => report.kind === 'stay');
  return stays.filter((one) =>
    stays.some(
      (other) => other.wallet === one.wallet && other.fromMs < one.fromMs && one.fromMs < other.untilMs,
    ),
  ).length;
}

/** A write is damaged if the balances don't add up to the number of writes. */
async function summarise(cell: string, service: string, reports: readonly Report[]): Promise<string[]> {
  const count = (kind: Report['kind']) => reports.filter((report) => report.kind === kind).length;
  const { rows } = await pool.query('SELECT sum(balance) FROM wallets WHERE starts_with(id, $1)', [
    `${HASH_TAG}${cell}/${service}/`,
  ]);
  const longestMs = Math.max(0, ...reports.map((report) => (report.kind === 'success' ? report.tookMs : 0)));
  const damaged = Math.abs(count('write') - Number(rows[0].sum));
  const counts = [count('call'), count('call') - count('success'), countOverlaps(reports), damaged];
  return [service, ...counts.map(String), `${(longestMs / 1_000).toFixed(1)} s`];
}

async function measure([topology, fault]: readonly [Topology, Fault]): Promise<void> {
  const cell = `${topology}, ${fault}`;
  const byService = [...Map.groupBy(await runCell(cell, topology, fault), ({ service }) => service)];
  const rows = await Promise.all(byService.map(([service, reports]) => summarise(cell, service, reports)));
  printGrid(cell, [HEAD, ...rows]);
  for (const [service, reports] of values.errors ? byService : []) {
    const failure = reports.find((report) => report.kind === 'failure');
    if (failure !== undefined) console.log(`  ${service}: ${failure.message.slice(0, 300)}`);
  }
}

const cells = (Object.keys(DEPLOYERS) as Topology[])
  .flatMap((topology) => FAULTS.map((fault) => [topology, fault] as const))
  .filter(([topology, fault]) => fault !== 'SENTINEL FAILOVER' || topology === 'Sentinel')
  .filter((cell) => cell.join(', ').match(values.cells));

try {
  await pool.query(
    `${COMMON_SQL.createTable('tidelock_fences')}; CREATE TABLE wallets (id TEXT PRIMARY KEY, balance INT)`,
  );
  const work = async (queue: Iterable<(typeof cells)[number]>) => {
    for (const cell of queue)
      await measure(cell).catch((error: unknown) => {
        console.error(`\n${cell.join(', ')}: ${error}`);
        process.exitCode = 1;
      });
  };
  const light = cells.filter(([topology]) => topology !== 'cluster').values();
  await Promise.all(Array.from({ length: Number(values.parallel) }, () => work(light)));
  // Checking all hash slots keeps two cores busy, so these cells run alone.
  await work(cells.filter(([topology]) => topology === 'cluster'));
} finally {
  await pool.end();
  await postgres.stop();
}
process.exit();
