/** Makes a majority of the servers lose data, and in between disturbs connections and pauses holders. */
import type { ChildProcess } from 'node:child_process';
import type { ManualWorld } from '../../../src/base/world.ts';
import type { RedisProcess } from '../../support/redis/redis-process.ts';
import type { TcpProxy } from '../../support/redis/tcp-proxy.ts';

/** One server, and the proxy in front of it. */
export interface Target {
  readonly server: RedisProcess;
  readonly proxy: TcpProxy;
}

/** The targets of the faults, and the longest lock TTL. Within that time, at least one server always keeps its data. */
export interface FaultTargets {
  readonly targets: readonly Target[];
  readonly holders: readonly ChildProcess[];
  readonly longestLockMs: number;
}

interface Fault {
  readonly name: string;
  /** Whether the server may lose data. */
  readonly mayLoseData: boolean;
  /** Injects the fault, and heals it afterwards. */
  injectAndHeal(target: Target, pause: () => Promise<void>): Promise<void>;
}

const FAULTS: readonly Fault[] = [
  {
    name: 'stopped for a while',
    mayLoseData: false,
    injectAndHeal: async ({ server }, pause) => {
      server.stall();
      await pause();
      server.resume();
    },
  },
  {
    name: 'connections cut',
    mayLoseData: false,
    injectAndHeal: async ({ proxy }) => proxy.dropConnections(),
  },
  {
    name: 'connections stalled',
    mayLoseData: false,
    injectAndHeal: async ({ proxy }, pause) => {
      proxy.blockTraffic();
      await pause();
      proxy.unblockTraffic();
    },
  },
  {
    name: 'flushed',
    mayLoseData: true,
    injectAndHeal: async ({ server }) => void (await server.call('FLUSHALL')),
  },
  {
    name: 'killed, back empty',
    mayLoseData: true,
    injectAndHeal: ({ server }) => server.restartEmpty(),
  },
  {
    name: 'killed, back with an older snapshot',
    mayLoseData: true,
    injectAndHeal: async ({ server }, pause) => {
      await server.call('SAVE');
      await pause();
      await server.restart();
    },
  },
  {
    name: 'killed, back with what its disk has',
    mayLoseData: true,
    injectAndHeal: async ({ server }, pause) => {
      await server.kill();
      await pause();
      await server.restart();
    },
  },
];

const MAX_FAULT_MS = 400;
const MAX_GAP_BETWEEN_FAULTS_MS = 100;
/** A pause after servers lose their data, so that other clients try to acquire locks while the holder still has them. */
const CONTENTION_AFTER_LOSS_MS = 250;
/** This many lock TTLs pass before servers lose data again, so that quarantines end and counters recover. */
const TTLS_BETWEEN_DATA_LOSSES = 2;

export class DataLossFaults {
  readonly #faultTargets: FaultTargets;
  readonly #random: ManualWorld;
  readonly #counts = new Map<string, number>();

  constructor(victims: FaultTargets, chance: ManualWorld) {
    this.#faultTargets = victims;
    this.#random = chance;
  }

  /** Injects and heals faults until `endMs`. Resolves to the count of each kind of fault. */
  async runUntil(endMs: number): Promise<ReadonlyMap<string, number>> {
    while (performance.now() < endMs) {
      await this.#loseData();
      const recoveredMs = performance.now() + this.#faultTargets.longestLockMs * TTLS_BETWEEN_DATA_LOSSES;
      await Promise.all([this.#injectFaultsUntil(recoveredMs), this.#pauseHolder()]);
    }
    return this.#counts;
  }

  /** Wipes all servers but one at the same time, so that a majority has no record of the held locks. */
  async #loseData(): Promise<void> {
    const fault = this.#pick(FAULTS.filter(({ mayLoseData }) => mayLoseData));
    const spared = this.#pick(this.#faultTargets.targets);
    const harmed = this.#faultTargets.targets.filter((target) => target !== spared);
    await Promise.all(harmed.map((target) => this.#injectFault(target, fault)));
    await sleep(CONTENTION_AFTER_LOSS_MS);
  }

  async #injectFaultsUntil(endMs: number): Promise<void> {
    const harmless = FAULTS.filter(({ mayLoseData }) => !mayLoseData);
    while (performance.now() < endMs) {
      await this.#injectFault(this.#pick(this.#faultTargets.targets), this.#pick(harmless));
      await this.#pause(MAX_GAP_BETWEEN_FAULTS_MS);
    }
  }

  #injectFault(target: Target, { name, injectAndHeal }: Fault): Promise<void> {
    this.#countFault(name);
    return injectAndHeal(target, () => this.#pause(MAX_FAULT_MS));
  }

  /** Pauses a holder, sometimes for longer than its locks' TTL. */
  async #pauseHolder(): Promise<void> {
    const holder = this.#pick(this.#faultTargets.holders);
    this.#countFault('holders paused');
    holder.kill('SIGSTOP');
    await this.#pause(this.#faultTargets.longestLockMs * 2);
    holder.kill('SIGCONT');
  }

  #countFault(name: string): void {
    this.#counts.set(name, (this.#counts.get(name) ?? 0) + 1);
  }

  #pick<T>(all: readonly T[]): T {
    return all[Math.floor(this.#random.random() * all.length)] as T;
  }

  #pause(upToMs: number): Promise<void> {
    return sleep(this.#random.random() * upToMs);
  }
}

function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
