/** Tells whether callers only met on a key because they named it after the same millisecond. */
import type { TraceEvent } from '../schedule/execution.ts';

interface Trace {
  readonly events: readonly TraceEvent[];
}

/** @param spaced the same schedule as `run`, with time passing at each context switch */
export function sharesFewerKeys(spaced: Trace, run: Trace): boolean {
  return countSharedKeys(spaced) < countSharedKeys(run);
}

function countSharedKeys({ events }: Trace): number {
  const firstUserByKey = new Map<string, number>();
  const shared = new Set<string>();
  for (const { actor, footprint } of events.filter((event) => event.kind === 'step'))
    for (const key of [...footprint.reads, ...footprint.potentialWrites])
      if (firstUserByKey.getOrInsert(key, actor.index) !== actor.index) shared.add(key);
  return shared.size;
}
