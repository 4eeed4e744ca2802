/**
 * Late calls: pauses that are aimed at a client's calls to its lock. Many mistakes only show if the key expires just
 * before a call, or between two of its commands. A pause at a random time hardly ever hits those few milliseconds.
 */

import { US_PER_MS } from '../../../base/clock/time-units.ts';
import type { Machine } from '../world/machine.ts';
import type { SeededRandom } from '../world/random.ts';
import type { Plan } from './plan.ts';

const LATE_CALL_FRACTION = 0.3;
const EXTEND_FRACTION = 0.8;
const MIN_ROUNDS = 12;
/** The longest pause, in TTLs. After it, the key has expired, and another client may still be in its first TTL. */
const MAX_PAUSE_TTLS = 1.5;
/** A pause during a call begins within this many network delays, which is enough for two commands. */
const MAX_ONSET_DELAYS = 4;

/** Pauses a process for `forMs`, beginning in `afterUs`. */
export type PauseProcess = (name: string, afterUs: number, forMs: number) => void;

export class LateCalls {
  readonly #plan: Plan;
  readonly #random: SeededRandom;
  readonly #pause: PauseProcess;

  constructor(plan: Plan, random: SeededRandom, pause: PauseProcess) {
    this.#plan = plan;
    this.#random = random;
    this.#pause = pause;
  }

  /** Sometimes pauses the process. Resolves when it runs again. */
  async maybePauseBeforeCall(machine: Machine): Promise<void> {
    if (this.#maybePause(machine, 0)) await new Promise<void>((resolve) => machine.scheduleAfter(1, resolve));
  }

  /** Sometimes pauses the process while it waits for a reply, most often for the first one. */
  maybePauseDuringCall(machine: Machine): void {
    const onset = this.#random.nextFloat() ** 3;
    this.#maybePause(machine, Math.ceil(onset * MAX_ONSET_DELAYS * this.#plan.network.mostUs));
  }

  #maybePause({ name }: Machine, afterUs: number): boolean {
    const { lateCalls = 0, workload, assumptions } = this.#plan;
    if (!this.#random.chance(lateCalls)) return false;
    const wantedMs = this.#random.nextFloat() * MAX_PAUSE_TTLS * workload.ttlMs;
    const forMs = Math.floor(Math.min(wantedMs, assumptions.pauseUs / US_PER_MS));
    if (forMs > 0) this.#pause(name, afterUs, forMs);
    return forMs > 0;
  }
}

/**
 * Returns a variant of a plan with late calls. Its clients compete for one resource, and spread their rounds over
 * several TTLs, so that another client usually holds the lock when a paused one continues.
 */
export function withLateCalls(plan: Plan): Plan {
  const { workload } = plan;
  const halfTtlMs = Math.ceil(workload.ttlMs / 2);
  return {
    ...plan,
    lateCalls: LATE_CALL_FRACTION,
    healMs: 0,
    clients: Math.max(plan.clients, 2),
    workload: {
      ...workload,
      resources: workload.joins || workload.nests ? workload.resources : 1,
      thinkMs: halfTtlMs,
      workMs: halfTtlMs,
      extends: EXTEND_FRACTION,
      rounds: Math.max(workload.rounds, MIN_ROUNDS),
    },
  };
}
