/**
 * Detects a process that uses real time, real randomness or a real network: waiting for any of these creates an
 * asynchronous resource, which Node reports to async hooks.
 */
import { AsyncResource, createHook, executionAsyncResource } from 'node:async_hooks';
import { processSeed } from '../../../base/structs/hash-table/hash.ts';
import { withoutPromiseHooks } from '../../simulation/promise-hook.ts';
import type { Timeline } from './timeline.ts';

/** Async resource types that always complete within the current simulated event, and so never wait for real time. */
const IGNORED_RESOURCE_TYPES: ReadonlySet<string> = new Set([
  'PROMISE',
  'TickObject',
  // Windows creates one for every write to a pipe, such as a test runner's. Opening a real connection is still reported.
  ...(process.platform === 'win32' ? ['WRITEWRAP'] : []),
]);

/**
 * Marks the async scope in which tidelock's own module loader starts its timers (base/package-loader/code-cache.cjs), so
 * that those timers aren't reported.
 */
const INTERNAL_WORK_KEY = Symbol.for('tidelock.ownWork');

/**
 * Called once for each combination of process and resource type.
 * @param kind Node's name for the resource type, such as `Timeout` or `TCPWRAP`
 */
export type RealTimeListener = (process: string, kind: string) => void;

interface RealTimeWatch {
  readonly timeline: Timeline;
  readonly onRealTimeUse: RealTimeListener;
  readonly reportedRealTimeUses: Set<string>;
}

/**
 * All simulations share one async hook. If the real-time limit interrupts code inside a hook, Node stops updating its
 * process-wide list of hooks, so a hook created later would never be called.
 */
const activeWatches = new Set<RealTimeWatch>();
const realTimeAsyncHook = createHook({
  init(_, kind, __, resource) {
    // An AsyncResource created by user code only carries context, and doesn't wait for anything.
    if (IGNORED_RESOURCE_TYPES.has(kind) || resource instanceof AsyncResource) return;
    if (INTERNAL_WORK_KEY in executionAsyncResource()) return;
    for (const watch of activeWatches) reportRealTimeUseOnce(watch, kind);
  },
});

function reportRealTimeUseOnce(
  { timeline, onRealTimeUse, reportedRealTimeUses }: RealTimeWatch,
  kind: string,
): void {
  const owner = timeline.currentOwner?.name;
  if (owner === undefined || timeline.isTurnInterruptedByError) return;
  const label = `${owner} ${kind}`;
  if (reportedRealTimeUses.has(label)) return;
  reportedRealTimeUses.add(label);
  onRealTimeUse(owner, kind);
}

/** Watches every turn of a timeline until the returned function is called. */
export function watchForRealTime(timeline: Timeline, onRealTimeUse: RealTimeListener): () => void {
  const watch: RealTimeWatch = { timeline, onRealTimeUse, reportedRealTimeUses: new Set() };
  // A server would otherwise draw this seed during a turn, when one of its hash tables first grows.
  processSeed();
  activeWatches.add(watch);
  realTimeAsyncHook.enable();
  return () => {
    activeWatches.delete(watch);
    if (activeWatches.size === 0) realTimeAsyncHook.disable();
  };
}

/**
 * Runs a batch of simulated events. The hook in this file turns on Node's slow promise hooks as a side effect, so they
 * are turned off for the batch unless they are needed. Call this directly from the event loop.
 */
export function runBatchWithWatch(turns: () => void): void {
  if (activeWatches.size === 0) turns();
  else withoutPromiseHooks(turns);
}
