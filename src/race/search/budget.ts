/** Limits a search by real time, by the number of schedules, or both. */
import { hrtime } from '../../base/event-loop.ts';

export class Budget {
  /** The number of schedules that have run. */
  used = 0;
  readonly #seconds: number;
  readonly #schedules: number;
  #startedAt = hrtime();

  constructor(seconds: number, schedules: number) {
    this.#seconds = seconds;
    this.#schedules = schedules;
  }

  restartClock(): void {
    this.#startedAt = hrtime();
  }

  /** Whether the given fraction of the budget has been used. */
  isSpent(share = 1): boolean {
    const [seconds, nanos] = hrtime(this.#startedAt);
    return this.used >= this.#schedules * share || seconds + nanos / 1e9 >= this.#seconds * share;
  }
}
