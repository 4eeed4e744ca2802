/**
 * Captures a caller's async context (AsyncLocalStorage). A timer or a batch inherits the context of whichever caller started it,
 * so without this, one request's listeners, logs and spans would carry another request's data.
 *
 * Shared work must stay in some caller's context, because a wrapper may look up its Redis client there.
 */
import { AsyncResource } from 'node:async_hooks';
import { findObserver, type ObservedCall } from '../../../base/debug/observer.ts';
import { isCloudflareWorker } from '../../../base/platform/runtime.ts';
import { RealWorld, type World } from '../../../base/world.ts';

export interface AsyncContext {
  runInAsyncScope(callback: () => void): void;
  readonly observedCall?: ObservedCall | undefined;
}

const UNCHANGED: AsyncContext = { runInAsyncScope: (callback) => callback() };
/** On Cloudflare Workers, calls share nothing, and a context can't be entered from another request. */
const HAS_CONTEXTS = !isCloudflareWorker();

/** Whether the lab or the race explorer runs this code. Both cause outages and delays on purpose, so don't warn of those. */
export const isSimulation = (world: World): boolean =>
  world.isSimulated === true || findObserver() !== undefined;

/** Returns the current context. This runs for every lock call, and `AsyncLocalStorage.snapshot` would also build a function. */
export function captureContext(): AsyncContext {
  const observer = findObserver();
  if (observer === undefined) return HAS_CONTEXTS ? new AsyncResource('tidelock') : UNCHANGED;
  // The observer tells callers apart by their contexts, so a change would alter its schedules.
  return { ...UNCHANGED, observedCall: observer.observeLockCall(RealWorld.prototype) };
}
