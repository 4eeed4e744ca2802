/**
 * Follows a wrapper that swaps the client behind it, as applications do to rotate credentials or to replace a closed client.
 * The new client may lead to another server, so a swap is reported as a reconnect, after which the locks check the server.
 */
import { realQueueMicrotask } from '../../base/event-loop.ts';
import type { World } from '../../base/world.ts';
import type { Instance } from '../instance.ts';

type Method = (...args: unknown[]) => unknown;

/**
 * @param identify returns an object that differs for each client behind the wrapper
 * @param adapt adapts the client that is behind the wrapper now
 */
export function followSwaps(identify: () => object, adapt: () => Instance): Instance {
  let identity = identify();
  let instance = adapt();
  let clock: World | undefined;
  let swappedAtMs: number | undefined;
  const reconnectListeners: (() => void)[] = [];
  const closeListeners: (() => void)[] = [];

  function current(): Instance {
    if (identify() === identity) return instance;
    const previous = instance;
    identity = identify();
    instance = adapt();
    swappedAtMs = clock?.monotonicMs();
    for (const listener of reconnectListeners) instance.onReconnect?.(listener);
    for (const listener of closeListeners) instance.onClosed?.(listener);
    // The locks may be in the middle of sending a request. This still runs before its reply can arrive.
    realQueueMicrotask(() => {
      previous.dropSubscriptions?.();
      void previous.close?.();
      for (const listener of reconnectListeners) listener();
    });
    return instance;
  }

  return {
    ...delegateMethods(instance, current),
    evaluate: (script, keys, args, signal) => current().evaluate(script, keys, args, signal),
    onReconnect: (listener) => {
      reconnectListeners.push(listener);
      instance.onReconnect?.(listener);
    },
    onClosed: (listener) => {
      closeListeners.push(listener);
      instance.onClosed?.(listener);
    },
    lastDisconnectAtMs: (world) => {
      clock = world;
      const atMs = instance.lastDisconnectAtMs?.(world) ?? swappedAtMs;
      return atMs === undefined ? undefined : Math.max(atMs, swappedAtMs ?? atMs);
    },
    // These don't look for a swap, because that would make a lazy wrapper open a new client during a shutdown.
    close: () => instance.close?.(),
    withdrawRequests: (reason, world) => instance.withdrawRequests?.(reason, world),
  };
}

/** Copies an instance, and replaces each of its methods with one that calls the current instance. */
function delegateMethods(first: Instance, current: () => Instance): Instance {
  const methods: Record<string, Method> = {};
  for (const [name, member] of Object.entries(first))
    if (typeof member === 'function') methods[name] = (...args) => Reflect.get(current(), name)?.(...args);
  return { ...first, ...methods };
}
