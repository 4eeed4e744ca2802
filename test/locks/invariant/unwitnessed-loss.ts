/**
 * Applies the `witnessed-loss` assumption (lua/locks/README.md) to a run of the lab. The lab's own `dataLoss`
 * assumption is stricter: it expects a library to cope even if its only server loses everything, and a new process gets
 * there first.
 */
import { formatCallId } from '../../../src/test-tools/lab/check/facts/run-facts.ts';
import type { Violation } from '../../../src/test-tools/lab/check/guarantee/violation.ts';
import type { History } from '../../../src/test-tools/lab/history/history.ts';
import { fieldOf } from '../model/machine/server.ts';
import { decodeFields } from './call.ts';
import type { ServerStep } from './server.ts';

/** The fencing tokens that a server granted after it had lost its record, while only new processes had checked it. */
interface UnwitnessedPeriod {
  readonly firstToken: number;
  lastToken: number;
}

const OVERLAPS = ['exclusion', 'readers-writers', 'permits'];

export class UnwitnessedLoss {
  readonly #periods: UnwitnessedPeriod[] = [];
  #current: UnwitnessedPeriod | undefined;
  #hasHadRecord = false;

  onStep({ script, keys, args, before, after }: ServerStep): void {
    const recordBefore = before.find(({ key }) => key === keys[0]);
    const recordAfter = after.find(({ key }) => key === keys[0]);
    const high = Number(fieldOf(recordAfter, 'high') ?? 0);
    const { flags, last_since: rememberedSince } = decodeFields(script === 'check' ? args : []);
    if (flags?.includes('is_alone')) {
      if (recordBefore === undefined && this.#hasHadRecord) {
        this.#current = { firstToken: high, lastToken: high };
        this.#periods.push(this.#current);
      }
      this.#hasHadRecord = true;
      // A witness ends the period even if check.lua overlooks the loss.
      const isWitness = rememberedSince !== '' && rememberedSince !== fieldOf(recordBefore, 'since');
      if (isWitness || fieldOf(recordAfter, 'until') !== undefined) this.#current = undefined;
    }
    if (this.#current !== undefined) this.#current.lastToken = Math.max(this.#current.lastToken, high);
  }

  /**
   * Excuses a lock from such a period for overlapping with an earlier one, and for losing its key when that one is
   * reclaimed. Fencing tokens must still increase, and a fence must still protect the data.
   */
  excuses({ promise, locks, reliesOn }: Violation, history: History): boolean {
    if (!reliesOn.includes('amnesia')) return false;
    const tokens = locks.map((lock) => tokenOf(lock, history) ?? Number.NaN);
    if (promise === 'linearizable' || promise === 'deadline') return this.#periodOf(tokens[0]!) !== undefined;
    const period = this.#periodOf(Math.max(...tokens));
    return OVERLAPS.includes(promise) && period !== undefined && Math.min(...tokens) < period.firstToken;
  }

  #periodOf(token: number): UnwitnessedPeriod | undefined {
    return this.#periods.find(({ firstToken, lastToken }) => firstToken <= token && token <= lastToken);
  }
}

function tokenOf(lock: string, { events }: History): number | undefined {
  const grants = events.filter((event) => event.kind === 'granted');
  return grants.find(({ client, op }) => formatCallId(client, op) === lock)?.token;
}
