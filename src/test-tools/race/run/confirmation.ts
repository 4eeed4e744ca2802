/**
 * Keeps a failure from being lost if the time runs out during the reruns that might excuse it.
 *
 * Some correct programs need such reruns for most of their schedules, so the timeout is likely to fall into one. Once a kind of
 * rerun has excused a failure, an interruption in it is therefore reported as a possible race, and not as a failed schedule.
 */
import { OutOfTime } from './budget.ts';

/** The time has run out after a schedule had failed, and before that was confirmed. */
export class UnconfirmedFailure extends OutOfTime {}

/** The same, if such reruns have excused an earlier failure. */
export class UncheckedDifference extends OutOfTime {}

export type RerunKind = 'time and chance' | 'serial orders' | 'latency';

export class Confirmation {
  readonly #excusingKinds = new Set<RerunKind>();

  /** @throws UnconfirmedFailure if the time runs out, unless this kind of rerun has excused an earlier failure */
  async run<Result>(
    kind: RerunKind,
    rerun: () => Promise<Result>,
    isExcuse: (result: Result) => boolean,
  ): Promise<Result> {
    try {
      const result = await rerun();
      if (isExcuse(result)) this.#excusingKinds.add(kind);
      return result;
    } catch (error) {
      if (!(error instanceof OutOfTime) || error instanceof UnconfirmedFailure) throw error;
      throw this.#excusingKinds.has(kind) ? new UncheckedDifference() : new UnconfirmedFailure();
    }
  }
}
