/** Waits for what is on its way between an engine and the clients in its process: their last requests, or a disconnect. */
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

/** A client needs up to this many turns to read the end of its connection, close its socket and report that. */
const DISCONNECT_LOOP_TURNS = 6;

/**
 * Resolves once the clients in this process have noticed that their connections are closed, and have set their timers to
 * reconnect. A test can then advance fake timers to run those.
 */
export async function untilClientsNotice(): Promise<void> {
  for (let turn = 0; turn < DISCONNECT_LOOP_TURNS; turn++)
    await new Promise((resolve) => realSetImmediate(resolve));
}
