/**
 * Runs a service plan on the lab's timeline, machines, links and client faults. The result depends only on the plan.
 * Every clock runs at an edge of the declared rate, or at the true rate.
 */
import { Recorder } from '../../../../src/lab/history/recorder.ts';
import { EnginePool } from '../../../../src/lab/instance/engine-pool.ts';
import { planFaults } from '../../../../src/lab/run/fault.ts';
import { Chance } from '../../../../src/lab/world/chance.ts';
import { clocksOf, Machine } from '../../../../src/lab/world/machine.ts';
import { Timeline } from '../../../../src/lab/world/timeline.ts';
import { drive } from '../../../../src/lab/world/turn.ts';
import type { Scripts } from '../../../../src/redlock/instance/script.ts';
import type { Safeguards } from '../../../../src/redlock/quorum/quorum-context.ts';
import { type Edit, edited } from '../edited-script.ts';
import { CLOCK_RATE_BOUND, type Identity, pick, type ServicePlan } from './plan.ts';
import { RedisService } from './redis-service.ts';
import { Referee } from './referee.ts';
import { type Route, ServiceProcess } from './service-process.ts';
import { NAME, WORKLOADS } from './workload.ts';

/** The locks under test. */
export interface Subject {
  readonly safeguards?: Partial<Omit<Safeguards, 'scripts'>>;
  readonly edits?: readonly Edit[];
}

const US_PER_MS = 1_000;
const EPOCH_US = 1_700_000_000_000_000;
/** A waiter that has been silent for 3 s is skipped; the rest allows for drift. */
const SILENT_MS = 3_100;

const NO_INFO: Edit = ["redis.pcall('INFO'", "redis.pcall('REFUSED-INFO'"];
const NO_WITNESS: readonly Edit[] = [["redis.pcall('OBJECT'", "redis.pcall('REFUSED-OBJECT'"]];
/** A command that a service refuses fails like an unknown one. */
const REFUSALS: Readonly<Record<Identity, readonly Edit[]>> = {
  all: [],
  'witness-and-client': [NO_INFO],
  witness: [NO_INFO],
  info: NO_WITNESS,
  client: [NO_INFO, ...NO_WITNESS],
  none: [NO_INFO, ...NO_WITNESS],
};

const pool = new EnginePool();
const scriptCache = new Map<string, Scripts>();

/** @param trace gets every message, for debugging */
export async function simulate(
  plan: ServicePlan,
  subject: Subject = {},
  trace?: (line: string) => void,
): Promise<Pick<Referee, 'violations' | 'counts'>> {
  const simulation = new Simulation(plan, subject, trace !== undefined);
  await simulation.run();
  if (trace !== undefined) for (const line of simulation.lines()) trace(line);
  return simulation.referee;
}

function scriptsOf(identity: Identity, { edits = [] }: Subject): Scripts {
  const all = [...edits, ...REFUSALS[identity]];
  const scripts = scriptCache.get(String(all)) ?? edited(...all);
  scriptCache.set(String(all), scripts);
  return scripts;
}

class Simulation {
  readonly referee: Referee;
  readonly #plan: ServicePlan;
  readonly #safeguards: Partial<Safeguards>;
  readonly #chance: Chance;
  readonly #timeline: Timeline;
  readonly #recorder: Recorder;
  readonly #services: readonly RedisService[];
  readonly #routes = new Map<string, readonly Route[]>();
  /** The current process of each client. */
  readonly #processes = new Map<string, ServiceProcess>();
  /** Every process of the run. */
  readonly #byLabel = new Map<string, ServiceProcess>();
  /** The lock keys that each instance has had. */
  readonly #seenKeys = new Set<string>();
  readonly #nowMs = () => this.#timeline.nowUs / US_PER_MS;

  constructor(plan: ServicePlan, subject: Subject, writesMessages: boolean) {
    this.#plan = plan;
    this.#safeguards = { ...subject.safeguards, scripts: scriptsOf(plan.identity, subject) };
    this.#chance = new Chance(plan.seed);
    this.#timeline = new Timeline(this.#chance.fork('ties'));
    this.#recorder = new Recorder(this.#timeline, { writesMessages });
    this.referee = new Referee(plan, this.#nowMs);
    this.#services = plan.instances.map((name) => new RedisService(this.#machine(name), pool));
  }

  async run(): Promise<void> {
    const plan = this.#plan;
    const timeline = this.#timeline;
    timeline.onThrown = ({ name }, error) => this.referee.report('no unexpected error', `${name}: ${error}`);
    for (const name of plan.clients) {
      const machine = this.#machine(name);
      this.#routes.set(
        name,
        this.#services.map((service) => this.#route(machine, service)),
      );
      this.#start(machine);
    }
    for (const loss of plan.losses)
      this.#services[plan.instances.indexOf(loss.instance)]?.plan(timeline, loss);
    this.#planClientFaults();
    try {
      await drive(timeline, { untilUs: plan.endMs * US_PER_MS, frames: 0 });
    } finally {
      for (const service of this.#services) service.close();
    }
  }

  *lines(): Iterable<string> {
    for (const event of this.#recorder.events)
      if (event.kind === 'delivered')
        yield `${event.at / US_PER_MS} ${event.client} ${event.way} ${event.instance}: ${event.text}`;
  }

  #machine(name: string): Machine {
    const chance = this.#chance.fork(name);
    const driftPpm = pick(chance, [-1, 0, 1]) * CLOCK_RATE_BOUND * 1e6;
    const wallUs = EPOCH_US + chance.whole(0, 50 * this.#plan.ttlMs);
    const clocks = clocksOf({ wallUs, monotonicUs: chance.whole(0, 1e9), driftPpm });
    return new Machine(this.#timeline, name, { chance, clocks });
  }

  #route(client: Machine, service: RedisService): Route {
    const chance = this.#chance.fork(`${client.name}-${service.machine.name}`);
    return { link: service.linkTo(client, { recorder: this.#recorder, chance }), service };
  }

  #start(machine: Machine): void {
    const label = `p${this.#byLabel.size}`;
    const process: ServiceProcess = new ServiceProcess(machine, {
      plan: this.#plan,
      referee: this.referee,
      chance: this.#chance.fork(label),
      routes: this.#routes.get(machine.name) ?? [],
      label,
      safeguards: this.#safeguards,
      nowMs: this.#nowMs,
      processes: () => [...this.#processes.values()],
      onServed: (route) => this.#checkHandOver(process, route),
    });
    this.#processes.set(machine.name, process);
    this.#byLabel.set(label, process);
    machine.after(1, () => void WORKLOADS[this.#plan.workload](process));
  }

  /** A key that is new after another process's request has been handed over by a release. */
  #checkHandOver(sender: ServiceProcess, { link, service }: Route): void {
    const { name } = service.machine;
    const holder = service.engineOf(link).call('GET', `lock:{${NAME}}`) as string | null;
    const [, value, label = ''] = /^(.*@(\w+))\|/.exec(holder ?? '') ?? [];
    const waiter = this.#byLabel.get(label);
    if (waiter === undefined || this.#seenKeys.has(`${name} ${value}`)) return;
    this.#seenKeys.add(`${name} ${value}`);
    if (waiter === sender) return;
    this.referee.counts.handOvers++;
    const silentMs = this.#nowMs() - (waiter.lastRequestAtMs.get(name) ?? 0);
    if (waiter.machine.state === 'dead' || silentMs > SILENT_MS) {
      const text = `${name} handed the lock to ${waiter.name} (${waiter.machine.state}, silent for ${silentMs} ms)`;
      this.referee.report('no grant to a dead waiter', text);
    }
  }

  #planClientFaults(): void {
    const routesOf = (client: string, instance?: string) =>
      (this.#routes.get(client) ?? []).filter(
        ({ service }) => (instance ?? service.machine.name) === service.machine.name,
      );
    planFaults(this.#plan.faults, {
      timeline: this.#timeline,
      recorder: this.#recorder,
      client: (name) => {
        const machine = this.#processes.get(name)?.machine;
        return machine && { machine, kill: () => machine.kill(), restart: (next) => this.#start(next) };
      },
      server: () => undefined,
      links: (client, instance) => routesOf(client, instance).map(({ link }) => link),
    });
  }
}
