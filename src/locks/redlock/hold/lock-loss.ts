/**
 * Records when and why a lock stopped being held. The resulting LockLost is the reason of the lock's signal, and is
 * thrown by any later use of the lock. HeldLock is the class that watches the deadline.
 */

import type { ClockReading } from '../core/validity.ts';
import { LockLost, type LossReason, type Verdict } from '../failure/error.ts';

export class LossRecord {
  readonly reason: LossReason;
  readonly verdicts: readonly Verdict[];
  readonly at: ClockReading;
  readonly detail: string | undefined;
  readonly #resources: readonly string[];
  #loss: LockLost | undefined;

  constructor(
    resources: readonly string[],
    { reason, verdicts, at, detail }: Pick<LossRecord, 'reason' | 'verdicts' | 'at' | 'detail'>,
  ) {
    this.reason = reason;
    this.verdicts = verdicts;
    this.at = at;
    this.detail = detail;
    this.#resources = resources;
  }

  /** Created lazily, because capturing the error's stack trace took a third of the time of an acquire and release. */
  get loss(): LockLost {
    const { reason, verdicts, at, detail } = this;
    this.#loss ??= new LockLost({ resources: this.#resources, reason, verdicts, atMs: at.wallMs, detail });
    return this.#loss;
  }
}

/**
 * Creates the AbortController behind `lock.signal`, when that signal is first used. If the lock is no longer held, the
 * signal is aborted immediately.
 *
 * After a pause, the holder's code can run before the timer that aborts the signal. So reading the signal's state calls
 * `checkDeadline` first.
 */
export function createLossController(
  lossRecord: LossRecord | undefined,
  checkDeadline: () => void,
): AbortController {
  const controller = new AbortController();
  const { signal } = controller;
  const checked = (name: 'aborted' | 'reason') => ({
    configurable: true,
    get: () => {
      checkDeadline();
      return Reflect.get(Object.getPrototypeOf(signal), name, signal);
    },
  });
  const throwIfAborted = () => {
    if (signal.aborted) throw signal.reason;
  };
  Object.defineProperties(signal, {
    aborted: checked('aborted'),
    reason: checked('reason'),
    throwIfAborted: { configurable: true, writable: true, value: throwIfAborted },
  });
  if (lossRecord !== undefined) controller.abort(lossRecord.loss);
  return controller;
}
