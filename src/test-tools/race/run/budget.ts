/** Limits a search. By default it counts work, so that the verdict doesn't depend on the machine's speed. */
import { hrtime } from '../../../base/event-loop.ts';
import type { Execution } from '../schedule/execution.ts';

/** The costs of a run and of what happens in it, roughly in proportion to the time that they take. */
const WORK_COSTS = { run: 6, move: 1, query: 5, script: 2, connection: 6 };
/** The default budget, in the units of `WORK_COSTS`. */
const DEFAULT_WORK_BUDGET = 60_000;
/** A critical section is interleaved once for each caller, each kind of loss and each step at which it may occur. */
const LOST_LOCK_BUDGET_FACTOR = 5;
/** The fraction of the budget at which the systematic search stops. Random schedules get the rest. */
export const SYSTEMATIC_BUDGET_FRACTION = 0.7;
/** How long before its runner would abort a test the search stops. */
const TIMEOUT_MARGIN_MS = 700;
/** Beyond this, a search only takes half of the time that its test has left, because another search may follow. */
const TYPICAL_TEST_TIMEOUT_MS = 5_000;
/** The fraction of its test's timeout that a search may use for the schedules without which it would fail. */
const ESSENTIAL_TIMEOUT_FRACTION = 0.9;
/** Confirming a failure and preparing its report take up to about this many schedules. */
const REPORT_SCHEDULES = 10;
/** Shrinking leaves time for this many schedules: the next one, and those that confirm the failure. */
const RESERVED_SCHEDULES = 4;
/** How long before its test's timeout a schedule is interrupted, as a fraction of that timeout and at most. */
const INTERRUPTION_MARGIN = { fraction: 0.15, maxMs: 400 };
const UNLIMITED = Number.POSITIVE_INFINITY;

interface Limits {
  readonly seconds?: number | undefined;
  readonly schedules?: number | undefined;
  /** The time that the test has left, which only applies with the default budget. */
  readonly timeoutMs: number;
  /** False if that may be the time of another test. */
  readonly isTimeoutKnown?: boolean;
  /** The time after which the runner is known to abort the test. Not even a schedule that has begun may exceed it. */
  readonly abortsInMs?: number | undefined;
  readonly losesLocks?: boolean;
}

/** Thrown instead of running or finishing a schedule, because the test would time out. */
export class OutOfTime extends Error {}

export class Budget {
  /** The number of schedules that have run. */
  scheduleCount = 0;
  /** Whether the search was stopped because the test was about to time out. */
  hasTimedOut = false;
  readonly isDefault: boolean;
  readonly isTimeoutKnown: boolean;
  /** The time between the interruption of a schedule and the test's timeout. */
  readonly marginMs: number;
  readonly #stopAfterMs: number;
  /** How long the last two schedules took. */
  #latestDurationsMs = [0, 0];
  readonly #maxSeconds: number;
  readonly #maxSchedules: number;
  readonly #maxWork: number;
  readonly #deadlineSeconds: number;
  readonly #timeoutSeconds: number;
  #spentWork = 0;
  #refunded = { schedules: 0, work: 0 };
  readonly #createdAt = hrtime();
  #firstScheduleStartedAt = hrtime();

  constructor(limits: Limits) {
    const { seconds, schedules, timeoutMs, abortsInMs = UNLIMITED, losesLocks } = limits;
    this.isTimeoutKnown = limits.isTimeoutKnown ?? true;
    const isDefault = seconds === undefined && schedules === undefined;
    this.isDefault = isDefault;
    this.#maxSeconds = seconds ?? UNLIMITED;
    this.#maxSchedules = schedules ?? UNLIMITED;
    this.#maxWork = isDefault ? DEFAULT_WORK_BUDGET * (losesLocks ? LOST_LOCK_BUDGET_FACTOR : 1) : UNLIMITED;
    const allowedMs = Math.max(
      timeoutMs / 2,
      Math.min(timeoutMs, TYPICAL_TEST_TIMEOUT_MS) - TIMEOUT_MARGIN_MS,
    );
    this.#deadlineSeconds = isDefault ? allowedMs / 1000 : UNLIMITED;
    this.#timeoutSeconds = timeoutMs / 1000;
    this.marginMs = Math.min(INTERRUPTION_MARGIN.maxMs, timeoutMs * INTERRUPTION_MARGIN.fraction);
    this.#stopAfterMs = isDefault ? abortsInMs - this.marginMs : UNLIMITED;
  }

  /** The time that is left until a schedule must be interrupted, or Infinity. */
  get stopInMs(): number {
    return this.#stopAfterMs - secondsSince(this.#createdAt) * 1000;
  }

  /** Whether this many schedules can finish. It goes by the faster of the last two, because one may have loaded modules. */
  hasTimeFor(schedules: number): boolean {
    return schedules * Math.min(...this.#latestDurationsMs) < this.stopInMs;
  }

  /** @throws OutOfTime instead of starting a schedule that can't finish */
  async timeSchedule<Result>(schedule: () => Promise<Result>): Promise<Result> {
    if (!this.hasTimeFor(1)) throw new OutOfTime();
    const startedAt = hrtime();
    try {
      return await schedule();
    } finally {
      this.#latestDurationsMs = [this.#latestDurationsMs[1]!, secondsSince(startedAt) * 1000];
    }
  }

  spend({ moves, events }: Pick<Execution, 'moves' | 'events'>, connections: number): void {
    const steps = events.filter((event) => event.kind === 'step');
    const queries = steps.filter(({ usesDatabase }) => usesDatabase).length;
    const scripts = steps.filter(({ operations }) => operations[0]?.name === 'eval').length;
    // Don't count the time of the first run, because it may load modules and open connections.
    if (this.scheduleCount++ === 0) this.#firstScheduleStartedAt = hrtime();
    this.#spentWork += WORK_COSTS.run + WORK_COSTS.move * moves.length + WORK_COSTS.query * queries;
    this.#spentWork += WORK_COSTS.script * scripts + WORK_COSTS.connection * connections;
  }

  /** Forgets the work that has been done. The timeout of the test still applies. */
  resetSpentWork(): void {
    this.scheduleCount = 0;
    this.#spentWork = 0;
    this.#refunded = { schedules: 0, work: 0 };
  }

  /** Runs a phase within the budget, and then gives back all that it has spent, except for the time. */
  async withRefund<Result>(phase: () => Promise<Result>): Promise<Result> {
    const schedules = this.scheduleCount - this.#refunded.schedules;
    const work = this.#spentWork - this.#refunded.work;
    try {
      return await phase();
    } finally {
      this.#refunded = { schedules: this.scheduleCount - schedules, work: this.#spentWork - work };
    }
  }

  /** Whether this many more schedules could fit the default budget. The machine's speed plays no part. */
  mayFit(schedules: number): boolean {
    return (schedules / this.scheduleCount) * this.#spentWork <= this.#maxWork;
  }

  /** The number of schedules that still fit, if they cost as much as the earlier ones. */
  get remainingSchedules(): number {
    const charged = this.scheduleCount - this.#refunded.schedules;
    return charged / this.#spentFraction - charged;
  }

  get #spentFraction(): number {
    return Math.max(
      (this.scheduleCount - this.#refunded.schedules) / this.#maxSchedules,
      (this.#spentWork - this.#refunded.work) / this.#maxWork,
      secondsSince(this.#firstScheduleStartedAt) / this.#maxSeconds,
    );
  }

  /** Whether a time limit has been exceeded by so much that even shrinking a failure has to stop. */
  get isPastHardDeadline(): boolean {
    const left = [
      this.#maxSeconds - secondsSince(this.#firstScheduleStartedAt),
      this.#deadlineSeconds - secondsSince(this.#createdAt),
    ];
    return Math.min(...left) * 1000 < -TIMEOUT_MARGIN_MS / 2 || !this.hasTimeFor(RESERVED_SCHEDULES);
  }

  /** Like `isExhausted`, for schedules without which the test fails. They may use nearly all of its timeout. */
  isExhaustedForEssentials(): boolean {
    return this.isExhausted() && (this.#spentFraction >= 1 || this.isNearTimeout);
  }

  /** Whether the test has just enough time left to confirm a failure and report it. */
  get isNearTimeout(): boolean {
    if (!this.hasTimeFor(1)) return true;
    const secondsPerSchedule = secondsSince(this.#firstScheduleStartedAt) / Math.max(1, this.scheduleCount);
    const lastSeconds = Math.min(
      this.#timeoutSeconds * ESSENTIAL_TIMEOUT_FRACTION,
      this.#timeoutSeconds - REPORT_SCHEDULES * secondsPerSchedule,
    );
    return secondsSince(this.#createdAt) >= Math.max(this.#deadlineSeconds, lastSeconds);
  }

  /** Whether the given fraction of the budget has been used. An infinite fraction never is. */
  isExhausted(share = 1): boolean {
    if (share === UNLIMITED) return false;
    if (this.#spentFraction >= share) return true;
    this.hasTimedOut ||= secondsSince(this.#createdAt) >= this.#deadlineSeconds || !this.hasTimeFor(1);
    return this.hasTimedOut;
  }
}

function secondsSince(start: [number, number]): number {
  const [seconds, nanos] = hrtime(start);
  return seconds + nanos / 1e9;
}
