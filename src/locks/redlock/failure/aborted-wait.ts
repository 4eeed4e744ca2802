/**
 * Remembers what was in the way of the calls that a signal has ended. Such a call rejects with the signal's reason, which
 * belongs to the application and may be shared by many calls, so the evidence is stored beside it.
 */

/** Maps a signal, and also its reason, to the first refusal of each resource. */
type AbortedWaits = WeakMap<object, Map<string, Error>>;

/** The map is global, because the error handler may use another copy of this package. */
const ABORTED_WAITS = /* @__PURE__ */ Symbol.for('tidelock.abortedWaits');

function getAbortedWaits(): AbortedWaits {
  return ((globalThis as { [ABORTED_WAITS]?: AbortedWaits })[ABORTED_WAITS] ??= new WeakMap());
}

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
