/**
 * Detects a process that uses real time, real randomness or a real network: waiting for any of these creates an
 * asynchronous resource, which Node reports to async hooks.
 */
import { AsyncLocalStorage, AsyncResource, createHook, executionAsyncResource } from 'node:async_hooks';
import { forgetPromiseHooks, needPromiseHooks, withoutPromiseHooks } from './promise-hook.ts';
import type { Timeline } from './timeline.ts';

/** Resources that only exist within a turn. */
const HARMLESS: ReadonlySet<string> = new Set(['PROMISE', 'TickObject']);

/** Marks the scope in which the package's loader starts its timers (package-loader/code-cache.cjs). */
const OWN_WORK = Symbol.for('tidelock.ownWork');

/** Called once for each process and kind. @param kind Node's own name, such as `Timeout` or `TCPWRAP` */
export type RealTimeListener = (process: string, kind: string) => void;

interface Watch {
  readonly timeline: Timeline;
  readonly onFound: RealTimeListener;
  readonly found: Set<string>;
}

/**
 * Node has one list of hooks for the whole process. If a turn is ended by the time limit while a hook is running,
 * Node no longer changes this list, and a hook that is created later would never be called. So there is only one, for
 * all timelines.
 */
const watches = new Set<Watch>();
const hook = createHook({
  init(_, kind, __, resource) {
    // An AsyncResource of the code itself only carries a context, and does not wait for anything.
    if (HARMLESS.has(kind) || resource instanceof AsyncResource) return;
    if (OWN_WORK in executionAsyncResource()) return;
    for (const watch of watches) look(watch, kind);
  },
});

function look({ timeline, onFound, found }: Watch, kind: string): void {
  const owner = timeline.current?.name;
  if (owner === undefined || timeline.isInterrupted) return;
  const label = `${owner} ${kind}`;
  if (found.has(label)) return;
  found.add(label);
  onFound(owner, kind);
}

/**
 * For the same reason, AsyncLocalStorage would no longer work for host code that first uses it after that, because it
 * has a hook of its own. Entering one here adds that hook to the list permanently.
 */
let hostStorage: AsyncLocalStorage<undefined> | undefined;

function keepContexts(): void {
  if (hostStorage !== undefined) return;
  hostStorage = new AsyncLocalStorage();
  hostStorage.enterWith(undefined);
}

/** Watches every turn of a timeline until the returned function is called. */
export function watchForRealTime(timeline: Timeline, onFound: RealTimeListener): () => void {
  const watch: Watch = { timeline, onFound, found: new Set() };
  watches.add(watch);
  keepContexts();
  hook.enable();
  return () => {
    watches.delete(watch);
    if (watches.size > 0) return;
    hook.disable();
    forgetPromiseHooks();
  };
}

/** Runs turns as fast as the active watches allow. To be called from the event loop itself. */
export function underWatch(turns: () => void): void {
  if (watches.size === 0) turns();
  else withoutPromiseHooks(turns);
}

/** External code uses contexts with promises, so promise hooks are needed as long as there is a watch. */
export function followPromises(): void {
  if (watches.size > 0) needPromiseHooks();
}
