/** Delays between rounds: exponential backoff with full jitter, or the user's own function. */
import { toMs } from '../../../base/input/duration.ts';
import type { World } from '../../../base/world.ts';
import type { Backoff, RetryDelay } from '../option.ts';

const DEFAULT_BACKOFF_BASE_MS = 5;
const DEFAULT_BACKOFF_CAP_MS = 1_000;
/** Limits the exponent. After 30 doublings, the delay has long since reached its cap. */
const MAX_DOUBLINGS = 30;

/**
 * Returns the delay in milliseconds after round number `attempt`, which starts at 1. It is 0 if the user's function
 * returns a negative number, or nothing.
 */
export function retryDelayMs(
  retry: Backoff | RetryDelay,
  attempt: number,
  world: Pick<World, 'random'>,
): number {
  if (typeof retry === 'function') {
    const delayMs = toMs('the result of retry', retry(attempt));
    if (!(delayMs > 0)) return 0;
    return delayMs;
  }
  const ceilingMs =
    (toMs('retry.baseMs', retry.baseMs) ?? DEFAULT_BACKOFF_BASE_MS) *
    2 ** Math.min(attempt - 1, MAX_DOUBLINGS);
  return world.random() * Math.min(toMs('retry.capMs', retry.capMs) ?? DEFAULT_BACKOFF_CAP_MS, ceilingMs);
}

/** A waiting caller retries at least this often, because a subscription can fail silently. */
export const MAX_POLL_INTERVAL_MS = 1_000;
