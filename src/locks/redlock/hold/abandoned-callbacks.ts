/**
 * Tracks the callbacks that still run after a drain has timed out. Their `using` calls reject without waiting for them, so a
 * `finally` block may then release an outer lock whose work hasn't stopped.
 *
 * A lock from `acquire` has no scope that would show what is nested in it. So every callback that has started since its grant
 * may be, even one of another Redlock.
 */

interface AbandonedCallback {
  readonly sequenceNumber: number;
  readonly lockValue: string;
  /** Unlike the callback's own promise, this doesn't keep work that hangs for good in memory. */
  readonly settled: PromiseWithResolvers<void>;
}

class AbandonedCallbacks {
  readonly #running = new Set<AbandonedCallback>();
  #sequenceNumber = 0;

  /** Orders grants and the starts of callbacks, which may use different clocks. */
  nextSequenceNumber(): number {
    return ++this.#sequenceNumber;
  }

  add(sequenceNumber: number, lockValue: string, result: Promise<unknown>): void {
    const callback = { sequenceNumber, lockValue, settled: Promise.withResolvers<void>() };
    this.#running.add(callback);
    const onSettled = () => {
      this.#running.delete(callback);
      callback.settled.resolve();
    };
    result.then(onSettled, onSettled);
  }

  /**
   * Returns a promise for each callback that has started after this sequence number, which resolves when it has settled.
   * @param enclosingValues the locks of the callbacks that the caller is inside of. Those callbacks are left out
   */
  listStartedAfter(sequenceNumber: number, enclosingValues: readonly string[]): readonly Promise<void>[] {
    const later = [...this.#running].filter((callback) => callback.sequenceNumber > sequenceNumber);
    // A re-entered lock has several callbacks, and the caller may be inside only some of them.
    const isEnclosing = (value: string) =>
      enclosingValues.includes(value) &&
      enclosingValues.filter((each) => each === value).length >=
        [...this.#running].filter(({ lockValue }) => lockValue === value).length;
    return later.filter(({ lockValue }) => !isEnclosing(lockValue)).map(({ settled }) => settled.promise);
  }
}

export const abandonedCallbacks = new AbandonedCallbacks();
