/** The walk's time, which is either real or virtual. No verdict depends on how fast the machine is. */
import { setImmediate, setTimeout } from 'node:timers/promises';
import { ManualWorld } from '../../../../src/base/world.ts';
import { until } from '../../../support/until.ts';
import { START_MS } from '../../persistence/propagation/requests.ts';

/** Only ends a walk that hangs. */
export const WAIT_LIMIT_MS = 180_000;
const POLLS_WITHOUT_SLEEP = 12;

export abstract class Clock {
  /** How much time passes between two polls. */
  protected abstract readonly pollMs: number;
  abstract nowMs(): number;
  abstract pass(ms: number): Promise<void>;

  /** Lets time pass until a condition holds. */
  waitFor(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    const poll = async () => {
      for (let count = 0; count < POLLS_WITHOUT_SLEEP; count++) {
        if (await holds()) return true;
        await this.pass(this.pollMs);
      }
      return false;
    };
    return until(what, poll, WAIT_LIMIT_MS);
  }
}

export class RealClock extends Clock {
  protected readonly pollMs = 80;

  nowMs(): number {
    return Date.now();
  }

  pass(ms: number): Promise<void> {
    return setTimeout(ms);
  }
}

export class VirtualClock extends Clock {
  protected readonly pollMs = 150;
  readonly world: ManualWorld;

  constructor(seed: number) {
    super();
    this.world = new ManualWorld({ seed, startMs: START_MS });
  }

  nowMs(): number {
    return this.world.nowMs();
  }

  async pass(ms: number): Promise<void> {
    this.world.advance(ms);
    await setImmediate();
  }
}

const MAX_SIMULATED_POLLS = 500;

/** A virtual clock for servers that use no disk and no socket, so that waiting for real time wouldn't help. */
export class SimulationClock extends VirtualClock {
  override async waitFor(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    for (let count = 0; !(await holds()); count++) {
      if (count === MAX_SIMULATED_POLLS)
        throw new Error(`waited ${count * this.pollMs} virtual ms for: ${what}`);
      await this.pass(this.pollMs);
    }
  }
}
