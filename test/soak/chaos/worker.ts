/**
 * One process of the chaos test. Its workers hold locks, record their claims in the ledger, and write while they hold
 * them. The process must exit by itself, or something has leaked.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { LockLost, LockUnavailable } from 'tidelock/redlock';
import { ManualWorld } from '../../../src/base/world.ts';
import { Ledger, nowMs } from './ledger.ts';
import { type Call, type Hold, type Library, type LibraryName, openLibrary } from './library.ts';
import type { Workload } from './scenario.ts';
import { TimerTrackingWorld } from './timer-tracking-world.ts';

export interface WorkerPlan extends Workload {
  readonly name: string;
  readonly library: LibraryName;
  readonly ports: readonly number[];
  /** The port of the server with the guarded data, which gets no faults. */
  readonly guardedPort: number;
  readonly seconds: number;
  readonly seed: number;
  readonly file: string;
}

export interface WorkerReport {
  holds: number;
  /** Writes that the fence rejected. */
  rejectedWrites: number;
  readonly problems: string[];
}

const LOCK_KINDS = [{ shared: true }, { permits: 2 }, { fair: true }, { reentrant: true }];
/** The most steps of work. Only `using` renews its lock, so it works for longer than the TTL. */
const MAX_STEPS = { using: 60, acquire: 4, tryAcquire: 4 };
const MAX_MS_UNTIL_ABORT = 200;
/** A call counts as lost once it exceeds its own time limit by this much. */
const GRACE_MS = 3_000;

class Workers {
  readonly report: WorkerReport = { holds: 0, rejectedWrites: 0, problems: [] };
  readonly #plan: WorkerPlan;
  readonly #library: Library;
  readonly #ledger: Ledger;
  readonly #random: ManualWorld;

  constructor(plan: WorkerPlan, library: Library, ledger: Ledger) {
    this.#plan = plan;
    this.#library = library;
    this.#ledger = ledger;
    this.#random = new ManualWorld({ seed: plan.seed });
  }

  async run(): Promise<void> {
    const { workers, seconds, options, recoveryMs } = this.#plan;
    const endMs = performance.now() + seconds * 1_000;
    const all = Promise.all(Array.from({ length: workers }, () => this.#workUntil(endMs)));
    const late = sleep(seconds * 1_000 + options.waitMs + recoveryMs + GRACE_MS, 'late', { ref: false });
    if ((await Promise.race([all, late])) === 'late') this.report.problems.push('a call never settled');
  }

  async #workUntil(endMs: number): Promise<void> {
    while (performance.now() < endMs) {
      const call = this.#pickCall();
      if (!(await this.#attempt(call, (hold) => this.#workUnderLock(hold, call)))) await this.#pause();
    }
    const last: Call = {
      method: 'acquire',
      resources: [this.#pickResource()],
      options: { waitMs: this.#plan.recoveryMs },
    };
    if (!(await this.#attempt(last, async () => {})))
      this.report.problems.push('a worker got no lock after the faults had stopped');
  }

  #pickCall(): Call {
    const resources = [this.#pickResource()] as const;
    const chance = this.#random.random();
    if (chance < 0.1)
      return { method: 'tryAcquire', resources: [...resources, this.#pickResource()], options: {} };
    if (chance < 0.2) return { method: 'tryAcquire', resources, options: {} };
    if (chance < 0.4)
      return {
        method: 'acquire',
        resources,
        options: { signal: AbortSignal.timeout(this.#pickBelow(MAX_MS_UNTIL_ABORT)) },
      };
    if (chance < 0.6) return { method: 'acquire', resources, options: {} };
    if (chance < 0.8) return { method: 'using', resources, options: {} };
    return { method: 'using', resources, options: LOCK_KINDS[this.#pickBelow(LOCK_KINDS.length)]! };
  }

  /** Resolves to whether a lock was acquired and held to the end. */
  async #attempt(call: Call, work: (hold: Hold) => Promise<void>): Promise<boolean> {
    try {
      return await this.#library.runWithLock(call, work);
    } catch (error) {
      const isExpected =
        error instanceof LockUnavailable ||
        error instanceof LockLost ||
        error === call.options.signal?.reason;
      if (!isExpected) this.report.problems.push(`unexpected error: ${error}`);
      return false;
    }
  }

  async #workUnderLock(hold: Hold, { method }: Call): Promise<void> {
    const name = `${this.#plan.name}.${this.report.holds++}`;
    const times = 1 + this.#pickBelow(MAX_STEPS[method]);
    for (let i = 0; i < times && this.#recordClaimIfHeld(hold, name); i++) {
      if (this.#random.random() < 0.3 && !(await hold.write(name))) this.report.rejectedWrites++;
      await this.#pause();
    }
  }

  #recordClaimIfHeld({ resources, isShared, token, isHeld }: Hold, hold: string): boolean {
    const atMs = nowMs();
    if (!isHeld()) return false;
    for (const resource of resources)
      this.#ledger.append({ kind: 'claim', resource, isShared, hold, token, atMs });
    return true;
  }

  #pickResource(): string {
    return `r${this.#pickBelow(this.#plan.resources)}`;
  }

  #pickBelow(limit: number): number {
    return Math.floor(this.#random.random() * limit);
  }

  #pause(): Promise<void> {
    return sleep(this.#random.random() * this.#plan.maxStepMs);
  }
}

async function main(plan: WorkerPlan): Promise<WorkerReport> {
  const { options, maxRetriesPerRequest } = plan;
  const connect = (port: number) => {
    const client = new Redis(port, '127.0.0.1', { retryStrategy: () => 50, maxRetriesPerRequest });
    return client.on('error', () => {});
  };
  const clients = plan.ports.map(connect);
  const guarded = connect(plan.guardedPort);
  const world = new TimerTrackingWorld();
  const library = openLibrary(plan.library, clients, { options, guarded, world });
  const ledger = new Ledger(plan.file);
  const workers = new Workers(plan, library, ledger);
  await workers.run();
  await library.close();
  for (const client of [...clients, guarded]) client.disconnect();
  ledger.close();
  workers.report.problems.push(...world.timers.map((origin) => `a timer leaked: ${origin}`));
  return workers.report;
}

process.on('message', (plan: WorkerPlan) => {
  main(plan).then((report) => {
    process.send?.(report, () => process.disconnect?.());
  });
});
process.send?.('ready');
