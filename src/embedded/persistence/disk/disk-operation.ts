/**
 * An Operation is one disk access that can run either synchronously or asynchronously. A Procedure is a generator that
 * yields operations and receives their results. So SAVE and BGSAVE share one implementation, and a test can simulate a
 * crash after any operation.
 */

export interface DiskOperation<Result> {
  runSync(): Result;
  runAsync(): Promise<Result>;
}

/** A sequence of disk operations. */
export type DiskProcedure<Result> = Generator<DiskOperation<unknown>, Result, unknown>;

/** Yields one operation, and returns its result with the right type. */
export function* yieldOperation<Result>(operation: DiskOperation<Result>): DiskProcedure<Result> {
  return (yield operation) as Result;
}

/** Runs a procedure synchronously, blocking the event loop. */
export function runProcedureSync<Result>(procedure: DiskProcedure<Result>): Result {
  let step = procedure.next();
  while (!step.done) {
    const operation = step.value;
    let result: unknown;
    try {
      result = operation.runSync();
    } catch (error) {
      step = procedure.throw(error);
      continue;
    }
    step = procedure.next(result);
  }
  return step.value;
}

/** Runs a procedure asynchronously, one operation at a time. */
export async function runProcedureAsync<Result>(procedure: DiskProcedure<Result>): Promise<Result> {
  let step = procedure.next();
  while (!step.done) {
    const operation = step.value;
    let result: unknown;
    try {
      result = await operation.runAsync();
    } catch (error) {
      step = procedure.throw(error);
      continue;
    }
    step = procedure.next(result);
  }
  return step.value;
}

/** Pauses a procedure until `start` calls back. A procedure that runs synchronously can't wait, and goes on at once. */
export function waitFor(start: (resume: () => void) => void): DiskProcedure<void> {
  return yieldOperation({
    runSync: () => {},
    runAsync: () => new Promise<void>((resolve) => start(() => resolve())),
  });
}
