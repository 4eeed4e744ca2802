/**
 * Tells a duration from a race. A caller that waits for a lock reports a longer duration, or a shorter TTL, than in any
 * serial execution. No pattern can tell such a number from a balance, so the schedules run again while the clocks stand
 * still. A number that only depended on the time is then the same in all of them.
 *
 * Unlike a serial replay (serial-replays.ts), this also excuses durations that the callers store in another order than their work.
 */
import { compareEffects } from '../check/difference.ts';
import { renameIds } from '../check/id-renaming.ts';
import { listOutcomeValues, type Outcome } from '../check/outcome.ts';
import type { Comparison, SerialOutcomes } from '../check/serial-outcomes.ts';
import type { Runner, RunScope } from '../run/runner.ts';
import type { Execution } from '../schedule/execution.ts';

const NUMBER_PATTERN = /-?\d+(\.\d+)?/g;

export class WaitingTimeCheck {
  readonly #runner: Runner;
  readonly #scope: RunScope;
  readonly #timelessBySerialOutcome = new Map<Outcome, Outcome>();

  constructor(runner: Runner, scope: RunScope) {
    this.#runner = runner;
    this.#scope = scope;
  }

  /** Compares the outcomes as they are if no time passes. Returns undefined if time can't explain their difference. */
  async compare(actual: Outcome, serial: SerialOutcomes): Promise<Comparison | undefined> {
    if ([actual, ...serial.outcomes].every(({ clockTimesMs }) => clockTimesMs.length === 1)) return undefined;
    const outcome = await this.#removeTime(actual);
    const originals = new Map<Outcome['moves'], Outcome>();
    const serialOutcomes = serial.createEmpty();
    for (const each of serial.outcomes) {
      const timeless = this.#timelessBySerialOutcome.get(each) ?? (await this.#removeTime(each));
      this.#timelessBySerialOutcome.set(each, timeless);
      originals.set(timeless.moves, each);
      serialOutcomes.add(timeless);
    }
    const match = serialOutcomes.match(outcome);
    const original = match?.differences.length === 0 ? originals.get(match.serialOutcome.moves) : undefined;
    // Stored numbers may add up times, as billing does. If no call took longer, they differ for another reason.
    const storesOtherTimes =
      original !== undefined &&
      `${actual.callDurationsMs.toSorted()}` === `${original.callDurationsMs.toSorted()}` &&
      compareEffects(...serial.align(actual, original)).some(({ kind }) => kind !== 'write');
    return storesOtherTimes ? undefined : { outcome, serialOutcomes, match };
  }

  /** Returns the outcome itself if stopping the clocks changes more than its numbers. */
  async #removeTime(outcome: Outcome): Promise<Outcome> {
    const { runtime } = this.#runner.sandbox;
    if (outcome.clockTimesMs.length === 1 || runtime.freezesClock) return outcome;
    const choose = (_: unknown, { moves, actors }: Execution) => {
      const move = outcome.moves[moves.length];
      const isPossible = move?.kind !== 'step' || actors[move.caller]?.readyOperations[move.operationIndex];
      return isPossible ? move : undefined;
    };
    const run = await runtime.withFrozenClock(() => this.#runner.run(this.#scope, { choose }));
    return run.outcome && describeShape(renameIds(run.outcome, outcome)) === describeShape(outcome)
      ? run.outcome
      : outcome;
  }
}

/** Describes what the callers did, and the outcome without its numbers. The names of keys keep theirs. */
function describeShape(outcome: Outcome): string {
  const values = listOutcomeValues(outcome).map(([text, place]) =>
    place === 'key' ? text : text.replace(NUMBER_PATTERN, '0'),
  );
  return [...outcome.stepNames, ...values.sort()].join();
}
