/**
 * Records when and why a lock stopped being held. The resulting LockLost is the reason of the lock's signal, and is
 * thrown by any later use of the lock.
 */

import type { ClockReading } from '../core/validity.ts';
import { LockLost, type LossReason, type Verdict } from '../error.ts';

export class LossRecord {
  readonly reason: LossReason;
  readonly verdicts: readonly Verdict[];
  readonly lostAt: ClockReading;
  readonly detail: string | undefined;
  readonly #resources: readonly string[];
  #cachedError: LockLost | undefined;

  constructor(
    resources: readonly string[],
    { reason, verdicts, lostAt, detail }: Pick<LossRecord, 'reason' | 'verdicts' | 'lostAt' | 'detail'>,
  ) {
    this.reason = reason;
    this.verdicts = verdicts;
    this.lostAt = lostAt;
    this.detail = detail;
    this.#resources = resources;
  }

  /** Created lazily, because capturing the error's stack trace took a third of the time of an acquire and release. */
  get loss(): LockLost {
    const { reason, verdicts, lostAt, detail } = this;
    this.#cachedError ??= new LockLost({
      resources: this.#resources,
      reason,
      verdicts,
      atMs: lostAt.wallMs,
      detail,
    });
    return this.#cachedError;
  }
}

/**
 * Creates the AbortController behind `lock.signal`, when that signal is first used. If the lock is no longer held, the
 * signal is aborted immediately.
 *
 * After a pause, the holder's code can run before the timer that aborts the signal. So reading the signal's state calls
 * `checkDeadline` first. Recent versions of `AbortSignal.any` bypass these getters, and Node has no supported hook for
 * that, so a derived signal may only abort with the timer. The manual says so.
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
