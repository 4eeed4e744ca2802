/** Runs a script forward in time slices, yielding to the event loop in between so that the user can interrupt it. */
import { INTERRUPTED, type StepKind, type StopReason } from '../../../script-tools/debugger/navigator.ts';
import type { ScriptDebugger } from '../../../script-tools/debugger/script-debugger.ts';

/**
 * Runs the script until a stepping command such as `next` completes, or until a step number is reached. If the script
 * pauses earlier, for example at a breakpoint, resolves to the reason.
 */
export async function stepForward(
  script: ScriptDebugger,
  goal: StepKind | number,
  isInterrupted: () => boolean,
): Promise<StopReason | undefined> {
  const slices = script.runForwardInSlices(goal);
  for (let slice = slices.next(); ; slice = slices.next()) {
    if (slice.done === true) return slice.value;
    await yieldToEventLoop();
    if (isInterrupted()) return INTERRUPTED;
  }
}

/** Yields to the event loop, so that pending user input is read. */
export function yieldToEventLoop(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
