/** One process of a service run: its locks, its connections, and the means by which its workload waits. */
import type { Instance } from '../../../../src/client/instance.ts';
import type { Link } from '../../../../src/lab/network/link.ts';
import { PortInstance } from '../../../../src/lab/network/port-instance.ts';
import type { Chance } from '../../../../src/lab/world/chance.ts';
import type { Machine } from '../../../../src/lab/world/machine.ts';
import type { Safeguards } from '../../../../src/redlock/quorum/quorum-context.ts';
import { QuorumLocks } from '../../../../src/redlock/quorum-locks.ts';
import { LockLost, LockUnavailable } from '../../../../src/redlock/round/error.ts';
import { CLOCK_RATE_BOUND, LONG_TTLS, OVERLAP_TTLS, type ServicePlan } from './plan.ts';
import type { RedisService } from './redis-service.ts';
import type { Holder, Referee } from './referee.ts';

export interface Route {
  readonly link: Link;
  readonly service: RedisService;
}

export interface ProcessTools {
  readonly plan: ServicePlan;
  readonly referee: Referee;
  readonly chance: Chance;
  readonly routes: readonly Route[];
  /** Unique in the run. */
  readonly label: string;
  readonly safeguards: Partial<Safeguards>;
  readonly nowMs: () => number;
  readonly processes: () => readonly ServiceProcess[];
  /** Called at the server, after it has run a request of this process. */
  readonly onServed: (route: Route) => void;
}

export class ServiceProcess implements Holder {
  readonly machine: Machine;
  readonly locks: QuorumLocks;
  readonly plan: ServicePlan;
  readonly referee: Referee;
  readonly chance: Chance;
  readonly firstAnswerAtMs = new Map<string, number>();
  /** When each instance last heard from it. */
  readonly lastRequestAtMs = new Map<string, number>();
  readonly #tools: ProcessTools;

  constructor(machine: Machine, tools: ProcessTools) {
    const { plan, label } = tools;
    this.machine = machine;
    this.#tools = tools;
    this.plan = plan;
    this.referee = tools.referee;
    this.chance = tools.chance;
    const { ttlMs } = plan;
    const declared = plan.declares && machine.name === 'c1' ? { maxTtlMs: LONG_TTLS * ttlMs } : undefined;
    this.locks = new QuorumLocks(
      tools.routes.map((route) => this.#connect(route)),
      { world: machine, ttlMs, label, clockRateBound: CLOCK_RATE_BOUND, ...declared },
      { protectedTtlMs: declared?.maxTtlMs ?? ttlMs, overlapMs: OVERLAP_TTLS * ttlMs, ...tools.safeguards },
    );
  }

  get name(): string {
    return this.machine.name;
  }

  /** True time. */
  get nowMs(): number {
    return this.#tools.nowMs();
  }

  get isOver(): boolean {
    return this.nowMs >= this.plan.endMs;
  }

  get isRunning(): boolean {
    return this.machine.state === 'running';
  }

  get isOnOldMaster(): boolean {
    return this.#tools.routes.some(({ link, service }) => service.isOnOldMaster(link));
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.machine.setTimer(resolve, ms));
  }

  async repeat(round: () => Promise<unknown>): Promise<void> {
    while (!this.isOver) await round().catch((error: unknown) => this.expect(error));
  }

  /** Runs a task in every process, as a job queue that delivers a job several times would. */
  broadcast(delayMs: () => number, task: (receiver: ServiceProcess) => Promise<void>): void {
    for (const receiver of this.#tools.processes()) {
      const start = () => void task(receiver).catch((error: unknown) => receiver.expect(error));
      receiver.machine.setTimer(start, delayMs());
    }
  }

  /** Faults may cost a lock, but must cause no other error. */
  expect(error: unknown): void {
    if (!(error instanceof LockUnavailable || error instanceof LockLost))
      this.referee.report('no unexpected error', `${this.name}: ${String(error)}`);
  }

  #connect(route: Route): Instance {
    const { link, service } = route;
    const { name } = service.machine;
    const port = new PortInstance(
      link,
      {
        name,
        serve: (_, work) => {
          const result = work(service.engineOf(link));
          this.lastRequestAtMs.set(name, this.nowMs);
          this.#tools.onServed(route);
          return result;
        },
      },
      () => ({ client: this.name, op: 0 }),
    );
    const noteAnswer = (reply: unknown) => {
      const isFirst = !this.firstAnswerAtMs.has(name) && String(reply).startsWith('checked');
      if (isFirst) this.firstAnswerAtMs.set(name, this.nowMs);
      return reply;
    };
    const hasInfo = this.plan.identity !== 'witness' && this.plan.identity !== 'none';
    return {
      name,
      evaluate: (script, keys, args) => port.evaluate(script, keys, args).then(noteAnswer),
      subscribe: (channel, onMessage) => port.subscribe(channel, onMessage),
      onReconnect: (listener) => port.onReconnect(listener),
      info: () => (hasInfo ? port.info() : Promise.reject(new Error('NOPERM'))),
    };
  }
}
