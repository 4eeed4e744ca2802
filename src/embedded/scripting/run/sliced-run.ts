/**
 * A long-running script or function that executes in slices of a few milliseconds, so that the event loop can do other
 * work in between. Nothing else may use its VM until it finishes.
 */
import type { Reply } from '../../../base/reply.ts';
import { type LuaRun, type LuaValue, setValkeyTables } from '../../../vm/index.ts';
import { type RunBudget, StopRequest } from '../run-budget.ts';

/** Converts a run's result or error to a reply. */
export interface ReplyConverter {
  /** Whether to use Valkey's table implementation. */
  readonly isValkey: boolean;
  fromResult(result: LuaValue): Reply;
  /** Converts a script error to a reply. Any other exception is rethrown. */
  fromError(thrown: unknown): Reply;
}

export class SlicedRun {
  readonly #run: LuaRun;
  readonly #budget: RunBudget;
  readonly #replyConverter: ReplyConverter;
  /** Start time on the host's clock. */
  readonly startedAtMs: number;

  constructor(run: LuaRun, budget: RunBudget, replyConverter: ReplyConverter) {
    this.#run = run;
    this.#budget = budget;
    this.#replyConverter = replyConverter;
    this.startedAtMs = budget.runStartedAtMs;
  }

  /** Runs one slice. Returns the reply, or undefined if the script hasn't finished. */
  step(): Reply | undefined {
    this.#budget.beginSlice();
    const outer = setValkeyTables(this.#replyConverter.isValkey);
    try {
      const results = this.#run.runSlice();
      return results === undefined ? undefined : this.#replyConverter.fromResult(results[0]);
    } catch (thrown) {
      return this.#replyConverter.fromError(thrown);
    } finally {
      setValkeyTables(outer);
      this.#budget.endSlice();
    }
  }

  /** Makes the next `step` terminate the script with this error, which the script can't catch. */
  stop(message: string): void {
    this.#run.abort(new StopRequest(message));
  }
}
