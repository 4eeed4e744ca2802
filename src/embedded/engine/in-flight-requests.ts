/** Lets an engine answer the requests that are already on their way before it closes, as redis-server does after SIGTERM. */
import { realSetImmediate } from '../../base/event-loop.ts';
import type { Core } from '../core/core.ts';

/**
 * How many event loop turns must pass without input. A client may write in the first turn; the server then reads in the
 * second and replies by the third.
 */
const REQUIRED_IDLE_LOOP_TURNS = 3;
/** The most event loop turns to wait, so that clients that keep sending can't delay closing forever. */
const MAX_DRAIN_LOOP_TURNS = 32;

/**
 * Resolves once the engine has received no input for `REQUIRED_IDLE_LOOP_TURNS` turns of the event loop, or after `MAX_DRAIN_LOOP_TURNS` at the
 * latest.
 */
export async function answerInFlightRequests({ stats }: Core): Promise<void> {
  for (let turn = 0, quiet = 0; turn < MAX_DRAIN_LOOP_TURNS && quiet < REQUIRED_IDLE_LOOP_TURNS; turn++) {
    const { inputBytes } = stats;
    await new Promise((resolve) => realSetImmediate(resolve));
    quiet = stats.inputBytes === inputBytes ? quiet + 1 : 0;
  }
}
