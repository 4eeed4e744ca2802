/**
 * Whether a server answers, as a state machine. Times are on the monotonic clock.
 *
 * | event | next state |
 * |---|---|
 * | the timed call times out | `silent` |
 * | an error | `failing` |
 * | the timed call is answered in time, or the client reconnects | `responsive` |
 * | any other reply | `recovering`, unless the server is `responsive` |
 */

/** `sinceMs` is when the server stopped being responsive. */
export type Responsiveness =
  | { readonly kind: 'responsive' }
  | { readonly kind: 'silent'; readonly sinceMs: number; readonly silentSinceMs: number }
  | { readonly kind: 'failing'; readonly sinceMs: number; readonly failedAtMs: number; readonly cause: Error }
  | { readonly kind: 'recovering'; readonly sinceMs: number };

export const RESPONSIVE: Responsiveness = { kind: 'responsive' };

export function afterTimeout(state: Responsiveness, nowMs: number): Responsiveness {
  if (state.kind === 'silent') return state;
  return { kind: 'silent', sinceMs: unresponsiveSinceMs(state, nowMs), silentSinceMs: nowMs };
}

export function afterError(state: Responsiveness, cause: Error, nowMs: number): Responsiveness {
  return { kind: 'failing', sinceMs: unresponsiveSinceMs(state, nowMs), failedAtMs: nowMs, cause };
}

export function afterReply(state: Responsiveness, isInTime: boolean): Responsiveness {
  return isInTime || state.kind === 'responsive'
    ? RESPONSIVE
    : { kind: 'recovering', sinceMs: state.sinceMs };
}

function unresponsiveSinceMs(state: Responsiveness, nowMs: number): number {
  return state.kind === 'responsive' ? nowMs : state.sinceMs;
}
