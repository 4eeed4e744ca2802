/**
 * Remembers what was in the way of the calls that a signal has ended. Such a call rejects with the signal's reason, which
 * belongs to the application and may be shared by many calls, so the evidence is stored beside it.
 */
import { getCrossCopyMap } from '../../../base/error.ts';

/** Maps a signal, and also its reason, to the first refusal of each resource. */
const getAbortedWaits = () => getCrossCopyMap<Map<string, Error>>('abortedWaits');

/** Does nothing unless the signal has aborted. `explain` is only called if a resource has no refusal yet. */
export function recordAbortedWait(
  signal: AbortSignal | undefined,
  resources: readonly string[],
  explain: () => Error | undefined,
): void {
  if (signal?.aborted !== true) return;
  const waits = getAbortedWaits();
  const refusals = waits.get(signal) ?? new Map<string, Error>();
  const missing = resources.filter((name) => !refusals.has(name));
  const refusal = missing.length > 0 ? explain() : undefined;
  if (refusal === undefined) return;
  for (const name of missing) refusals.set(name, refusal);
  waits.set(signal, refusals);
  if (signal.reason === Object(signal.reason)) waits.set(signal.reason, refusals);
}

export function findAbortedWait(signalOrReason: unknown, resource?: string): Error | undefined {
  const refusals = getAbortedWaits().get(Object(signalOrReason));
  return resource === undefined ? refusals?.values().next().value : refusals?.get(resource);
}
