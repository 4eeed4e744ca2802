/** Injects random faults into several servers at once: stalls, kills, and restarts with or without data. */
import { setTimeout as pause } from 'node:timers/promises';
import type { ManualWorld } from '../../../src/base/world.ts';
import type { RedisProcess } from '../../support/redis/redis-process.ts';

type Fault = 'stall' | 'kill' | 'wipe';

const FAULTS: readonly Fault[] = ['stall', 'stall', 'kill', 'wipe'];
const MAX_FAULT_MS = 1_500;
/**
 * The time until a server grants locks again and another may fail. After a kill it waits for one TTL, and after a wipe
 * for a grace period first.
 */
const RECOVERY_MS: Readonly<Record<Fault, number>> = { stall: 100, kill: 1_000, wipe: 3_500 };
const MAX_GAP_BETWEEN_FAULTS_MS = 400;

/** Injects faults until it is stopped, then heals them. A quorum usually stays available, but not always. */
export class OverlappingFaults {
  readonly #counts = { stall: 0, kill: 0, wipe: 0, 'no quorum': 0 };
  readonly #servers: readonly RedisProcess[];
  readonly #random: ManualWorld;
  readonly #activeFaultByServer = new Map<RedisProcess, Promise<void>>();

  constructor(servers: readonly RedisProcess[], chance: ManualWorld) {
    this.#servers = servers;
    this.#random = chance;
  }

  /** Resolves to the count of each kind of fault. */
  async runUntil(endMs: number): Promise<ReadonlyMap<string, number>> {
    while (performance.now() < endMs) {
      const mayFail = Math.ceil(this.#servers.length / 2) - 1 + (this.#random.random() < 0.1 ? 1 : 0);
      const free = this.#servers.filter((server) => !this.#activeFaultByServer.has(server));
      const server = free[Math.floor(this.#random.random() * free.length)];
      if (server !== undefined && this.#activeFaultByServer.size < mayFail) this.#injectFault(server);
      if (this.#activeFaultByServer.size > this.#servers.length / 2) this.#counts['no quorum']++;
      await pause(this.#random.random() * MAX_GAP_BETWEEN_FAULTS_MS);
    }
    await Promise.all(this.#activeFaultByServer.values());
    return new Map(Object.entries(this.#counts));
  }

  #injectFault(server: RedisProcess): void {
    const fault = FAULTS[Math.floor(this.#random.random() * FAULTS.length)] ?? 'stall';
    const forMs = this.#random.random() * MAX_FAULT_MS;
    this.#counts[fault]++;
    this.#activeFaultByServer.set(
      server,
      applyFault(server, fault, forMs).finally(() => this.#activeFaultByServer.delete(server)),
    );
  }
}

async function applyFault(server: RedisProcess, fault: Fault, forMs: number): Promise<void> {
  if (fault === 'stall') server.stall();
  else await server.kill();
  await pause(forMs);
  if (fault === 'stall') server.resume();
  else if (fault === 'kill') await server.restart();
  else await server.restartEmpty();
  await pause(RECOVERY_MS[fault]);
}
