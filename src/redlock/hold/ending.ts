/**
 * Ending: when and why a lock ended. Its error is the reason of the lock's signal, and what whoever goes on to use the lock gets.
 * HeldLock watches the deadline.
 */
import { LockLost, type LossReason, type Verdict } from '../round/error.ts';
import type { Moment } from '../round/validity.ts';

/** When and why a lock ended. */
export class Ending {
  readonly reason: LossReason;
  readonly verdicts: readonly Verdict[];
  readonly at: Moment;
  readonly detail: string | undefined;
  readonly #resources: readonly string[];
  #loss: LockLost | undefined;

  constructor(
    resources: readonly string[],
    { reason, verdicts, at, detail }: Pick<Ending, 'reason' | 'verdicts' | 'at' | 'detail'>,
  ) {
    this.reason = reason;
    this.verdicts = verdicts;
    this.at = at;
    this.detail = detail;
    this.#resources = resources;
  }

  /** Created only when it is needed: an error with its stack trace took a third of the time of acquire and release. */
  get loss(): LockLost {
    const { reason, verdicts, at, detail } = this;
    this.#loss ??= new LockLost({ resources: this.#resources, reason, verdicts, atMs: at.wallMs, detail });
    return this.#loss;
  }
}

/** Made only for locks that are asked for their signal. @param ending of a lock that has ended before */
export function newSignal(ending: Ending | undefined): AbortController {
  const controller = new AbortController();
  if (ending !== undefined) controller.abort(ending.loss);
  return controller;
}
