/** Cron: runs an engine's background tasks (serverCron in Redis), `hz` times per second while there is work to do. */
import { HOUSEKEEPING, type Timer, type TimerOptions, type World } from '../../../base/world.ts';
import type { Stall } from '../client/stall.ts';
import type { Config } from '../parameter/config.ts';

/** A periodic background task. */
export interface CronTask {
  run(): void;
  /** Returns the Unix time in ms at which the task next has work to do, or undefined for never. */
  nextDueAtMs(): number | undefined;
}

/** The parts of the engine that Cron depends on. */
export interface CronHost {
  readonly world: World;
  readonly config: Pick<Config, 'hz'>;
  readonly stall: Stall;
  readonly keyspace: { refreshLruClock(): void };
}

export class Cron {
  /** True while the cron is stopped or in a long sleep. The next command must then call `wake`. */
  isAsleep = true;
  /** Set by DEBUG PAUSE-CRON, which suspends all background tasks. */
  isPaused = false;
  readonly #host: CronHost;
  readonly #tasks: readonly CronTask[];
  #timer: Timer | undefined;
  #isClosed = false;
  /** Whether a test's clock has held back a tick, which then runs before the next command. */
  #isTickOverdue = false;
  readonly #timerOptions: TimerOptions = {
    ...HOUSEKEEPING,
    onWithheld: () => {
      this.#isTickOverdue = true;
      this.isAsleep = true;
    },
  };

  constructor(host: CronHost, tasks: readonly CronTask[]) {
    this.#host = host;
    this.#tasks = tasks;
  }

  /** Starts the cron, or ends its sleep so that it runs `hz` times per second again. */
  wake(): void {
    if (this.#isTickOverdue && !this.#isClosed) this.#host.stall.run(() => this.#tick());
    this.isAsleep = false;
    this.#host.keyspace.refreshLruClock();
    this.#scheduleTick(this.#intervalMs());
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  #tick(): void {
    const { world, keyspace } = this.#host;
    this.#isTickOverdue = false;
    keyspace.refreshLruClock();
    if (this.isPaused) {
      this.#scheduleTick(this.#intervalMs());
      return;
    }
    for (const task of this.#tasks) task.run();
    // After a stall, a command may have scheduled another tick before this one ran.
    this.#timer?.cancel();
    this.isAsleep = true;
    const nextMs = Math.min(...this.#tasks.map((task) => task.nextDueAtMs() ?? Number.POSITIVE_INFINITY));
    if (nextMs !== Number.POSITIVE_INFINITY)
      this.#scheduleTick(Math.max(this.#intervalMs(), nextMs + 1 - world.nowMs()));
  }

  #scheduleTick(ms: number): void {
    this.#timer?.cancel();
    const { world, stall } = this.#host;
    if (!this.#isClosed)
      this.#timer = world.setTimer(() => stall.run(() => this.#tick()), ms, this.#timerOptions);
  }

  #intervalMs(): number {
    return 1000 / this.#host.config.hz;
  }
}
