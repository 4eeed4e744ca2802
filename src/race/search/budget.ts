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

  /** The number of schedules that still fit, if they take as long as the earlier ones. */
  get remaining(): number {
    const seconds = this.#elapsedSeconds;
    return Math.min(this.#schedules - this.used, ((this.#seconds - seconds) / seconds) * this.used);
  }

  get #elapsedSeconds(): number {
    const [seconds, nanos] = hrtime(this.#startedAt);
    return seconds + nanos / 1e9;
  }

  /** Whether the given fraction of the budget has been used. */
  isSpent(share = 1): boolean {
    return this.used >= this.#schedules * share || this.#elapsedSeconds >= this.#seconds * share;
  }
}
