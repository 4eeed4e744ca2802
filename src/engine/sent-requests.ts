/** Lets an engine answer the requests that are already on their way before it closes, as redis-server does after SIGTERM. */
import { nextTurn } from '../base/event-loop.ts';
import type { Core } from '../core/core.ts';

/** A client may write in one turn of the event loop; the server reads in the second and replies by the third. */
const QUIET_TURNS = 3;
/** Stops waiting for clients that keep sending. */
const MAX_TURNS = 32;

/** Resolves when no more input arrives. */
export async function answerSentRequests({ stats }: Core): Promise<void> {
  for (let turn = 0, quiet = 0; turn < MAX_TURNS && quiet < QUIET_TURNS; turn++) {
    const { inputBytes } = stats;
    await new Promise((resolve) => nextTurn(resolve));
    quiet = stats.inputBytes === inputBytes ? quiet + 1 : 0;
  }
}
