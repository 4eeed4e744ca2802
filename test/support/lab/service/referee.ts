/** Checks the guarantees of a service run as the workloads report what they get. All times are true time. */
import type { Lock } from '../../../../src/redlock/lock.ts';
import {
  type Grant,
  grantsUnchecked,
  type Limit,
  limitOfGrant,
  limitOfHolder,
  lossesBetween,
  missesGrace,
  type Party,
} from './limits.ts';
import { CLOCK_RATE_BOUND, type ServicePlan } from './plan.ts';

export type Guarantee =
  /** Also covers leaders, and runs of a job that overlap. */
  | 'one holder'
  | 'increasing tokens'
  | 'holders survive data loss'
  | 'one run per period'
  | 'one adopter'
  | 'no grant to a dead waiter'
  | 'no unexpected error';

export interface Violation {
  readonly guarantee: Guarantee;
  readonly text: string;
  /** Undefined for a bug. */
  readonly limit: Limit | undefined;
}

export interface Holder extends Party {
  /** False while it is paused, and after it has been killed. */
  readonly isRunning: boolean;
  readonly isOnOldMaster: boolean;
}

export interface Hold extends Grant {
  readonly party: Holder;
  readonly lock: Lock;
}

/** The resolution of the servers' clocks. */
const GRAIN_MS = 2;

export class Referee {
  readonly violations: Violation[] = [];
  readonly counts = { grants: 0, runs: 0, adoptions: 0, handOvers: 0, survivals: 0 };
  readonly #plan: ServicePlan;
  readonly #nowMs: () => number;
  readonly #holds: Hold[] = [];
  readonly #adoptions = new Map<string, Hold>();
  #lastRun: Hold | undefined;

  constructor(plan: ServicePlan, nowMs: () => number) {
    this.#plan = plan;
    this.#nowMs = nowMs;
  }

  /** A process has got a lock. A paused holder is checked when it resumes, by `works`. */
  granted(hold: Hold): void {
    this.counts.grants++;
    const previous = this.#holds.at(-1);
    for (const earlier of this.#holds)
      if (earlier.party.isRunning && earlier.lock.isHeld) this.#clash('one holder', earlier, hold);
    if (previous !== undefined && hold.lock.token <= previous.lock.token)
      this.#clash('increasing tokens', previous, hold);
    this.#holds.push(hold);
  }

  /** A holder is about to do some work. Returns whether it still has its lock. */
  works(hold: Hold): boolean {
    const next = this.#holds[this.#holds.indexOf(hold) + 1];
    if (hold.lock.isHeld && next !== undefined) this.#clash('one holder', hold, next);
    return hold.lock.isHeld;
  }

  /** A holder has finished its work, or has been told to stop. */
  finished(hold: Hold): void {
    const plan = this.#plan;
    const losses = lossesBetween(plan, hold.askedAtMs, this.#nowMs());
    if (hold.lock.isHeld && losses.length > 0) this.counts.survivals++;
    if (hold.lock.error?.reason !== 'lost') return;
    const rivals = this.#holds.filter((other) => other !== hold && other.atMs >= hold.askedAtMs);
    const limit = losses.some((loss) => missesGrace(plan, hold.party, loss))
      ? 'missed grace period'
      : rivals.map((rival) => this.#limitOf(hold, rival)).find(Boolean);
    const unchecked = losses.length > 0 && grantsUnchecked(plan) ? 'unchecked grant' : undefined;
    this.report('holders survive data loss', `${describe(hold)} was lost`, limit ?? unchecked);
  }

  /** The schedule was advanced between the call and the callback, so those two bound the distance between runs. */
  ran(hold: Hold): void {
    const { periodMs, ttlMs } = this.#plan;
    const last = this.#lastRun;
    this.counts.runs++;
    this.#lastRun = hold;
    if (last === undefined) return;
    if (hold.atMs - last.askedAtMs >= (periodMs / 2) * (1 - CLOCK_RATE_BOUND) - GRAIN_MS) return;
    this.#clash('one run per period', last, hold, periodMs / 2 > ttlMs);
  }

  /** @param isLong whether the ticket is valid for longer than the grace period */
  adopted(ticket: string, hold: Hold, isLong: boolean): void {
    const first = this.#adoptions.get(ticket);
    this.counts.adoptions++;
    if (first === undefined) this.#adoptions.set(ticket, hold);
    else this.#clash('one adopter', first, hold, isLong);
  }

  report(guarantee: Guarantee, text: string, limit?: Limit): void {
    this.violations.push({ guarantee, limit, text: `at ${this.#nowMs().toFixed(1)} ms: ${text}` });
  }

  /** @param outlastsGrace whether the guarantee needs a record to be kept for longer than the grace period */
  #clash(guarantee: Guarantee, earlier: Hold, later: Hold, outlastsGrace = false): void {
    const isForgotten = outlastsGrace && lossesBetween(this.#plan, earlier.askedAtMs, later.atMs).length > 0;
    const limit = isForgotten ? 'forgotten record' : this.#limitOf(earlier, later);
    this.report(guarantee, `${describe(earlier)}, then ${describe(later)}`, limit);
  }

  #limitOf(earlier: Hold, later: Hold): Limit | undefined {
    const plan = this.#plan;
    if (later.isFromOldMaster && !earlier.party.isOnOldMaster) return 'two masters';
    return (
      limitOfHolder(plan, earlier, this.#nowMs()) ?? limitOfGrant(plan, later) ?? limitOfGrant(plan, earlier)
    );
  }
}

function describe({ party, lock, askedAtMs, atMs, isLong }: Hold): string {
  const times = `asked at ${askedAtMs.toFixed(1)}, granted at ${atMs.toFixed(1)}`;
  return `${party.name}'s ${isLong ? 'long ' : ''}lock (token ${lock.token}, ${times})`;
}
