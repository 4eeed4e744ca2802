/**
 * Refuses the features that a simulated process doesn't have. The code under test may catch the error and fall back on
 * something else, so each refusal is also reported to the simulation that is running.
 */

/** Deep enough to reach the application through the layers of an SDK. */
const MAX_STACK_FRAMES = 30;

const REPLACE_MODULE =
  "Replace the module that uses it with a mock, in the second argument of the adapter's require.";

/** An error for a gap in the simulation, as opposed to a bug in the code under test. */
export class NotSimulated extends Error {
  override readonly name: string = 'NotSimulated';
  /** How to test the code anyway. */
  readonly advice: string;

  constructor(message: string, advice = REPLACE_MODULE) {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = MAX_STACK_FRAMES;
    super(message);
    Error.stackTraceLimit = stackTraceLimit;
    this.advice = advice;
  }
}

const listeners = new Set<(error: NotSimulated) => void>();

/** Reports every refusal until the returned function is called. */
export function watchForRefusals(listener: (error: NotSimulated) => void): () => void {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}

/** @throws NotSimulated */
export function refuse(feature: string, advice?: string): never {
  const error = new NotSimulated(`the lab does not simulate ${feature}`, advice);
  for (const listener of listeners) listener(error);
  throw error;
}

/** Creates a stub that can be passed around or subclassed, but throws when it is called. */
export function createThrowingStub(feature: string, advice?: string): () => never {
  return function refused() {
    return refuse(feature, advice);
  };
}
