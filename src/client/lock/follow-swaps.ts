/**
 * Follows a wrapper that swaps the client behind it, as applications do to rotate credentials or to replace a closed client.
 * The new client may lead to another server, so a swap is reported as a reconnect, after which the locks check the server.
 *
 * A wrapper may also spread its calls over several clients. Each check would then cause another swap, so a return to an
 * earlier client is reported at most once in five seconds.
 */
import { realQueueMicrotask } from '../../base/event-loop.ts';
import { RealWorld, type World } from '../../base/world.ts';
import type { Instance } from '../instance.ts';
import { ReconnectLimit } from '../reconnect-limit.ts';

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
  const instancesByIdentity = new WeakMap([[identity, instance]]);
  /** The instances that may have subscriptions and requests. */
  const inUse = new Set([instance]);
  const returnLimit = new ReconnectLimit();

  function current(): Instance {
    const found = identify();
    if (found === identity) return instance;
    const known = instancesByIdentity.get(found);
    instance = known ?? adaptNew(found);
    identity = found;
    if (known === undefined || returnLimit.tryStart((clock ?? new RealWorld()).monotonicMs())) reportSwap();
    inUse.add(instance);
    return instance;
  }

  function adaptNew(found: object): Instance {
    const adapted = adapt();
    instancesByIdentity.set(found, adapted);
    for (const listener of reconnectListeners) adapted.onReconnect?.(listener);
    for (const listener of closeListeners) adapted.onClosed?.(listener);
    return adapted;
  }

  function reportSwap(): void {
    const previous = [...inUse];
    inUse.clear();
    swappedAtMs = clock?.monotonicMs();
    // The locks may be in the middle of sending a request. This still runs before its reply can arrive.
    realQueueMicrotask(() => {
      for (const each of previous) {
        each.dropSubscriptions?.();
        void each.close?.();
      }
      for (const listener of reconnectListeners) listener();
    });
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
    close: async () => void (await Promise.all([...inUse].map((each) => each.close?.()))),
    withdrawRequests: async (reason, world) =>
      void (await Promise.all([...inUse].map((each) => each.withdrawRequests?.(reason, world)))),
  };
}

/** Copies an instance, and replaces each of its methods with one that calls the current instance. */
function delegateMethods(first: Instance, current: () => Instance): Instance {
  const methods: Record<string, Method> = {};
  for (const [name, member] of Object.entries(first))
    if (typeof member === 'function') methods[name] = (...args) => Reflect.get(current(), name)?.(...args);
  return { ...first, ...methods };
}
