/**
 * One process of the soak that runs a scheduled job, campaigns in an election, and transfers and adopts a lock, until it is
 * killed. It writes what it gets to files, which job-processes.ts checks.
 */
import { appendFileSync, readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { type Lock, LockLost, LockUnavailable, Redlock } from 'tidelock/redlock';
import { ManualWorld } from '../../../src/base/world.ts';
import { type JobEvent, type JobPlan, PERIOD_MS } from './job-processes.ts';
import { Ledger, nowMs } from './ledger.ts';

const plan = JSON.parse(process.argv[2] ?? '') as JobPlan;
const random = new ManualWorld({ seed: plan.seed });
const ledger = new Ledger(plan.files.claims);
const clients = plan.ports.map((port) => new Redis(port, { retryStrategy: () => 50 }).on('error', () => {}));
const locks = new Redlock(clients, plan.options);

function log(event: JobEvent): void {
  appendFileSync(plan.files.events, `${JSON.stringify(event)}\n`);
}

function onError(error: unknown): void {
  if (!(error instanceof LockUnavailable || error instanceof LockLost))
    log({ kind: 'error', text: String(error) });
}

/** Claims the lock a few times. The holder includes the lock's value, because one process can adopt its own lock. */
async function work(lock: Lock, times: number): Promise<void> {
  for (let i = 0; i < times; i++) {
    const atMs = nowMs();
    lock.ensureValid();
    const { token, value } = lock;
    ledger.append({
      kind: 'claim',
      resource: lock.resources.join(),
      isShared: false,
      hold: `${value}/${token}`,
      token,
      atMs,
    });
    await pause(random.random() * 20);
  }
}

async function repeat(maxPauseMs: number, task: () => Promise<unknown>): Promise<never> {
  for (;;) {
    await pause(random.random() * maxPauseMs);
    await task().catch(onError);
  }
}

void repeat(PERIOD_MS, () => {
  const askedAtMs = nowMs();
  return locks.runOnce('cron', { periodMs: PERIOD_MS }, (lock) => {
    log({ kind: 'run', askedAtMs, atMs: nowMs() });
    // Some runs take longer than the period.
    return work(lock, random.random() < 0.1 ? 60 : 1);
  });
});

locks.elect(
  'leader',
  (lock) => {
    log({ kind: 'term' });
    return work(lock, Number.POSITIVE_INFINITY);
  },
  { onError },
);

void repeat(PERIOD_MS, async () => {
  const lock = await locks.acquire('export');
  await work(lock, 1);
  appendFileSync(plan.files.tickets, `${await lock.transfer()}\n`);
});

// Every process tries to adopt every ticket, and some try twice.
void repeat(50, async () => {
  const ticket = readFileSync(plan.files.tickets, 'utf8').split('\n').at(-2);
  if (ticket === undefined) return;
  await locks.adopt(ticket, (lock) => {
    log({ kind: 'adoption', ticket });
    return work(lock, 3);
  });
});

// Exits with the soak test, even if that is killed.
process.on('disconnect', () => process.exit());
