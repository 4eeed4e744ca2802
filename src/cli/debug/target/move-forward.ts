/** Moves a script forward. The event loop runs meanwhile, so that the user can stop it. */
import { INTERRUPTED, type Move, type StopReason } from '../../../script/debugger/navigator.ts';
import type { ScriptDebugger } from '../../../script/debugger/script-debugger.ts';

/** Goes on to the end of a move, or to a step. Resolves to why the script has stopped, unless it is there. */
export async function moveForward(
  script: ScriptDebugger,
  goal: Move | number,
  isInterrupted: () => boolean,
): Promise<StopReason | undefined> {
  const slices = script.forward(goal);
  for (let slice = slices.next(); ; slice = slices.next()) {
    if (slice.done === true) return slice.value;
    await hearInput();
    if (isInterrupted()) return INTERRUPTED;
  }
}

/** Lets the event loop read what has come from the user. */
export function hearInput(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
